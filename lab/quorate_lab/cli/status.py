"""`quorate lab status`: show the cluster and the failures that it tolerates."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate_lab.cli.options import add_json, lab_parser
from quorate_lab.cli.output import print_json
from quorate_lab.lab import Lab

DESCRIPTION = """\
Show the cluster and the failures that it tolerates.

Exits with 1 unless the cluster is healthy."""
EXAMPLES = """\
quorate lab status
quorate lab status --json | jq .spread"""


def parser() -> Parser:
    command = lab_parser("status", DESCRIPTION, EXAMPLES)
    add_json(command)
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return status(Lab(arguments.directory), arguments)


def status(lab: Lab, arguments: argparse.Namespace) -> int:
    from quorate_lab.cli import tree

    cluster = lab.status()
    if arguments.json:
        print_json(cluster.to_json())
        for trouble in cluster.trouble:
            print(f"lab: {trouble}", file=sys.stderr)
    else:
        tree.show(cluster)
    return 0 if cluster.healthy else 1
