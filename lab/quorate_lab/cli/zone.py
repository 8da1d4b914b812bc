"""`quorate lab zone`: simulate a zone outage, or end one."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.errors import UsageError
from quorate_lab.cli.options import lab_parser
from quorate_lab.lab import Lab

DESCRIPTION = """\
Simulate a zone outage, or end one.

  down              Cut the power of the zone's hosts. Launches there fail.
  down --partition  Disconnect the zone from the other zones and from AWS.
  up                Restore power and network. Hosts boot from their disks."""
EXAMPLES = """\
quorate lab zone down use1-az1
quorate lab zone down use1-az4 --partition
quorate lab zone up use1-az1"""


def parser() -> Parser:
    command = lab_parser("zone", DESCRIPTION, EXAMPLES)
    add_arguments(command)
    return command


def add_arguments(verb: argparse.ArgumentParser) -> None:
    verb.add_argument("action", choices=("down", "up"), help="Start or end the outage")
    verb.add_argument("zone", metavar="ZONE", help="Zone ID, such as use1-az1")
    verb.add_argument("--partition", action="store_true", help="Disconnect the hosts but keep them running")


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return zone(Lab(arguments.directory), arguments)


def zone(lab: Lab, arguments: argparse.Namespace) -> int:
    switches = lab.switches
    if arguments.action == "up":
        if arguments.partition:
            raise UsageError("--partition applies only to `zone down`; `zone up` ends both kinds of outage")
        print(switches.zone_up(arguments.zone))
    elif arguments.partition:
        print(switches.zone_cut(arguments.zone))
    else:
        print(switches.zone_down(arguments.zone))
    print(f"next: {lab.command('status')}")
    return 0
