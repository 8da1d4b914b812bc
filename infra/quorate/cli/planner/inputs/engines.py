"""Read the members of a running swarm, and the layout that a stack configures."""

from __future__ import annotations

import functools
import json
import os
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from quorate.cli.planner.packages import require_package
from quorate.errors import Failed, Unknown, UsageError
from quorate.layout.bounds import Spread
from quorate.layout.live_tolerance import UNLABELLED, Member

if TYPE_CHECKING:
    from quorate.placement.scheduler import PlacementOutcome
    from quorate.swarm.docker.client import Engine
    from quorate.swarm.state.snapshot import Node

PATIENCE = 20.0
"""Request timeout in seconds. An engine responds slowly during a leader election or an image pull."""
LAB_STACK = "lab"


@dataclass(frozen=True)
class Planned:
    """A stack's configured managers per zone ID and its survival goal."""

    spread: Mapping[str, int]
    goal: str


def engine(docker_host: str | None) -> Engine:
    """Connect to `docker_host`, falling back to DOCKER_HOST and then to a lab manager."""
    require_package("docker", "reading a swarm")
    from quorate.swarm.docker.client import Engine

    host = docker_host or os.environ.get("DOCKER_HOST") or _lab_manager()
    if host is None:
        raise UsageError(
            "DOCKER_HOST is not set and no lab is running: set DOCKER_HOST, or pass --docker-host"
        )
    return Engine(host, timeout=PATIENCE)


def is_lab(docker_host: str | None) -> bool:
    """Return whether the target swarm is the local lab."""
    if docker_host or os.environ.get("DOCKER_HOST"):
        return False
    return _lab_manager() is not None


def members(asked: Engine) -> tuple[Member, ...]:
    """Return the swarm's managers. Raise Unknown if the engine cannot list them."""
    return tuple(_member(node) for node in _managers(asked))


def steady_members(asked: Engine) -> tuple[Member, ...]:
    """Return the managers. Raise Failed if a promotion or demotion is in progress."""
    found = _managers(asked)
    moving = [node.hostname_or_id for node in found if node.role_changing]
    if moving:
        raise Failed(
            f"{', '.join(moving)}: a promotion or demotion is in progress. Try again when it has finished"
        )
    return tuple(_member(node) for node in found)


def by_zone(zones: tuple[str, ...], found: tuple[Member, ...]) -> tuple[Spread, Spread]:
    """Count members and reachable members per zone. Raise Failed if a member is outside `zones`."""
    strays = [
        f"{member.name} (zone {member.zone or 'unknown'})" for member in found if member.zone not in zones
    ]
    if strays:
        raise Failed(
            f"{', '.join(strays)}: outside the plan's zones {', '.join(zones)}. Plan again from the "
            "current layout, and pass --zone with the name of each of the swarm's zones"
        )
    counted = [[member.reachable for member in found if member.zone == zone] for zone in zones]
    return tuple(len(zone) for zone in counted), tuple(sum(zone) for zone in counted)


def fates(asked: Engine, zone: str) -> tuple[PlacementOutcome, ...]:
    """Predict the placement of each service after `zone` fails."""
    from quorate.placement.scheduler import without_zone

    return without_zone(asked.occupancy(), zone)


def planned(stack: str, cluster: str | None = None) -> Planned:
    """Return the layout that a stack configures. Raise UsageError if the stack does not exist."""
    require_package("yaml", "reading a stack's configuration")
    from quorate.pulumi_project import find_project
    from quorate.resources import source_checkout
    from quorate.settings.parsing import parse
    from quorate.settings.problems import SettingsRefused

    project = find_project() or find_project(source_checkout())
    if project is None:
        raise UsageError(f"stack {stack!r:.80}: no Pulumi.yaml found. Run this in a project directory")
    found = project.stack(stack)
    if cluster or not found.has_settings:
        return deployed(cluster, stack)
    try:
        settings = parse(found.config, project=project.name, stack=found.name)
    except SettingsRefused as refusal:
        raise Failed(f"{found.file.name}: {str(refusal).splitlines()[0]}") from refusal
    return Planned(dict(zip(settings.zones, settings.spread, strict=True)), str(settings.survive))


def deployed(cluster: str | None, stack: str | None = None) -> Planned:
    """Return the layout that the last update has given a cluster. A program's arguments are in no file."""
    require_package("boto3", "reading a cluster's plan")
    from quorate.client.find_cluster import find_target
    from quorate.client.request_table import RequestTable

    table = RequestTable(*find_target(cluster, None, stack))
    if (plan := table.plan()) is None:
        raise Unknown(f"cluster {table.cluster} has no plan. Run `quorate up` to complete it")
    return Planned({zone: sum(slot.zone == zone for slot in plan.slots) for zone in plan.zones}, plan.survive)


def _managers(engine: Engine) -> list[Node]:
    membership = engine.membership()
    if not membership.active:
        raise Unknown("the engine is not part of a swarm. Point DOCKER_HOST at a manager")
    if not membership.manages:
        raise Unknown("the engine is a worker and cannot list nodes. Point DOCKER_HOST at a manager")
    found = [node for node in engine.nodes() if node.member]
    if not found:
        raise Unknown("the engine lists no managers. Try another manager")
    return found


def _member(node: Node) -> Member:
    from quorate.contract.labels import LABEL_SLOT, LABEL_ZONE

    return Member(
        name=node.hostname_or_id,
        zone=node.labels.get(LABEL_ZONE, UNLABELLED),
        reachable=node.reachable,
        leader=node.leader,
        id=node.id,
        slot=node.labels.get(LABEL_SLOT, ""),
    )


@functools.cache
def _lab_manager() -> str | None:
    """Return the Docker host of a manager in the local lab, or None if no lab is running."""
    command = [sys.executable, "-P", "-m", "quorate", "lab", "hosts", "--json"]
    listed = subprocess.run(command, capture_output=True, check=False)
    if listed.returncode != 0:
        return None
    engines = [host["docker_host"] for host in json.loads(listed.stdout) if host["role"] == "manager"]
    return next(filter(None, engines), None)
