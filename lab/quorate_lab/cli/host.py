"""`quorate lab host`: simulate a host failure, or start a stopped host."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.cli.options import duration
from quorate.errors import UsageError
from quorate_lab.cli.options import LONGEST_SECONDS, add_host, lab_parser
from quorate_lab.lab import Lab

DESCRIPTION = """\
Simulate a host failure, or start a stopped host.

  kill       Cut the power: every process on the host is killed.
  stop       Shut down gracefully.
  start      Boot from the existing disk.
  clock      Offset the agents' clock by --seconds, or reset it with 0. AWS
             rejects requests that are more than five minutes off.
  interrupt  Interrupt a Spot Instance. It is terminated after two minutes, or
             after --seconds.

After kill or stop, EC2 still reports the instance as running, so Auto Scaling
does not replace it. To see a replacement, terminate the instance with the AWS
CLI (see `quorate lab env`)."""
EXAMPLES = """\
quorate lab host kill ip-10-20-0-4
quorate lab host start ip-10-20-0-4
quorate lab host clock ip-10-20-0-4 --seconds=-1h
quorate lab host interrupt ip-10-20-0-7"""


def parser() -> Parser:
    command = lab_parser("host", DESCRIPTION, EXAMPLES)
    add_arguments(command)
    return command


def add_arguments(verb: argparse.ArgumentParser) -> None:
    verb.add_argument(
        "action", choices=("kill", "stop", "start", "clock", "interrupt"), help="Action to take"
    )
    add_host(verb)
    verb.add_argument(
        "--seconds",
        type=_signed_duration,
        metavar="DURATION",
        help="Clock offset (negative for a slow clock), or the time until an interrupted host is terminated",
    )
    verb.add_argument(
        "--marked", action="store_true", help="Keep the Spot request active and mark it for termination"
    )


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return host(Lab(arguments.directory), arguments)


def host(lab: Lab, arguments: argparse.Namespace) -> int:
    switches = lab.switches
    if arguments.action == "clock" and arguments.seconds is None:
        raise UsageError("`host clock` needs --seconds. Example: host clock HOST --seconds 3600")
    if arguments.action not in {"clock", "interrupt"} and arguments.seconds is not None:
        raise UsageError("--seconds applies only to `host clock` and `host interrupt`")
    if arguments.action != "interrupt" and arguments.marked:
        raise UsageError("--marked applies only to `host interrupt`")
    if arguments.action == "interrupt":
        if arguments.seconds is not None and arguments.seconds < 0:
            raise UsageError(f"invalid --seconds {arguments.seconds:g}: the notice period cannot be negative")
        print(switches.host_interrupt(arguments.host, marked=arguments.marked, seconds=arguments.seconds))
        return 0
    if arguments.action == "clock":
        print(switches.host_clock(arguments.host, arguments.seconds))
        return 0
    act = {"kill": switches.host_kill, "stop": switches.host_stop, "start": switches.host_start}
    print(act[arguments.action](arguments.host))
    return 0


def _signed_duration(text: str) -> float:
    seconds = duration(0, LONGEST_SECONDS)(text.removeprefix("-"))
    return -seconds if text.startswith("-") else seconds
