"""`quorate cluster renew`: update the HAProxy image of the ingress."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from contextlib import closing
from dataclasses import asdict

from quorate.cli.cluster import access, common
from quorate.cli.command import Parser, on_interrupt, printable
from quorate.cli.json_output import print_json
from quorate.cli.output import print_event
from quorate.errors import EXIT_SUCCESS, Failed, Unknown
from quorate.suggestions import suggest

DESCRIPTION = """\
Copy the latest HAProxy image to the cluster's registry, and update the routers
and the proxies. A service is skipped if that could fail a request, as with a
single proxy. --interrupt includes the health service, and fails after a skip."""
EXAMPLES = """\
quorate cluster renew --check
quorate cluster renew --interrupt"""


def parser() -> Parser:
    parser = common.new_parser("renew", renew, DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    common.add_check(parser)
    parser.add_argument("--interrupt", action="store_true", help="Renew all, even if requests could fail")
    return parser


def run(argv: Sequence[str]) -> int:
    return renew(parser().parse_args(argv))


def renew(arguments: argparse.Namespace) -> int:
    from quorate.app.haproxy_renewal import Renewal
    from quorate.app.routes.ingress import Ingress
    from quorate.client.access.early_login import take_login
    from quorate.client.access.leader_calls import LeaderCalls

    table = common.open_table(arguments)
    if (plan := table.plan()) is None:
        raise Unknown(f"{table.cluster} has no plan yet. Run {suggest('up')}")
    results = []
    hint = "Nothing was changed" if arguments.check else "Run the same command to finish"
    leader = LeaderCalls(lambda: take_login(table), lambda text: print_event(table.cluster, text))
    renewal = Renewal(Ingress(leader, print_event), table, plan, arguments.interrupt)
    with on_interrupt(hint), closing(leader):
        for result in renewal.run(check=arguments.check):
            results.append(asdict(result))
            if not arguments.json:
                line = f"{result.service} is {result.state}: {result.reason}"
                print(printable(line.removesuffix(": ")), flush=True)
    if arguments.json:
        print_json({"check": arguments.check, "services": results})
    elif not results:
        print("Quorate's ingress is not installed")
    if arguments.interrupt and (skipped := [row["service"] for row in results if row["state"] == "skipped"]):
        raise Failed(f"cannot renew {', '.join(skipped)}")
    return EXIT_SUCCESS
