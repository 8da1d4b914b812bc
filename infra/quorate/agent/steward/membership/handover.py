"""When a leader that cannot act gives up the lead: decided from one look, and from what was asked before.

A leader without a usable look repairs nothing, although AWS may well answer another manager. It may also be
silent for all of them, and then another leader could do no more. So the leader asks first: it writes a nonce
on the other managers' nodes, which their stewards read every few seconds anyway, and a manager that AWS
answers writes it back on its own node. While all is well nothing is written.

Swarm has no call that transfers leadership. The leader demotes itself: mostly another one is elected within a
second, and promotes it again, as it is still fit for its slot. A restart of its engine is the only other way.
That would end every task on the node, and the others would elect only after some ten seconds of silence.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta

from quorate.agent.steward.state.actions import Decision, Demote, HandOver, Label, Note, Promote, Tone
from quorate.agent.timers import DEFAULT_TIMERS
from quorate.contract.labels import LABEL_AWS_ANSWER, LABEL_AWS_QUESTION, LABEL_HANDED_OVER
from quorate.layout import may_remove
from quorate.swarm.state.snapshot import Node, Snapshot

SILENCE_SECONDS = DEFAULT_TIMERS.handover
FEWEST_MEMBERS = 3  # of two members the one that is left could not be spared for a moment
PAUSE = timedelta(
    minutes=30
)  # between two hand-overs of a cluster: one that does not help is not repeated soon
TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"


@dataclass(frozen=True)
class Silence:
    """The memory of a leader from look to look while none is usable.

    `since`: the first of them, in seconds of the monotonic clock. `nonce`: by which it asks the others.
    `answered`: whether a look has already shown an answer to that.
    """

    since: float
    nonce: str | None = None
    answered: bool = False


def usable(look: Snapshot) -> bool:
    """Say whether AWS gave plan and groups, and EC2 described this leader's own instance."""
    return (
        look.plan is not None
        and look.groups is not None
        and any(look.instance_id in instances for instances in look.zones.values())
    )


def consider_handover(
    look: Snapshot,
    decision: Decision,
    before: Silence | None,
    *,
    unlisted: bool,
    now: datetime,
    nonce: str,
    silence_seconds: float = SILENCE_SECONDS,
) -> tuple[Decision, Silence | None]:
    """Return the decision with the next step towards a hand-over, and what to remember until the next look.

    `unlisted`: AWS did list the groups' instances, and this one is not among them. `now`: the time of day.
    `nonce`: a new one, should the other managers have to be asked.
    """
    if usable(look):
        return decision, None
    silence = before or Silence(look.now)
    if look.now - silence.since < silence_seconds:
        return decision, silence
    trouble = (
        f"{look.instance_id} leads and is in no group of the plan: attach it or terminate it"
        if unlisted
        else f"AWS has given {look.instance_id}, which leads, no usable answer for {silence_seconds:.0f} s"
    )

    def noted(tone: Tone, text: str) -> Decision:
        return replace(decision, notes=(*decision.notes, Note("lead", tone, f"{trouble}. {text}")))

    obstacle = _obstacle(look, decision, now)
    if obstacle is not None:
        # Nobody is asked in vain, and an answer would be old by the time at which the lead can be given up.
        return noted(Tone.REFUSES, f"It keeps the lead: {obstacle}"), Silence(silence.since)
    others = [node for node in look.nodes if node.reachable and node.id != look.node_id]
    asked = silence.nonce or _open_question(others) or nonce
    answering = _answering(others, asked)
    if answering and silence.answered:
        step = HandOver(look.node_id, now.strftime(TIME_FORMAT))
        # Nothing else is done in this pass: it would need a leader that can prove itself to AWS.
        handing = noted(Tone.WAITS, f"It gives up the lead, as AWS answers node {answering[0].id}")
        return replace(handing, actions=(step,)), silence
    # An outage ends for all at about the same time, so the leader looks once more after the first answer.
    silence = Silence(silence.since, asked, answered=bool(answering))
    waiting = noted(Tone.UNKNOWN, "It keeps the lead until another manager finds that AWS answers there")
    questions = [
        Label(node.id, {LABEL_AWS_QUESTION: asked})
        for node in others
        if node.labels.get(LABEL_AWS_QUESTION) != asked
    ]
    return replace(waiting, actions=(*questions, *decision.actions)), silence


def _obstacle(look: Snapshot, decision: Decision, now: datetime) -> str | None:
    """Return why the leader may not leave the members now, not even for a moment; None if it may."""
    if any(node.role_changing for node in look.nodes) or any(
        isinstance(action, Promote | Demote) for action in decision.actions
    ):
        return "another change of membership is under way"
    members = [node for node in look.nodes if node.reachability is not None]
    if len(members) < FEWEST_MEMBERS:
        return f"there are {len(members)} managers, and a hand-over needs {FEWEST_MEMBERS}"
    # The goal is left out: it may miss this member for some seconds, and would else miss a steward for good.
    leads = any(node.reachable and node.id == look.node_id for node in members)
    verdict = may_remove(len(members), sum(node.reachable for node in members), leads)
    return _recent_handover(look.nodes, now) if verdict.allowed else verdict.reason


def _recent_handover(nodes: Iterable[Node], now: datetime) -> str | None:
    for node in nodes:
        written = node.labels.get(LABEL_HANDED_OVER)
        if written is None:
            continue
        try:
            at = datetime.strptime(written, TIME_FORMAT).replace(tzinfo=UTC)
        except ValueError:
            return f"label {LABEL_HANDED_OVER} of node {node.id} is {written!r}, which is no time: remove it"
        # A time that lies ahead comes from a node whose clock is fast.
        if abs(now - at) < PAUSE:
            minutes = PAUSE.total_seconds() / 60
            return (
                f"node {node.id} gave it up at {written}, and the next may do so {minutes:.0f} minutes later"
            )
    return None


def _answering(others: Iterable[Node], nonce: str) -> list[Node]:
    return [node for node in others if node.labels.get(LABEL_AWS_ANSWER) == nonce]


def _open_question(others: Iterable[Node]) -> str | None:
    """Return a nonce that nobody has answered: a steward that was restarted does not ask a second time."""
    asked = {node.labels.get(LABEL_AWS_QUESTION) for node in others}
    answered = {node.labels.get(LABEL_AWS_ANSWER) for node in others}
    return next((nonce for nonce in sorted(asked - answered - {None}, key=str)), None)
