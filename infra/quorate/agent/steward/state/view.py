"""Maps the nodes in a snapshot to their instances, slots and pools, and identifies dead nodes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

from quorate.contract.labels import LABEL_POOL, LABEL_ROLE, LABEL_SLOT, LABEL_ZONE
from quorate.contract.plan import Plan, PlannedPool, PlannedSlot
from quorate.contract.zone_types import ZoneId
from quorate.swarm.state.snapshot import Group, GroupInstance, Instance, Node, Snapshot


@dataclass(frozen=True)
class Assignment:
    """An instance and the slot or pool whose Auto Scaling group lists it.

    `ec2` is None if EC2 did not respond or no longer lists the instance. `planned` is None if the slot or
    pool was removed from the plan. `slot` and `pool` are both None if the group is not part of this cluster.
    """

    group: Group
    listed: GroupInstance
    ec2: Instance | None
    slot: str | None
    pool: str | None
    planned: PlannedSlot | PlannedPool | None

    @property
    def id(self) -> str:
        return self.listed.id

    @property
    def address(self) -> str | None:
        return self.ec2.address if self.ec2 is not None else None

    @property
    def running(self) -> bool:
        return self.ec2 is not None and self.ec2.state == "running" and self.ec2.address is not None

    @property
    def stays(self) -> bool:
        """Whether Auto Scaling is keeping both the instance and its group."""
        return self.listed.stays and not self.group.emptying


@dataclass(frozen=True)
class ClusterView:
    """A snapshot whose plan and groups are known, with lazily computed indexes."""

    snapshot: Snapshot
    plan: Plan
    groups: Mapping[str, Group]

    @cached_property
    def instances(self) -> dict[str, Instance]:
        """Instances by ID, from every zone for which EC2 returned a complete response."""
        return {instance.id: instance for zone in self.snapshot.zones.values() for instance in zone.values()}

    @cached_property
    def assignments(self) -> tuple[Assignment, ...]:
        planned: dict[str, PlannedSlot | PlannedPool] = {slot.group: slot for slot in self.plan.slots}
        planned |= {pool.group: pool for pool in self.plan.pools}
        assignments = []
        for group in self.groups.values():
            slot, pool = self.plan.assignment_of(group.name)
            assignments += [
                Assignment(
                    group, instance, self.instances.get(instance.id), slot, pool, planned.get(group.name)
                )
                for instance in group.instances
            ]
        return tuple(assignments)

    @cached_property
    def assignment_of(self) -> dict[str, Assignment]:
        """Assignments by instance ID."""
        return {assignment.id: assignment for assignment in self.assignments}

    @cached_property
    def nodes_at(self) -> dict[str, list[Node]]:
        """Nodes by the address that the managers see."""
        by_address: dict[str, list[Node]] = defaultdict(list)
        for node in self.snapshot.nodes:
            # Nodes without an address must not match each other.
            if node.address:
                by_address[node.address].append(node)
        return by_address

    @cached_property
    def nodes_labelled(self) -> dict[str, list[Node]]:
        """Nodes by the instance ID in their label."""
        by_instance: dict[str, list[Node]] = defaultdict(list)
        for node in self.snapshot.nodes:
            if node.instance is not None:
                by_instance[node.instance].append(node)
        return by_instance

    def nodes_of(self, assignment: Assignment) -> list[Node]:
        """Return the instance's nodes, matched by label or, if unlabelled, by address."""
        labelled = self.nodes_labelled.get(assignment.id, [])
        nodes = self.nodes_at.get(assignment.address or "", [])
        return [*labelled, *(node for node in nodes if node.instance is None)]

    def only_ready_node(self, assignment: Assignment) -> Node | None:
        """Return the Ready node at the instance's address, if there is exactly one."""
        if assignment.address is None:
            return None
        ready = [node for node in self.nodes_at.get(assignment.address, []) if node.ready]
        return ready[0] if len(ready) == 1 else None

    @cached_property
    def answering_zones(self) -> frozenset[ZoneId]:
        """Zones where at least one node or host responds, which rules out a zone outage.

        A member that Raft can reach counts even if Swarm lists it as down. A node that registers just as its
        grace period expires remains listed as down (in SwarmKit's dispatcher.go, `register` adds it after
        `markNodeNotReady` has removed it).
        """
        return frozenset(
            host.ec2.zone
            for host in self.assignments
            if host.ec2
            and (
                host.address in self.snapshot.powered
                or self.only_ready_node(host)
                or any(node.reachable for node in self.nodes_of(host))
            )
        )

    @cached_property
    def members(self) -> tuple[Node, ...]:
        """The nodes that are Raft members or are being promoted. For a quorum, count `snapshot.voters`."""
        return tuple(node for node in self.snapshot.nodes if node.member)

    @cached_property
    def members_of_slot(self) -> dict[str, list[Node]]:
        """Members by their slot."""
        by_slot: dict[str, list[Node]] = defaultdict(list)
        for node in self.members:
            slot = self.slot_of(node)
            if slot is not None:
                by_slot[slot].append(node)
        return by_slot

    def departing(self, node: Node) -> bool:
        """Return whether a member is due to be replaced or removed.

        This is the case if AWS is terminating its instance, its slot was removed from the plan, it was
        detached from its group, or it is a manually promoted worker.
        """
        if node.instance is None:
            # The node is not labelled yet, so its instance is unknown.
            return False
        host = self.assignment_of.get(node.instance)
        if host is None or not isinstance(host.planned, PlannedSlot) or host.group.emptying:
            return True
        return host.listed.terminating or host.listed.retained or not host.listed.healthy

    def proven(self, node: Node) -> bool:
        """Return whether a member is working and has proved to this leader that it holds the Raft log."""
        return self.snapshot.is_working(node) and node.id not in self.snapshot.unconfirmed

    def held(self, slot: PlannedSlot) -> bool:
        """Return whether the slot has a working manager, even a departing one."""
        return any(self.snapshot.is_working(node) for node in self.members_of_slot.get(slot.name, []))

    def filled(self, slot: PlannedSlot) -> bool:
        """Return whether the slot has a working manager that is not departing."""
        held = self.members_of_slot.get(slot.name, [])
        return any(self.snapshot.is_working(node) and not self.departing(node) for node in held)

    @cached_property
    def empty_slots(self) -> tuple[PlannedSlot, ...]:
        """The planned slots that no manager fills."""
        return tuple(slot for slot in self.plan.slots if not self.filled(slot))

    def slot_of(self, node: Node) -> str | None:
        """Return the slot whose group lists the node's instance, falling back to the node's label."""
        host = self.assignment_of.get(node.instance or "")
        return host.slot if host is not None else node.labels.get(LABEL_SLOT)

    def zone_of(self, node: Node) -> ZoneId | None:
        """Return the zone in the node's label, falling back to the zone of its instance."""
        zone = node.labels.get(LABEL_ZONE)
        if zone is not None:
            return ZoneId(zone)
        instance = self.instances.get(node.instance or "")
        return instance.zone if instance is not None else None

    def gone(self, node: Node) -> bool:
        """Return whether this snapshot shows that the node is permanently gone.

        A false positive would demote a live manager, so unknown state returns False. `decide` checks only
        unreachable members and Down nodes, and acts only when two polls agree.
        """
        if node.instance is None:
            # An unlabelled node can be matched only by address, which is too weak to justify a demotion. A
            # non-member is gone if no instance has its address.
            return not node.member and self._nothing_at_address(node)
        if any(
            member.reachable and member.address == node.address
            for member in self.nodes_labelled[node.instance]
        ):
            # The engine force-left the swarm and rejoined under a new node ID.
            return True
        instance = self.instances.get(node.instance)
        if instance is not None:
            # The EC2 state is authoritative. A stopped instance is not gone, because it can restart with its
            # Raft log.
            return instance.ended
        if self.zone_of(node) not in self.snapshot.zones:
            # Without a complete EC2 response for its zone, the node may still be alive.
            return False
        # EC2 eventually stops listing terminated instances. An instance can be missing for other reasons too,
        # so require confirmation from Auto Scaling.
        return self.given_up_by_group(node)

    def ended(self, node: Node) -> bool:
        """Return whether EC2 reports the node's instance as terminated, even if Swarm has not noticed."""
        instance = self.instances.get(node.instance or "")
        return instance is not None and instance.ended

    def given_up_by_group(self, node: Node) -> bool:
        """Return whether Auto Scaling confirms that an instance is no longer in its group."""
        slot = node.labels.get(LABEL_SLOT)
        pool = node.labels.get(LABEL_POOL)
        if slot is None and pool is None:
            # The group is unknown, so it cannot confirm the termination.
            return False
        group = self.groups.get(self.plan.group_of(slot, pool))
        if group is None:
            # A group is deleted after its last instance terminates. Trust this only for groups removed from
            # the plan: if a planned group is missing, the response is faulty.
            slot_is_planned = any(planned.name == slot for planned in self.plan.slots)
            pool_is_planned = any(planned.name == pool for planned in self.plan.pools)
            return not slot_is_planned and not pool_is_planned
        if any(instance.id == node.instance for instance in group.instances):
            # Auto Scaling still lists the instance, which contradicts EC2.
            return False
        if group.emptying or slot is None:
            # No successor is expected: the group is being emptied, or it is a pool, which can shrink and has
            # no voters.
            return True
        # A slot's group launches a successor once it detects the termination. Until a successor is listed,
        # the instance's absence may be transient.
        return any(instance.stays for instance in group.instances)

    def _nothing_at_address(self, node: Node) -> bool:
        """Return whether EC2 confirms that no instance has the address of an unlabelled node."""
        if any(zone not in self.snapshot.zones for zone in self.plan.zones):
            # The node's zone is unknown, so every zone must have responded.
            return False
        ids = (self.snapshot.instances_at or {}).get(node.address)
        # None means that the query failed or did not include this address.
        return ids is not None and not ids

    def superseded(self, node: Node) -> bool:
        """Return whether a Down worker's engine has rejoined the swarm under a new node ID."""
        if node.member or not node.down or not node.address:
            # An address match never justifies a demotion, and a node that is not down is still in use.
            return False
        successors = [other for other in self.nodes_at[node.address] if other.ready and other.id != node.id]
        if len(successors) != 1:
            return False
        # After an election, Swarm can report another instance's node at this worker's address.
        return node.instance is None or successors[0].instance in {None, node.instance}


def labelled_assignments(nodes: tuple[Node, ...]) -> set[tuple[str | None, str | None]]:
    """Return the (slot, pool) pairs in node labels, including those removed from the plan."""
    pairs: set[tuple[str | None, str | None]] = set()
    for node in nodes:
        slot = node.labels.get(LABEL_SLOT)
        pool = node.labels.get(LABEL_POOL)
        if node.labels.get(LABEL_ROLE) and (slot or pool):
            pairs.add((slot, None) if slot else (None, pool))
    return pairs
