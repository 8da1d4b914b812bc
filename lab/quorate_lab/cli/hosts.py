"""`quorate lab hosts`: list the hosts."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate_lab.cli.options import add_json, lab_parser
from quorate_lab.cli.output import print_json, print_table
from quorate_lab.lab import Lab

DESCRIPTION = "List the hosts."
EXAMPLES = """\
quorate lab hosts
docker -H "$(quorate lab hosts --json | jq -r '.[0].docker_host')" node ls"""


def parser() -> Parser:
    command = lab_parser("hosts", DESCRIPTION, EXAMPLES)
    add_json(command)
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return hosts(Lab(arguments.directory), arguments)


def hosts(lab: Lab, arguments: argparse.Namespace) -> int:
    lab_hosts = lab.hosts()
    if arguments.json:
        print_json([{"schema": 1, **host.to_json()} for host in lab_hosts])
        return 0
    rows = [("NAME", "ROLE", "ZONE", "ADDRESS", "STATE", "INSTANCE")]
    rows += [(h.name, h.role, h.zone, h.address, h.state, h.instance_id) for h in lab_hosts]
    print_table(rows)
    return 0
