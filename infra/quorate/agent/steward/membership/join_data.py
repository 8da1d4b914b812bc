"""Publishes the manager addresses and the worker token that nodes need to join."""

from __future__ import annotations

from quorate.agent.steward.state.actions import PublishAddresses, PublishToken
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.swarm.state.snapshot import Node, Snapshot


def publish_token(snapshot: Snapshot, draft: Draft) -> None:
    """Publish the worker token if the stored one is known to be missing or outdated."""
    if snapshot.token_published is False:  # None means unknown.
        draft.do(PublishToken())


def publish_addresses(snapshot: Snapshot, draft: Draft) -> None:
    """Publish the join addresses if they have changed and the claim belongs to this swarm."""
    if not snapshot.claim_known:
        # Both the stored addresses and the owner of the claim are unknown.
        draft.unknown(
            "claim", "cannot read the claim from the table: join addresses are not updated", Code.AWS_UNKNOWN
        )
        return
    claim = snapshot.claim
    if claim is not None and (not claim.ready or claim.cluster_id != snapshot.cluster_id):
        # Another swarm has claimed this cluster. An operator must decide which one to keep.
        held = f"names swarm {claim.cluster_id}" if claim.ready else f"is held by {claim.owner}"
        draft.refuses(
            "claim",
            f"addresses of swarm {snapshot.cluster_id} are not published: the claim {held}. Two swarms "
            f"would share one table. Decide which swarm to keep, and terminate the instances of the other",
            Code.FOREIGN_CLAIM,
        )
        return
    # Recreate a missing claim, or the next manager to boot would initialize a second swarm.
    addresses = _addresses(snapshot)
    if addresses and (claim is None or set(claim.addresses) != set(addresses)):
        draft.do(PublishAddresses(addresses))


def _addresses(snapshot: Snapshot) -> tuple[str, ...]:
    """Return the addresses of reachable managers, excluding departing ones unless no others remain.

    An engine joins through the first address that responds. After promotion, it uses only that address to
    join Raft until the engine restarts (see `runManager` in SwarmKit's node.go).
    """
    managers = [node for node in snapshot.nodes if node.role == "manager" and node.reachable and node.address]
    staying = managers
    if snapshot.plan is not None and snapshot.groups is not None:
        view = ClusterView(snapshot, snapshot.plan, snapshot.groups)
        staying = [node for node in managers if not view.departing(node)]
    return tuple(sorted(f"{node.address}:{MANAGER_PORT}" for node in staying or managers))


def joined_at(view: ClusterView) -> Node | None:
    """Return the member that new nodes join through when all previous members are departing.

    Those nodes cannot become managers without it. See `_addresses`.
    """
    if not view.empty_slots:
        return None
    departing = [node for node in view.members if node.reachable and view.departing(node)]
    return min(departing, key=lambda node: f"{node.address}:{MANAGER_PORT}", default=None)
