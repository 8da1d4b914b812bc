"""Replays a recorded run, and shrinks it to the events that matter."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .world import World

HEALING_SECONDS = 4000.0
ENDING_SECONDS = 300.0  # for a destroyed cluster that has its quorum
HOOK_SECONDS = 1100.0  # for one without quorum, whose instances terminate when their hooks time out


def new_world(kind: dict[str, Any]) -> World:
    """Return a world from a trace's JSON, whose lists become tuples."""
    return World(**{key: tuple(v) if isinstance(v, list) else v for key, v in kind.items()})


def heal(world: World) -> None:
    """Clear every fault. The cluster must become healthy, or be lost with the reason in a journal."""
    world.do(do="heal")
    if world.workload_faults:
        _repair_without_workload(world)
        world.do(do="workload well")
    begun = world.clock.now
    while world.clock.now < begun + bound(world) and world.troubles():
        _undrain_departed(world)
        world.pass_by(2.0 if world.clock.now < begun + 60 else 20.0)
        _release_retained(world)
        if world.lost() and world.reasons() and not world.destroyed:
            return
    left = world.troubles()
    assert not left, f"not whole {bound(world):.0f} s after all was well: {left}"


def _undrain_departed(world: World) -> None:
    """Follow the remedy for a worker that an operator drained, and whose engine has left the swarm."""
    swarm = world.cluster()
    for node in list(swarm.nodes.values()) if swarm else ():
        host = world.in_slot(node.instance)
        drained = node.availability == "drain" and (node.drained or node.instance in world.to_be_drained)
        if drained and host is not None and host.node != node.id:
            world.do(do="ask", kind="undrain", where=node.instance)


def _release_retained(world: World) -> None:
    """Follow the runbook for a `pulumi destroy` that hangs because no leader is left."""
    for instance in world.cloud.instances.values() if world.destroyed and world.lost() else ():
        if instance.lifecycle == "Terminating:Retained":
            instance.state, instance.lifecycle = instance.state if instance.ended else "shutting-down", None


def _repair_without_workload(world: World) -> None:
    """Check that membership is repaired even if services and tasks cannot be read."""
    deadline = world.clock.now + HEALING_SECONDS
    while not (world.managers_healthy() or world.destroyed or world.lost()):
        assert world.clock.now < deadline, f"a workload fault stops membership repair: {world.troubles()}"
        world.pass_by(5.0)


def bound(world: World) -> float:
    """Return the seconds within which the cluster must be healthy, or gone if it was destroyed."""
    if not world.destroyed:
        return HEALING_SECONDS
    ending = HOOK_SECONDS if world.lost() or world.cluster() is None else ENDING_SECONDS
    # No hook can complete or time out before the load balancers have deregistered its instance.
    return world.cloud.deregistration + ending


def replay(kind: dict[str, Any], events: Sequence[dict[str, Any]], *, healed: bool = True) -> World:
    """Replay events and return the closed world. Raise on a violation or an unhealthy end state."""
    world = new_world(kind)
    try:
        for event in events:
            world.do(**event)
        if healed:
            heal(world)
    finally:
        world.close()
    return world


def trouble_of(kind: dict[str, Any], events: Sequence[dict[str, Any]]) -> str | None:
    try:
        replay(kind, events)
    except AssertionError as broken:
        return str(broken)
    return None


def shortest(kind: dict[str, Any], events: Sequence[dict[str, Any]]) -> list[dict[str, Any]]:
    """Remove events for as long as the run still fails, and return the rest."""
    left = list(events)
    size = max(1, len(left) // 2)
    while size:
        at = 0
        while at < len(left):
            fewer = left[:at] + left[at + size :]
            if {"do": "launch"} in fewer and trouble_of(kind, fewer) is not None:
                left = fewer
            else:
                at += size
        size //= 2
    return left
