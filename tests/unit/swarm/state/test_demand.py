"""Pool autoscaling's demand, parsed from the engine's node, service and task lists."""

from __future__ import annotations

from typing import Any

from quorate.swarm.state.demand import PendingTask, TaskSummary

NODE = {"ID": "n", "Description": {"Resources": {"NanoCPUs": 4_000_000_000}}}


def reserving(cores: int) -> dict[str, Any]:
    return {"Resources": {"Reservations": {"NanoCPUs": cores * 10**9}}}


def task(name: str, state: str, wanted: str = "running", node: str = "", cores: int = 1) -> dict[str, Any]:
    return {
        "ID": name,
        "ServiceID": "s",
        "NodeID": node,
        "CreatedAt": "2027-01-15T08:00:00.250000789Z",
        "DesiredState": wanted,
        "Status": {"State": state, "Err": "no suitable node"},
        "Spec": reserving(cores),
    }


def demand_of(*tasks: dict[str, Any]) -> Any:
    service = {"ID": "s", "Spec": {"Mode": {"Replicated": {"Replicas": 2}}, "TaskTemplate": reserving(1)}}
    return TaskSummary(tasks).demand([NODE], [service])


def test_pool_autoscaling_counts_only_pending_tasks_that_should_run_now_as_demand() -> None:
    others = task("without an address", "new"), task("after its delay", "pending", "ready")
    assert demand_of(task("a", "pending"), task("global", "pending", node="n"), *others).pending == (
        PendingTask("a", "s", 1_800_000_000.25, "no suitable node"),
        PendingTask("global", "s", 1_800_000_000.25, "no suitable node", bound=True),
    )


def test_pool_autoscaling_counts_a_task_of_an_older_spec_with_its_own_reservation() -> None:
    now = demand_of(task("old", "running", node="n", cores=3), task("next", "ready", "ready", "n")).occupancy
    assert now.nodes[0].cpus - len(now.tasks) * now.services[0].cpus == 0
