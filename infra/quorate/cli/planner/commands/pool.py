"""`quorum-layout pool`: size a worker pool for a zone outage."""

from __future__ import annotations

import argparse
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from quorate.cli import output
from quorate.cli.command import Parser, nearest
from quorate.cli.planner.inputs import arguments, compose_files, engines, tables
from quorate.cli.planner.render import formatting
from quorate.contract.architectures import machine_of
from quorate.contract.labels import LABEL_ROLE, LABEL_ZONE
from quorate.errors import UsageError
from quorate.layout.cost import LIST_PRICES, SIZES, USUAL, Prices, node_cost
from quorate.placement.filters import CONSTRAINT, suits
from quorate.placement.inputs import NodeInfo, Service
from quorate.placement.sizing import nodes_needed

ABOUT = """\
Calculate how many workers of each instance type a zone needs so that all tasks
can be scheduled after any one zone fails, in any placement order. Uses the
reservations, host ports, replicas per node and constraints of a Compose file
or the running swarm. Exits with 1 if no number of workers is enough, or if no
task reserves CPU or memory.

Run the example in the directory that `quorate docs --path` prints."""
EXAMPLES: tuple[tuple[str, str], ...] = (
    (
        "quorum-layout pool --compose docs/examples/shop.yaml --zones 3 --top 3",
        """\
3 x t3a.medium in each of 3 zones fit all tasks after one zone fails.

type        CPUs  GiB  per zone  USD/month  decided by
t3a.medium     2    4         3     268.63  search
t3.medium      2    4         3     294.91  search
t3a.xlarge     4   16         1     336.58  search
prices of 2026-06-17, us-east-1
cost excludes managers, networking, CPU credits of t types and tax
""",
    ),
)
ON_MANAGERS = rf"(?i)\s*node\.(role|labels\.{re.escape(LABEL_ROLE)})\s*(==\s*manager|!=\s*worker)\s*"


class PoolOffer(NamedTuple):
    """A sufficient pool of one instance type. `decided_by` is the service that needs the most workers."""

    monthly_cost: float
    per_zone: int
    instance_type: str
    cpus: int
    memory_gib: int
    decided_by: str


def parser() -> Parser:
    parser = arguments.new_parser("pool", ABOUT, EXAMPLES)
    parser.add_argument(
        "--compose",
        action="append",
        metavar="FILE",
        help="Compose file, or - for standard input; repeat to merge (default: use the running swarm)",
    )
    parser.add_argument("--docker-host", metavar="HOST", help="Engine to query (default: DOCKER_HOST)")
    parser.add_argument(
        "--zones",
        type=arguments.count_or_names(arguments.counted("zones", 2)),
        metavar="K|NAMES",
        help="Number of zones, or names such as a,b,c",
    )
    parser.add_argument(
        "--zone", action="append", metavar="NAME", help="Zone name as used in constraints; repeatable"
    )
    parser.add_argument("--label", action="append", metavar="KEY=VALUE", help="Worker node label; repeatable")
    parser.add_argument(
        "--instance-type",
        action="append",
        metavar="TYPE[=CPUS,GIB]",
        help="Instance type to consider; repeatable (default: x86 types, or Graviton if required)",
    )
    parser.add_argument("--prices", metavar="FILE", help="JSON price table (default: list prices)")
    parser.add_argument(
        "--overhead",
        type=arguments.counted("percent", 0, 90),
        default=10,
        metavar="PERCENT",
        help="Memory reserved for the kernel and Docker (default: %(default)s)",
    )
    top = arguments.counted("types", 1, 1000)
    parser.add_argument(
        "--top", type=top, default=5, metavar="K", help="Number of types to show (default: 5)"
    )
    arguments.add_json(parser)
    parser.set_defaults(zone_outage=None)
    return parser


def run(given: Sequence[str]) -> int:
    options = arguments.read(parser(), given)
    types = [token.partition("=")[0] for token in options.instance_type or ()]
    prices = tables.read_prices(options.prices, types, ["disk_gib"]) if options.prices else LIST_PRICES
    sizes = _sizes(options.instance_type, prices)
    nodes = _nodes(options)
    every = [service for service in _services(options) if service.replicas != 0]
    managed = [
        s.name for s in every if any(re.fullmatch(ON_MANAGERS, constraint) for constraint in s.constraints)
    ]
    services = [service for service in every if service.name not in managed]
    if not every:
        raise UsageError("there is no service with tasks for workers, so there is no pool to size")
    offers, eligible, reasons = _search(services, nodes, sizes, prices, options)
    unreserved = [s.name for s in services if s in eligible and not (s.cpus or s.memory)]
    if offers and len(unreserved) == len(eligible):
        offers = []
        reasons = [
            f"cannot size a pool, because no task reserves CPU or memory ({', '.join(unreserved)}): set "
            "deploy.resources.reservations. For running services, `quorate cluster advise` suggests amounts"
        ]
    caveats = (
        [f"without reservations, so no capacity is counted: {', '.join(unreserved)}"] if unreserved else []
    )
    advice = _advice(services, eligible, managed, options.label or ())
    if offers:
        advice += _limit_advice([s for s in services if s in eligible], offers[0], options.overhead)
    if options.json:
        if options.compose and len(options.compose) == 1:
            options.compose = options.compose[0]  # Schema 1 reports a single file as a string.
        found = [offer._asdict() for offer in offers]
        print(
            formatting.as_json(
                {"workers": found, "currency": prices.currency, "advice": [*caveats, *advice]}, options
            )
        )
    elif offers:
        print(_shown(offers, len(nodes), prices, caveats, advice))
    elif not services:
        summary = f"No workers are needed: all services run on managers ({', '.join(managed)})."
        print(formatting.wrapped(summary))
    return 0 if offers or not services else formatting.refuse(reasons[0], shown=False)


def _search(
    services: Sequence[Service],
    nodes: Sequence[NodeInfo],
    sizes: dict[str, tuple[int, int]],
    prices: Prices,
    options: argparse.Namespace,
) -> tuple[list[PoolOffer], set[Service], list[str]]:
    """Return the cheapest pools, the services that can run on them, and the reasons for finding none."""
    offers: list[PoolOffer] = []
    reasons = []
    eligible: set[Service] = set()
    # Images may not support Graviton, so it is offered only on request or if no x86 type is eligible.
    for arch in sorted({machine_of(kind) for kind in sizes}, key=lambda arch: arch != "x86_64"):
        zones = {s: sum(suits(replace(node, arch=arch), s) for node in nodes) for s in services}
        # A global service has no tasks on ineligible nodes.
        zones = {service: count for service, count in zones.items() if count or service.replicas}
        eligible.update(zones)
        pinned = [service.name for service, count in zones.items() if service.replicas and count < 2]
        if pinned or not zones:
            names = ", ".join(pinned or [service.name for service in services])
            reasons.append(
                f"fewer than two zones have eligible workers for {names}: pass --label and --zone to match "
                "the constraints, or relax them"
            )
            continue
        candidates = {kind: size for kind, size in sizes.items() if machine_of(kind) == arch}
        fitting, unfit = _offers(zones, candidates, prices, len(nodes), options.overhead)
        offers = sorted(offers + fitting)[: options.top]
        reasons.insert(
            0,
            f"no instance type fits one task of {unfit} alongside the global services: use a larger "
            "--instance-type, or another host port",
        )
        if not options.instance_type:
            break
    return offers, eligible, reasons


def _advice(
    services: Sequence[Service], eligible: set[Service], managed: Sequence[str], labels: Sequence[str]
) -> list[str]:
    """List the services and labels that did not affect the result."""
    matches = (CONSTRAINT.fullmatch(constraint) for service in services for constraint in service.constraints)
    keys = {match["key"].lower() for match in matches if match}
    notes = {
        "on managers, and not counted": managed,
        "matching no worker, and not counted (see --label)": [s.name for s in services if s not in eligible],
        "--label matches no constraint": [
            arguments.shortened(label)
            for label in labels
            if f"node.labels.{label.partition('=')[0].lower()}" not in keys
        ],
    }
    return [f"{subject}: {', '.join(names)}" for subject, names in notes.items() if names]


def _limit_advice(services: Sequence[Service], offer: PoolOffer, overhead: int) -> list[str]:
    """Name the memory limits that a task could not reach on the recommended node."""
    memory = _task_memory(offer.memory_gib, overhead)
    limits = [f"{s.name} ({s.memory_limit / 2**30:.4g} GiB)" for s in services if s.memory_limit > memory]
    if not limits:
        return []
    return [
        f"memory limit exceeds the {memory / 2**30:.4g} GiB that tasks can use on a {offer.instance_type}: "
        f"{', '.join(limits)}. Only reservations are counted, so reserve the memory that each task needs"
    ]


def _task_memory(gib: int, overhead: int) -> int:
    """Return a node's memory in bytes, without the percentage for the kernel and Docker."""
    return gib * 2**30 * (100 - overhead) // 100


def _offers(
    zones: Mapping[Service, int],
    sizes: Mapping[str, tuple[int, int]],
    prices: Prices,
    over: int,
    overhead: int,
) -> tuple[list[PoolOffer], str]:
    """Return the offers, cheapest first, and a service that does not fit the largest rejected type.

    `zones` maps each service to the number of zones with eligible workers.
    """
    offers = []
    unfit = ""
    services = list(zones)
    for cpus, gib in sorted(set(sizes.values())):
        node = NodeInfo("", cpus=cpus * 10**9, memory=_task_memory(gib, overhead))
        counts = []
        for service in services:
            needed = nodes_needed(service, services, node)
            if needed is None:
                unfit = service.name
                break
            counts.append((-(-needed // (zones[service] - 1)) if needed else 1, needed, service.name))
        else:
            per_zone, _, decided_by = max(counts)
            for kind in (kind for kind, size in sizes.items() if size == (cpus, gib)):
                cost = round(per_zone * over * node_cost(kind, USUAL.disk_gib, prices), 2)
                offers.append(PoolOffer(cost, per_zone, kind, cpus, gib, decided_by))
    return sorted(offers), unfit


def _services(options: argparse.Namespace) -> Sequence[Service]:
    if options.compose and options.docker_host:
        raise UsageError("--compose and --docker-host both select the services: pass only one of them")
    if options.compose:
        return compose_files.read_services(*options.compose)
    return engines.engine(options.docker_host).occupancy().services


def _nodes(options: argparse.Namespace) -> list[NodeInfo]:
    """Return one worker per zone, with the labels that constraints can match."""
    labels = {LABEL_ROLE: "worker"}
    for label in options.label or ():
        key, sign, value = label.partition("=")
        if not key or not sign:
            raise UsageError(f"invalid --label {arguments.shortened(label)}: expected KEY=VALUE")
        labels[key] = value
    zones = arguments.zones(options)
    if len(zones) < 2 or any("=" in zone for zone in options.zone or ()):
        raise UsageError(
            "name two zones or more, without probabilities: the pool is sized for an outage of any one"
        )
    return [NodeInfo("", labels=labels | {LABEL_ZONE: zone.name}) for zone in zones]


def _sizes(given: Sequence[str] | None, prices: Prices) -> dict[str, tuple[int, int]]:
    sizes = {}
    for token in given or [kind for kind in SIZES if kind in prices.instances]:
        if match := re.fullmatch(r"([\w.-]{1,40})=([1-9]\d{0,4}),([1-9]\d{0,4})", token):
            sizes[match[1]] = (int(match[2]), int(match[3]))
        elif token in SIZES:
            sizes[token] = SIZES[token]
        else:
            raise UsageError(
                f"the size of {arguments.shortened(token)} is unknown{nearest(token, SIZES)}: add its CPUs "
                f"and GiB, such as m6i.8xlarge=32,128"
            )
    for kind in sorted(sizes.keys() - prices.instances.keys()):
        raise UsageError(f"instance type {kind!r} has no price: give --prices FILE with one")
    if not sizes:
        raise UsageError("the price table has no type of known size: pass --instance-type TYPE=CPUS,GIB")
    return sizes


def _shown(
    offers: Sequence[PoolOffer], zones: int, prices: Prices, caveats: Sequence[str], advice: Sequence[str]
) -> str:
    best = offers[0]
    tasks = "the other tasks" if caveats else "all tasks"
    summary = (
        f"{best.per_zone} x {best.instance_type} in each of {zones} zones fit {tasks} after one zone fails."
    )
    rows = [["type", "CPUs", "GiB", "per zone", f"{prices.currency}/month", "decided by"]]
    rows += [
        [kind, str(cpus), str(gib), str(n), f"{cost:,.2f}", by] for cost, n, kind, cpus, gib, by in offers
    ]
    return "\n".join(
        [
            *(formatting.wrapped(f"warning: {line}") for line in caveats),
            formatting.headline(summary, is_good=True),
            "",
            *output.table(rows, right=(1, 2, 3, 4)),
            f"prices of {prices.date}, {prices.region}",
            "cost excludes managers, networking, CPU credits of t types and tax",
            *(formatting.wrapped(f"advice: {line}") for line in advice),
        ]
    )
