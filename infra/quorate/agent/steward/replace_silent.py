"""Has instances replaced that are in service and have no node that answers."""

from __future__ import annotations

from quorate.agent.steward.actions import Draft, MarkUnhealthy
from quorate.agent.steward.quorum import verdict_on_demotion
from quorate.agent.steward.view import Assignment, ClusterView

HANG_SECONDS = 120.0  # for which an instance in service may have no node that answers
MARK_AGAIN_SECONDS = 900.0  # after which an instance that is still there may be marked unhealthy again


def replace_silent_instance(view: ClusterView, draft: Draft) -> None:
    """Have one instance replaced that is in service and has had no node that answers for long."""
    silent = {
        one.id: (one, trouble)
        for one in view.assignments
        if one.running
        and one.planned is not None
        and one.listed.in_service
        and one.listed.healthy
        and not one.group.emptying
        and (trouble := _silence(view, one)) is not None
    }
    since = draft.remember("silent_since", (_silence_key(view, one) for one, _ in silent.values()))
    marked = {i: at for i, at in draft.before.marked_at.items() if draft.now - at < MARK_AGAIN_SECONDS}
    # A manager that waits for its successor is no loss yet, and may wait for this very instance.
    in_turn = [
        one
        for one in view.assignments
        if (not one.listed.healthy or one.listed.terminating)
        and not any(node.reachable for node in view.nodes_of(one))
    ]
    may_replace = draft.may_change_membership
    for one, trouble in silent.values():
        if one.id in marked:
            # Auto Scaling has been told and is at it.
            continue
        if draft.now - since[_silence_key(view, one)] < draft.timers.unresponsive:
            # It may come back by itself.
            left = f"replaced if it stays so for {draft.timers.unresponsive:.0f} s"
            draft.waits(one.id, f"{one.id} runs, and {trouble}: {left}")
            continue
        text = f"{one.id} runs, and for {draft.timers.unresponsive:.0f} s {trouble}"
        zone = one.ec2.zone if one.ec2 else "unknown"
        if zone not in view.answering_zones and view.nodes_of(one):
            # An outage of the zone looks like this, and an instance that is ended in it does not come back.
            # One whose node has left the list is of no use after it, either.
            draft.waits(
                one.id,
                f"{text}, and so it is with every node of zone {zone}: taken for an outage of the "
                f"zone, nothing is done. If the zone is well, terminate the instance",
            )
        elif not may_replace or any((other.slot is None) == (one.slot is None) for other in in_turn):
            # One manager, and one worker, at a time: a fault of many engines must not end them all at once.
            draft.waits(one.id, f"{text}: its turn comes when no other instance is being replaced")
        elif (reason := _reason_against_replacing(view, one)) is not None:
            # It may be alive after all, and nothing forces it out: the zone goal holds it back as well.
            draft.refuses(one.id, f"{text}: not replaced: {reason}")
        else:
            draft.do(MarkUnhealthy(one.id))
            draft.waits(one.id, f"{text}: Auto Scaling is told to replace it")
            marked[one.id] = draft.now
            may_replace = False
    draft.record("marked_at", marked)


def _silence_key(view: ClusterView, one: Assignment) -> str:
    """Return the key of an instance's silence. With its whole zone it is another one than alone.

    So each node of a zone that comes back has its time anew: some engines start later than others.
    """
    return one.id if one.ec2 and one.ec2.zone in view.answering_zones else f"{one.id} with its zone"


def _silence(view: ClusterView, one: Assignment) -> str | None:
    """Return in words what an instance in service lacks; None if it has a node that answers.

    Seen from the instance, so that one whose node somebody removed is found as well.
    """
    nodes = [node for node in view.nodes_of(one) if not view.superseded(node)]
    if any(node.role_changing for node in nodes):
        # A promoted node that does not arrive is finish_last_change's.
        return None
    if not nodes:
        return "no node of the swarm is this instance"
    unreached = [node.id for node in nodes if node.reachability is not None and not node.reachable]
    if unreached:
        return f"the other managers do not reach its node {unreached[0]}"
    if all(node.down for node in nodes):
        # After an election Swarm calls nodes unknown until they have reported, or are down.
        return f"its node {nodes[0].id} is silent"
    return None


def _reason_against_replacing(view: ClusterView, one: Assignment) -> str | None:
    members = [node for node in view.nodes_of(one) if node.reachability is not None]
    verdicts = [verdict_on_demotion(view, node, zone_rule=True) for node in members]
    return next((verdict.reason for verdict in verdicts if not verdict.allowed), None)
