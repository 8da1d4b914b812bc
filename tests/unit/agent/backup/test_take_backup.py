"""A backup is uploaded only if the restored copy matches the swarm."""

from contextlib import nullcontext
from unittest.mock import Mock

import pytest

from quorate.agent.backup import take
from quorate.agent.backup.objects import SwarmObject
from quorate.contract.backups import BackupError
from quorate.contract.labels import LABEL_INSTANCE
from quorate.contract.volume_options import DRIVER
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import ServiceTask, SwarmService

from ...swarm.backup.samples import sample_state

SERVICES = {"s": SwarmObject("web", 7, "digest")}


@pytest.fixture
def engine():
    return Mock(swarm=lambda: ("swarm", "token"), release=lambda: "26.1.5", nodes=tuple, services=list)


@pytest.fixture
def back_up(tmp_path, monkeypatch, engine):
    """Take a backup whose copy contains the given services."""
    monkeypatch.setattr(take, "RecoveryEngine", lambda *_: engine)
    monkeypatch.setattr(take, "temporary_engine", lambda _: nullcontext("copy"))
    source = take.BackupSource("shop", "us-east-1", "i-1", "live", sample_state(tmp_path), tmp_path / "work")

    def run(copied, store):
        listings = {"live": {"services": SERVICES}, "copy": {"services": copied}}
        monkeypatch.setattr(take, "list_objects", listings.__getitem__)
        return take.take_backup(source, store)

    return run


def test_a_backup_that_matches_the_live_swarm_is_uploaded(back_up):
    store = Mock()
    assert back_up(SERVICES, store).services == ("web",)
    store.upload.assert_called_once()


@pytest.mark.parametrize(
    "copied",
    [{}, {"s": SwarmObject("web", 6, "digest")}, {"s": SwarmObject("web", 7, "other")}],
    ids=["missing", "outdated", "different"],
)
def test_a_backup_that_does_not_match_the_live_swarm_is_not_uploaded(back_up, copied):
    store = Mock()
    with pytest.raises(BackupError, match="services/web") as raised:
        back_up(copied, store)
    assert raised.value.reason == "verification"
    store.upload.assert_not_called()


JOB = {"Mode": {"ReplicatedJob": {"TotalCompletions": 1}}}
ONE_SHOT = {"Mode": {"Replicated": {}}, "TaskTemplate": {"RestartPolicy": {"Condition": "on-failure"}}}


@pytest.mark.parametrize(
    ("spec", "state", "restarted"),
    [
        (JOB, "complete", ()),
        (JOB, "running", ("web",)),
        (ONE_SHOT, "complete", ()),
        (ONE_SHOT, "running", ("web",)),
        (ONE_SHOT, None, ("web",)),
        (ONE_SHOT | {"TaskTemplate": {"RestartPolicy": {"Condition": "none"}}}, "running", ()),
        ({"Mode": {"Replicated": {"Replicas": 0}}}, None, ()),
        ({"Mode": {"Replicated": {}}}, "running", ("web",)),
    ],
)
def test_a_backup_lists_only_unfinished_services_as_restarted(back_up, engine, spec, state, restarted):
    service = SwarmService("s", 7, {"Name": "web", **spec})
    wanted = "running" if state == "running" else "shutdown"
    tasks = [ServiceTask("t", "s", "n", 1, state, wanted, template=service.template)] if state else []
    engine.services, engine.tasks = lambda: [service], lambda services: tasks if "s" in services else []
    assert back_up(SERVICES, Mock()).restarted_services == restarted


def test_a_backup_lists_the_instance_of_each_pinned_service(back_up, engine):
    pins = {"db": Pin(LABEL_INSTANCE, "i-1"), "zonal": Pin("quorate.zone", "use1-az1"), "web": None}
    engine.services = lambda: [SwarmService(name, 1, with_pin({"Name": name}, pins[name])) for name in pins]
    assert back_up(SERVICES, Mock()).pins == {"db": "i-1"}


@pytest.mark.parametrize(("slots", "restarted"), [((1, 2), ("web",)), ((1, 3), ())])
def test_a_service_with_gaps_in_its_durable_slots_is_not_listed_as_restarted(
    back_up, engine, slots, restarted
):
    mount = {"Type": "volume", "Source": "db{{.Task.Slot}}", "Target": "/data"}
    mount["VolumeOptions"] = {"DriverConfig": {"Name": DRIVER}}
    spec = {"Mode": {"Replicated": {"Replicas": 2}}, "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}}}
    tasks = [ServiceTask(f"t{slot}", "s", "n", slot, "running", "running") for slot in slots]
    tasks.append(ServiceTask("old", "s", "n", 4, "failed", "shutdown"))
    engine.services = lambda: [SwarmService("s", 1, {"Name": "web", **spec})]
    engine.tasks = lambda services: tasks if "s" in services else []
    assert back_up(SERVICES, Mock()).restarted_services == restarted
