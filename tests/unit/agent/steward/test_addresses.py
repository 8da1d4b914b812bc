"""The steward counts addresses at a low cost, and reports and forecasts shortages."""

from dataclasses import dataclass, replace

import pytest

from quorate.agent.steward.addresses.counter import COUNT_SECONDS, AddressCounter
from quorate.agent.steward.decide import decide
from quorate.agent.steward.drain.forecast import forecast_services
from quorate.agent.steward.reporting.report import compose
from quorate.agent.steward.state.memory import Memory
from quorate.contract.reports import FragileServices, ReportedIngress
from quorate.errors import Unknown
from quorate.placement.addresses import NetworkUse
from quorate.placement.inputs import NodeInfo, Occupancy, Service, Task
from quorate.swarm.docker.networks import Networks
from quorate.swarm.state.networks import AddressCount
from quorate.swarm.state.services import Leaving, ServiceTask, SwarmService, Workload
from quorate.swarm.state.snapshot import Node

from ..scenes import snapshot_of, whole
from .healthy_cluster import HealthyCluster


@dataclass
class IngressSwarm:
    """Nodes named by letters, oldest first, on an ingress network. A count takes `seconds`."""

    nodes: str = "abc"
    size: int = 253
    gossip: str = "abc"
    seconds: float = 0.0
    now: float = 0.0
    counts: int = 0

    def __post_init__(self):
        self.counter = AddressCounter(self, lambda: self.now)

    def count(self):
        self.counts, self.now = self.counts + 1, self.now + self.seconds
        return (NetworkUse("n", "ingress", "subnet", self.size, ingress=True, all_nodes=tuple(self.nodes)),)

    def peers(self, _network):
        return frozenset(self.gossip)

    def without_ingress(self, after=COUNT_SECONDS):
        self.now += after
        self.counter.refresh([Node(name, address=name) for name in self.nodes])
        return "".join(sorted(self.counter.count.without_ingress))


@pytest.mark.parametrize(("seconds", "counts"), [(0.0, 20), (2.0, 1)])
def test_an_idle_leader_counts_overlay_addresses_rarely_and_less_often_if_slow(seconds, counts):
    swarm = IngressSwarm(seconds=seconds)
    for _ in range(600):
        swarm.without_ingress(after=1)
    assert swarm.counts == counts


def test_a_node_that_joins_a_full_ingress_network_is_detected_at_the_first_poll():
    swarm = IngressSwarm(size=3)
    assert swarm.without_ingress() == ""
    swarm.nodes += "d"
    assert swarm.without_ingress(after=0.1) == "d"


@pytest.mark.parametrize(("size", "gossip", "expected"), [(2, "ac", "b"), (2, "", "c"), (3, "a", "")])
def test_gossip_peers_decide_which_nodes_lack_an_ingress_address_but_not_how_many(size, gossip, expected):
    assert IngressSwarm(size=size, gossip=gossip).without_ingress() == expected


def test_a_node_is_reported_as_lacking_an_ingress_address_until_it_gets_one():
    swarm = IngressSwarm(size=2, gossip="ab")
    assert swarm.without_ingress() == "c"
    swarm.nodes = "ac"
    assert swarm.without_ingress() == "c"
    swarm.gossip = "ac"
    assert swarm.without_ingress() == ""


def test_a_failed_count_of_overlay_addresses_does_not_affect_other_steward_work(monkeypatch):
    def fail(_):
        raise Unknown("network list: the engine did not respond")

    observer = HealthyCluster().observer
    monkeypatch.setattr(Networks, "count", lambda _: ())
    assert observer.look("n-i-01").addresses == AddressCount()

    monkeypatch.setattr(Networks, "count", fail)
    observer._addresses._counted_at -= COUNT_SECONDS
    snapshot = observer.look("n-i-01")
    assert snapshot.addresses is None and snapshot.workload_known
    assert [warning.subject for warning in observer.isolation.warnings] == ["address counts"]


def report_of(network, without_ingress=()):
    snapshot = replace(snapshot_of(whole()), addresses=AddressCount((network,), frozenset(without_ingress)))
    return compose(snapshot, decide(snapshot, Memory()), (), FragileServices())


def test_a_node_without_an_ingress_address_is_reported_as_unschedulable():
    ingress = NetworkUse("n", "ingress", "10.0.0.0/29", 5, ingress=True, all_nodes=tuple("abcdef"))
    report = report_of(ingress, ["n-w2"])
    assert report.pools[0].nodes == {"i-w1": True, "i-w2": False}
    assert report.ingress == ReportedIngress(size=5, services=0, nodes=7)
    assert report.resting == {"w2": "no ingress network"}
    assert [(warning.code, warning.subject) for warning in report.warnings] == [
        ("network-full", "ingress"),
        ("node-without-ingress", "i-w2"),
    ]


@pytest.mark.parametrize(
    ("subnet", "size", "waiting", "text"),
    [
        ("subnet", 21, {"api": 1}, None),
        ("subnet", 20, {}, "is nearly full"),
        ("subnet", 18, {"api": 2}, "2 tasks of api stay in the state `new`"),
        ("", 0, {}, None),
        ("", 0, {"api": 1}, "has no subnet"),
    ],
)
def test_a_shortage_of_overlay_addresses_is_reported_with_the_waiting_tasks(subnet, size, waiting, text):
    network = NetworkUse("n", "back", subnet, size, tasks=(("s", "a"),) * 17, waiting=waiting)
    assert [text in warning.message for warning in report_of(network).warnings] == [True] * bool(text)


@pytest.mark.parametrize(("size", "fate"), [(5, Leaving.NOWHERE), (6, Leaving.MOVES)])
def test_a_drain_dry_run_names_an_overlay_network_without_a_spare_address(size, fate):
    network = NetworkUse("n", "back", "subnet", size, tasks=tuple(("s", node) for node in "aab"))
    tasks = tuple(Task("s", node) for node in "aab")
    now = Occupancy((NodeInfo("a"), NodeInfo("b")), (Service("s", "api", 3),), tasks, (network,))
    service = SwarmService("s", 1, {"Name": "api", "Mode": {"Replicated": {"Replicas": 3}}})
    workload = Workload((service,), tuple(ServiceTask(str(n), "s", node, n) for n, node in enumerate("aab")))

    (forecast,) = forecast_services(workload, now, frozenset("a"))

    assert forecast.fate == fate and ("network back" in forecast.reason) == (fate is Leaving.NOWHERE)
