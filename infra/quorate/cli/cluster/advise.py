"""`quorate cluster advise`: recommend CPU and memory for services."""

from __future__ import annotations

import argparse
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import (
    Parser,
    nearest,
    on_interrupt,
)
from quorate.cli.json_output import print_json
from quorate.cli.options import invalid_value
from quorate.errors import EXIT_SUCCESS, QuorateError, UsageError
from quorate.suggestions import Target, command_line, suggest

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.cluster.advise.service_advice import ServiceAdvice
    from quorate.swarm.state.services import SwarmService

DESCRIPTION = """\
Recommend more CPU or memory for services whose tasks were throttled or ran out
of memory, or whose load per task did not fall with more replicas."""
EXAMPLES = """\
quorate cluster advise
quorate cluster advise shop_web --hours 3
quorate cluster advise --apply --check
quorate cluster advise shop_web --apply"""
NOTES = """\
Requires the OpenSSH client and the AWS session-manager-plugin.

exit codes: 0 success, with or without recommendations; 1 a recommendation was
not applied; 2 usage error; 3 no response from AWS or the nodes"""


def parser() -> Parser:
    parser = common.new_parser("advise", advise, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument("services", nargs="*", metavar="SERVICE", help="Service name (default: all)")
    parser.add_argument(
        "--hours", type=_hours, default=24.0, metavar="N", help="Hours of history to use (default: 24)"
    )
    parser.add_argument("--apply", action="store_true", help="Resize the services, one at a time")
    parser.add_argument("--check", action="store_true", help="Show what --apply would change")
    common.declare_writes(parser, lambda arguments: arguments.apply and not arguments.check)
    parser.add_argument("--force", action="store_true", help="Apply even if the nodes lack capacity")
    common.add_timeout(parser, "Roll back a service that has not converged after this time")
    return parser


def run(argv: Sequence[str]) -> int:
    return advise(parser().parse_args(argv))


def advise(
    arguments: argparse.Namespace,
    find_table: Callable[[argparse.Namespace], RequestTable] = common.open_table,
) -> int:
    if arguments.force and not (arguments.apply or arguments.check):
        raise UsageError("--force requires --apply or --check")
    table = find_table(arguments)
    with on_interrupt("No service was changed"):
        found, missing = _ask_for_advice(table, arguments)
    for node, reason in sorted(missing.items()):
        output.print_event(node, f"history unavailable: {reason}")
    if not arguments.json:
        print(*shown(found, arguments), sep="\n", flush=True)
    outcomes: dict[str, str] = {}
    error = None
    try:
        if arguments.apply or arguments.check:
            _apply(table, found, arguments, outcomes)
    except QuorateError as raised:
        error = raised
    except KeyboardInterrupt:
        raise KeyboardInterrupt(
            "No service was changed" if arguments.check else _update_continues()
        ) from None
    if arguments.json:
        services = [_document(advice, outcomes.get(advice.service.name)) for advice in found]
        print_json({"error": error and str(error), "services": services, "missing": missing})
    if error is not None:
        raise error
    return EXIT_SUCCESS


def _ask_for_advice(
    table: RequestTable, arguments: argparse.Namespace
) -> tuple[list[ServiceAdvice], dict[str, str]]:
    """Return the recommendations, and the reason for each node whose history is unavailable."""
    from quorate.client.access.leader_calls import CALL_SECONDS
    from quorate.client.access.leader_engine import leader_engine
    from quorate.cluster.advise.read_histories import read_histories
    from quorate.cluster.advise.service_advice import advise_service
    from quorate.swarm.docker.stack_client import StackEngine

    now = time.time()
    hours = now - arguments.hours * 3600, now
    with leader_engine(table) as tunnel, closing(StackEngine(tunnel.docker_host, CALL_SECONDS)) as engine:
        services = _named(engine.services(), arguments.services)
        nodes = engine.occupancy().nodes
        histories = read_histories(tunnel.run, engine.nodes(), hours, arguments.services)
    found = [
        advise_service(service, histories.periods.get(service.name, ()), nodes, now) for service in services
    ]
    return found, histories.missing


def _apply(
    table: RequestTable,
    found: Sequence[ServiceAdvice],
    arguments: argparse.Namespace,
    outcomes: dict[str, str],
) -> None:
    from quorate.client.access.leader_calls import LeaderCalls
    from quorate.client.access.leader_engine import leader_engine
    from quorate.cluster.advise.resize_service import ServiceResize

    with closing(
        LeaderCalls(lambda: leader_engine(table), lambda text: output.print_event(table.cluster, text))
    ) as leader:
        ServiceResize(
            leader, arguments.timeout, output.print_event, arguments.check, arguments.force, outcomes
        ).run(found)


def _named(services: Sequence[SwarmService], names: Sequence[str]) -> list[SwarmService]:
    known = {service.name: service for service in services if not service.run_of}
    for name in names:
        if name not in known:
            raise UsageError(
                f"service {name!r:.80} not found{nearest(name, known)}. List the services with "
                f"{suggest('cluster services')}"
            )
    return [known[name] for name in sorted(set(names or known))]


def shown(found: Sequence[ServiceAdvice], arguments: argparse.Namespace) -> list[str]:
    """Return a paragraph for each service with a recommendation, and a summary of the others."""
    from quorate.scaling.task_sizes import amount

    lines = []
    for advice in (advice for advice in found if advice.sizes):
        lines.append(f"{advice.service.name}, based on {_span(advice.since, advice.until)}:")
        for size in advice.sizes:
            p95 = amount(size.resource, size.p95)
            peak = amount(size.resource, size.peak)
            lines += [f"  {size.resource}: {reason}" for reason in size.reasons]
            lines.append(f"  {size.resource} per task: 95th percentile {p95}, peak {peak}")
            for resource, kind, value in advice.changes:
                if resource == size.resource:
                    before = getattr(size.present, kind)
                    change = f"{amount(resource, before) if before else 'none'} -> {amount(resource, value)}"
                    lines.append(f"  {resource} {kind}: {change}")
        lines += [*(f"  {line}" for line in _instructions(advice)), ""]
    if well := [advice for advice in found if advice.since and not advice.sizes]:
        span = _span(min(period.since for period in well), max(period.until for period in well))
        lines.append(
            f"No change needed, based on {span}: {', '.join(period.service.name for period in well)}"
        )
    if unknown := [advice.service.name for advice in found if not advice.since]:
        lines.append(f"Not measured in the last {arguments.hours:g} h: {', '.join(unknown)}")
    if any(advice.changes for advice in found) and not (arguments.apply or arguments.check):
        lines.append("An update replaces every task. With --apply, new tasks start before old ones stop")
    return lines or ["The swarm has no services"]


def _instructions(advice: ServiceAdvice) -> list[str]:
    """An application's next release would revert a `service update`, so it gets Compose lines."""
    import yaml

    from quorate.app.application import find_root, overlay_name
    from quorate.app.ownership import LABEL_PROJECT
    from quorate.swarm.state.stacks import LABEL_STACK

    labels = advice.service.labels
    if LABEL_PROJECT not in labels or not advice.changes:
        return [_update_command(advice) or "No increase is recommended"]
    _, _, env = labels[LABEL_PROJECT].partition("/")
    file = overlay_name(find_root() or Path(), env)
    deploy = Target(env=env).command_line("deploy --no-build")
    name = advice.service.name.removeprefix(f"{labels.get(LABEL_STACK)}_")
    text = yaml.safe_dump({"services": {name: {"deploy": {"resources": advice.compose_resources}}}})
    return [
        f"Set this in {file}, and run `{deploy}`:",
        *(f"  {line}" for line in text.splitlines()),
        "If the service sets `mem_limit`, `mem_reservation` or `cpus`, change that key instead",
    ]


def _span(since: float, until: float) -> str:
    first, last = (time.strftime("%Y-%m-%d %H:%M", time.gmtime(moment)) for moment in (since, until))
    return f"the {max(0.1, (until - since) / 3600):.1f} h from {first} to {last.removeprefix(first[:11])} UTC"


def _update_command(advice: ServiceAdvice) -> str | None:
    update = ["service", "update", *advice.options, advice.service.name]
    return command_line("cluster docker --", *update) if advice.changes else None


def _document(advice: ServiceAdvice, outcome: str | None) -> Mapping[str, Any]:
    return {
        "service": advice.service.name,
        "since": advice.since or None,
        "until": advice.until or None,
        "advice": [asdict(size) for size in advice.sizes],
        "command": _update_command(advice),
        "outcome": outcome,
    }


def _hours(token: str) -> float:
    with suppress(ValueError):
        if 0.1 <= float(token) <= 24:
            return float(token)
    raise invalid_value(token, "expected a number from 0.1 to 24, because nodes keep one day of history")


def _update_continues() -> str:
    return (
        f"Swarm continues the current update. Run {suggest('cluster advise --apply')} to finish it or roll "
        "it back"
    )
