"""`quorate cluster drill`: cut off a zone for a few minutes, and compare the effect with a prediction."""

from __future__ import annotations

import argparse
import shlex
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import asdict
from functools import partial
from typing import TYPE_CHECKING, Any

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import Parser, clock_time, complain, interrupt_on_sigterm, printable
from quorate.cli.confirmation import is_confirmed
from quorate.cli.drill_report import MEASURES, comparison_of
from quorate.cli.json_output import print_json
from quorate.cli.options import duration, invalid_value
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS
from quorate.plurals import counted

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.cluster.drill.measure import Measurement
    from quorate.cluster.drill.prediction import Prediction, ServiceEffect
    from quorate.cluster.drill.run import DrillRun
    from quorate.swarm.rules.drill_result import DrillResult

DESCRIPTION = """\
Predict the effect of a zone outage, cut the zone's nodes off from the network,
and report the prediction beside the measurement. This is a real outage for the
tasks in that zone."""
EXAMPLES = """\
quorate cluster drill --zone use1-az1 --check
quorate cluster drill --zone leader --url https://shop.example.com/health"""
NOTES = """\
The cut ends by itself, even if this command is killed, and cannot be ended
early. The steward replaces no node and resizes no pool because of it. Exits
with 1 if the drill is refused, or if the result differs from the prediction."""
NOT_CUT = (
    "Not cut off: load balancer nodes, NAT gateways, RDS, EFS, and instances that launch during the drill."
)


def parser() -> Parser:
    from quorate.contract.drills import MAX_CUT_SECONDS

    parser = common.new_parser("drill", drill, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument("--zone", required=True, help="Zone ID, zone name, or `leader` for the leader's zone")
    parser.add_argument(
        "--duration",
        type=duration(30, MAX_CUT_SECONDS, whole=True),
        default=180.0,
        help="Length of the cut, from 30s to 10m (default: 3m)",
    )
    parser.add_argument(
        "--url",
        type=_url,
        action="append",
        default=[],
        help="Count failed requests to this URL (repeatable; default: connect to the public listeners)",
    )
    parser.add_argument(
        "--via",
        type=_command,
        default=[],
        metavar="COMMAND",
        help="Send the requests through a command that can run python3, such as 'ssh bastion'",
    )
    common.add_check(parser)
    parser.add_argument("--yes", action="store_true", help="Do not ask for the cluster's name")
    return parser


def run(argv: Sequence[str]) -> int:
    return drill(parser().parse_args(argv))


def drill(arguments: argparse.Namespace) -> int:
    from quorate.client.follow_request import RequestFailed

    interrupt_on_sigterm()
    table = common.open_table(arguments)
    document: dict[str, Any] = {"cluster": table.cluster, "check": arguments.check}
    try:
        result = _drill(table, arguments, document)
    except RequestFailed as error:
        if arguments.json:
            print_json({**document, "code": error.code, "message": str(error)})
        raise
    if arguments.json:
        print_json(document)
    for mismatch in result.mismatches if result else ():
        complain(common.PROGRAM, mismatch)
    return EXIT_FAILURE if result and result.mismatches else EXIT_SUCCESS


def _drill(
    table: RequestTable, arguments: argparse.Namespace, document: dict[str, Any]
) -> DrillResult | None:
    """Return the result, or None after --check. Each step adds its findings to `document`."""
    from quorate.client.access.find_nodes import managers_leader_first
    from quorate.client.access.ssh import require_ssh
    from quorate.client.follow_request import RequestFailed
    from quorate.cluster.drill import refusals, survey
    from quorate.cluster.drill.prediction import predict
    from quorate.cluster.drill.run import DrillRun
    from quorate.cluster.drill.traffic import choose_urls
    from quorate.cluster.drill.vantage import Vantage
    from quorate.cluster.status.zonal_data import zonal_data

    plan, report = survey.read_plan_and_report(table)
    zone = survey.find_zone(table, plan, report, arguments.zone)
    refusals.require_quorum(plan, zone)
    require_ssh()
    progress = partial(_progress, table.cluster)
    slots = {slot.name for slot in plan.slots if slot.zone != zone}
    managers = [node for node in managers_leader_first(table) if node.slot in slots]
    with Vantage(table.session, managers) as vantage:
        found = survey.read_survey(table, vantage, zone)
        refusals.require_safe(found)
        prediction = predict(found)
        document |= {"seconds": arguments.duration, "prediction": asdict(prediction)}
        lines = [*_describe(prediction, arguments.duration)]
        document["zonal_data"] = zonal = zonal_data(table)
        if zonal:
            lines.append(printable(f"Down for as long as its zone in a real outage: {', '.join(zonal)}."))
        print(*lines, sep="\n", file=sys.stderr if arguments.json else sys.stdout, flush=True)
        urls = choose_urls(table.session, plan, arguments.url, arguments.via)
        if not urls:
            progress("no listener responds from here. To count failed requests, pass --url or --via")
        if arguments.check:
            return None
        if not (arguments.yes or is_confirmed(f"Type {table.cluster} to continue:", table.cluster)):
            raise RequestFailed(
                "nothing was cut off. Pass --yes to confirm", refusals.DrillCode.NOT_CONFIRMED
            )
        result, measurement = _run(
            DrillRun(table, vantage, prediction, arguments.duration, urls, arguments.via, progress)
        )
    counts = {service.name: measurement.counts[service.id] for service in measurement.prediction.services}
    document |= {"prediction": asdict(measurement.prediction), "result": result.to_json(), "counts": counts}
    if not arguments.json:
        print(*_describe_result(result, measurement), sep="\n")
    return result


def _run(drill_run: DrillRun) -> tuple[DrillResult, Measurement]:
    try:
        return drill_run.run()
    except KeyboardInterrupt:
        end = drill_run.end
        outcome = f"The cut ends by itself at {clock_time(end)}" if end else "Nothing was cut off"
        raise KeyboardInterrupt(outcome) from None


def _progress(cluster: str, message: str) -> None:
    # A closed terminal must not keep the command from cancelling the cut.
    with suppress(OSError):
        output.print_event(cluster, message)


def _describe(prediction: Prediction, seconds: float) -> Iterator[str]:
    from quorate.cluster.drill.cut import head_start

    nodes = counted(len(prediction.instances), "node")
    managers = counted(prediction.managers, "manager")
    yield f"Cut off zone {prediction.zone} for {seconds:.0f} s: {nodes}, including {managers}."
    yield "The other managers keep the quorum" + (" and elect a new leader." if prediction.election else ".")
    if prediction.services:
        rows = [
            (
                service.name,
                str(service.running),
                str(service.in_zone),
                str(service.remaining),
                _effect(service),
            )
            for service in prediction.services
        ]
        yield ""
        yield from output.table([("SERVICE", "TASKS", "IN ZONE", "REMAINING", "EFFECT"), *rows])
        yield ""
    if prediction.first_back:
        yield f"Nodes with durable volumes return {head_start(seconds):.0f} s early, to get their tasks back."
    for service in prediction.services:
        if service.durable:
            yield printable(
                f"{service.name} restarts after the cut. If it changes nodes, its volume follows."
            )
        if service.shares_data:
            yield printable(
                f"{service.name} can run twice on the same local data when the zone returns, until its old "
                "task stops. If that is unsafe, stop the service first."
            )
        if service.limits_restarts:
            yield printable(
                f"{service.name} uses up a restart attempt. With none left, it loses those tasks."
            )
    yield NOT_CUT


def _effect(service: ServiceEffect) -> str:
    effects = []
    if not service.remaining:
        effects.append("down")
    elif service.in_zone == service.running:
        effects.append("down until rescheduled")
    elif service.remaining < service.running:
        effects.append("reduced")
    if service.twice:
        effects.append("1 task runs twice" if service.twice == 1 else f"{service.twice} tasks run twice")
    return ", ".join(effects)


def _describe_result(result: DrillResult, measurement: Measurement) -> Iterator[str]:
    from quorate.contract.drills import RECOVERY_SECONDS
    from quorate.swarm.rules.drill_result import ELECTION_SECONDS, PREDICTION_SECONDS

    prediction = measurement.prediction
    predicted = (
        f"at most {ELECTION_SECONDS:.0f} s" if prediction.election else "no election",
        f"at most {PREDICTION_SECONDS:.0f} s",
        "while a service is down" if prediction.down else f"until {PREDICTION_SECONDS:.0f} s at most",
        f"at most {RECOVERY_SECONDS} s",
    )
    rows = comparison_of(result, dict(zip(MEASURES, predicted, strict=True)))
    rows += [
        (f"tasks of {service.name}", str(service.remaining), str(measurement.counts[service.id]))
        for service in prediction.services
    ]
    yield ""
    yield from output.table(rows)
    yield ""
    if result.is_short and result.seconds_to_full_count is None:
        yield "The cut ended before all tasks were rescheduled. Use a longer --duration."
    yield f"The drill {'matched' if result.as_predicted else 'did not match'} its prediction."


def _url(text: str) -> str:
    """The message omits the value, which may contain a password."""
    from urllib.parse import urlsplit

    with suppress(ValueError):
        parts = urlsplit(text)
        has_address = parts.hostname and parts.port != 0 and (parts.port or parts.scheme != "tcp")
        if parts.scheme in {"http", "https", "tcp"} and has_address and "@" not in parts.netloc:
            return text
    raise argparse.ArgumentTypeError(
        "expected http://HOST/PATH, https://HOST/PATH or tcp://HOST:PORT, with no login"
    )


def _command(text: str) -> list[str]:
    try:
        return shlex.split(text)
    except ValueError as error:
        raise invalid_value(text, str(error).lower()) from None
