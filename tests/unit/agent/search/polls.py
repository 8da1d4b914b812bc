"""Turns a state into a poll's snapshot, and calls the product's `decide` stages and `Applier` with it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from quorate.agent.journal import Journal
from quorate.agent.steward.apply import Applier, Leadership
from quorate.agent.steward.decide import decide_membership, decide_workload
from quorate.agent.steward.failures import SKIPPED
from quorate.agent.steward.state import actions
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.contract.requests import ROLL_MANAGERS, Request, RollProgress, StewardAnswer
from quorate.errors import Unknown
from quorate.swarm.state.snapshot import Requests, Snapshot

from ..scenes import ZONES, Scene, SceneHost, snapshot_of
from .state import IN_SERVICE, SUCCESSOR_LETTERS, WAITING, Host, State, slots_of
from .swarm import WITHIN_REPLACEMENT_TIMEOUT, WITHIN_ROLE_TIMEOUT

NOW = 1000.0
TIMEOUTS = {"stuck_since": WITHIN_ROLE_TIMEOUT, "silent_since": WITHIN_REPLACEMENT_TIMEOUT}
"""These timers are one second old, until a wait of this many seconds lifts them past the product's limit."""
CONFIRMATIONS = ("arrived_since", "fit_since", "gone_since")
"""These timers only delay the steward, which may be slow anyway. They have always expired."""
NODE_ACTIONS = actions.Promote | actions.Demote | actions.Evict | actions.Remove
INSTANCE_ACTIONS = actions.MarkUnhealthy | actions.CompleteHook | actions.EndRetained | actions.ReplaceManager

Call = tuple[str, str]
"""The name of an action's class, and of its host."""


class SeenHost(NamedTuple):
    """What a poll shows of a host. `powered` means that its node is down, but the host responds."""

    name: str
    ec2: str
    lifecycle: str | None
    has_node: bool
    role: str
    reachability: str | None
    heard: bool
    probe: str
    powered: bool


class Poll(NamedTuple):
    """All that a decision depends on. `replacing` is the host that an operator's roll has reached."""

    hosts: tuple[SeenHost, ...]
    layout: tuple[int, ...]
    leader: str
    newly_elected: bool
    expired: tuple[tuple[str, str], ...]
    unknown_zone: str
    replacing: str


class Decided(NamedTuple):
    """The actions that change membership or end an instance, and the timers of TIMEOUTS that run."""

    calls: tuple[Call, ...]
    timers: tuple[tuple[str, str], ...]


def poll_of(state: State) -> Poll:
    assert state.leader
    has_noticed = any(host.zone == state.failed_zone and not host.heard for host in state.hosts)
    next_slot = state.to_replace[:1]
    due = [host.name for host in state.hosts if host.slot in next_slot and host.lifecycle == IN_SERVICE]
    return Poll(
        tuple(_seen(state, host) for host in state.hosts),
        state.layout,
        state.leader,
        state.newly_elected,
        state.expired,
        unknown_zone=state.failed_zone if has_noticed else "",
        replacing=due[0] if due else "",
    )


def _seen(state: State, host: Host) -> SeenHost:
    reachability = None
    if host.in_raft:
        reachability = "reachable" if host.heard and host.probe != "failed" else "unreachable"
    powered = not host.heard and host.engine != "off" and host.zone != state.failed_zone
    return SeenHost(
        host.name,
        host.ec2,
        host.lifecycle,
        host.has_node,
        host.role,
        reachability,
        host.heard,
        host.probe,
        powered,
    )


def without_peers(poll: Poll) -> Poll:
    """Return the poll of a leader whose messages to all other nodes have failed."""

    def missed(host: SeenHost) -> SeenHost:
        return host._replace(reachability=host.reachability and "unreachable", heard=False)

    return poll._replace(
        hosts=tuple(host if host.name == poll.leader else missed(host) for host in poll.hosts)
    )


@cache
def decided(poll: Poll) -> Decided:
    draft = _decide(poll, _snapshot(poll))
    timers = sorted((timer, key) for timer in TIMEOUTS for key in getattr(draft.after, timer))
    return Decided(_calls(draft.actions), tuple(timers))


@cache
def applied_when_cut_off(poll: Poll, commits: int) -> tuple[Call, ...]:
    """Return the actions that the leader applies if its Raft writes fail after this many."""
    snapshot = _snapshot(poll)
    engine = _CutOffEngine(commits)
    aws = _Obliging()
    journal = _SilentJournal("steward")
    leadership = Leadership(engine, aws, journal, epoch=1)
    applier = Applier(aws, engine, aws, aws, journal, leadership, lambda: NOW, remove_member=engine.commit)
    decision = _decide(poll, snapshot).decision()
    relevant = [action for action in decision.actions if isinstance(action, NODE_ACTIONS | INSTANCE_ACTIONS)]
    applier.apply(snapshot, replace(decision, actions=tuple(relevant)))
    return _calls(applier.applied)


def forget_decisions() -> None:
    decided.cache_clear()
    applied_when_cut_off.cache_clear()


def _calls(chosen: Iterable[actions.Action]) -> tuple[Call, ...]:
    calls = []
    for action in chosen:
        if isinstance(action, NODE_ACTIONS):
            calls.append((type(action).__name__, action.node.removeprefix("n-")))
        elif isinstance(action, INSTANCE_ACTIONS):
            calls.append((type(action).__name__, action.instance.removeprefix("i-")))
    return tuple(calls)


def _decide(poll: Poll, snapshot: Snapshot) -> Draft:
    timers = {timer: _Timers(NOW - 1) for timer in TIMEOUTS}
    for timer, key in poll.expired:
        timers[timer][key] = NOW - TIMEOUTS[timer]
    timers |= dict.fromkeys(CONFIRMATIONS, _Timers(0.0))
    timers["leading_since"] = _Timers(NOW - 1 if poll.newly_elected else 0.0)
    draft = Draft(NOW, Memory(**timers))
    # The second stage is slow. It changes membership only for a roll, and to remove a drained node.
    drains = any(host.lifecycle == WAITING and host.has_node and not host.reachability for host in poll.hosts)
    if decide_membership(snapshot, draft) and (poll.replacing or drains):
        decide_workload(snapshot, draft)
    assert not any(warning.code == SKIPPED for warning in draft.warnings), draft.warnings
    return draft


def _snapshot(poll: Poll) -> Snapshot:
    hosts = poll.hosts
    unplanned = tuple({_slot(host.name) for host in hosts if host.name[:2] not in slots_of(poll.layout)})
    unprobed = [host.name for host in hosts if host.reachability == "reachable" and host.probe == "new"]
    scene = Scene(
        poll.layout,
        hosts={host.name: _scene_host(host) for host in hosts},
        at=NOW,
        me=poll.leader,
        leader=poll.leader,
        unknown_zones=tuple(poll.unknown_zone),
        deleting=unplanned,
        desired=dict.fromkeys(unplanned, 0),
        retaining=tuple(_slot(host.name) for host in hosts),
        powered=tuple(host.name for host in hosts if host.powered),
        unconfirmed=tuple(name for name in unprobed if name != poll.leader),
        orphans=tuple(f"n-{host.name}" for host in hosts if not host.has_node and host.probe == "failed"),
    )
    if not poll.replacing:
        return snapshot_of(scene)
    progress = RollProgress(current=f"i-{poll.replacing}", slot=_slot(poll.replacing))
    roll = Requests(Request("r", ROLL_MANAGERS), StewardAnswer("r", until=1e9, roll=progress))
    return replace(snapshot_of(scene), requests=roll)


@cache
def _scene_host(host: SeenHost) -> SceneHost:
    zone, number, letter = host.name[0], host.name[1], host.name[2:]
    generation = SUCCESSOR_LETTERS.index(letter) + 1 if letter else 0
    return SceneHost(
        host.name,
        _slot(host.name),
        zone,
        f"10.0.{ZONES.index(zone)}.{number}{generation}",
        host.lifecycle,
        ec2=host.ec2,
        node="" if host.has_node else None,
        state="ready" if host.heard else "down",
        role=host.role,
        reach=host.reachability,
        availability="drain",
        tasks=0,
    )


def _slot(name: str) -> str:
    return f"manager-{name[0]}-{name[1]}"


class _Timers(dict):
    """Start times by key. A timer that is not listed started at `default`."""

    def __init__(self, default: float) -> None:
        super().__init__()
        self._default = default

    def get(self, key: str, _now: float = 0.0) -> float:
        return super().get(key, self._default)


class _CutOffEngine:
    """A leader's engine that loses its peers after some writes."""

    def __init__(self, commits: int) -> None:
        self._commits = commits

    def commit(self, *_: object, **__: object) -> None:
        if not self._commits:
            raise Unknown("the write timed out")
        self._commits -= 1

    prove_leadership = update_node = remove_node = commit


class _Obliging:
    """AWS and the table, which a leader that is cut off from its peers can still reach."""

    def __getattr__(self, _name: str):
        return lambda *_, **__: True


class _SilentJournal(Journal):
    def emit(self, *_: object) -> None:
        pass
