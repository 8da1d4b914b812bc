"""An Auto Scaling group and the lifecycle of its instances.

    Pending -> [Pending:Wait -> Pending:Proceed] -> InService
            -> Terminating -> [Terminating:Wait -> Terminating:Proceed] -> gone from the group
                                                -> Terminating:Retained
    Warmed:Pending -> [Warmed:Pending:Wait -> Warmed:Pending:Proceed] -> Warmed:Stopped -> Pending, as above
            -> Warmed:Terminating, as above

Warm pool instances wait for the launch hook twice. With a retention policy, an abandoned termination leaves
the instance running until another request terminates it, which runs the hooks again. An abandoned launch also
runs the termination hooks. A terminating instance does not count toward the desired capacity, so its
replacement launches immediately. It stays in Terminating until its target groups have drained it.

Transitions never block. They occur during an API call or in `reconcile`.

Sources: "Amazon EC2 Auto Scaling instance lifecycle", "Use lifecycle hooks with a warm pool" and "Manage
retained instances".
"""

from __future__ import annotations

import logging
from collections.abc import Iterator
from itertools import count
from typing import Any, ClassVar

from moto.autoscaling.models import FakeAutoScalingGroup, InstanceState

from quorate.contract.zone_types import ZoneId, ZoneName
from quorate_lab.cloud import ec2
from quorate_lab.cloud.scaling import attached_targets, choice
from quorate_lab.cloud.scaling.activities import Activity
from quorate_lab.cloud.scaling.choice import Candidate, GroupSubnet
from quorate_lab.cloud.scaling.hooks import ABANDON, LAUNCHING, TERMINATING, LifecycleAction, hooks_of
from quorate_lab.cloud.scaling.instance_launch import LaunchFailed, launch
from quorate_lab.cloud.timing import Timing

log = logging.getLogger(__name__)

_launch_order = count(1)

WARMED = "Warmed:"
"""The prefix of the lifecycle states of warm pool instances."""


class GroupMember(InstanceState):
    """An instance's record in its Auto Scaling group, as DescribeAutoScalingInstances shows it."""

    def __init__(
        self, group: ReconciledGroup, instance: ec2.ComputeInstance, version: int, state: str
    ) -> None:
        instance.autoscaling_group = group  # type: ignore[attr-defined]
        super().__init__(instance, state, "Healthy", group.new_instances_protected_from_scale_in, group)
        self.born = next(_launch_order)
        self.availability_zone_id = instance.launched_in.zone_id
        self.zone_name = instance.launched_in.zone_name
        self.image_id = instance.image_id
        self.version = version
        self.spot = instance.lifecycle == "spot"
        self.template = group.template_names()
        self.waiting: dict[str, LifecycleAction] = {}
        self.pending_until = 0.0
        self.in_service_since: float | None = None
        self.lost_since: float | None = None
        self.unhealthy_from: float | None = None
        self.activity: Activity | None = None

    @property
    def launch_template(self) -> dict[str, Any] | None:
        """The launch template and version that the instance was launched from."""
        return {**self.template, "Version": str(self.version)} if self.template else None

    @property
    def warm(self) -> bool:
        """Whether the instance is in the warm pool, where it does not count toward the desired capacity."""
        return self.lifecycle_state.startswith(WARMED)

    @property
    def stage(self) -> str:
        """The instance's Auto Scaling lifecycle state, without the `Warmed:` prefix of a warm pool."""
        return self.lifecycle_state.removeprefix(WARMED)

    def enter(self, stage: str) -> None:
        """Set the instance's lifecycle state, keeping the `Warmed:` prefix if it is in a warm pool."""
        self.lifecycle_state = f"{WARMED if self.warm else ''}{stage}"

    @property
    def counts(self) -> bool:
        """Whether the instance counts towards its Auto Scaling group's desired capacity."""
        return self.lifecycle_state.startswith("Pending") or self.lifecycle_state == "InService"

    @property
    def terminating(self) -> bool:
        """Whether Auto Scaling is terminating the instance. False if its retention policy keeps it."""
        return self.stage.startswith("Terminating") and not self.retained

    @property
    def retained(self) -> bool:
        """Whether the termination was abandoned and the group's retention policy keeps the instance."""
        return self.lifecycle_state == "Terminating:Retained"


class ReconciledGroup(FakeAutoScalingGroup):
    """moto's Auto Scaling group, extended so that the reconciler maintains its desired capacity."""

    timing: ClassVar[Timing] = Timing()
    """The clock and delays of all groups, set by `scaling.install`."""
    instance_states: list[Any]
    instance_lifecycle_policy: dict[str, Any] | None = None
    capacity_rebalance: bool = False

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.activities: list[Activity] = []
        self.failed_launches = 0
        self.next_launch = 0.0
        self.rebalancing: GroupMember | None = None
        self.warm_instances: list[GroupMember] = []

    @property
    def members(self) -> list[GroupMember]:
        """The Auto Scaling group's instances, including terminating ones."""
        return self.instance_states

    @property
    def members_and_warm(self) -> list[GroupMember]:
        """The Auto Scaling group's instances, followed by those in its warm pool."""
        return [*self.members, *self.warm_instances]

    @property
    def warm_pool_size(self) -> int:
        return len(self.warm_instances)

    @property
    def launch_template(self) -> dict[str, Any] | None:
        """The group's launch template, unless it has a mixed instances policy. AWS never returns both."""
        return None if self.mixed_instances_policy else super().launch_template

    def template_names(self) -> dict[str, Any]:
        """Return the launch template's ID and name, in the format of an instance's description."""
        template = self.ec2_launch_template
        return {"LaunchTemplateId": template.id, "LaunchTemplateName": template.name} if template else {}

    def subnets(self) -> list[GroupSubnet]:
        """Return the Auto Scaling group's subnets, or the default subnets of its zones if it has none."""
        subnet_ids = (self.vpc_zone_identifier or "").split(",")
        subnets = [self.ec2_backend.get_subnet(subnet_id) for subnet_id in subnet_ids if subnet_id]
        if not subnets:
            defaults = self.ec2_backend.get_default_subnets()
            subnets = [defaults[zone] for zone in self.availability_zones if zone in defaults]
        return [
            GroupSubnet(s.id, ZoneName(s.availability_zone), ZoneId(s.availability_zone_id)) for s in subnets
        ]

    def set_desired_capacity(self, new_capacity: int | None) -> None:
        """Set the Auto Scaling group's desired capacity. Instances launch or terminate asynchronously."""
        self.desired_capacity = self.min_size if new_capacity is None else new_capacity

    @property
    def retains(self) -> bool:
        """Whether the Auto Scaling group keeps an instance whose termination hook was abandoned."""
        triggers = (self.instance_lifecycle_policy or {}).get("RetentionTriggers") or {}
        return bool(triggers.get("TerminateHookAbandon") == "retain")

    def suspended(self, process: str) -> bool:
        """Return whether a scaling process, such as Launch or AZRebalance, is suspended."""
        return process in self._suspended_processes

    # Reconciliation steps

    def reconcile(self, now: float) -> float | None:
        """Launch, terminate and advance the Auto Scaling group's instances, as far as is due now.

        Returns when the next transition is due, or None if only an API call can cause one.
        """
        self._expire(now)
        self._hold_launched(now)
        self._proceed(now)
        self._rebalance(now)
        self._leave_subnets(now)
        self._check_health(now)
        self._replace_unhealthy(now)
        self._fill(now)
        self._rebalance_zones(now)
        self._fill_warm_pool(now)
        return min(self._due_times(now), default=None)

    def _expire(self, now: float) -> None:
        for member in self.members_and_warm:
            for action in list(member.waiting.values()):
                if action.deadline <= now and action.hook.name in member.waiting:
                    self.complete(member, action, action.hook.default_result, now)

    def _hold_launched(self, now: float) -> None:
        """Start the launch lifecycle hooks of instances that have been in the Pending state long enough."""
        for member in self.members_and_warm:
            if member.stage != "Pending" or member.pending_until > now:
                continue
            if self._wait(member, LAUNCHING, now):
                member.enter("Pending:Wait")
            else:
                self._launched(member, now)

    def _proceed(self, now: float) -> None:
        for member in self.members_and_warm:
            if member.stage == "Pending:Proceed":
                self._launched(member, now)
            elif member.stage == "Terminating":
                self._hold_drained(member, now)
            elif member.stage == "Terminating:Proceed":
                self._end(member)

    def _rebalance(self, now: float) -> None:
        """Start terminating interrupted Spot Instances, so that they are replaced before EC2 reclaims them.

        Source: "Use Capacity Rebalancing to handle Amazon EC2 Spot interruptions".
        """
        backend = self.ec2_backend
        if not self.capacity_rebalance or not isinstance(backend, ec2.ComputeBackend):
            return
        for member in list(self.members):
            request = backend.spot_requests.get(member.instance_id)
            if member.counts and request is not None and request.interruption is not None:
                self.begin_termination(member, now, "an EC2 Spot interruption notice")

    def _leave_subnets(self, now: float) -> None:
        """Terminate instances in subnets that were removed from the group, so that they launch elsewhere.

        Source: "Update an Auto Scaling group to remove Availability Zones". This is part of AZRebalance
        ("Considerations for suspending processes").
        """
        subnet_ids = {subnet.subnet_id for subnet in self.subnets()}
        if self.suspended("Terminate") or self.suspended("AZRebalance") or not subnet_ids:
            return
        for member in list(self.members):
            if member.counts and member.instance.subnet_id not in subnet_ids:
                self.begin_termination(member, now, "an Availability Zone that was removed from the group")

    def _rebalance_zones(self, now: float) -> None:
        """Rebalance the Auto Scaling group's zones by launching an instance in the zone with the fewest.

        Once it is in service, scale-in terminates one in the zone with the most.
        Source: "Availability Zone rebalancing".
        """
        if self.suspended("AZRebalance") or self.suspended("Launch") or self.next_launch > now:
            return
        if len(self.members) != self.desired_capacity or any(m.stage != "InService" for m in self.members):
            return
        zones = [member.zone_name for member in self.members]
        emptiest = choice.choose_subnet(self.subnets(), zones, ec2.ComputeBackend.closed_zones)
        movable = {member.zone_name for member in self.members if not member.protected_from_scale_in}
        largest = max(map(zones.count, movable), default=0)
        if emptiest is not None and largest - zones.count(emptiest.zone_name) > 1 and self._launch(now):
            self.rebalancing = self.members[-1]
            self._fill(now)

    def _check_health(self, now: float) -> None:
        """Mark instances that are not running as unhealthy.

        Source: "Health checks for instances in an Auto Scaling group".
        """
        if self.suspended("HealthCheck"):
            return
        for member in self.members:
            if member.counts and member.instance.state != "running":
                if member.lost_since is None:
                    member.lost_since = now
                if now - member.lost_since >= self.timing.health_check:
                    member.health_status = "Unhealthy"
            elif member.unhealthy_from is not None and member.unhealthy_from <= now:
                member.health_status = "Unhealthy"

    def _replace_unhealthy(self, now: float) -> None:
        if self.suspended("ReplaceUnhealthy"):
            return
        for member in list(self.members):
            if member.counts and member.health_status == "Unhealthy":
                why = "an instance was taken out of service in response to a health check"
                if member.lifecycle_state.startswith("Pending"):
                    self._launch_failed(now)
                self.begin_termination(member, now, why)

    def _fill(self, now: float) -> None:
        missing = (self.desired_capacity or 0) - sum(member.counts for member in self.members)
        if missing < 0 and self.rebalancing is not None and self.rebalancing.stage.startswith("Pending"):
            missing += 1
        if missing < 0 and not self.suspended("Terminate"):
            self._scale_in(-missing, now)
        while missing > 0 and self.next_launch <= now and not self.suspended("Launch"):
            if not self._start_warm(now) and not self._launch(now):
                break
            missing -= 1

    def _fill_warm_pool(self, now: float) -> None:
        """Terminate the warm pool's unhealthy and surplus instances, and launch any that are missing.

        Sources: "Warm pools for Amazon EC2 Auto Scaling" for its size, and "View health check status" for the
        replacement of an instance that is reported as unhealthy.
        """
        for member in self.warm_instances:
            terminated = member.instance.state == "terminated"
            if not member.terminating and (terminated or member.health_status == "Unhealthy"):
                self.begin_termination(member, now, "an instance of the warm pool was unhealthy")
        staying = [member for member in self.warm_instances if not member.terminating]
        size = self._warm_size()
        for member in staying[size:]:
            self.begin_termination(member, now, "a warm pool that is larger than it should be")
        for _ in range(size - len(staying)):
            if self.next_launch > now or self.suspended("Launch") or not self._launch(now, warm=True):
                break

    def _warm_size(self) -> int:
        """Returns how many instances the warm pool should have (API Reference, "PutWarmPool")."""
        pool = self.warm_pool
        if pool is None:
            return 0
        min_size = int(pool.min_size)
        prepared = pool.max_group_prepared_capacity
        if prepared is not None and int(prepared) == min_size:
            return min_size
        max_prepared = self.max_size if prepared in (None, -1) else int(prepared)
        return max(min_size, (max_prepared or 0) - (self.desired_capacity or 0))

    def _scale_in(self, surplus: int, now: float) -> None:
        counting = {member.instance_id: member for member in self.members if member.counts}
        candidates = [
            Candidate(m.instance_id, m.zone_name, m.born, m.version, bool(m.protected_from_scale_in))
            for m in counting.values()
        ]
        for instance_id in choice.choose_terminations(candidates, surplus, self.termination_policies):
            why = f"a difference between desired and actual capacity, shrinking it by {surplus}"
            self.begin_termination(counting[instance_id], now, why)

    def _due_times(self, now: float) -> Iterator[float]:
        for member in self.members_and_warm:
            if member.stage == "Pending":
                yield member.pending_until
            if member.stage == "Terminating":
                yield attached_targets.draining_until(self, member.instance_id)
            for action in member.waiting.values():
                yield action.deadline
            if member.counts and member.lost_since is not None:
                yield member.lost_since + self.timing.health_check
            if member.counts and member.unhealthy_from is not None and member.health_status == "Healthy":
                yield member.unhealthy_from
        if self.next_launch > now:
            yield self.next_launch

    # Launching

    def _start_warm(self, now: float) -> bool:
        """Move a stopped warm pool instance into the group and start it. Return False if there is none."""
        ready = [member for member in self.warm_instances if member.stage == "Stopped"]
        if not ready:
            return False
        member = ready[0]
        self.warm_instances.remove(member)
        self.members.append(member)
        member.activity = Activity(
            self.name,
            f"Launching a new EC2 instance from warm pool: {member.instance_id}",
            "the capacity is below the desired one",
        )
        self.activities.append(member.activity)
        member.instance.start()
        member.lifecycle_state = "Pending"
        member.pending_until = now + self.timing.pending
        self._hold_launched(now)
        return True

    def _launch(self, now: float, *, warm: bool = False) -> bool:
        counting = [m for m in (self.warm_instances if warm else self.members) if m.counts or m.warm]
        spots = sum(member.spot for member in counting)
        purchase = choice.choose_purchase(self.mixed_instances_policy, len(counting) - spots, spots)
        activity = Activity(
            self.name, "Launching a new EC2 instance", "the capacity is below the desired one"
        )
        self.activities.append(activity)
        closed = ec2.ComputeBackend.closed_zones
        try:
            zones_in_use = [member.zone_name for member in counting]
            subnet = choice.choose_subnet(self.subnets(), zones_in_use, closed)
            if subnet is None:
                raise LaunchFailed(
                    "We currently do not have sufficient capacity in the Availability Zone you requested "
                    f"({', '.join(self.availability_zones)}). Launching EC2 instance failed."
                )
            instance, version = launch(self, subnet, purchase)
        except LaunchFailed as failure:
            log.warning("%s: %s", self.name, failure)
            activity.end("Failed", str(failure))
            self._launch_failed(now)
            return False
        member = GroupMember(self, instance, version, f"{WARMED if warm else ''}Pending")
        member.activity = activity
        member.pending_until = now + self.timing.pending
        activity.description = f"Launching a new EC2 instance: {instance.id}"
        (self.warm_instances if warm else self.members).append(member)
        self._hold_launched(now)
        return True

    def _launched(self, member: GroupMember, now: float) -> None:
        """Finish a launch: put the instance in service, or stop it if it belongs to the warm pool."""
        if not member.warm:
            self._enter_service(member, now)
            return
        member.instance.stop()
        member.enter("Stopped")
        if member.activity is not None:
            member.activity.end("Successful")

    def _launch_failed(self, now: float) -> None:
        """Delay the Auto Scaling group's next launch after a failure, with exponential backoff.

        Source: "Amazon EC2 Auto Scaling lifecycle hooks".
        """
        wait = min(self.timing.launch_backoff * 2**self.failed_launches, self.timing.launch_backoff_limit)
        self.failed_launches += 1
        self.next_launch = now + wait

    def _enter_service(self, member: GroupMember, now: float) -> None:
        attached_targets.register(attached_targets.find(self), member.instance)
        member.lifecycle_state = "InService"
        member.in_service_since = now
        self.failed_launches = 0
        if member.activity is not None:
            member.activity.end("Successful")

    def adopt(self, instance: ec2.ComputeInstance, now: float) -> None:
        """Add an already running instance to the Auto Scaling group, without running launch hooks."""
        member = GroupMember(self, instance, 0, "Pending")
        member.template = {}
        self.members.append(member)
        self._enter_service(member, now)

    # Lifecycle hooks

    def _wait(self, member: GroupMember, transition: str, now: float) -> bool:
        """Make an instance wait for its launch or termination hooks. Return whether there are any."""
        hooks = hooks_of(self.autoscaling_backend, self.name, transition)
        early = self.timing.early_answers
        member.waiting = {hook.name: LifecycleAction.begin(hook, now, early) for hook in hooks}
        if member.waiting and member.activity is not None:
            member.activity.wait_for_hook()
        return bool(member.waiting)

    def complete(self, member: GroupMember, action: LifecycleAction, result: str, now: float) -> None:
        """Completes a lifecycle action with CONTINUE or ABANDON.

        For a launch, CONTINUE puts the instance in service once no other hook is pending, and ABANDON
        terminates it. A termination proceeds with either result, unless the group retains abandoned
        instances; ABANDON also cancels its other hooks. Source: "Complete a lifecycle action in an Auto
        Scaling group".
        """
        del member.waiting[action.hook.name]
        launching = member.stage == "Pending:Wait"
        if result == ABANDON:
            member.waiting.clear()
            if launching:
                self._launch_failed(now)
                self.begin_termination(member, now, f"the lifecycle action {action.hook.name} was abandoned")
                return
            if self.retains:
                member.lifecycle_state = "Terminating:Retained"
                if member.activity is not None:
                    member.activity.end(
                        "Cancelled", f"{action.hook.name} was abandoned: the instance is retained"
                    )
                return
        if not member.waiting:
            member.enter("Pending:Proceed" if launching else "Terminating:Proceed")
            if member.activity is not None:
                member.activity.proceed()

    # Terminating

    def begin_termination(self, member: GroupMember, now: float, why: str) -> Activity:
        """Start terminating an instance. Its hooks run even if EC2 has already terminated it."""
        if member.activity is not None and not member.activity.ended:
            member.activity.end("Cancelled", why)
        member.activity = Activity(
            self.name,
            f"Terminating EC2 instance: {member.instance_id}",
            f"At {now:.0f} {member.instance_id} is terminated because of {why}.",
        )
        self.activities.append(member.activity)
        member.enter("Terminating")
        member.waiting.clear()
        attached_targets.deregister(attached_targets.find(self), member.instance_id)
        self._hold_drained(member, now)
        return member.activity

    def _hold_drained(self, member: GroupMember, now: float) -> None:
        """Start an instance's termination hooks once all target groups have finished draining it."""
        if attached_targets.draining_until(self, member.instance_id) > now:
            if member.activity is not None:
                member.activity.wait_for_draining()
        elif self._wait(member, TERMINATING, now):
            member.enter("Terminating:Wait")
        else:
            self._end(member)

    def _end(self, member: GroupMember) -> None:
        attached_targets.deregister(attached_targets.find(self), member.instance_id)
        member.lifecycle_state = "Terminated"
        member.waiting.clear()
        if member.instance.state != "terminated":
            member.instance.terminate()
        self.instance_states = [other for other in self.members if other is not member]
        self.warm_instances = [other for other in self.warm_instances if other is not member]
        if member.activity is not None:
            member.activity.end("Successful")

    def end_warm_pool(self) -> None:
        """Delete the warm pool, terminating its instances immediately without lifecycle hooks."""
        self.warm_pool = None
        for member in list(self.warm_instances):
            self._end(member)

    def end_all(self) -> None:
        """Terminate all of the Auto Scaling group's instances immediately, without lifecycle hooks.

        Source: "Delete your Auto Scaling infrastructure".
        """
        for member in self.members_and_warm:
            self._end(member)
