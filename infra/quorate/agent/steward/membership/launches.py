"""Launches that AWS holds back, or that nobody has completed."""

from __future__ import annotations

from quorate.agent.steward.state.actions import CompleteLaunch, Draft
from quorate.agent.steward.state.view import ClusterView

LAUNCH_SECONDS = 60.0  # for which a labelled node has time to complete its launch hook itself


def note_suspended_launches(view: ClusterView, draft: Draft) -> None:
    """Name each group in which AWS launches nothing: it suspends that itself after a day of failures."""
    for group in view.groups.values():
        if group.launches_nothing is not None and not group.emptying:
            draft.refuses(
                group.name,
                f"{group.name} launches no instance, as its process Launch is suspended "
                f"({group.launches_nothing}). Look at its activities for the reason, and then run: "
                f"aws autoscaling resume-processes --auto-scaling-group-name {group.name} "
                f"--scaling-processes Launch",
            )


def complete_launches(view: ClusterView, draft: Draft) -> None:
    """Complete the launch hook of each labelled node whose own join has not done so for a while."""
    waiting = {
        one.id: one
        for one in view.assignments
        if one.listed.lifecycle == "Pending:Wait"
        and (node := view.only_ready_node(one)) is not None
        and node.instance == one.id
    }
    since = draft.remember("launching_since", waiting)
    for one in waiting.values():
        if draft.now - since[one.id] >= LAUNCH_SECONDS:
            draft.do(CompleteLaunch(one.group.name, one.id))
