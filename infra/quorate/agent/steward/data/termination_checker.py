"""The one check before Quorate terminates a running instance.

Rules ask it in order to choose and explain their actions, and `clearance.py` enforces it on each AWS call.
It reads only the snapshot. When it needs a newer inventory it requests one and returns PENDING.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import cached_property

from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.inventory import LocalMount
from quorate.swarm.rules.termination import Assessment, Outcome
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_marks import matches

PENDING_SECONDS = 0.3  # until the next pass while an inventory is being fetched


class TerminationChecker:
    """The termination check for one pass."""

    def __init__(self, view: ClusterView, draft: Draft) -> None:
        self._view = view
        self._draft = draft
        self._known = view.snapshot.inventories

    def check(
        self,
        instance: str,
        *,
        delete_volumes: Collection[str] | None = None,
        leaving: Collection[str] = (),
        keep_copies: int = 1,
    ) -> Assessment:
        """Decide whether the instance may be terminated now.

        Args:
            instance: The instance ID.
            delete_volumes: The operator's consent: None for nothing, empty for everything, or mount names.
            leaving: Other instances that the caller is draining or terminating.
            keep_copies: How many other nodes must be running a service with a replicated mount.
        """
        assessment = self.preview(
            instance, delete_volumes=delete_volumes, leaving=leaving, keep_copies=keep_copies
        )
        host = self._view.assignment_of.get(instance)
        # A worker that has just failed may have started a task since its last inventory. A manager is
        # replaced minutes after it fails, and quorum repair never waits for a poll.
        just_failed = host is not None and bool(host.pool) and instance not in self._known.errors
        # Nothing waits for the release of a former manager, so its disk is checked even without a node.
        released = False
        if host is not None and host.slot and host.running:
            released = host.listed.ending or host.listed.retained
        needs_poll = (
            assessment.pending or assessment.replicated or just_failed or released or self._responds(instance)
        )
        if instance in self._known.fresh or not needs_poll or assessment.outcome is Outcome.PROTECTED:
            return assessment
        self._draft.refresh_inventories.add(instance)
        self._draft.poll_within(PENDING_SECONDS)
        return replace(assessment, outcome=Outcome.PENDING, reason="is being checked for volumes")

    def preview(
        self,
        instance: str,
        *,
        delete_volumes: Collection[str] | None = None,
        leaving: Collection[str] = (),
        keep_copies: int = 1,
    ) -> Assessment:
        """Like `check`, but accept an inventory of any age. Use it to rank candidates, never to terminate."""
        name = self.name(instance)
        host = self._view.assignment_of.get(instance)
        data, replicated = self.holdings(instance)
        unknown = self._why_unknown(instance)
        note = "according to incomplete information" if unknown else self._note(instance)
        assessment = Assessment(
            instance, name, data=data, replicated=replicated, note=note, complete=not unknown
        )
        if host is not None and host.listed.protected:
            reason = "is protected from scale-in"
            if data:
                reason += f" and holds {_listed(data)}"
            return replace(assessment, outcome=Outcome.PROTECTED, reason=reason, group=host.group.name)
        ec2 = self._view.instances.get(instance)
        if ec2 and ec2.ended:
            return Assessment(instance, name)
        named = delete_volumes or ()
        consents_to_all = delete_volumes is not None and not named
        if not consents_to_all:
            if kept := [mount for mount in data if mount.name not in named]:
                return replace(assessment, outcome=Outcome.DATA, reason=f"holds {_listed(kept)}")
            if unknown:
                polled = instance in self._known.errors or instance in self._known.fresh
                outcome = Outcome.UNKNOWN if polled else Outcome.PENDING
                return replace(assessment, outcome=outcome, reason=f"may hold data: {unknown}", note="")
        # Consent to everything is meant for unmarked data. Only naming a replica waives its health check.
        for mount in replicated:
            if mount.name in named:
                continue
            for service in mount.services:
                if reason := self._why_wait(instance, service, leaving, keep_copies):
                    reason = f"holds replicated {mount}, and {reason}"
                    return replace(assessment, outcome=Outcome.WAIT, reason=reason)
        return assessment

    def name(self, instance: str) -> str:
        """Return the instance's name for messages."""
        hostname = next((node.hostname for node in self._nodes(instance)), "")
        return instance if hostname in {"", instance} else f"{hostname} ({instance})"

    def _nodes(self, instance: str) -> list[Node]:
        host = self._view.assignment_of.get(instance)
        return self._view.nodes_of(host) if host else self._view.nodes_labelled.get(instance, [])

    def _responds(self, instance: str) -> bool:
        return any(map(responds, self._nodes(instance)))

    def holdings(self, instance: str) -> tuple[tuple[LocalMount, ...], tuple[LocalMount, ...]]:
        """Return the instance's data and its replicas, after applying its pool's patterns."""
        inventory = self._known.nodes.get(instance) or NodeInventory()
        data = list(inventory.data)
        replicated = list(inventory.replicated)
        host = self._view.assignment_of.get(instance)
        if data and host is not None:
            pool = self._view.plan.volumes_of(host.pool)
            replicated += [mount for mount in data if matches(mount.name, pool.replicated)]
            marked = (*pool.replicated, *pool.disposable)
            data = [mount for mount in data if not matches(mount.name, marked)]
        alone = [mount for mount in replicated if not self._is_replicated(instance, mount)]
        return (*data, *alone), tuple(mount for mount in replicated if mount not in alone)

    def _is_replicated(self, instance: str, mount: LocalMount) -> bool:
        """Return whether a mark can be true: a removed or single-task service replicates nothing."""
        own = {node.id for node in self._nodes(instance)}
        for service in mount.services:
            replicas = self._known.replicas.get(service)
            if replicas is None:
                return False
            if replicas.desired > 1:
                continue
            other_nodes = set(replicas.running_on) - own
            if not replicas.is_global or not other_nodes:
                return False
        return bool(mount.services)

    def _why_unknown(self, instance: str) -> str:
        inventory = self._known.nodes.get(instance)
        error = self._known.errors.get(instance, "")
        host = self._view.assignment_of.get(instance)
        # Neither quorum repair nor a replacement under way waits for a manager that runs no tasks.
        is_manager = host is not None and bool(host.slot)
        idle = is_manager and not self._view.plan.managers_schedulable
        if inventory is not None:
            if inventory.truncated:
                return "its last inventory was too long to store in full"
            idle_and_departing = idle and host is not None and not host.stays
            return error if self._responds(instance) and not idle_and_departing else ""
        if idle:
            return ""
        # Nodes join drained, and take tasks only after the steward has labelled them.
        launching = host is not None and host.listed.lifecycle.startswith("Pending")
        if instance not in self._view.nodes_labelled and (launching or self._known.restored):
            return ""
        return error or "it has not reported an inventory"

    def _why_wait(self, instance: str, service: str, leaving: Collection[str], keep_copies: int) -> str:
        leaving_first = {*leaving, *self._terminating} - {instance} - self._queued_behind(instance)
        for other in sorted(leaving_first):
            if self._has_replica(other, service):
                return f"{other}, which also holds a replica of {service}, is leaving"
        replicas = self._known.replicas[service]
        own = {node.id for node in self._nodes(instance)}
        # Swarm wants no global task on a node that is down, so the counts below would hide that member.
        if replicas.is_global and self._responds(instance):
            for other in self._unresponsive:
                if self._has_replica(other, service):
                    return f"{other}, which also holds a replica of {service}, is unresponsive"
        running = [node for node in replicas.running_on if node in self._serving]
        # The task of an unresponsive node may have nowhere to run until that node is replaced.
        excused = not replicas.is_global and not self._responds(instance)
        required = replicas.desired - 1 if excused else replicas.desired
        if len(running) < required:
            return f"{service} has {len(running)} of {replicas.desired} healthy tasks"
        if replicas.updating:
            return f"{service} is being updated"
        copies = len(set(running) - own)
        if copies < keep_copies:
            return f"the number of other nodes that run {service} is {copies}, below {keep_copies}"
        return ""

    def _queued_behind(self, instance: str) -> set[str]:
        """Departing managers wait for this check, so they go in ID order instead of blocking each other."""
        departing = {host.id for host in self._view.assignments if host.slot and not host.listed.stays}
        return {other for other in departing if other > instance} if instance in departing else set()

    def _has_replica(self, instance: str, service: str) -> bool:
        _, replicated = self.holdings(instance)
        return any(service in mount.services for mount in replicated)

    @cached_property
    def _unresponsive(self) -> list[str]:
        return [host.id for host in self._view.assignments if not self._responds(host.id)]

    @cached_property
    def _terminating(self) -> set[str]:
        """Running instances that AWS is about to terminate. A retained one stays until it is cleared."""
        interrupted = self._view.snapshot.interrupted or ()
        running = (host for host in self._view.assignments if host.running and not host.listed.retained)
        return {
            host.id
            for host in running
            if host.listed.terminating or not host.listed.healthy or host.id in interrupted
        }

    @cached_property
    def _serving(self) -> set[str]:
        """Nodes whose tasks count as copies. Swarm lists a dead node's tasks as running for a while."""
        nodes = self._view.snapshot.nodes
        return {
            node.id
            for node in nodes
            if node.ready and node.availability != "drain" and not self._view.ended(node)
        }

    def _note(self, instance: str) -> str:
        inventory = self._known.nodes.get(instance)
        if inventory is not None and inventory.from_specs:
            return (
                "according to service specs, because the node never reported an inventory; "
                "leftover volumes may be missing"
            )
        return "according to its last inventory" if inventory and instance in self._known.errors else ""


def responds(node: Node) -> bool:
    """Return whether the node may be taking tasks, so that an old inventory says too little about it."""
    return not node.down and (node.reachability is None or node.reachable)


def _listed(mounts: Iterable[LocalMount]) -> str:
    return ", ".join(map(str, mounts))
