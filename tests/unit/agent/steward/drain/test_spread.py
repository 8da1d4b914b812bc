"""`autoRebalance` after an outage has left every task on one node."""

from copy import deepcopy
from dataclasses import replace

import pytest

from quorate.agent.steward.drain.spread import SpreadWatch
from quorate.agent.steward.state.memory import Memory
from quorate.contract.requests import Request
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.snapshot import Requests

from ...scheduler import Scheduler
from .fake_cluster import DrainCluster

STABLE = 10
SPREAD = {"Preferences": [{"Spread": {"SpreadDescriptor": "node.labels.quorate.zone"}}]}


class Recovered(DrainCluster):
    """Each of the three nodes is a zone."""

    def __init__(self):
        super().__init__(0)
        self.swarm = Scheduler({"n-w1": "active"}, 0)
        self.swarm.create("web", 2, {"Order": "start-first"})
        self.swarm.available |= {"n-w2": "active", "n-w3": "active"}
        self.web = self.swarm.services["s-web"]
        self.web.spec["TaskTemplate"]["Placement"] = dict(SPREAD)
        self.web.spec["Labels"]["com.docker.stack.namespace"] = "shop"
        self.enabled, self.deploying = True, set()
        self.zones = {node: node for node in self.swarm.available}
        self.elect()

    def elect(self):
        self.memory = Memory()
        self.watch = SpreadWatch(self.demand, self.deploying.__contains__, lambda: self.now, STABLE)

    def demand(self):
        now = self.swarm.occupancy()
        nodes = tuple(
            replace(node, zone=self.zones[node.id], labels={"quorate.zone": self.zones[node.id]})
            for node in now.nodes
        )
        services = self.swarm.workload().services
        return Demand(replace(now, nodes=nodes), services, running={"s-web": self.web.running()})

    def snapshot(self):
        found = super().snapshot()
        plan = replace(found.plan, auto_rebalance=self.enabled)
        return self.watch.attach(replace(found, plan=plan, occupancy=self.demand().occupancy))

    def run(self, seconds, step=1):
        """Return the number of zones in use and of writes so far. The service may never lose a task."""
        for _ in range(seconds // step):
            self.look()
            self.now += step - 0.5
            assert self.web.running() >= 2
        return len({task.node for task in self.web.tasks if task.runs}), self.web.version - 1


@pytest.fixture
def cluster():
    return Recovered()


def test_a_service_is_spread_once_the_nodes_are_stable_and_keeps_its_spec(cluster):
    spec = deepcopy(cluster.web.spec)
    cluster.run(STABLE - 1)
    cluster.swarm.available["n-w3"] = "drain"
    assert cluster.run(STABLE - 1) == (1, 0)
    assert cluster.run(40) == (2, 2)
    assert cluster.web.spec == spec


@pytest.mark.parametrize(
    "change",
    [
        lambda cluster: setattr(cluster, "enabled", False),
        lambda cluster: setattr(cluster.web, "halted", True),
        lambda cluster: cluster.deploying.add("shop"),
        lambda cluster: cluster.web.spec["UpdateConfig"].update(Order="stop-first"),
        lambda cluster: cluster.web.spec["Labels"].update({"quorate.drain": "hold"}),
        lambda cluster: cluster.web.spec["TaskTemplate"]["Placement"].clear(),
        lambda cluster: cluster.web.spec["TaskTemplate"]["Placement"].update(Constraints=["node.id==n-w1"]),
    ],
    ids=["key off", "failed update", "deployment", "stop-first", "hold", "no preference", "constraint"],
)
def test_a_service_is_left_alone(cluster, change):
    change(cluster)
    assert cluster.run(3 * STABLE) == (1, 0)


@pytest.mark.parametrize(
    "event", [Recovered.elect, lambda cluster: cluster.deploying.add("shop")], ids=["election", "deployment"]
)
def test_an_interrupted_step_removes_its_extra_replica_at_once(cluster, event):
    cluster.web.hangs = True
    cluster.run(STABLE + 3)
    assert cluster.web.replicas == 3
    event(cluster)
    cluster.run(1)
    assert cluster.web.replicas == 2


@pytest.mark.slow
def test_a_task_that_cannot_start_elsewhere_is_tried_again_only_after_an_hour(cluster):
    cluster.web.hangs = True
    assert cluster.run(3500, step=50) == (1, 2)
    cluster.web.hangs = False
    assert cluster.run(400, step=5) == (2, 4)


def test_no_replica_is_added_if_swarm_would_remove_that_one_again(cluster):
    cluster.web.tasks[1].node, cluster.zones["n-w2"] = "n-w2", "n-w1"
    cluster.run(3 * STABLE)
    assert cluster.web.version == 1


@pytest.mark.parametrize(
    "busy", [{"requests": None}, {"requests": Requests(Request("1", "level"))}, {"drill": object()}]
)
def test_nothing_is_chosen_during_a_request_or_a_drill(cluster, busy):
    snapshot = cluster.snapshot()
    cluster.now += STABLE
    assert cluster.watch.attach(snapshot).spreading
    assert not cluster.watch.attach(replace(snapshot, **busy)).spreading
