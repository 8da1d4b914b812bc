"""The steward's decision, from one look at the cluster to what is to be done: an ordered list of rules.

`decide` is pure: the same snapshot and memory always give the same decision. At most one change of membership
comes out of it, and none while another is under way. What is unknown changes nothing. The dead leave before
the new arrive, and the living leave after their successors have arrived.

The rules run in two stages. The leader applies `decide_membership` before it reads any service, task or load
balancer, and then runs `decide_workload`, whose rules are isolated from one another.
`quorate.layout.membership_rules` determines whether the quorum allows a promotion or a demotion.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.autoscale.pool_rules import note_silence, scale_pools
from quorate.agent.steward.data.pool_marks import with_pool_marks
from quorate.agent.steward.data.warnings import warn_about_data
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.drain.terminating_nodes import (
    drain_leaving,
    end_retained,
    record_leaving,
    release_leaving,
)
from quorate.agent.steward.failures import SKIPPED
from quorate.agent.steward.ingress.place_targets import place_targets
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.membership.join_data import publish_addresses, publish_token
from quorate.agent.steward.membership.labels import drain_unschedulable_managers, label_nodes
from quorate.agent.steward.membership.launches import complete_launches, note_suspended_launches
from quorate.agent.steward.membership.managers import (
    demote_departing_member,
    demote_gone_member,
    finish_last_change,
    promote_steady_node,
)
from quorate.agent.steward.membership.remove_dead_nodes import record_gone, remove_gone_nodes
from quorate.agent.steward.membership.replace_unresponsive import replace_silent_instance
from quorate.agent.steward.membership.teardown import being_deleted, dissolve, note_closing_slots
from quorate.agent.steward.requests.serve import answer_check, serve_request
from quorate.agent.steward.state.actions import Decision, Draft, Memory
from quorate.agent.steward.state.poll_gaps import bridge_failed_poll, bridge_failed_zones
from quorate.agent.steward.state.view import ClusterView
from quorate.agent.timers import DEFAULT_TIMERS, Timers
from quorate.swarm.state.snapshot import Snapshot

UNKNOWN_WORKLOAD_SECONDS = 5.0  # until the next poll after the workload could not be read


def decide(snapshot: Snapshot, memory: Memory, timers: Timers = DEFAULT_TIMERS) -> Decision:
    """Return the actions of one pass of the leader, in the order in which they are to be carried out."""
    draft = Draft(snapshot.now, memory, timers=timers)
    if decide_membership(snapshot, draft):
        decide_workload(snapshot, draft)
    return draft.decision()


def decide_membership(snapshot: Snapshot, draft: Draft) -> bool:
    """Run the rules that need no workload. Return whether the workload rules can follow."""
    # Nodes that boot now need a token and an address to join. Both come from the swarm itself, so they are
    # published also while AWS says nothing about the nodes.
    publish_token(snapshot, draft)
    publish_addresses(snapshot, draft)

    # Without the plan or the groups nothing tells a node that belongs here from one that does not.
    if snapshot.plan is None or snapshot.groups is None:
        missing = "the plan" if snapshot.plan is None else "a complete list of the groups"
        draft.unknown("aws", f"AWS did not give {missing}: no node is changed until it does")
        bridge_failed_poll(draft)
        note_silence(draft)
        draft.look_within(2.0)
        return False
    view = ClusterView(snapshot, snapshot.plan, snapshot.groups)

    # Once every slot is being deleted there is no quorum left to protect, and every other rule would only
    # hold up the end.
    if being_deleted(view):
        dissolve(view, draft)
        return False
    note_closing_slots(view, draft)
    note_suspended_launches(view, draft)

    # The rules from here on know nodes by their labels. Labels themselves change no membership.
    label_nodes(view, draft)

    # Later rules ask for how long something has been so: every look counts, whatever it leads to.
    record_gone(view, draft)
    record_leaving(view, draft)

    # Raft is safe with one change at a time: nobody is promoted or demoted before the last change is done.
    draft.membership_stable = finish_last_change(view, draft)

    # A dead member counts in the quorum and cannot vote: it leaves before its replacement makes the quorum
    # larger still.
    demote_gone_member(view, draft)

    # A living member leaves once the cluster does not need it any more, and before the next one comes: so
    # there is never more than one member too many.
    demote_departing_member(view, draft)

    # The new arrive while those whose place they take are still members, so that none is ever missing.
    promote_steady_node(view, draft)

    # A node that is a member and whose launch hook nobody completes would be ended as a failed launch.
    complete_launches(view, draft)

    # Termination hooks hold managers that still vote, and release instances that have left the swarm.
    release_leaving(view, draft)

    # Auto Scaling keeps a manager for whose leaving nobody vouched, until it is told that it may go.
    end_retained(view, draft)

    # Nothing forces an engine that hangs to leave, so it waits until no other member changes.
    with draft.isolated("replacement of unresponsive instances"):
        replace_silent_instance(view, draft)

    # Nodes without a vote that are gone harm nobody, so they are cleared away last.
    remove_gone_nodes(view, draft)
    bridge_failed_zones(snapshot, draft)
    return True


def decide_workload(snapshot: Snapshot, draft: Draft) -> None:
    """Run the rules for drains, autoscaling and load balancers, after `decide_membership` returned True."""
    plan, groups = snapshot.plan, snapshot.groups
    assert plan is not None and groups is not None
    if not snapshot.workload_known:
        # A forecast or a scale-in would treat every node as empty.
        snapshot = replace(snapshot, occupancy=None, demand=None)
        draft.look_within(UNKNOWN_WORKLOAD_SECONDS)
    with draft.isolated("pool volume patterns"):
        snapshot = with_pool_marks(snapshot)
    view = ClusterView(snapshot, plan, groups)
    moves = Moves(view, draft)

    with draft.isolated("draining managers"):
        drain_unschedulable_managers(view, draft)

    # These rules choose the nodes to drain. Scale-in is last because it yields to the other two.
    for feature, rule in (
        ("the operator's request", serve_request),
        ("draining terminating instances", drain_leaving),
        ("pool autoscaling", scale_pools),
    ):
        with draft.isolated(feature) as attempt:
            rule(view, moves, draft)
        if attempt.failed:
            # The drains that this rule wants are unknown, so none may be rolled back.
            moves.hold()
    with draft.isolated("moving tasks"):
        moves.carry_on()

    # Only now is it known which nodes no drain wants: these get connections.
    with draft.isolated("load balancer targets"):
        place_targets(TargetsView(view), moves.may_be_left, draft)

    # Forecasts and warnings change nothing, so they come last.
    with draft.isolated("forecasts"):
        answer_check(view, draft)
    with draft.isolated("volume warnings"):
        warn_about_data(view, draft)

    if not snapshot.workload_known or any(warning.code == SKIPPED for warning in draft.warnings):
        draft.keep_unwritten_memory()
