"""The states of the search: managers' instances and nodes, as they are and as the steward's sources see them.

The states are tuples, because the search hashes millions of them.
"""

from __future__ import annotations

import re
from functools import cache
from typing import NamedTuple

from ..scenes import ZONES

IN_SERVICE, WAITING, RETAINED = "InService", "Terminating:Wait", "Terminating:Retained"
RUNNING, STOPPED, ENDED = "running", "stopped", "shutting-down"
SUCCESSOR_LETTERS = "xyzuvw"


class Host(NamedTuple):
    """An instance and its node. Its name is its slot, such as "a1", and a letter if it is a successor.

    `engine` is the truth: up, ending (shutting down, but still voting), off, hung, mute (Swarm lists it as
    reachable, but it does not vote) or stalled (it cannot join Raft).

    `ec2`, `lifecycle`, `heard` (by Swarm) and `probe` (by the leader: new, passed or failed) lag behind the
    truth, each independently. `flaps` means that the engine hangs and recovers any number of times.
    """

    name: str
    engine: str = "up"
    ec2: str = RUNNING
    lifecycle: str | None = IN_SERVICE
    has_node: bool = True
    role: str = "manager"
    in_raft: bool = True
    heard: bool = True
    probe: str = "passed"
    flaps: bool = False

    @property
    def zone(self) -> str:
        return self.name[0]

    @property
    def slot(self) -> str:
        return self.name[:2]

    @property
    def is_healthy(self) -> bool:
        return self[1:] == _HEALTHY


_HEALTHY = Host("")[1:]


class State(NamedTuple):
    """A cluster at one moment. `layout` is the planned number of managers in each zone."""

    hosts: tuple[Host, ...]
    layout: tuple[int, ...]
    leader: str | None
    expired: tuple[tuple[str, str], ...] = ()
    """The steward's timers that have passed their limits, as pairs of a field of `Memory` and a key."""
    newly_elected: bool = False
    """The leader is new, and Swarm has not yet missed every silent node."""
    failed_zone: str = ""
    to_replace: tuple[str, ...] = ()
    """The remaining slots of an operator's roll."""
    late_calls: tuple[tuple[str, str], ...] = ()
    """The AWS calls of a leader that was cut off, which have not taken effect yet."""
    follows_release: bool = False
    """Whether a former manager stays in the state until the steward has released its instance."""

    # The remaining fields describe the time since the cluster was last healthy. Only `judge.py` reads them.
    start_layout: tuple[int, ...] = ()
    """The layout that a steward that does nothing would still have."""
    failed: tuple[str, ...] = ()
    """The instances that a fault has hit, and that have not recovered."""
    risks: tuple[str, ...] = ()
    """The steward's actions that its own poll showed to be a risk."""

    @property
    def slots(self) -> tuple[str, ...]:
        return slots_of(self.layout)

    @property
    def voters(self) -> list[Host]:
        return [host for host in self.hosts if host.in_raft]

    def host(self, name: str) -> Host | None:
        return next((host for host in self.hosts if host.name == name), None)

    def responds(self, host: Host) -> bool:
        return host.engine not in {"off", "hung"} and host.zone != self.failed_zone

    def votes(self, host: Host) -> bool:
        is_member = host.in_raft and host.has_node
        return is_member and host.engine in {"up", "ending"} and host.zone != self.failed_zone

    def has_quorum(self) -> bool:
        voters = self.voters
        return sum(map(self.votes, voters)) >= majority(len(voters))

    def interchangeable(self) -> list[str]:
        """Return the healthy voters that will stay. It does not matter which of them leads."""
        staying = set(self.slots) - set(self.to_replace)
        hosts = [host for host in self.hosts if host.is_healthy and host.zone != self.failed_zone]
        return [host.name for host in hosts if host.slot in staying]

    def with_host(self, old: Host, **fields: object) -> State:
        """Change one host, and drop it if nothing refers to it any more."""
        new = old._replace(**fields)
        if not new.in_raft and new.role == "worker" and new.lifecycle != IN_SERVICE:
            new = self._former_manager(new)
        if new.has_node or new.in_raft or new.lifecycle:
            return self._replace(hosts=tuple(new if host is old else host for host in self.hosts))
        hosts = tuple(host for host in self.hosts if host is not old)
        expired = tuple((timer, key) for timer, key in self.expired if not re.search(rf"-{old.name}\b", key))
        return self._replace(hosts=hosts, expired=expired)

    def _former_manager(self, host: Host) -> Host:
        """Simplify a host that will never vote again. It does not matter which source reports that first."""
        if not self.follows_release:
            return host._replace(has_node=False, lifecycle=None)
        if host.engine in {"ending", "off", "hung"}:
            return host._replace(engine="off", ec2=ENDED, heard=False, flaps=False)
        return host._replace(engine="up", flaps=False)


Step = tuple[str, State]
"""A description of what happened, and the state after it."""


def majority(count: int) -> int:
    return count // 2 + 1


@cache
def slots_of(layout: tuple[int, ...]) -> tuple[str, ...]:
    zones = zip(ZONES, layout, strict=False)
    return tuple(f"{zone}{number}" for zone, count in zones for number in range(1, count + 1))


def healthy(layout: tuple[int, ...], leader: str) -> State:
    return State(tuple(map(Host, slots_of(layout))), layout, leader, start_layout=layout)


def normalized(state: State) -> State:
    """Depose a leader that cannot lead, and map equivalent states to one."""
    if not state.leader:
        return state
    leader = state.host(state.leader)
    if leader is None or not state.votes(leader) or not state.has_quorum():
        return state._replace(leader=None, expired=(), newly_elected=False)
    if state.newly_elected and not any(host.heard and not state.responds(host) for host in state.hosts):
        state = state._replace(newly_elected=False)
    voters = state.voters
    if tuple(host.slot for host in voters) == state.slots and not state.failed_zone:
        if all(host.is_healthy for host in state.hosts) and not state.late_calls:
            restarted = healthy(state.layout, leader.slot)
            state = restarted._replace(to_replace=state.to_replace, follows_release=state.follows_release)
        elif all(host.engine == "up" and host.role == "manager" for host in voters):
            state = state._replace(risks=())
    interchangeable = state.interchangeable()
    return state._replace(leader=interchangeable[0]) if state.leader in interchangeable[1:] else state
