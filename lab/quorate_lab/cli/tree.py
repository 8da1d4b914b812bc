"""Print a cluster as a tree of zones and nodes, with its fault tolerance."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from typing import TYPE_CHECKING, TextIO

from quorate.swarm.state.snapshot import Node
from quorate_lab.status import Status, zone_of

if TYPE_CHECKING:
    from rich.text import Text

WIDTH = 80
NUMBERS = {1: "one", 2: "two", 3: "three", 4: "four"}


def show(status: Status, stream: TextIO | None = None) -> None:
    """Print the cluster tree in 80 columns, and each problem on one line. Colours need a terminal."""
    from rich.console import Console
    from rich.text import Text
    from rich.tree import Tree

    console = Console(file=stream or sys.stdout, width=WIDTH, highlight=False, soft_wrap=False)
    tree = Tree(Text.from_markup(_heading(status)))
    for zone, nodes in _by_zone(status):
        branch = tree.add(Text(zone, "bold"))
        for node in nodes:
            branch.add(_row(node))
    if not status.nodes:
        for zone in sorted({host.zone for host in status.hosts}):
            branch = tree.add(Text(zone, "bold"))
            for host in (candidate for candidate in status.hosts if candidate.zone == zone):
                branch.add(Text(f"{host.name:<18}{host.role:<9}host {host.state:<9}{host.address}"))
    console.print(tree)
    console.print(f"may fail: {may_fail(status)}")
    for note in status.notes:
        console.print(Text(f"note: {note}"))
    for trouble in status.trouble:
        console.print(Text(f"problem: {trouble}", "red"), soft_wrap=True)


def may_fail(status: Status) -> str:
    """Describe the fault tolerance of the reachable managers, such as `any one zone / 2 nodes`."""
    tolerance = status.tolerates
    if status.leader is None:
        return "quorum is not available"
    parts = []
    if tolerance["zones"]:
        plural = "s" if tolerance["zones"] > 1 else ""
        parts.append(f"any {NUMBERS.get(tolerance['zones'], tolerance['zones'])} zone{plural}")
    if tolerance["nodes"]:
        parts.append(_count(tolerance["nodes"], "node"))
    return " / ".join(parts) or "no manager (one more failure would break the quorum)"


def _heading(status: Status) -> str:
    name = status.desired.plan.cluster if status.desired else "no plan" if status.nodes else "not provisioned"
    health = "[green]healthy[/green]" if status.healthy else "[red]unhealthy[/red]"
    spread = "-".join(str(count) for count in status.spread.values()) if len(status.spread) > 1 else ""
    managers = f"{_count(len(status.managers), 'manager')} {spread}".strip()
    if not status.nodes and status.hosts:
        return f"[bold]{name}[/bold]  {health}  node list unavailable: showing hosts instead"
    return f"[bold]{name}[/bold]  {health}  {managers}, {_count(len(status.workers), 'worker')}"


def _count(number: int, noun: str) -> str:
    return f"{number or 'no'} {noun}{'' if number == 1 else 's'}"


def _by_zone(status: Status) -> Iterator[tuple[str, list[Node]]]:
    nodes = [*status.managers, *status.workers]
    for zone in sorted({zone_of(node) for node in nodes}):
        yield zone, [node for node in nodes if zone_of(node) == zone]


def _row(node: Node) -> Text:
    from rich.text import Text

    role = "manager" if node.reachability is not None else "worker"
    if role == "manager":
        condition = "leader" if node.leader else str(node.reachability)
        healthy = node.reachable
    else:
        condition = node.state if node.availability == "active" else f"{node.state}, {node.availability}"
        healthy = node.ready
    row = Text(f"{node.hostname:<18}{role:<9}")
    row.append(f"{condition:<14}", "green" if healthy else "red")
    row.append(node.address, "dim")
    return row
