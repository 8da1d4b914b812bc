"""`quorate lab zone`: simulate a zone outage, or end one."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.errors import UsageError
from quorate_lab.cli.options import add_json, lab_parser
from quorate_lab.cli.output import print_json
from quorate_lab.lab import Lab
from quorate_lab.switchboard import LOSS_PERCENT, Switchboard

DESCRIPTION = """\
Simulate a zone outage, or end one.

  down              Cut the power of the zone's hosts. Launches there fail.
  down --partition  Disconnect the zone from the other zones and from AWS.
  lossy             Lose packets of the zone's hosts and load balancer addresses.
  up                Restore power and network. Hosts boot from their disks."""
EXAMPLES = """\
quorate lab zone down use1-az1
quorate lab zone down use1-az4 --partition
quorate lab zone lossy use1-az2 --percent 5
quorate lab zone up use1-az1"""


def parser() -> Parser:
    command = lab_parser("zone", DESCRIPTION, EXAMPLES)
    add_arguments(command)
    return command


def add_arguments(verb: argparse.ArgumentParser) -> None:
    verb.add_argument("action", choices=("down", "lossy", "up"), help="Start or end the outage")
    verb.add_argument("zone", metavar="ZONE", help="Zone ID, such as use1-az1")
    verb.add_argument("--partition", action="store_true", help="Disconnect the hosts but keep them running")
    verb.add_argument(
        "--percent",
        type=int,
        metavar="N",
        help=f"Packet loss in each direction, from 1 to 100 (default: {LOSS_PERCENT})",
    )
    add_json(verb)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return zone(Lab(arguments.directory), arguments)


def zone(lab: Lab, arguments: argparse.Namespace) -> int:
    if arguments.partition and arguments.action != "down":
        raise UsageError("--partition applies only to `zone down`; `zone up` ends every kind of outage")
    if arguments.percent is not None and arguments.action != "lossy":
        raise UsageError("--percent applies only to `zone lossy`")
    summary = _switch(lab.switches, arguments)
    if arguments.json:
        print_json({"schema": 1, "zone": arguments.zone, "action": arguments.action, "summary": summary})
    else:
        print(summary)
        print(f"next: {lab.command('status')}")
    return 0


def _switch(switches: Switchboard, arguments: argparse.Namespace) -> str:
    if arguments.action == "up":
        return switches.zone_up(arguments.zone)
    if arguments.action == "lossy":
        percent = LOSS_PERCENT if arguments.percent is None else arguments.percent
        return switches.zone_lossy(arguments.zone, percent)
    if arguments.partition:
        return switches.zone_cut(arguments.zone)
    return switches.zone_down(arguments.zone)
