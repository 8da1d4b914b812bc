"""Which instances the steward's scale-in check chooses for termination."""

from __future__ import annotations

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import WriteForecast
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import SCALE_IN, Request

from ..drain.fake_cluster import WORKERS, DrainCluster

INSTANCES = tuple(f"i-w{number}" for number in range(1, WORKERS + 1))


def chosen(cluster: DrainCluster, count: int, *instances: str, **allowed: bool) -> DrainForecast:
    cluster.check = Request("a check", SCALE_IN, instances or INSTANCES, count=count, **allowed)
    (action,) = decide(cluster.snapshot(), cluster.memory).actions
    assert isinstance(action, WriteForecast)
    return action.forecast


def test_scale_in_removes_instances_with_a_missing_or_down_node_first_and_undrained() -> None:
    cluster = DrainCluster(1)
    cluster.instances["w3"] = {"state": "down"}
    found = chosen(cluster, 2, *INSTANCES, "i-new")
    assert (dict(found.chosen), found.refused) == ({"i-w3": "", "i-new": ""}, "")


def test_scale_in_avoids_a_node_whose_tasks_fit_nowhere_else_or_names_the_service() -> None:
    cluster = DrainCluster(2)
    pinned = cluster.swarm.services["s-web0"]
    pinned.spec["TaskTemplate"] = {"Placement": {"Constraints": ["node.id==n-w1"]}}
    assert "i-w1" not in chosen(cluster, 3, accept_exposure=True).chosen
    found = chosen(cluster, 4, accept_exposure=True)
    assert found.code == "no-capacity" and "web0" in found.refused and "4 nodes" in found.refused


def test_scale_in_that_stops_a_service_is_refused_without_the_interrupt_option() -> None:
    cluster = DrainCluster(3)
    single = cluster.swarm.services["s-web1"]
    single.spec["Mode"] = {"Replicated": {"Replicas": 1}}
    single.tasks = single.tasks[:1]
    single.tasks[0].node = "n-w1"
    found = chosen(cluster, 1, "i-w1")
    assert found.code == "needs-interrupt" and "web1" in found.refused
    assert dict(chosen(cluster, 1, "i-w1", interrupt=True).chosen) == {"i-w1": "n-w1"}
