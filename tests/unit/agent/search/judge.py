"""Judges the states and the steward's actions with its own arithmetic.

Each finding starts with its kind:

risk      The steward took an action that its own poll showed to be a risk.
loss      There is no quorum, although the faults still in effect are within the promise, or a steward that
          does nothing would have one. The promise covers one zone, or a minority of the instances.
deadlock  There is a quorum and nothing more must happen, but the layout is not the planned one.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from .state import ENDED, IN_SERVICE, STOPPED, Host, State, majority, slots_of


def findings_in(state: State, *, is_final: bool) -> Iterator[str]:
    for risk in state.risks:
        yield f"risk: {risk}"
    if not state.has_quorum():
        yield from _losses(state)
    elif is_final and _is_deadlocked(state):
        yield f"deadlock: with {_shape(state)}"


def risk_of(state: State, kind: str, host: Host) -> str:
    """Describe an action that the steward's own poll showed to be a risk, or return an empty string."""
    if kind == "Promote" and not host.in_raft:
        return _risk_of_promotion(state)
    if kind == "Demote":
        return (
            _risk_of_doubtful_demotion(state, host) if _doubt(state, host) else _risk_of_demotion(state, host)
        )
    if kind in {"CompleteHook", "Remove"} and host.in_raft and host.has_node and host.ec2 != ENDED:
        return f"{kind} of a voter"
    if kind == "MarkUnhealthy" and host.in_raft and not _doubt(state, host):
        return "a sound voter is marked unhealthy"
    return ""


def _doubt(state: State, host: Host) -> str:
    """Return what a poll shows to be wrong with a voter, or an empty string."""
    if not host.heard or host.probe == "failed":
        return "unreachable"
    if host.ec2 in {ENDED, STOPPED}:
        return "terminated" if host.ec2 == ENDED else "stopped"
    return "unconfirmed" if host.probe == "new" and not state.votes(host) else ""


def _known_voters(state: State) -> list[Host]:
    """Return the voters that a poll shows. It shows one without a node only after a delay."""
    return [host for host in state.voters if host.has_node or host.probe == "failed"]


def _counts(state: State) -> tuple[int, int]:
    """Return the number of known voters, and of those without a doubt."""
    voters = _known_voters(state)
    return len(voters), sum(not _doubt(state, host) for host in voters)


def _doubts(state: State) -> str:
    return " or ".join(sorted({_doubt(state, host) for host in _known_voters(state)} - {""}))


def _risk_of_promotion(state: State) -> str:
    count, sound = _counts(state)
    if count > 1 and majority(count) <= sound < majority(count + 1):
        return f"a promotion relies on a voter that is {_doubts(state)}"
    return ""


def _risk_of_demotion(state: State, host: Host) -> str:
    count, sound = _counts(state)
    if sound >= majority(count) and sound - 1 < majority(count - 1):
        return f"a demotion relies on a voter that is {_doubts(state)}"
    successors = [other for other in state.voters if other is not host and other.slot == host.slot]
    if host.slot in state.slots and all(_doubt(state, other) for other in successors):
        return "a sound voter is demoted without a sound successor"
    ends_an_even_count = count % 2 == 0 and all(other.ec2 != ENDED for other in state.voters)
    if sound <= len(state.slots) and not (ends_an_even_count and host.slot in state.slots):
        return "a sound voter is demoted below the planned count"
    return ""


def _risk_of_doubtful_demotion(state: State, host: Host) -> str:
    """A voter that may return is worth its seat, unless the quorum falls or another node needs the seat."""
    count, _ = _counts(state)
    keeps_quorum_size = majority(count - 1) == majority(count)
    has_joined = any(
        not other.in_raft and other.heard and other.lifecycle == IN_SERVICE for other in state.hosts
    )
    if host.ec2 == ENDED or not keeps_quorum_size or count > len(state.slots) or has_joined:
        return ""
    return "a silent voter is demoted before a successor has joined"


def _losses(state: State) -> Iterator[str]:
    """Judge a state without a quorum. A loss beyond the promise that any cluster would suffer is none."""
    start = slots_of(state.start_layout)
    survivors = [slot for slot in start if slot not in state.failed and slot[0] != state.failed_zone]
    failed_zones = {name[0] for name in state.failed} | set(state.failed_zone)
    tolerated = (min(len(start), len(state.slots)) - 1) // 2
    within_promise = len(failed_zones) <= 1 or (not state.failed_zone and len(state.failed) <= tolerated)
    if not within_promise and len(survivors) < majority(len(start)):
        return
    voters = state.voters
    can_return = [host for host in voters if host.has_node and (host.engine != "off" or host.ec2 == STOPPED)]
    duration = "temporary" if len(can_return) >= majority(len(voters)) else "permanent"
    cause = "a zone fails" if state.failed_zone else "instances fail"
    orphan = " and a voter without a node" if any(not host.has_node for host in voters) else ""
    yield f"loss: {duration}, when {cause} with {_shape(state)}{orphan}"


def _is_deadlocked(state: State) -> bool:
    if any(slot[0] == state.failed_zone for slot in state.slots):
        return False  # The plan cannot be met until the zone returns.
    voters = state.voters
    is_planned = tuple(host.slot for host in voters) == state.slots and not state.to_replace
    return not (is_planned and all(state.votes(host) and host.lifecycle == IN_SERVICE for host in voters))


def _shape(state: State) -> str:
    by_zone = Counter(host.zone for host in state.voters)
    return ",".join(map(str, sorted(by_zone.values(), reverse=True)))
