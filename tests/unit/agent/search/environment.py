"""What AWS does by itself, the faults, and the recoveries from them."""

from __future__ import annotations

from collections.abc import Iterator

from .state import (
    ENDED,
    IN_SERVICE,
    RETAINED,
    RUNNING,
    STOPPED,
    SUCCESSOR_LETTERS,
    WAITING,
    Host,
    State,
    Step,
)
from .swarm import elections


def aws_steps(state: State) -> Iterator[Step]:
    """Yield what AWS must do eventually, after any delay."""
    for host in state.hosts:
        if host.engine == "ending":
            yield f"{host.name} powers off", state.with_host(host, engine="off")
        if host.zone == state.failed_zone:
            continue
        if host.engine == "off" and host.ec2 == RUNNING:
            yield f"EC2 reports {host.name} as terminated", state.with_host(host, ec2=ENDED)
        if host.lifecycle == IN_SERVICE and (host.ec2 != RUNNING or host.slot not in state.slots):
            yield f"{host.name} enters {WAITING}", state.with_host(host, lifecycle=WAITING)
    if state.leader:
        yield from _launches(state)


def _launches(state: State) -> Iterator[Step]:
    occupied = {host.slot for host in state.hosts if host.lifecycle == IN_SERVICE}
    for slot in state.slots:
        if slot not in occupied and slot[0] != state.failed_zone:
            name = next(slot + letter for letter in SUCCESSOR_LETTERS if not state.host(slot + letter))
            hosts = sorted((*state.hosts, Host(name, role="worker", in_raft=False)))
            yield f"{name} joins as a worker", state._replace(hosts=tuple(hosts))


def optional_steps(state: State) -> Iterator[Step]:
    """Yield what may happen or not, and is no further fault."""
    if state.failed_zone:
        yield f"zone {state.failed_zone} returns", state._replace(failed_zone="")
    for host in state.hosts:
        if host.zone == state.failed_zone and host.lifecycle == IN_SERVICE:
            yield f"{host.name} enters {WAITING}", state.with_host(host, lifecycle=WAITING)
        if host.engine == "hung" or (host.engine == "off" and host.ec2 == STOPPED):
            failed = tuple(name for name in state.failed if name != host.name)
            recovered = state.with_host(host, engine="up", ec2=RUNNING)
            yield f"{host.name} recovers", recovered._replace(failed=failed)
        if host.flaps and host.engine == "up":
            yield f"{host.name} is unreachable again", fail(state, host, engine="hung")
    if not state.has_quorum() and any(host.lifecycle == WAITING for host in state.hosts):
        yield "hooks expire without a leader", _retain(state)


def fail(state: State, host: Host, **fields: object) -> State:
    return state._replace(failed=tuple(sorted((*state.failed, host.name)))).with_host(host, **fields)


def _retain(state: State) -> State:
    hosts = (host._replace(lifecycle=RETAINED) if host.lifecycle == WAITING else host for host in state.hosts)
    return state._replace(hosts=tuple(hosts))


def under_each_leader(state: State) -> list[State]:
    """Return the states that `normalized` has mapped to this one by choosing the leader."""
    leaders = state.interchangeable()
    return [state._replace(leader=leader) for leader in leaders] if state.leader in leaders else [state]


def faults(state: State) -> Iterator[Step]:
    """Yield the faults of instances, zones, elections and hooks. `steward.py` has those within a pass."""
    targets = _distinct_targets(state)
    zones = [] if state.failed_zone else sorted({host.zone for host in targets})
    for led in under_each_leader(state):
        for host in targets:
            yield from _instance_faults(led, host)
        for zone in zones:
            yield f"zone {zone} fails", led._replace(failed_zone=zone)
    if state.leader:
        for text, elected in elections(state):
            yield f"the leader changes: {text}", elected
    if any(host.lifecycle == WAITING for host in state.voters):
        yield "hooks expire", _retain(state)


def _distinct_targets(state: State) -> list[Host]:
    """Return one host of each set that is symmetric.

    Healthy hosts are symmetric within a zone, and between zones of equal size in which nothing has changed.
    """
    interchangeable = state.interchangeable()
    changed_slots = set(state.slots) - {name[:2] for name in interchangeable}
    changed_slots |= {host.slot for host in state.hosts if host.name not in interchangeable}
    changed_slots |= {name[:2] for name in state.failed}
    changed_zones = {slot[0] for slot in changed_slots}
    targets: dict[str | int, Host] = {}
    for host in state.hosts:
        if host.slot in changed_slots:
            targets[host.name] = host
        elif host.zone in changed_zones:
            targets.setdefault(host.zone, host)
        else:
            targets.setdefault(sum(other.zone == host.zone for other in state.hosts), host)
    return sorted(targets.values())


def _instance_faults(state: State, host: Host) -> Iterator[Step]:
    is_former_manager = not host.in_raft and host.role == "worker" and host.lifecycle != IN_SERVICE
    if host.engine != "up" or not host.has_node or is_former_manager:
        return
    name = host.name
    yield f"{name} is terminated, and EC2 reports it first", fail(state, host, engine="ending", ec2=ENDED)
    yield f"{name} is terminated, and falls silent first", fail(state, host, engine="off")
    yield f"{name} is stopped", fail(state, host, engine="ending", ec2=STOPPED)
    yield f"{name} hangs", fail(state, host, engine="hung")
    yield f"{name} is reachable only now and then", fail(state, host, engine="hung", flaps=True)
    if host.in_raft:
        yield f"{name} stops voting, but stays reachable", fail(state, host, engine="mute")
    elif host.role == "manager":
        yield f"{name} cannot join Raft", fail(state, host, engine="stalled")
    if host.lifecycle == IN_SERVICE:
        yield f"Auto Scaling retires {name}", state.with_host(host, lifecycle=WAITING)
