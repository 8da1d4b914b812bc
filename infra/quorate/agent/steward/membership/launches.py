"""Handles suspended launches and launch hooks that were never completed."""

from __future__ import annotations

from quorate.agent.steward.state.actions import CompleteLaunch
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.membership_codes import MembershipCode as Code

LAUNCH_SECONDS = 60.0  # grace period for a labelled node to complete its own launch hook


def note_suspended_launches(view: ClusterView, draft: Draft) -> None:
    """Report groups with a suspended Launch process. AWS suspends it after a day of failed launches."""
    for group in view.groups.values():
        if group.launches_nothing is not None and not group.emptying:
            draft.refuses(
                group.name,
                f"{group.name} cannot launch instances because its Launch process is suspended "
                f"({group.launches_nothing}). Check its activity history for the cause, then run: "
                f"aws autoscaling resume-processes --auto-scaling-group-name {group.name} "
                f"--scaling-processes Launch",
                Code.LAUNCH_SUSPENDED,
            )


def complete_launches(view: ClusterView, draft: Draft) -> None:
    """Complete a launch hook that a labelled node has left pending for LAUNCH_SECONDS.

    Only one is completed per pass. In a mass boot, hundreds of nodes wait on purpose, to leave the steward
    its share of Auto Scaling's rate limit.
    """
    waiting = {}
    for host in view.assignments:
        if host.listed.lifecycle != "Pending:Wait":
            continue
        node = view.only_ready_node(host)
        if node is not None and node.instance == host.id:
            waiting[host.id] = host
    since = draft.remember("launching_since", waiting)
    overdue = [host for host in waiting.values() if draft.now - since[host.id] >= LAUNCH_SECONDS]
    if not overdue:
        return
    first = min(overdue, key=lambda host: (since[host.id], host.id))
    draft.do(CompleteLaunch(first.group.name, first.id, code=Code.LAUNCH_HOOK_PENDING))
    if len(overdue) > 1:
        # Restart its timer, so that a call that keeps failing does not block the others.
        draft.remember("launching_since", waiting.keys() - {first.id})
