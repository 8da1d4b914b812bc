"""Keeps the steward's timers running over an occasional failed poll.

A failed poll is no evidence that a node has recovered. After a long outage, however, the timers that lead to
a replacement restart, because the node may have been healthy in between.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.swarm.state.snapshot import Snapshot

MAX_GAP_SECONDS = 60.0  # timers keep running this long after the last successful poll


def without_confirmations(memory: Memory) -> Memory:
    """Forget the short confirmations: a promotion or demotion needs two consecutive polls that agree."""
    return replace(memory, fit_since={}, gone_since={}, leading_since={}, arrived_since={})


def bridge_failed_poll(draft: Draft) -> None:
    """Carry the memory over a poll that returned no plan or no groups."""
    draft.after = without_confirmations(draft.before)
    if not _recently_polled(draft):
        draft.after = replace(
            draft.after, silent_since={}, launching_since={}, stuck_since={}, unfinished_since={}
        )


def bridge_failed_zones(snapshot: Snapshot, draft: Draft) -> None:
    """Keep the timers that depend on EC2 if it has only just stopped responding for a zone."""
    recent = _recently_polled(draft)
    before = draft.before
    after = draft.after
    just_failed = recent.keys() - snapshot.zones.keys()
    if just_failed:
        responsive = {
            node.instance for node in snapshot.nodes if node.ready and (node.reachable or not node.member)
        }
        silent = {key: since for key, since in before.silent_since.items() if key not in responsive}
        draft.after = replace(
            after,
            silent_since={**silent, **after.silent_since},
            launching_since={**before.launching_since, **after.launching_since},
        )
    polled_now = {str(zone): draft.now for zone in snapshot.zones}
    draft.record("zone_polled_at", recent | polled_now)


def _recently_polled(draft: Draft) -> dict[str, float]:
    return {zone: at for zone, at in draft.before.zone_polled_at.items() if draft.now - at <= MAX_GAP_SECONDS}
