"""The leader's passes as steps of the search: complete, interrupted by an election, or cut off."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from . import swarm
from .environment import fail, under_each_leader
from .judge import risk_of
from .polls import TIMEOUTS, Call, Decided, applied_when_cut_off, decided, poll_of, without_peers
from .state import ENDED, WAITING, Host, State, Step

RAFT_WRITES = {"Promote", "Demote", "Evict", "Remove"}


def passes(state: State) -> Iterator[Step]:
    """Yield the outcomes of a pass that is not interrupted."""
    for decision in _decisions(state):
        current = _with_running_timers(state, decision)
        done: list[Call] = []
        for call in decision.calls:
            after = _execute(current, call)
            if after is None:
                break
            done.append(call)
            kind, name = call
            host = current.host(name)
            if kind == "Remove" and host.engine == "stalled" and current.responds(host):
                yield (
                    f"{_describe(done)}, which joins Raft meanwhile",
                    swarm.join_during_removal(current, host),
                )
            current = after
        yield _describe(done), current


def waits(state: State, due: Sequence[swarm.SwarmStep]) -> Iterator[Step]:
    """Let the steward's timeouts expire, unless Swarm must take a step first."""
    running = min(_decisions(state)).timers
    for seconds in TIMEOUTS.values():
        expired = tuple(timer for timer in running if timer in state.expired or TIMEOUTS[timer[0]] <= seconds)
        if expired != state.expired and all(seconds < step.seconds for step in due):
            yield f"{seconds} s pass", state._replace(expired=expired)


def late_calls(state: State) -> Iterator[Step]:
    """Let the next call of a former leader take effect."""
    for call in state.late_calls[:1]:
        rest = state._replace(late_calls=state.late_calls[1:])
        yield f"late {_describe([call])}", _execute(rest, call) or rest


def faults_within_a_pass(state: State) -> Iterator[Step]:
    if state.leader:
        yield from _interruptions(state)
        for led in under_each_leader(state):
            yield from _cut_offs(led)


def _interruptions(state: State) -> Iterator[Step]:
    """Elect a leader between any two actions."""
    for decision in _decisions(state):
        for count in range(1, len(decision.calls)):
            done = decision.calls[:count]
            current = _execute_all(_with_running_timers(state, decision), done)
            for text, elected in swarm.elections(current) if current else ():
                yield f"{_describe(done)}, and is interrupted: {text}", elected


def _cut_offs(state: State) -> Iterator[Step]:
    """Cut the leader off from its peers, but not from AWS, before each Raft write of its pass.

    It does not know, and continues the pass. The AWS calls that it still makes take effect at any later time.
    It also polls again, and then finds its peers unreachable. To the other managers, it has hung.
    """
    poll = poll_of(state)
    text = f"the leader {state.leader} is cut off"
    unproven = applied_when_cut_off(poll, 0) or applied_when_cut_off(without_peers(poll), 0)
    risks = ("a leader that cannot commit calls AWS",) if unproven else ()
    yield text, _cut_off(state._replace(risks=(*state.risks, *risks)), unproven)
    # An action commits at most one write: its own, or the proof of leadership.
    for commits in range(1, len(decided(poll).calls) + 1):
        applied = applied_when_cut_off(poll, commits)
        committed = max((count for count, call in enumerate(applied, 1) if call[0] in RAFT_WRITES), default=0)
        current = _execute_all(state, applied[:committed])
        if current and current.host(state.leader):
            yield f"{text} during {_describe(applied)}", _cut_off(current, applied[committed:])


def _cut_off(state: State, calls: Sequence[Call]) -> State:
    state = state._replace(late_calls=(*state.late_calls, *calls))
    leader = state.host(state.leader)
    return fail(state, leader, engine="hung") if leader.engine == "up" else state._replace(leader=None)


def _decisions(state: State) -> list[Decided]:
    """Return the decision, and that for the reverse order of the nodes if the order can matter."""
    poll = poll_of(state)
    first = decided(poll)
    if not any(kind in {"Demote", "MarkUnhealthy"} for kind, _ in first.calls):
        return [first]
    return sorted({first, decided(poll._replace(hosts=poll.hosts[::-1]))})


def _with_running_timers(state: State, decision: Decided) -> State:
    return state._replace(expired=tuple(timer for timer in decision.timers if timer in state.expired))


def _describe(calls: Sequence[Call]) -> str:
    return f"steward: {', '.join(' '.join(call) for call in calls) or 'polls'}"


def _execute_all(state: State, calls: Sequence[Call]) -> State | None:
    for call in calls:
        state = _execute(state, call)
        if state is None:
            return None
    return state


def _execute(state: State, call: Call) -> State | None:
    """Apply one action, and record its risk. Return None if it is refused, which ends the pass."""
    kind, name = call
    host = state.host(name)
    after = _effect(state, kind, host) if host else None
    risk = risk_of(state, kind, host) if after else ""
    if risk and risk not in state.risks:
        return after._replace(risks=tuple(sorted((*state.risks, risk))))
    return after


def _effect(state: State, kind: str, host: Host) -> State | None:
    match kind:
        case "Promote":
            after = state.with_host(host, role="manager")
        case "Demote":
            after = swarm.demote(state, host)
        case "Evict":
            after = swarm.evict(state, host)
        case "Remove":
            after = swarm.remove(state, host)
        case "CompleteHook":
            after = state.with_host(host, engine="off", ec2=ENDED, lifecycle=None)
        case "ReplaceManager":
            remaining = tuple(slot for slot in state.to_replace if slot != host.slot)
            after = state.with_host(host, lifecycle=WAITING)._replace(to_replace=remaining)
        case "MarkUnhealthy" | "EndRetained":
            after = state.with_host(host, lifecycle=WAITING)
        case _:
            raise ValueError(kind)
    return after
