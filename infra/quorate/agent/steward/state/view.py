"""Relations within one snapshot: which node is which instance, in which slot or pool, and who is gone."""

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
    """An instance with the slot or pool whose Auto Scaling group lists it.

    `ec2`: EC2's answer about it; None if there was none, or if EC2 no longer describes it. `slot` and `pool`
    also name one that has left the plan, and `planned` is None then. Both are None where the group is not
    this cluster's.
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
        """Whether Auto Scaling means to keep the instance, and its group."""
        return self.listed.stays and not self.group.emptying


@dataclass(frozen=True)
class ClusterView:
    """A snapshot whose plan and groups are known. Each relation is computed once, at its first use."""

    snapshot: Snapshot
    plan: Plan
    groups: Mapping[str, Group]

    @cached_property
    def instances(self) -> dict[str, Instance]:
        """Instances by id, from every zone for which EC2 gave a complete answer."""
        return {one.id: one for zone in self.snapshot.zones.values() for one in zone.values()}

    @cached_property
    def assignments(self) -> tuple[Assignment, ...]:
        planned: dict[str, PlannedSlot | PlannedPool] = {slot.group: slot for slot in self.plan.slots}
        planned |= {pool.group: pool for pool in self.plan.pools}
        found = []
        for group in self.groups.values():
            slot, pool = self.plan.assignment_of(group.name)
            found += [
                Assignment(group, one, self.instances.get(one.id), slot, pool, planned.get(group.name))
                for one in group.instances
            ]
        return tuple(found)

    @cached_property
    def assignment_of(self) -> dict[str, Assignment]:
        """Assignments by instance id."""
        return {assignment.id: assignment for assignment in self.assignments}

    @cached_property
    def nodes_at(self) -> dict[str, list[Node]]:
        """Nodes by the address that the managers see."""
        found: dict[str, list[Node]] = defaultdict(list)
        for node in self.snapshot.nodes:
            # An entry without an address is nobody's neighbour: no address matches nothing.
            if node.address:
                found[node.address].append(node)
        return found

    @cached_property
    def nodes_labelled(self) -> dict[str, list[Node]]:
        """Nodes by the instance id in their label."""
        found: dict[str, list[Node]] = defaultdict(list)
        for node in self.snapshot.nodes:
            if node.instance is not None:
                found[node.instance].append(node)
        return found

    def nodes_of(self, assignment: Assignment) -> list[Node]:
        """Return every node that is this instance: by its label, or by its address if it has no label."""
        labelled = self.nodes_labelled.get(assignment.id, [])
        there = self.nodes_at.get(assignment.address or "", [])
        return [*labelled, *(node for node in there if node.instance is None)]

    def only_ready_node(self, assignment: Assignment) -> Node | None:
        """Return the Ready node at the instance's address, if there is exactly one."""
        if assignment.address is None:
            return None
        ready = [node for node in self.nodes_at.get(assignment.address, []) if node.ready]
        return ready[0] if len(ready) == 1 else None

    @cached_property
    def answering_zones(self) -> frozenset[ZoneId]:
        """Zones in which some node answers, or at least some host: then an engine is silent, and no zone.

        A member that raft reaches counts, also when Swarm lists its node as down: a node that registers in
        the moment in which its grace ends stays listed so (SwarmKit's dispatcher.go: `register` adds it after
        `markNodeNotReady` has taken it out).
        """
        return frozenset(
            one.ec2.zone
            for one in self.assignments
            if one.ec2
            and (
                one.address in self.snapshot.powered
                or self.only_ready_node(one)
                or any(node.reachable for node in self.nodes_of(one))
            )
        )

    @cached_property
    def members(self) -> tuple[Node, ...]:
        """Nodes that count in raft, or will as soon as a promotion is done."""
        return tuple(node for node in self.snapshot.nodes if node.member)

    @cached_property
    def members_of_slot(self) -> dict[str, list[Node]]:
        """Members by their slot."""
        found: dict[str, list[Node]] = defaultdict(list)
        for node in self.members:
            slot = self.slot_of(node)
            if slot is not None:
                found[slot].append(node)
        return found

    def departing(self, node: Node) -> bool:
        """Say whether a member's instance is to go, so that another one takes its place.

        AWS ends it, or its slot has left the plan, or somebody detached it from its slot's group, or promoted
        a pool's worker.
        """
        if node.instance is None:
            # It has no labels yet: nothing says which instance it is.
            return False
        one = self.assignment_of.get(node.instance)
        if one is None or not isinstance(one.planned, PlannedSlot) or one.group.emptying:
            return True
        return one.listed.terminating or one.listed.retained or not one.listed.healthy

    def held(self, slot: PlannedSlot) -> bool:
        """Say whether a manager that answers holds the slot, be it for a moment."""
        return any(node.reachable for node in self.members_of_slot.get(slot.name, []))

    def filled(self, slot: PlannedSlot) -> bool:
        """Say whether a manager that answers holds the slot, and stays."""
        held = self.members_of_slot.get(slot.name, [])
        return any(node.reachable and not self.departing(node) for node in held)

    @cached_property
    def empty_slots(self) -> tuple[PlannedSlot, ...]:
        """The planned slots that no manager fills."""
        return tuple(slot for slot in self.plan.slots if not self.filled(slot))

    def slot_of(self, node: Node) -> str | None:
        """Return the slot whose group lists the node's instance; if none does, the one in its label."""
        one = self.assignment_of.get(node.instance or "")
        return one.slot if one is not None else node.labels.get(LABEL_SLOT)

    def zone_of(self, node: Node) -> ZoneId | None:
        """Return the zone in the node's label; if that was lost, where EC2 has its instance."""
        zone = node.labels.get(LABEL_ZONE)
        if zone is not None:
            return ZoneId(zone)
        instance = self.instances.get(node.instance or "")
        return instance.zone if instance is not None else None

    def gone(self, node: Node) -> bool:
        """Say whether this look shows that nobody answers as this node ever again: its instance has ended.

        A wrong yes takes the vote of a living manager, so what is not known means no. `decide` asks it of
        members that do not answer and of nodes that are down, and acts only if two looks agree.
        """
        if node.instance is None:
            # It was never labelled, so nothing ties it to an instance. That is too little to take a vote; a
            # node without one is gone if no instance is at its address.
            return not node.member and self._nothing_at_address(node)
        if any(one.reachable and one.address == node.address for one in self.nodes_labelled[node.instance]):
            # Its engine left by force and joined again, and an engine is one node at a time.
            return True
        instance = self.instances.get(node.instance)
        if instance is not None:
            # While EC2 describes the instance, its state decides. A stopped one can be started again, with
            # its copy of the raft log.
            return instance.ended
        if self.zone_of(node) not in self.snapshot.zones:
            # EC2 gave no complete answer for its zone: a silent node there may well be alive.
            return False
        # EC2 stops describing an instance some time after its end. An absence may have other reasons, so
        # Auto Scaling has to confirm it.
        return self._given_up_by_group(node)

    def ended(self, node: Node) -> bool:
        """Say whether EC2 calls the node's instance ended; Swarm may not have missed it yet."""
        instance = self.instances.get(node.instance or "")
        return instance is not None and instance.ended

    def _given_up_by_group(self, node: Node) -> bool:
        """Say whether Auto Scaling confirms that an instance has ended which EC2 does not describe."""
        slot, pool = node.labels.get(LABEL_SLOT), node.labels.get(LABEL_POOL)
        if slot is None and pool is None:
            # Without either there is no group that could confirm it.
            return False
        group = self.groups.get(self.plan.group_of(slot, pool))
        if group is None:
            # A group is deleted after its last instance has ended. That is believed only of a group that has
            # left the plan: one that is planned must exist, so its absence is a fault of the answer.
            return all(one.name != slot for one in self.plan.slots) and all(
                one.name != pool for one in self.plan.pools
            )
        if any(one.id == node.instance for one in group.instances):
            # Auto Scaling still counts on the instance: the two answers contradict each other.
            return False
        if group.emptying or slot is None:
            # The group let go of the instance, and owes no successor: it is being emptied, or it is a pool,
            # which may shrink and whose workers have no vote.
            return True
        # A slot's group launches a successor once it knows that the instance has ended. Until one is listed,
        # the group may just not have been asked at the right moment.
        return any(one.stays for one in group.instances)

    def _nothing_at_address(self, node: Node) -> bool:
        """Say whether EC2 is sure that no instance is at the address of a node that was never labelled."""
        if any(zone not in self.snapshot.zones for zone in self.plan.zones):
            # The node's zone is not known, so every zone must have answered.
            return False
        ids = (self.snapshot.instances_at or {}).get(node.address)
        # None: EC2 did not answer, or was not asked about this address.
        return ids is not None and not ids

    def superseded(self, node: Node) -> bool:
        """Say whether the engine of a Down worker has left the swarm and joined again, as another node."""
        if node.member or not node.down or not node.address:
            # A member's vote is never taken on the word of an address, and a node that is not down is in use.
            return False
        return sum(other.ready for other in self.nodes_at[node.address] if other.id != node.id) == 1


def labelled_assignments(nodes: tuple[Node, ...]) -> set[tuple[str | None, str | None]]:
    """Return the (slot, pool) pairs in nodes' labels, also of slots and pools that have left the plan."""
    found: set[tuple[str | None, str | None]] = set()
    for node in nodes:
        slot, pool = node.labels.get(LABEL_SLOT), node.labels.get(LABEL_POOL)
        if node.labels.get(LABEL_ROLE) and (slot or pool):
            found.add((slot, None) if slot else (None, pool))
    return found
