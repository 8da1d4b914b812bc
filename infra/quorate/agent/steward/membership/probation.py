"""Holds back the promotion of a manager's successor until an unattended upgrade has tested it.

`requests/roll_managers.py` approves or rejects the successor. The quorum comes first: nothing is held back
once the predecessor stops voting.
"""

from __future__ import annotations

from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_REJECTED
from quorate.contract.membership_codes import MembershipCode
from quorate.contract.plan import PlannedSlot
from quorate.swarm.state.snapshot import Node


def holds_promotion(view: ClusterView, slot: PlannedSlot, instance: str, node: Node, draft: Draft) -> bool:
    """Return whether the slot's eligible node must not be promoted now, and report why."""
    if not view.held(slot):
        return False
    if LABEL_REJECTED in node.labels:
        text = (
            f"{instance} is not promoted, because it was unhealthy after it joined. Run "
            "`quorate cluster upgrade --unattended` to roll back its image and replace it"
        )
        draft.refuses(slot.name, text, MembershipCode.SUCCESSOR_REJECTED)
        return True
    requests = view.snapshot.requests
    if requests is None or requests.open is None or not requests.open.unattended:
        return False
    progress = requests.progress
    if progress is None or progress.roll.slot != slot.name or progress.roll.approved == instance:
        return False
    draft.waits(slot.name, f"{instance} is tested before its promotion", MembershipCode.SUCCESSOR_UNTESTED)
    return True
