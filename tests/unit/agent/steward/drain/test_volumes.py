"""The drain check reports which volumes stay behind, and in which zone."""

from __future__ import annotations

from typing import Any

import pytest

from quorate.agent.steward.drain.forecast import forecast_services
from quorate.contract.forecasts import ServiceForecast
from quorate.placement.inputs import NodeInfo, Occupancy, Service, Task
from quorate.swarm.state.services import Leaving, ServiceTask, SwarmService, Workload

ZONES = {"a": "use1-az1", "b": "use1-az2", "c": "use1-az4"}


def volume(name: str, driver: str = "", **options: str) -> dict[str, Any]:
    """Returns a mount as the engine stores it."""
    mount: dict[str, Any] = {"Type": "volume", "Source": name, "Target": "/data"}
    if driver:
        mount["VolumeOptions"] = {"DriverConfig": {"Name": driver, "Options": options}}
    return mount


def forecast(*mounts: dict[str, Any], drained: str = "a", only_on: str = "") -> ServiceForecast:
    """Return the drain forecast for a service with one task on each of the nodes a and b."""
    spec = {
        "Name": "db",
        "Mode": {"Replicated": {"Replicas": 2}},
        "TaskTemplate": {"ContainerSpec": {"Mounts": list(mounts)}},
    }
    workload = Workload(
        (SwarmService("s", 1, spec),), tuple(ServiceTask(f"t{node}", "s", node) for node in "ab")
    )
    now = Occupancy(
        tuple(NodeInfo(node, zone=zone) for node, zone in ZONES.items()),
        (Service("s", "db", 2, constraints=(f"node.id=={only_on}",) if only_on else ()),),
        tuple(Task("s", node) for node in "ab"),
    )
    (found,) = forecast_services(workload, now, frozenset(drained))
    return found


@pytest.mark.parametrize(
    ("mount", "place"),
    [
        (volume("data"), "on its node"),
        (volume("data", "local", type="ext4", device="/dev/xvdf"), "on its node"),
        (volume("data", "rexray/ebs:latest"), "attached to its node"),
        (volume("data", "cloudstor:aws", backing="relocatable"), "attached to its node"),
        ({"Type": "cluster", "Source": "data", "Target": "/data"}, "attached to its node"),
    ],
)
def test_a_drain_names_a_volume_that_cannot_follow_its_task_and_its_zone(
    mount: dict[str, Any], place: str
) -> None:
    found = forecast(mount)
    assert (found.service, found.fate) == ("db", Leaving.INTERRUPTED)
    assert found.reason == f"its volume data is {place} (volume data is in zone use1-az1)"


@pytest.mark.parametrize(
    "mount",
    [
        volume("files", "local", type="nfs", device=":/"),
        volume("files", "cloudstor:aws", backing="shared"),
        volume("files", "example/websfs"),
        {"Type": "tmpfs", "Target": "/tmp"},
    ],
)
def test_a_drain_moves_a_task_with_a_shared_volume_without_a_warning(mount: dict[str, Any]) -> None:
    found = forecast(mount)
    assert (found.fate, found.reason) == (Leaving.MOVES, "")


def test_a_drain_names_each_volume_left_behind_and_the_zones_of_the_drained_nodes() -> None:
    mounts = volume("files", "local", type="nfs"), volume("data"), volume(""), volume("log")
    assert forecast(*mounts, drained="ab").reason.endswith(
        "(volume data is in zones use1-az1 and use1-az2, volume log is in zones use1-az1 and use1-az2)"
    )
    assert forecast(*mounts, drained="bc").reason.endswith("volume log is in zone use1-az2)")


def test_a_drain_names_the_volumes_zone_for_a_service_that_fits_on_no_other_node() -> None:
    found = forecast(volume("data"), only_on="a")
    assert found.fate == Leaving.NOWHERE
    assert found.reason.endswith("(volume data is in zone use1-az1)")
