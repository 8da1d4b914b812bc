"""Publishes where nodes may join, and with which token."""

from __future__ import annotations

from quorate.agent.steward.state.actions import Draft, PublishAddresses, PublishToken
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.swarm.state.snapshot import Node, Snapshot


def publish_token(snapshot: Snapshot, draft: Draft) -> None:
    """Publish the worker token if another one is published; not if nobody knows which one is."""
    if snapshot.token_published is False:
        draft.do(PublishToken())


def publish_addresses(snapshot: Snapshot, draft: Draft) -> None:
    """Publish where nodes may join, if the claim is this swarm's and lists other addresses."""
    if not snapshot.claim_known:
        # Whether anything has changed is not known, nor whose swarm the claim names.
        draft.unknown("claim", "the table did not say who holds the claim: addresses stay as they are")
        return
    claim = snapshot.claim
    if claim is not None and (not claim.ready or claim.cluster_id != snapshot.cluster_id):
        # Some other swarm is, or is becoming, this cluster. Which one is to live is for a person to say.
        held = f"names swarm {claim.cluster_id}" if claim.ready else f"is being held by {claim.owner}"
        draft.refuses(
            "claim",
            f"addresses of swarm {snapshot.cluster_id} are not published: the claim {held}. Two swarms "
            f"would share one table. Find out which one is to live, and terminate the instances of the other",
        )
        return
    # An absent claim was lost: it is written again, or the next manager that boots would make a second swarm.
    addresses = _addresses(snapshot)
    if addresses and (claim is None or set(claim.addresses) != set(addresses)):
        draft.do(PublishAddresses(addresses))


def _addresses(snapshot: Snapshot) -> tuple[str, ...]:
    """Return the addresses of reachable managers, without those that are to go unless no other is left.

    An engine joins at the first that answers, and a node that is promoted looks for raft there and nowhere
    else, until its engine is started anew (SwarmKit's node.go, `runManager`, takes the address of the join).
    """
    managers = [n for n in snapshot.nodes if n.role == "manager" and n.reachable and n.address]
    staying = managers
    if snapshot.plan is not None and snapshot.groups is not None:
        view = ClusterView(snapshot, snapshot.plan, snapshot.groups)
        staying = [node for node in managers if not view.departing(node)]
    return tuple(sorted(f"{node.address}:{MANAGER_PORT}" for node in staying or managers))


def joined_at(view: ClusterView) -> Node | None:
    """Return the member at which nodes for empty slots have joined, if all that were members are to go.

    They cannot become managers without it: see `_addresses`.
    """
    if not view.empty_slots:
        return None
    departing = [node for node in view.members if node.reachable and view.departing(node)]
    return min(departing, key=lambda node: f"{node.address}:{MANAGER_PORT}", default=None)
