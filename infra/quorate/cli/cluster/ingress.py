"""`quorate cluster ingress`: check load balancers against published ports."""

from __future__ import annotations

import argparse
import secrets
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.cli.cluster import common
from quorate.cli.command import (
    Parser,
    complain,
    printable,
)
from quorate.cli.json_output import print_json
from quorate.cli.options import integer
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, Unknown

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.cluster.ingress.compare import IngressGap
    from quorate.cluster.ingress.load_balancers import AwsIngress
    from quorate.contract.listeners import PlannedListener
    from quorate.contract.published_ports import SwarmIngress

DESCRIPTION = """\
Compare published ports with load balancer listeners, security group rules and
target health, and check the certificates. This command changes nothing."""
EXAMPLES = """\
quorate cluster ingress
quorate cluster ingress --ignore 3306"""
NOTES = """\
exit codes: 0 no problems; 1 problems found; 3 AWS or the steward did not
respond"""


def parser() -> Parser:
    parser = common.new_parser("ingress", ingress, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument(
        "--ignore",
        type=integer(1, 65535, "a port"),
        nargs="+",
        action="extend",
        default=[],
        metavar="PORT",
        help="Published ports that intentionally have no listener",
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return ingress(parser().parse_args(argv))


def ingress(
    arguments: argparse.Namespace,
    find_table: Callable[[argparse.Namespace], RequestTable] = common.open_table,
) -> int:
    from quorate.client.follow_request import forecast, now
    from quorate.client.node_names import NodeNames
    from quorate.cluster.ingress.compare import IngressGap, find_gaps
    from quorate.cluster.ingress.expiry import EXPIRED, certificate_problems
    from quorate.cluster.ingress.load_balancers import read_balancers
    from quorate.contract.requests import PORTS, Request

    table = find_table(arguments)
    response = forecast(table, Request(secrets.token_hex(8), PORTS, at=now()))
    if response.ingress is None:
        raise Unknown(f"the steward did not report the published ports: {response.refused}")
    swarm = response.ingress
    aws = read_balancers(table.session, swarm.listeners)
    gaps = find_gaps(swarm, aws, arguments.ignore)
    problems = certificate_problems(table)
    gaps += [IngressGap(it.subject, "certificate", it.message) for it in problems if it.code == EXPIRED]
    warnings = [problem.message for problem in problems if problem.code != EXPIRED]
    names = NodeNames(table)
    if arguments.json:
        print_json(_document(table.cluster, swarm, aws, gaps) | {"warnings": warnings})
    else:
        print(*(printable(names(line)) for line in _lines(swarm, aws, gaps, warnings)), sep="\n")
    if gaps:
        more = f" (and {len(gaps) - 1} more)" if gaps[1:] else ""
        complain(common.PROGRAM, names(f"{gaps[0].about}: {gaps[0].text}{more}"))
    return EXIT_FAILURE if gaps else EXIT_SUCCESS


def _document(
    cluster: str, swarm: SwarmIngress, aws: AwsIngress, gaps: Sequence[IngressGap]
) -> dict[str, Any]:
    listeners = [
        {
            **asdict(listener),
            "dns_name": aws.balancers[listener.balancer].dns_name
            if listener.balancer in aws.balancers
            else None,
            "services": [port.service for port in swarm.published if port.serves(listener)],
            "targets": [asdict(target) for target in aws.targets.get(listener.target_group, ())],
        }
        for listener in swarm.listeners
    ]
    return {
        "cluster": cluster,
        "whole": not gaps,
        "listeners": listeners,
        "published": [asdict(port) for port in swarm.published],
        "backends": None if swarm.backends is None else [asdict(backend) for backend in swarm.backends],
        "gaps": [asdict(gap) for gap in gaps],
    }


def _lines(
    swarm: SwarmIngress, aws: AwsIngress, gaps: Sequence[IngressGap], warnings: Sequence[str]
) -> Iterator[str]:
    if not swarm.listeners:
        yield "The stack's configuration has no `ingress`: there is no load balancer."
    for listener in swarm.listeners:
        yield from _listener(listener, swarm, aws)
    for backend in swarm.backends or ():
        yield f"{backend.proxy} routes to {backend.name}: {', '.join(backend.services) or 'no service'}"
    if swarm.backends is None:
        yield "The proxy's backends were not checked, because the leader has an older node image."
    yield ""
    yield from (f"{gap.about}: {gap.text}" for gap in gaps)
    yield from (f"warning: {warning}" for warning in warnings)
    if not (gaps or warnings):
        yield "No problems found."


def _listener(listener: PlannedListener, swarm: SwarmIngress, aws: AwsIngress) -> Iterator[str]:
    from quorate.app.routes.ingress_specs import PROXY
    from quorate.cluster.ingress.http2 import http2_warnings

    balancer = aws.balancers.get(listener.balancer)
    targets = aws.targets.get(listener.target_group, ())
    where = f"{balancer.dns_name if balancer else listener.balancer}:{listener.port}/{listener.protocol}"
    if listener.http2:
        where += " with HTTP/2"
    yield f"{listener.name}: {where} from {', '.join(listener.sources)}"
    serving = [
        f"{port.service} ({'routing mesh' if port.mesh else 'host mode'})"
        for port in swarm.published
        if port.serves(listener)
    ]
    yield f"  node port {listener.target}: {', '.join(serving) or 'no service'}"
    yield from (f"  warning: {warning}" for warning in http2_warnings(listener, swarm, PROXY))
    own = "custom, so a drain only deregisters the target" if listener.own_health else "the health service"
    yield f"  health check on port {listener.health_port}{f' {listener.health_path}'.rstrip()}: {own}"
    for zone in sorted({target.zone for target in targets}):
        states = Counter(target.state for target in targets if target.zone == zone)
        counts = ", ".join(f"{count} {state}" for state, count in sorted(states.items()))
        yield f"  targets in {zone or 'no zone'}: {counts}"
