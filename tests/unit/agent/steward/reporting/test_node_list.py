"""The node list and the summary of services that the leader writes."""

import random
import string
from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.data.poll import Target, poll
from quorate.agent.steward.reporting.report import Reporter
from quorate.agent.steward.state.decision import Decision
from quorate.contract.inventory import write_inventory
from quorate.contract.labels import LABEL_JOB_NAME, LABEL_JOB_RUN
from quorate.contract.node_list import LAG_SECONDS, MAX_BYTES, ListedNode, NodeList, NodeLoad
from quorate.contract.reports import ReportedServices
from quorate.errors import Unknown
from quorate.swarm.metrics.pages import FetchedPage
from quorate.swarm.state.demand import TaskSummary
from quorate.swarm.state.inventories import Inventories
from quorate.swarm.state.services import read_task
from quorate.swarm.state.snapshot import Node

from ...scenes import changed, snapshot_of, whole
from .report_ledger import ReportLedger

HEALTHY = snapshot_of(whole())
DRAINED = snapshot_of(changed(whole(), {"hosts": {"w1": {"availability": "drain"}}}))
(WORKER,) = [node.id for node in HEALTHY.nodes if node.instance == "i-w1"]


class Leader:
    def __init__(self):
        self.now, self.ledger = 0.0, ReportLedger()
        self.ledger.prove = Mock()
        self.reporter = Reporter(self.ledger, Journal("steward", quiet=True), clock=lambda: self.now)

    def run(self, snapshot, after=0.0):
        self.now += after
        return self.reporter.report(replace(snapshot, utc=self.now), Decision(), ())

    @property
    def listed(self):
        return NodeList.from_document(self.ledger.items[-1][1])

    def node(self, instance):
        return next(node for node in self.listed.nodes if node.instance == instance)


def large_list(count):
    """IDs are random, as Swarm's and EC2's are, so that they do not compress."""
    chance = random.Random(1)
    return NodeList(
        0.0,
        tuple(
            ListedNode(
                "".join(chance.choices(string.digits + string.ascii_lowercase, k=25)),
                f"ip-{address.replace('.', '-')}",
                f"i-0{chance.getrandbits(64):016x}",
                address,
                f"use1-az{chance.randrange(3)}",
                pool="general",
                load=NodeLoad(
                    chance.randrange(40), 4 * 10**9, 16_300_000_000 + chance.randrange(9999) * 4096
                ),
                disk_percent=chance.randrange(100),
            )
            for address in (f"10.20.{chance.randrange(96)}.{chance.randrange(256)}" for _ in range(count))
        ),
    )


def test_the_list_of_1000_nodes_takes_less_than_a_quarter_of_an_item():
    nodes = large_list(1000)
    document = nodes.to_document()
    assert len(document) < 100_000 and NodeList.from_document(document) == nodes


def test_a_list_that_exceeds_the_item_size_loses_its_last_nodes_and_counts_them():
    nodes = large_list(5500)
    document = nodes.to_document()
    stored = NodeList.from_document(document)
    assert len(document) <= MAX_BYTES and stored.omitted
    assert stored.nodes == nodes.nodes[: -stored.omitted]


@pytest.mark.parametrize("document", ["", "{}", "é", "eJwrAQAAdQB1", large_list(2).to_document()[:-20]])
def test_a_malformed_node_list_is_unknown(document):
    with pytest.raises(Unknown, match="node list: invalid table item"):
        NodeList.from_document(document)


def test_an_idle_leader_keeps_the_list_current_without_an_extra_proof():
    leader = Leader()
    leader.run(HEALTHY)
    leader.now += 20
    leader.reporter.report(HEALTHY, Decision(), ["a change of the report only"])
    for _ in range(40):
        leader.run(HEALTHY, after=15)
        assert leader.ledger.reports[-1].at - leader.listed.at < LAG_SECONDS
    assert leader.ledger.prove.call_count == len(leader.ledger.reports)
    assert len(leader.ledger.items) <= 11


def test_a_changed_node_is_listed_within_a_second():
    leader = Leader()
    leader.run(HEALTHY)
    due = leader.run(DRAINED, after=0.25)
    assert due == 0.75 and leader.node("i-w1").availability == "active"
    leader.run(DRAINED, after=due)
    assert leader.node("i-w1").availability == "drain"
    assert [node.manager for node in leader.listed.nodes].count("leader") == 1


def test_a_change_of_the_list_alone_is_written_only_after_a_proof_of_leadership():
    leader, full = Leader(), replace(HEALTHY, inventories=Inventories(disks={"i-w1": 91}))
    leader.run(HEALTHY)
    leader.ledger.prove.side_effect = [Unknown("no quorum"), None]
    leader.run(full, after=5)
    assert leader.node("i-w1").disk_percent is None
    leader.run(full, after=5)
    assert leader.node("i-w1").disk_percent == 91 and len(leader.ledger.reports) == 1


def test_1000_changing_nodes_are_written_at_a_limited_rate():
    leader = Leader()
    nodes = tuple(Node(n.id, n.address, name=n.instance, hostname=n.hostname) for n in large_list(1000).nodes)
    for number in range(15):
        leader.run(replace(HEALTHY, nodes=(*HEALTHY.nodes, *nodes[number:])), after=2)
    assert len(leader.ledger.items) == 3


def test_a_denied_node_list_is_retried_rarely_and_does_not_affect_the_report():
    leader = Leader()
    leader.ledger.write_fenced = Mock(side_effect=Unknown("access denied"))
    for _ in range(120):
        leader.run(HEALTHY, after=5)
    assert leader.ledger.write_fenced.call_count <= 15
    assert leader.reporter.reports and not leader.ledger.reports[-1].warnings


def test_reservations_count_each_tasks_own_spec_and_include_running_jobs():
    def reserving(cpus):
        return {"Resources": {"Reservations": {"NanoCPUs": cpus, "MemoryBytes": 10 * cpus}}}

    def service(name, mode, **template):
        labels = {"com.docker.stack.namespace": "shop"}
        return {"ID": name, "Spec": {"Name": name, "Mode": mode, "Labels": labels, "TaskTemplate": template}}

    def task(name, slot, cpus, state="running", wanted="running"):
        ids = {"ID": f"{name}.{slot}", "ServiceID": name, "NodeID": WORKER, "Slot": slot}
        return ids | {"Spec": reserving(cpus), "DesiredState": wanted, "Status": {"State": state}}

    services = [
        service("web", {"Replicated": {"Replicas": 2}}, **reserving(2)),
        service("off", {"Replicated": {"Replicas": 0}}),
        service("import", {"ReplicatedJob": {}}),
        service("migrate", {"ReplicatedJob": {}}, RestartPolicy={"Condition": "none"}),
    ]
    live = [task("web", 1, 1), task("web", 2, 2, "starting")]
    jobs = [task("import", 0, 4, wanted="complete"), task("migrate", 0, 8, "failed", "shutdown")]
    node = {"ID": WORKER, "Description": {"Resources": {"NanoCPUs": 20, "MemoryBytes": 200}}}
    leader = Leader()
    leader.ledger.demand = lambda: TaskSummary(live).demand([node], services)
    leader.ledger.task_history = lambda _: list(map(read_task, live + jobs))

    leader.run(HEALTHY)

    assert leader.node("i-w1").load == NodeLoad(2, 20, 200, reserved_cpus=7, reserved_memory=70)
    states = {"failed": 1, "starting": 1, "running": 1, "idle": 1}
    assert leader.ledger.reports[-1].services == ReportedServices(states, ("shop",), ("migrate",))

    leader.ledger.demand = Mock(side_effect=Unknown("timed out"))
    leader.run(HEALTHY, after=60)
    assert leader.node("i-w1").load is None and leader.ledger.reports[-1].services is None


def test_a_failed_run_counts_as_its_job_and_not_as_a_service_that_lacks_tasks():
    run = {"Labels": {LABEL_JOB_NAME: "nightly", LABEL_JOB_RUN: "1"}, "Mode": {"Replicated": {"Replicas": 1}}}
    services = [
        {"ID": "job", "Spec": {"Name": "nightly", "Mode": {"ReplicatedJob": {"TotalCompletions": 0}}}},
        {"ID": "run", "Spec": {"Name": "nightly-run-1", **run}},
    ]
    task = {"ID": "t", "ServiceID": "run", "DesiredState": "shutdown", "Status": {"State": "failed"}}
    leader = Leader()
    leader.ledger.demand = lambda: TaskSummary([]).demand([], services)
    leader.ledger.task_history = lambda ids: [read_task(task)] * ("run" in ids)

    leader.run(HEALTHY)

    (report,) = leader.ledger.reports
    assert report.services == ReportedServices({"failed": 1}, (), ("nightly",))
    assert not report.warnings and not report.fragile.one_replica


@pytest.mark.parametrize(
    ("page", "disks"),
    [
        (FetchedPage(write_inventory((), 42).encode()), {"i-1": 42}),
        (FetchedPage(b'{"schema": 1, "mounts": []}'), {}),
        (FetchedPage(b'{"schema": 1, "mounts": [], "disk_percent": "full"}'), {}),
        (FetchedPage(trouble="timed out"), {}),
    ],
)
def test_a_nodes_disk_usage_comes_from_its_latest_inventory(page, disks):
    engine, known = Mock(services=list), Inventories(disks={"i-1": 7, "i-2": 9})
    assert poll(known, {"i-1": Target("10.0.0.1")}, engine, lambda _: [page]).disks == {"i-2": 9, **disks}
