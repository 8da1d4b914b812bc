"""`quorate lab outside`: run a program as a client outside the cluster."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.errors import UsageError
from quorate_lab.cli.options import lab_parser
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import DEFAULT_ADDRESS, OutsideClient

DESCRIPTION = """\
Run a program as a client outside the cluster.

The program resolves the names of the lab's load balancers and can reach only
the lab. Exits with the program's exit code."""
EXAMPLES = """\
name=$(quorate lab balancer --json | jq -r '.balancers[0].dns_name')
quorate lab outside -- curl "http://$name/"
quorate lab outside --address 192.168.7.7 -- curl -m 3 http://10.20.0.4/"""


def parser() -> Parser:
    command = lab_parser("outside", DESCRIPTION, EXAMPLES)
    add_arguments(command)
    return command


def add_arguments(verb: argparse.ArgumentParser) -> None:
    verb.add_argument("--address", default=DEFAULT_ADDRESS, help="Client address (default: %(default)s)")
    verb.add_argument("words", metavar="-- CMD", nargs=argparse.REMAINDER, help="Program and arguments")


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return outside(Lab(arguments.directory), arguments)


def outside(lab: Lab, arguments: argparse.Namespace) -> int:
    command = arguments.words[1:] if arguments.words[:1] == ["--"] else arguments.words
    if not command:
        raise UsageError("outside: no command given. Example: quorate lab outside -- curl http://NAME/")
    client = OutsideClient(lab.names, arguments.address)
    lab.require_daemon()
    argv = client.argv(command)
    sys.stdout.flush()
    os.execvp(argv[0], argv)  # noqa: S606 - no shell is wanted
