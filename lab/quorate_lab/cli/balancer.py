"""`quorate lab balancer`: show the load balancers and the health of their targets."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate_lab.cli.options import add_json, lab_parser
from quorate_lab.cli.output import print_json, print_table
from quorate_lab.lab import Lab

DESCRIPTION = """\
Show the load balancers and the health of their targets.

A load balancer reacts to its targets with these delays:

                                               short (default)   aws
  a new target stays in the initial state      1s                180s
  a deregistered target gets new connections   2s                120s
  an unhealthy target gets new connections     0s                20s"""
EXAMPLES = """\
quorate lab up --config 'ingress=[{"name": "http", "port": 80}]'
quorate lab balancer
quorate lab balancer --times aws"""


def parser() -> Parser:
    command = lab_parser("balancer", DESCRIPTION, EXAMPLES)
    add_json(command)
    add_arguments(command)
    return command


def add_arguments(verb: argparse.ArgumentParser) -> None:
    verb.add_argument("--times", choices=("short", "aws"), help="Use these delays from now on")


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return balancer(Lab(arguments.directory), arguments)


def balancer(lab: Lab, arguments: argparse.Namespace) -> int:
    from quorate_lab.cloud.timing import AWS_BALANCER_TIMING, BalancerTiming

    if arguments.times:
        lab.set_balancer_timing(AWS_BALANCER_TIMING if arguments.times == "aws" else BalancerTiming())
    report = lab.balancers()
    if arguments.json:
        print_json({"schema": 1, **report})
        return 0
    for entry in report["balancers"]:
        print(f"{entry['dns_name']} ({entry['scheme']})")
        for node in entry["nodes"]:
            print(f"  {node['zone']}  {node['address']}{'' if node['in_dns'] else '  not in DNS'}")
        rows = [("  PORT", "TARGET", "ZONE", "INSTANCE", "STATE")]
        for listener in entry["listeners"]:
            port = f"  {listener['protocol'].lower()} {listener['port']}"
            rows += [
                (
                    port,
                    f"{target['address']}:{target['port']}",
                    target["zone"],
                    target["instance_id"],
                    target["state"],
                )
                for target in listener["targets"]
            ] or [(port, "none", "", "", "")]
        print_table(rows)
    if not report["balancers"]:
        print(f"no load balancer: the stack has no `ingress`. See `{lab.command('balancer')} --help`")
    print(
        "targets stay initial for {initial:g} s, and get new connections for {after_deregistration:g} s "
        "after deregistration and {after_unhealthy:g} s after becoming unhealthy".format(**report["timing"])
    )
    return 0
