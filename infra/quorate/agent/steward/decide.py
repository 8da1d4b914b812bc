"""The ordered rules that turn a cluster snapshot into actions.

`decide` is pure: the same snapshot and memory always produce the same decision. A decision contains at most
one membership change, and none while another is in progress. Unknown state never causes a change. Dead
members are removed before new ones are promoted; live members are removed after their successors join.

The rules run in two stages. The leader applies `decide_membership` before it reads any service, task or load
balancer, and then runs `decide_workload`, whose rules are isolated from one another.
`quorate.layout.membership_rules` determines whether the quorum allows a promotion or a demotion.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.addresses.warnings import address_warnings
from quorate.agent.steward.autoscale.pool_rules import note_unresponsive_workers, scale_pools
from quorate.agent.steward.data.kept_managers import warn_about_kept_managers
from quorate.agent.steward.data.warnings import warn_about_data
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.drain.spread import spread_services
from quorate.agent.steward.drain.terminating_nodes import (
    drain_leaving,
    end_retained,
    record_leaving,
    release_leaving,
)
from quorate.agent.steward.drill.hold import announce_drill, end_drill
from quorate.agent.steward.failures import SKIPPED
from quorate.agent.steward.ingress.place_targets import place_targets
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.membership.demotion_grace import adjust_heartbeat_period
from quorate.agent.steward.membership.join_data import publish_addresses, publish_token
from quorate.agent.steward.membership.labels import drain_unschedulable_managers, label_nodes
from quorate.agent.steward.membership.launches import complete_launches, note_suspended_launches
from quorate.agent.steward.membership.managers import (
    demote_departing_member,
    demote_gone_member,
    promote_steady_node,
)
from quorate.agent.steward.membership.mixed_engines import manage_snapshots
from quorate.agent.steward.membership.orphaned_voters import evict_orphaned_voter
from quorate.agent.steward.membership.pause_departing import pause_departing_managers
from quorate.agent.steward.membership.remove_dead_nodes import record_gone, remove_gone_nodes
from quorate.agent.steward.membership.replace_unresponsive import replace_unresponsive_instance
from quorate.agent.steward.membership.role_changes import finish_last_change
from quorate.agent.steward.membership.teardown import being_deleted, dissolve, note_closing_slots
from quorate.agent.steward.reporting.memory_warnings import memory_warnings
from quorate.agent.steward.requests.dry_runs import respond_to_check
from quorate.agent.steward.requests.serve import serve_request
from quorate.agent.steward.state.decision import Decision, Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.poll_gaps import bridge_failed_poll, bridge_failed_zones
from quorate.agent.steward.state.view import ClusterView
from quorate.agent.timers import DEFAULT_TIMERS, Timers
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.swarm.rules.pool_marks import with_pool_marks
from quorate.swarm.state.snapshot import Snapshot

UNKNOWN_WORKLOAD_SECONDS = 5.0  # until the next poll after the workload could not be read


def decide(snapshot: Snapshot, memory: Memory, timers: Timers = DEFAULT_TIMERS) -> Decision:
    """Return the decision for one pass, with its actions in execution order."""
    draft = Draft(snapshot.now, memory, timers=timers)
    if decide_membership(snapshot, draft):
        decide_workload(snapshot, draft)
    return draft.decision()


def decide_membership(snapshot: Snapshot, draft: Draft) -> bool:
    """Run the rules that need no workload. Return whether the workload rules can follow."""
    # Booting nodes need a token and an address to join. Both come from the swarm, so they are published even
    # while instance data is unavailable.
    publish_token(snapshot, draft)
    publish_addresses(snapshot, draft)
    announce_drill(snapshot, draft)

    # The plan and the groups are required to determine which nodes belong to the cluster.
    if snapshot.plan is None or snapshot.groups is None:
        missing = "the plan" if snapshot.plan is None else "a complete list of the groups"
        draft.unknown("aws", f"AWS did not return {missing}: node changes are paused", Code.AWS_UNKNOWN)
        bridge_failed_poll(draft)
        adjust_heartbeat_period(snapshot, [], draft)
        note_unresponsive_workers(draft)
        draft.poll_within(2.0)
        return False
    view = ClusterView(snapshot, snapshot.plan, snapshot.groups)

    # Once every slot is being deleted, there is no quorum to protect and the other rules would only delay the
    # teardown.
    if being_deleted(view):
        dissolve(view, draft)
        return False
    note_closing_slots(view, draft)
    note_suspended_launches(view, draft)

    # The remaining rules identify nodes by label. Labelling does not change membership.
    label_nodes(view, draft)

    # Later rules depend on how long a condition has lasted, so update the timers on every poll.
    record_gone(view, draft)
    record_leaving(view, draft)

    # Raft allows one membership change at a time, so the previous change must finish first.
    draft.membership_stable = finish_last_change(view, draft)

    # A dead member counts toward the quorum size but cannot vote. Remove it before its replacement increases
    # the quorum size further.
    demote_gone_member(view, draft)
    with draft.isolated("evicting voters without a node"):
        evict_orphaned_voter(view, draft)

    # Demote a live member once it is redundant and before the next promotion, so that the cluster never has
    # more than one extra member.
    demote_departing_member(view, draft)

    # Promote successors while their predecessors are still members, so that no slot is left vacant.
    promote_steady_node(view, draft)

    # A newer engine needs a fresh snapshot from an older leader.
    manage_snapshots(view, draft)

    # If a joined node's launch hook times out, Auto Scaling terminates the instance as a failed launch.
    complete_launches(view, draft)

    # Termination hooks hold managers that still vote, and release instances that have left the swarm.
    release_leaving(view, draft)

    # Auto Scaling retains a manager whose termination hook was abandoned until it is explicitly terminated.
    end_retained(view, draft)
    with draft.isolated("warnings about kept managers"):
        warn_about_kept_managers(view, draft)

    # Replacing a hung engine has no deadline, so it waits until no membership change is in progress.
    with draft.isolated("replacement of unresponsive instances"):
        replace_unresponsive_instance(view, draft)

    # Dead non-voting nodes are harmless, so they are removed last.
    remove_gone_nodes(view, draft)
    end_drill(snapshot, draft)
    bridge_failed_zones(snapshot, draft)
    return True


def decide_workload(snapshot: Snapshot, draft: Draft) -> None:
    """Run the rules for drains, autoscaling and load balancers, after `decide_membership` returned True."""
    plan = snapshot.plan
    groups = snapshot.groups
    assert plan is not None and groups is not None
    if not snapshot.workload_known:
        # A forecast or a scale-in would treat every node as empty.
        snapshot = replace(snapshot, occupancy=None, demand=None)
        draft.poll_within(UNKNOWN_WORKLOAD_SECONDS)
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
    with draft.isolated("spreading services"):
        spread_services(view, moves, draft)
    with draft.isolated("moving tasks"):
        moves.advance()

    # The set of draining nodes is now final. All other nodes can receive connections.
    with draft.isolated("load balancer targets"):
        place_targets(TargetsView(view), moves.may_be_left, draft)

    # This yields to every rule above that updates the same node.
    with draft.isolated("pausing departing managers"):
        pause_departing_managers(view, moves, draft)

    # Forecasts and warnings change nothing, so they come last.
    with draft.isolated("forecasts"):
        respond_to_check(view, draft)
    with draft.isolated("volume warnings"):
        warn_about_data(view, draft)
    with draft.isolated("memory warnings"):
        draft.warnings += memory_warnings(snapshot)
    with draft.isolated("address warnings"):
        draft.warnings += address_warnings(snapshot)

    if not snapshot.workload_known or any(warning.code == SKIPPED for warning in draft.warnings):
        draft.keep_unwritten_memory()
