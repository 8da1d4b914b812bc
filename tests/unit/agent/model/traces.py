"""Replays a recorded run, and cuts one down to the events that matter."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .world import World

HEALING_SECONDS = 4000.0
ENDING_SECONDS = 300.0  # for a destroyed cluster that has its quorum
HOOK_SECONDS = 1100.0  # and for one that has not: the hooks end its instances in any case


def new_world(kind: dict[str, Any]) -> World:
    """Return a world from a trace's JSON, whose lists become tuples."""
    return World(**{key: tuple(v) if isinstance(v, list) else v for key, v in kind.items()})


def heal(world: World) -> None:
    """End every fault. The cluster has to become whole, or be lost with the reason in a journal."""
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
    for one in world.cloud.instances.values() if world.destroyed and world.lost() else ():
        if one.lifecycle == "Terminating:Retained":
            one.state, one.lifecycle = one.state if one.ended else "shutting-down", None


def _repair_without_workload(world: World) -> None:
    """Check the law that membership is repaired even if services and tasks cannot be read."""
    deadline = world.clock.now + HEALING_SECONDS
    while not (world.managers_healthy() or world.destroyed or world.lost()):
        assert world.clock.now < deadline, f"a workload fault stops membership repair: {world.troubles()}"
        world.pass_by(5.0)


def bound(world: World) -> float:
    """Return the seconds after which the cluster must be whole, or gone if it was destroyed."""
    if not world.destroyed:
        return HEALING_SECONDS
    ending = HOOK_SECONDS if world.lost() or world.cluster() is None else ENDING_SECONDS
    # No hook can be completed, or run out, before the load balancers have let go of its instance.
    return world.cloud.deregistration + ending


def replay(kind: dict[str, Any], events: Sequence[dict[str, Any]], *, healed: bool = True) -> World:
    """Return the closed world after these events; raise for a broken law and for an end that is not whole."""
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
    """Take events away for as long as something still breaks, and return the rest."""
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
