"""The witness raises when something happens that never may. It sees calls and answers, not decisions.

The laws: one cluster ever; nobody's own act takes the quorum; nobody is promoted who was not seen fit twice;
nobody is taken for gone who was not seen gone twice, and is gone; nothing outside the swarm is changed
without a fresh proof of leadership; no leader gives up the lead unless AWS answers another manager; nobody
makes a node active that an operator has drained; no worker is emptied whose instance is to stay and that no
operator wants drained; no write of a steward ends a task that runs, but for one that is being replaced; the
poll for membership reads no service and no task; no call deletes a disk with known data or protection.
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
    from .world import World

STAYS = {"Pending:Wait", "InService"}
LEAVES = {"Terminating:Wait", "Terminating:Retained"}
ENDS = {*LEAVES, "Terminating"}  # in the last one load balancers still let go of it
ANSWER_SECONDS = 180.0  # for which another manager's answer from AWS may be on its way to the leader
HANDOVER_SECONDS = 1800.0
LAST_SECONDS = 15.0  # of a spot instance, in which its last tasks stop
PROOF_SECONDS = 6.0  # a successor of a leader that was cut off needs ten at least


def majority(members: int) -> int:
    return members // 2 + 1


def law(held: bool, text: str) -> None:
    if not held:
        raise Violation(text)


def instance_of(raw: Mapping[str, Any]) -> str | None:
    """Return the instance in a node's label; if that was removed, in the name that came with it."""
    return raw["Spec"]["Labels"].get("quorate.instance") or raw["Spec"]["Name"] or None


@dataclass
class Look:
    """The answers that one look of a process got. `asked`: ids in answers of EC2 that included the asker."""

    at: float
    nodes: dict[str, dict[str, Any]] = field(default_factory=dict)
    groups: dict[str, dict[str, Any]] = field(default_factory=dict)
    ec2: dict[str, dict[str, Any]] = field(default_factory=dict)
    asked: set[str] = field(default_factory=set)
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
        """Say whether a node is Ready and alone at the address of one running instance that is to stay."""
        raw = self.nodes.get(node)
        if raw is None or raw["Status"]["State"] != "ready":
            return False
        address = raw["Status"]["Addr"]
        ready = [n for n in self.nodes.values() if n["Status"] == raw["Status"]]
        there = [i for i in self.at_address(address) if self.ec2[i]["State"]["Name"] == "running"]
        if len(ready) != 1 or len(there) != 1:
            return False
        found = self.listing(there[0])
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
        here = [
            line
            for line in self.groups[name]["Instances"]
            if line["LifecycleState"] in STAYS and line["HealthStatus"] == "Healthy"
        ]
        return bool(here) or slot is None or self.groups[name]["DesiredCapacity"] == 0

    def is_in(self, states: set[str], node: str) -> bool:
        """Say whether its instance is in one of these states, by its group's own listing."""
        raw = self.nodes[node]
        instance = instance_of(raw)
        held = [instance] if instance else self.at_address(raw["Status"]["Addr"])
        found = [self.listing(one) for one in held]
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
    """The record of one process: its looks since it began to lead, and when it last proved that it does.

    `held`: it was stopped after its proof, between two calls; no proof holds against that.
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
    listed: dict[str, float] = field(default_factory=dict)  # when AWS last listed an instance that asked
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

    # Looks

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

    def answered(self, operation: str, arguments: Mapping[str, Any], answer: Any) -> None:
        """Note a call that has taken effect, whatever answer the caller gets."""
        if operation == "put_item":
            self._wrote(arguments["Item"])
        if operation == "set_instance_health" and not self.record.held:
            self.replacements.marked(self.world, arguments["InstanceId"])
        if operation == "describe_auto_scaling_groups":
            own = self.world.running_host().instance
            if any(line["InstanceId"] == own for g in answer["AutoScalingGroups"] for line in g["Instances"]):
                self.listed[own] = self.world.clock.now
        if not self.record.looking:
            return
        look = self.record.looks[-1]
        if operation == "describe_auto_scaling_groups":
            look.groups |= {group["AutoScalingGroupName"]: group for group in answer["AutoScalingGroups"]}
        elif operation == "describe_instances":
            found = {raw["InstanceId"]: raw for entry in answer["Reservations"] for raw in entry["Instances"]}
            look.ec2 |= found
            wanted = selection(arguments)
            if wanted["Name"] == "instance-id" and self.world.running_host().instance in found:
                look.asked |= set(wanted["Values"])

    def not_found(self, ids):
        """Note that EC2 has reported these instances as unknown."""
        if self.record.looking:
            self.record.looks[-1].asked |= set(ids)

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

    def committed(self, swarm: Swarm, node: Node, spec: Mapping[str, Any]) -> None:
        if not self._process or not self._process.name.startswith("steward"):
            return
        host = self.world.running_host()
        activated = node.drained and spec["Availability"] == "active"
        law(not activated, f"{node.id} was drained by an operator, and is made active")
        if node.id == host.node and spec["Role"] == node.role and spec["Labels"] == node.labels:
            self.record.committed = self.world.clock.now
        if node.role == "worker" and node.availability == "active" and spec["Availability"] != "active":
            stays = self.world.cloud.instances[node.instance].stays
            stays = stays and node.instance not in self.world.to_be_drained
            law(not stays, f"{node.id} is emptied, and {node.instance} is to stay")
        if spec["Role"] == node.role:
            return
        self.changes += 1
        looks = self.record.looks
        under_way = [n.id for n in swarm.nodes.values() if (n.role == "manager") != n.raft]
        law(under_way in ([], [node.id]), f"{node.id} is changed while {under_way} still change")
        if spec["Role"] == "manager":
            self._promoted(looks, node)
        else:
            self._demoted(looks, node)

    @staticmethod
    def _count(look: Look) -> tuple[int, int]:
        members = [raw["ManagerStatus"] for raw in look.nodes.values() if "ManagerStatus" in raw]
        return len(members), sum(one["Reachability"] == "reachable" for one in members)

    def _promoted(self, looks: list[Look], node: Node) -> None:
        if node.raft:
            return  # a demotion that is taken back
        fit = list(takewhile(lambda look: look.fit(node.id), reversed(looks)))
        law(len(fit) > 1, f"{node.id}: not fit twice")
        law(fit[0].at > fit[-1].at, f"{node.id}: seen in one moment alone")
        members, reachable = self._count(looks[-1])
        safe = reachable >= majority(members + 1) or (members, reachable) == (1, 1)
        law(safe, f"{node.id} promoted with {reachable} of {members} reachable")
        law(
            members <= self.world.most,
            f"{node.id} promoted: {members + 1} members, and {self.world.most} planned",
        )

    def _demoted(self, looks: list[Look], node: Node) -> None:
        members, reachable = self._count(looks[-1])
        if not node.raft:
            return  # a promotion that is taken back
        others = reachable - node.heard
        law(others >= majority(members - 1), f"{node.id} demoted: {others} of {members - 1} would be left")
        if looks[-1].is_in(ENDS, node.id):
            self._is_followed(looks[-1], node)
        elif looks[-1].listing(node.instance) is None and self._successors(looks[-1], node):
            return  # it is in no group, and one too many
        elif node.id == self.world.running_host().node:
            self._handed_over(node)
        elif self.world.hosts[node.instance].node == node.id:
            self._is_gone(looks, node)  # else its engine is another node by now, and never votes as this one

    def _is_followed(self, look: Look, node: Node) -> None:
        """Check that a living member of a slot whose group stays has a successor that counts."""
        slot = node.labels.get("quorate.slot")
        group = look.groups.get(f"{CLUSTER}-{slot}", {"MaxSize": 0})
        since = self.world.cloud.instances[node.instance].ending_since
        held_off = since is not None and self.world.clock.now - since < self.world.hold
        held_off = held_off or self.world.cloud.retain
        if slot not in self.world.slots or not group["MaxSize"] or not node.heard or not held_off:
            return
        law(
            bool(self._successors(look, node)), f"{node.id} is given up before its successor in {slot} counts"
        )
        nodes = self.world.cluster().nodes
        has_log = any(nodes[one].has_log for one in self._successors(look, node) if one in nodes)
        law(has_log or not node.has_log, f"{node.id} is demoted before its successor holds the log")

    @staticmethod
    def _successors(look: Look, node: Node) -> list[str]:
        return [
            raw["ID"]
            for raw in look.nodes.values()
            if raw["ID"] != node.id
            and raw["Spec"]["Labels"].get("quorate.slot") == node.labels.get("quorate.slot")
            and raw.get("ManagerStatus", {}).get("Reachability") == "reachable"
        ]

    def _handed_over(self, node: Node) -> None:
        now = self.world.clock.now
        others = [at for instance, at in self.listed.items() if instance != node.instance]
        heard = any(now - at <= ANSWER_SECONDS for at in others)
        law(heard or self.record.held, f"{node.id} gave up the lead, and AWS answered no other manager")
        law(
            all(now - at >= HANDOVER_SECONDS for at in self.handovers), f"{node.id} gave up the lead too soon"
        )
        self.handovers.append(now)

    def _is_gone(self, looks: list[Look], node: Node) -> None:
        law(len(looks) > 1 and all(look.gone(node.id) for look in looks[-2:]), f"{node.id}: not gone twice")
        law(self.world.cloud.instances[node.instance].ended, f"{node.id}: {node.instance} lives")

    def removed(self, swarm: Swarm, node: Node) -> None:
        looks = self.record.looks
        if node.role == "manager":
            # It was promoted and never arrived: Swarm refuses to remove a member of raft.
            law(not node.raft, f"{node.id}: given up, and a member")
            return
        if not looks[-1].is_in(LEAVES, node.id) and not looks[-1].superseded(node.id):
            self._is_gone(looks, node)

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
        """Check that a write to a service, or to a node, costs no service a running task."""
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
            least = min(before[service], services.wanted[service]["Mode"]["Replicated"]["Replicas"])
            ran = f"{service} ran {before[service]} tasks, and {count}"
            law(count >= least - replaced[service], f"{ran} after a write to {node.id if node else 'it'}")

    def _is_out_of_time(self, node: Node) -> bool:
        """Say whether AWS ends the node's instance so soon that its tasks stop with it in any case."""
        one, now = self.world.cloud.instances[node.instance], self.world.clock.now
        taken = one.taken_at is not None and now >= one.taken_at - LAST_SECONDS
        return taken or (one.ending_since is not None and now - one.ending_since >= DRAIN_SECONDS)

    # Outside the swarm

    def issued(self, operation: str, arguments: Mapping[str, Any]) -> None:
        process = self._process
        if process is None or not process.name.startswith("steward"):
            return
        what = self._change(operation, arguments)
        if what is None or self._ends_itself(operation, arguments):
            return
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
        """Say whether a host completes its own hook at the end of a cluster without a leader."""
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

    # At every moment

    def check(self) -> None:
        living = {
            host.swarm
            for host in self.world.hosts.values()
            if host.manages and not self.world.cloud.instances[host.instance].ended
        }
        law(len(living) <= 1, f"swarms {living} have managers at the same time")
