"""The witness raises when an invariant is violated. It sees calls and responses, not decisions.

The invariants:

- Only one cluster is ever created, and no steward action loses quorum.
- A node is promoted only after two polls showed it eligible.
- A node is treated as gone only after two polls showed it gone, and only if it really is.
- Nothing outside the swarm changes without a fresh proof of leadership.
- No role change, removal or call about an instance rests on an earlier poll's description of it.
- A leader steps down only if another manager has AWS access.
- No node that an operator drained is activated.
- No worker is drained unless its instance is leaving or an operator requested it.
- No steward write stops a running task, except one that is being replaced.
- The membership poll reads no services or tasks.
- No call deletes a disk with known data or protection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import takewhile
from typing import TYPE_CHECKING, Any

from quorate.contract.hook_times import DRAIN_SECONDS

from .cloud import CLUSTER, selection
from .data_law import DataLaw
from .processes import Process, Violation
from .raft import Node, Swarm
from .replacement_law import ReplacementLaw

if TYPE_CHECKING:
    from quorate.swarm.state.snapshot import Snapshot

    from .world import World

STAYS = {"Pending:Wait", "InService"}
LEAVES = {"Terminating:Wait", "Terminating:Retained"}
ENDS = {*LEAVES, "Terminating"}  # in the last state, load balancers are still deregistering it
RESPONSE_SECONDS = 180.0  # how long another manager's proof of AWS access may take to reach the leader
HANDOVER_SECONDS = 1800.0
LAST_SECONDS = 15.0  # a spot instance's final seconds, in which its last tasks stop
PROOF_SECONDS = 6.0  # the successor of a partitioned leader needs at least ten


def majority(members: int) -> int:
    return members // 2 + 1


def law(held: bool, text: str) -> None:
    if not held:
        raise Violation(text)


def instance_of(raw: Mapping[str, Any]) -> str | None:
    """Return the instance from a node's label, or from its name if the label was removed."""
    return raw["Spec"]["Labels"].get("quorate.instance") or raw["Spec"]["Name"] or None


@dataclass
class Look:
    """The responses of one poll. `asked`: IDs queried in EC2 calls whose response included the caller."""

    at: float
    nodes: dict[str, dict[str, Any]] = field(default_factory=dict)
    groups: dict[str, dict[str, Any]] = field(default_factory=dict)
    ec2: dict[str, dict[str, Any]] = field(default_factory=dict)
    asked: set[str] = field(default_factory=set)
    reused: set[str] = field(default_factory=set)
    being_replaced: set[str] = field(default_factory=set)  # services of which a slot has two tasks

    def listing(self, instance: str) -> tuple[str, dict[str, Any]] | None:
        """Return the group that lists the instance, and its entry there."""
        for name, group in self.groups.items():
            for line in group["Instances"]:
                if line["InstanceId"] == instance:
                    return name, line
        return None

    def at_address(self, address: str) -> list[str]:
        return [i for i, raw in self.ec2.items() if raw.get("PrivateIpAddress") == address]

    def fit(self, node: str) -> bool:
        """Return whether a node is Ready and alone at the address of one running, remaining instance."""
        raw = self.nodes.get(node)
        if raw is None or raw["Status"]["State"] != "ready":
            return False
        address = raw["Status"]["Addr"]
        ready = [n for n in self.nodes.values() if n["Status"] == raw["Status"]]
        running = [i for i in self.at_address(address) if self.ec2[i]["State"]["Name"] == "running"]
        if len(ready) != 1 or len(running) != 1:
            return False
        found = self.listing(running[0])
        return (
            found is not None
            and "-manager-" in found[0]
            and found[1]["LifecycleState"] in STAYS
            and found[1]["HealthStatus"] == "Healthy"
            and self.groups[found[0]]["DesiredCapacity"] > 0
        )

    def gone(self, node: str) -> bool:
        raw = self.nodes.get(node)
        if raw is None:
            return False
        instance = instance_of(raw)
        if instance is None:
            address = raw["Status"]["Addr"]
            return raw["Spec"]["Role"] == "worker" and not self.at_address(address)
        if instance in self.ec2:
            return self.ec2[instance]["State"]["Name"] in {"shutting-down", "terminated"}
        return instance in self.asked and self._succeeded(raw["Spec"]["Labels"], instance)

    def _succeeded(self, labels: Mapping[str, str], instance: str) -> bool:
        slot, pool = labels.get("quorate.slot"), labels.get("quorate.pool")
        name = next((n for n in self.groups if n.endswith(f"-{slot}" if slot else f"-worker-{pool}")), None)
        if name is None or self.listing(instance) is not None:
            return False
        staying = [
            line
            for line in self.groups[name]["Instances"]
            if line["LifecycleState"] in STAYS and line["HealthStatus"] == "Healthy"
        ]
        return bool(staying) or slot is None or self.groups[name]["DesiredCapacity"] == 0

    def is_in(self, states: set[str], node: str) -> bool:
        """Return whether the node's group lists its instance in one of these states."""
        raw = self.nodes[node]
        instance = instance_of(raw)
        held = [instance] if instance else self.at_address(raw["Status"]["Addr"])
        found = [self.listing(candidate) for candidate in held]
        return any(line is not None and line[1]["LifecycleState"] in states for line in found)

    def superseded(self, node: str) -> bool:
        raw = self.nodes[node]
        return any(
            other["Status"]["Addr"] == raw["Status"]["Addr"] and other["Status"]["State"] == "ready"
            for other in self.nodes.values()
            if other["ID"] != node
        )


@dataclass
class ProcessRecord:
    """One process's polls since it became the leader, and when it last proved its leadership.

    `held`: it was paused between two calls after its proof, which no proof can protect against.
    """

    looks: list[Look] = field(default_factory=list)
    looking: bool = False
    proved: float | None = None
    committed: float | None = None
    epoch: str | None = None
    held: bool = False


@dataclass
class Witness:
    world: World
    records: dict[int, ProcessRecord] = field(default_factory=dict)
    published: list[str] = field(default_factory=list)
    epochs: dict[int, str] = field(default_factory=dict)
    changes: int = 0
    listed: dict[str, float] = field(default_factory=dict)  # when AWS last listed each calling instance
    handovers: list[float] = field(default_factory=list)
    replacements: ReplacementLaw = field(default_factory=ReplacementLaw)
    data: DataLaw = field(default_factory=DataLaw)

    @property
    def _process(self) -> Process | None:
        return self.world.clock.running

    @property
    def record(self) -> ProcessRecord:
        return self.records.setdefault(id(self._process), ProcessRecord())

    def hold(self, process: Process) -> None:
        self.records.setdefault(id(process), ProcessRecord()).held = True

    # Polls

    def begins(self) -> None:
        self.record.looks.append(Look(self.world.clock.now))
        del self.record.looks[:-200]
        self.record.looking = True
        self.record.proved = self.record.committed = None
        self.record.held = False

    def ends(self) -> None:
        self.record.looking = False

    def heard_nodes(self, raws: list[dict[str, Any]]) -> None:
        if self._process is not None and self.record.looking:
            self.record.looks[-1].nodes = {raw["ID"]: raw for raw in raws}

    def answered(self, operation: str, arguments: Mapping[str, Any], response: Any) -> None:
        """Record a call that has taken effect, whatever response the caller gets."""
        if operation == "put_item":
            self._wrote(arguments["Item"])
        if operation == "set_instance_health" and not self.record.held:
            self.replacements.marked(self.world, arguments["InstanceId"])
        if not arguments.get("IncludeInstances", True):
            return
        if operation == "describe_auto_scaling_groups":
            own = self.world.running_host().instance
            if any(
                line["InstanceId"] == own for g in response["AutoScalingGroups"] for line in g["Instances"]
            ):
                self.listed[own] = self.world.clock.now
        if not self.record.looking:
            return
        poll = self.record.looks[-1]
        if operation == "describe_auto_scaling_groups":
            poll.groups |= {group["AutoScalingGroupName"]: group for group in response["AutoScalingGroups"]}
        elif operation == "describe_instances":
            found = {
                raw["InstanceId"]: raw for entry in response["Reservations"] for raw in entry["Instances"]
            }
            poll.ec2 |= found
            wanted = selection(arguments)
            if wanted["Name"] == "instance-id" and self.world.running_host().instance in found:
                poll.asked |= set(wanted["Values"])

    def not_found(self, ids):
        """Note that EC2 has reported these instances as unknown."""
        if self.record.looking:
            self.record.looks[-1].asked |= set(ids)

    def polled(self, snapshot: Snapshot) -> None:
        """Note the instances in the snapshot that EC2 did not describe during this poll."""
        poll = self.record.looks[-1]
        poll.reused = {instance for zone in snapshot.zones.values() for instance in zone} - poll.ec2.keys()

    def _is_current(self, instance: str, what: str) -> None:
        law(instance not in self.record.looks[-1].reused, f"{what} on an old description of {instance}")

    # One cluster

    def _wrote(self, item: Mapping[str, Any]) -> None:
        if item["id"]["S"] == "claim" and item["state"]["S"] == "READY":
            cluster = item["cluster_id"]["S"]
            if cluster not in self.published:
                self.published.append(cluster)
            law(len(self.published) == 1, f"READY was written for {' and then for '.join(self.published)}")
        if item["id"]["S"] == "epoch":
            number, holder = int(item["number"]["N"]), item["holder"]["S"]
            held = self.epochs.setdefault(number, holder) == holder and number == max(self.epochs)
            law(held, f"{holder} writes epoch {number}; there were {self.epochs}")
            self.record.epoch = item["number"]["N"]
            if self.record.committed is not None:
                self.record.proved, self.record.held = self.world.clock.now, False

    def joined(self, swarm: str | None) -> None:
        law(swarm in self.published, f"a node joined {swarm}; published: {self.published}")

    # Changes of membership

    def proved(self) -> None:
        if self._process and self._process.name.startswith("steward"):
            self.record.committed = self.world.clock.now

    def committed(self, swarm: Swarm, node: Node, spec: Mapping[str, Any]) -> None:
        if not self._process or not self._process.name.startswith("steward"):
            return
        activated = node.drained and spec["Availability"] == "active"
        law(not activated, f"{node.id} was drained by an operator, and is made active")
        if node.role == "worker" and node.availability == "active" and spec["Availability"] != "active":
            stays = self.world.cloud.instances[node.instance].stays
            stays = stays and node.instance not in self.world.to_be_drained
            law(not stays, f"{node.id} is emptied, and {node.instance} is to stay")
        if spec["Role"] == node.role:
            return
        self.changes += 1
        polls = self.record.looks
        self._is_current(node.instance, f"{node.id} changes its role")
        under_way = [n.id for n in swarm.nodes.values() if (n.role == "manager") != n.raft]
        law(under_way in ([], [node.id]), f"{node.id} is changed while {under_way} still change")
        if spec["Role"] == "manager":
            self._promoted(polls, node)
        else:
            self._demoted(polls, node)

    @staticmethod
    def _count(poll: Look) -> tuple[int, int]:
        members = [raw["ManagerStatus"] for raw in poll.nodes.values() if "ManagerStatus" in raw]
        return len(members), sum(member["Reachability"] == "reachable" for member in members)

    def _promoted(self, polls: list[Look], node: Node) -> None:
        if node.raft:
            return  # a demotion that is being reverted
        fit = list(takewhile(lambda poll: poll.fit(node.id), reversed(polls)))
        law(len(fit) > 1, f"{node.id}: not fit twice")
        law(fit[0].at > fit[-1].at, f"{node.id}: seen in one moment alone")
        members, reachable = self._count(polls[-1])
        safe = reachable >= majority(members + 1) or (members, reachable) == (1, 1)
        law(safe, f"{node.id} promoted with {reachable} of {members} reachable")
        law(
            members <= self.world.most,
            f"{node.id} promoted: {members + 1} members, and {self.world.most} planned",
        )

    def _demoted(self, polls: list[Look], node: Node) -> None:
        members, reachable = self._count(polls[-1])
        if not node.raft:
            return  # a promotion that is being reverted
        others = reachable - node.heard
        law(others >= majority(members - 1), f"{node.id} demoted: {others} of {members - 1} would be left")
        listing = polls[-1].listing(node.instance)
        if polls[-1].is_in(ENDS, node.id) or (listing and listing[1]["HealthStatus"] != "Healthy"):
            self._is_followed(polls[-1], node)
        elif polls[-1].listing(node.instance) is None and self._successors(polls[-1], node):
            return  # it is in no group, and is surplus
        elif polls[-1].gone(node.id) and node.labels.get("quorate.slot") not in self.world.slots:
            return  # it would have to leave even if that one poll were wrong
        elif node.id == self.world.running_host().node:
            self._handed_over(node)
        elif self.world.hosts[node.instance].node == node.id:
            self._is_gone(polls, node)  # otherwise its engine has a new node ID, and never votes as this one

    def _is_followed(self, poll: Look, node: Node) -> None:
        """Check that a running member of a remaining slot has a successor that is a working voter."""
        slot = node.labels.get("quorate.slot")
        group = poll.groups.get(f"{CLUSTER}-{slot}", {"MaxSize": 0})
        since = self.world.cloud.instances[node.instance].ending_since
        held_off = since is not None and self.world.clock.now - since < self.world.hold
        held_off = held_off or self.world.cloud.retain
        if slot not in self.world.slots or not group["MaxSize"] or not node.heard or not held_off:
            return
        law(
            bool(self._successors(poll, node)), f"{node.id} is given up before its successor in {slot} counts"
        )
        nodes = self.world.cluster().nodes
        has_log = any(
            nodes[successor].has_log for successor in self._successors(poll, node) if successor in nodes
        )
        law(has_log or not node.has_log, f"{node.id} is demoted before its successor holds the log")

    @staticmethod
    def _successors(poll: Look, node: Node) -> list[str]:
        return [
            raw["ID"]
            for raw in poll.nodes.values()
            if raw["ID"] != node.id
            and raw["Spec"]["Labels"].get("quorate.slot") == node.labels.get("quorate.slot")
            and raw.get("ManagerStatus", {}).get("Reachability") == "reachable"
        ]

    def _handed_over(self, node: Node) -> None:
        now = self.world.clock.now
        others = [at for instance, at in self.listed.items() if instance != node.instance]
        heard = any(now - at <= RESPONSE_SECONDS for at in others)
        law(heard or self.record.held, f"{node.id} gave up the lead, and AWS answered no other manager")
        law(
            all(now - at >= HANDOVER_SECONDS for at in self.handovers), f"{node.id} gave up the lead too soon"
        )
        self.handovers.append(now)

    def _is_gone(self, polls: list[Look], node: Node) -> None:
        law(len(polls) > 1 and all(poll.gone(node.id) for poll in polls[-2:]), f"{node.id}: not gone twice")
        law(self.world.cloud.instances[node.instance].ended, f"{node.id}: {node.instance} lives")

    def removed(self, swarm: Swarm, node: Node) -> None:
        polls = self.record.looks
        self._is_current(node.instance, f"{node.id} is removed")
        if node.role == "manager":
            # It was promoted but never joined Raft. Swarm refuses to remove a Raft member.
            law(not node.raft, f"{node.id}: given up, and a member")
            return
        if not polls[-1].is_in(LEAVES, node.id) and not polls[-1].superseded(node.id):
            self._is_gone(polls, node)

    # Services

    def read_workload(self, listing: str) -> None:
        law(not self.record.looking, f"the poll for membership reads {listing}")

    def heard_tasks(self, swarm: Swarm) -> None:
        if self._process is not None and self.record.looks:
            counted = self.world.services[swarm.id].being_replaced()
            self.record.looks[-1].being_replaced = {service for service, count in counted.items() if count}

    def wrote_service(self, service: str) -> None:
        if self._process is None:
            return
        seen = self.record.looks[-1].being_replaced
        law(service not in seen, f"{service} is written to while a task of it is being replaced")

    @contextmanager
    def checking_tasks(self, swarm: Swarm, node: Node | None = None) -> Iterator[None]:
        """Check that a write to a service or a node stops no running task."""
        services = self.world.services[swarm.id]
        if not services or not self._process or not self._process.name.startswith("steward"):
            yield
            return
        before, replaced = services.running(), services.being_replaced()
        yield
        if node is not None and (node.role == "manager" or self._is_out_of_time(node)):
            return
        for service, count in services.running().items():
            if services.stops_first(service):
                continue
            minimum = min(before[service], services.wanted[service]["Mode"]["Replicated"]["Replicas"])
            ran = f"{service} ran {before[service]} tasks, and {count}"
            law(count >= minimum - replaced[service], f"{ran} after a write to {node.id if node else 'it'}")

    def _is_out_of_time(self, node: Node) -> bool:
        """Return whether AWS terminates the node's instance so soon that its tasks stop anyway."""
        instance, now = self.world.cloud.instances[node.instance], self.world.clock.now
        taken = instance.taken_at is not None and now >= instance.taken_at - LAST_SECONDS
        return taken or (instance.ending_since is not None and now - instance.ending_since >= DRAIN_SECONDS)

    # Outside the swarm

    def issued(self, operation: str, arguments: Mapping[str, Any]) -> None:
        process = self._process
        if process is None or not process.name.startswith("steward"):
            return
        what = self._change(operation, arguments)
        if what is None or self._ends_itself(operation, arguments):
            return
        if "InstanceId" in arguments:
            self._is_current(arguments["InstanceId"], what)
        if "InstanceId" in arguments and not self.record.held:
            self.data.check(self.world, self.record.looks[-1], operation, arguments)
        proved, now = self.record.proved, self.world.clock.now
        law(proved is not None, f"{process.name}: {what} without proof of leadership")
        assert proved is not None
        if self.record.held:
            return
        law(now - proved <= PROOF_SECONDS, f"{process.name}: {what}, {now - proved:.0f} s after its proof")
        epoch = self.world.cloud.table["epoch"]["number"]["N"]
        law(
            epoch == self.record.epoch,
            f"{process.name}: {what} in epoch {self.record.epoch} while {epoch} runs",
        )

    def _ends_itself(self, operation: str, arguments: Mapping[str, Any]) -> bool:
        """Return whether a host completes its own hook during the teardown of a leaderless cluster."""
        groups = self.world.cloud.groups.values()
        ending = all(group.desired == 0 for group in groups if group.role == "manager")
        own = arguments.get("InstanceId") == self.world.running_host().instance
        return operation == "complete_lifecycle_action" and ending and own

    @staticmethod
    def _change(operation: str, arguments: Mapping[str, Any]) -> str | None:
        if operation == "put_item":
            return "a write of the claim" if arguments["Item"]["id"]["S"] == "claim" else None
        changing = {
            "put_parameter",
            "complete_lifecycle_action",
            "record_lifecycle_action_heartbeat",
            "set_instance_health",
            "terminate_instance_in_auto_scaling_group",
        }
        return operation if operation in changing else None

    # Continuous checks

    def check(self) -> None:
        active_swarms = {
            host.swarm
            for host in self.world.hosts.values()
            if host.manages and not self.world.cloud.instances[host.instance].ended
        }
        law(len(active_swarms) <= 1, f"swarms {active_swarms} have managers at the same time")
