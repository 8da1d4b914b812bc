"""The steward pins services to their data, restores lost pins, and never moves a home by itself."""

from dataclasses import replace

import pytest

from quorate.contract.inventory import MountKind
from quorate.contract.plan import PoolVolumes
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import constraints_of

from .pinned_swarm import ROWS, PinnedSwarm, pinned_swarm, spec_of

BIND = {"Type": "bind", "Source": "/srv/files", "Target": "/files"}
NFS = {**ROWS, "VolumeOptions": {"DriverConfig": {"Options": {"type": "nfs"}}}}
ON_FAILURE = {"Condition": "on-failure"}


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, "w2"),
        ({"mounts": [BIND]}, "w2"),
        ({"RestartPolicy": ON_FAILURE}, "w2"),
        ({"labels": {"quorate.volumes.replicated": "true"}}, "w2"),
        ({"mounts": [{**BIND, "ReadOnly": True}]}, None),
        ({"mounts": [{"Type": "volume", "Target": "/anonymous"}]}, None),
        ({"mounts": [NFS]}, None),
        ({"labels": {"quorate.volumes.disposable": "true"}}, None),
        ({"labels": {"quorate.scale.max": "3"}}, None),
        ({"replicas": 2}, None),
        ({"labels": {"quorate.reduced": "1/3"}}, None),
        ({"mode": {"Global": {}}}, None),
        ({"mode": {"ReplicatedJob": {}}}, None),
        ({"RestartPolicy": {"Condition": "none"}}, None),
    ],
)
def test_only_a_single_long_running_task_with_persistent_local_data_is_pinned(settings, expected):
    swarm = PinnedSwarm()
    swarm.deploy(spec_of(**settings), on="w2")
    for _ in range(3):
        swarm.run_pass()
    assert swarm.pinned_to() == expected
    assert len(swarm.updates) == len(swarm.homes()) == bool(expected)


def test_a_service_is_not_pinned_to_data_that_its_pool_marks_as_disposable():
    swarm = PinnedSwarm(pool_volumes=(PoolVolumes("general", disposable=("rows",)),))
    swarm.deploy(spec_of(), on="w1")
    swarm.run_pass()
    assert swarm.pinned_to() is None


def test_status_keeps_warning_about_a_pinned_volume():
    swarm = pinned_swarm()
    for _ in range(3):
        assert "exists on one disk only" in swarm.run_pass(after=10)["local-data"]


def test_with_pinning_disabled_no_homes_are_read_and_a_warning_recommends_pinning():
    swarm = PinnedSwarm(pin_volumes=False)
    swarm.deploy(spec_of(), on="w1")
    swarm.store_copy("w1")
    assert "pinVolumes: true" in swarm.run_pass()["local-data"]
    assert (swarm.calls, swarm.pinned_to()) == (0, None)
    assert "pinVolumes" not in pinned_swarm().run_pass()["local-data"]


def test_disabling_volume_pinning_deletes_the_homes_and_moves_no_task():
    swarm = pinned_swarm()
    swarm.plan["pin_volumes"] = False
    swarm.run_pass()
    assert (swarm.homes(), swarm.updates) == ({}, [])


def test_an_idle_steward_checks_pins_twice_a_minute():
    swarm = pinned_swarm()
    swarm.calls = 0
    for _ in range(30):
        swarm.run_pass(after=2)
    assert swarm.calls == 4


@pytest.mark.parametrize("on", ["", "w2"])
def test_a_new_leader_restores_a_pin_that_docker_stack_deploy_removed(on):
    swarm = pinned_swarm()
    swarm.elect()
    swarm.deploy(spec_of(version="2"), on=on)
    swarm.store_copy("w2")
    swarm.run_pass()
    assert (swarm.pinned_to(), swarm.listed["db"].image) == ("w1", "db:2")
    assert "`quorate cluster pin db i-w2`" in swarm.run_pass()["data-left-behind"]


def test_a_services_recorded_home_overrides_a_pin_from_an_older_spec():
    swarm = pinned_swarm()
    swarm.deploy(with_pin(spec_of(), Pin("quorate.instance", "i-w3")), on="w3")
    swarm.run_pass()
    assert swarm.pinned_to() == "w1"


def test_the_node_that_a_deploy_pins_a_service_to_becomes_its_home_without_an_update():
    swarm = PinnedSwarm()
    swarm.deploy(with_pin(spec_of(), Pin("quorate.instance", "i-w3")), on="")
    swarm.run_pass()
    assert (swarm.homes(), swarm.updates) == ({"db": "i-w3"}, [])


def test_the_pin_is_not_restored_while_the_previous_task_still_uses_the_data():
    swarm = pinned_swarm()
    stopping = replace(swarm.all_tasks[0], wanted="shutdown")
    swarm.deploy(spec_of(version="2"), on="w2", state="ready", wanted="ready")
    swarm.all_tasks.append(stopping)
    assert "has not stopped" in swarm.run_pass()["pin-missing"]
    assert swarm.pinned_to() is None
    swarm.all_tasks[-1] = replace(stopping, state="shutdown")
    assert "pin-missing" not in swarm.run_pass(after=0.5)
    assert swarm.pinned_to() == "w1"


def test_pinning_waits_for_an_update_that_already_runs_on_the_node_with_the_data():
    swarm = pinned_swarm()
    swarm.deploy(spec_of(version="2"), on="w1")
    swarm.listed["db"] = replace(swarm.listed["db"], update="updating")
    swarm.run_pass()
    assert swarm.updates == []
    swarm.listed["db"] = replace(swarm.listed["db"], update="completed")
    swarm.run_pass()
    assert swarm.pinned_to() == "w1"


@pytest.mark.parametrize("state", ["complete", "failed"])
def test_pinning_never_updates_a_service_that_has_finished(state):
    swarm = pinned_swarm()
    policy = ON_FAILURE | {"MaxAttempts": 1}
    swarm.deploy(spec_of(RestartPolicy=policy), on="w2", state=state, wanted="shutdown")
    swarm.run_pass()
    swarm.terminate("w1")
    assert not any(code.startswith("pin") for code in swarm.run_pass())
    assert swarm.updates == []


@pytest.mark.parametrize(
    ("copies", "expected"), [(["w1"], "w1"), (["w1", "w2"], "w2"), (["w1", "w3"], "w2"), ([], "w2")]
)
def test_a_service_is_first_pinned_to_its_tasks_node_unless_its_data_is_elsewhere(copies, expected):
    swarm = PinnedSwarm()
    for worker in copies:
        swarm.store_copy(worker)
    swarm.deploy(spec_of(), on="w2")
    swarm.run_pass()
    assert swarm.pinned_to() == expected


def test_a_bind_mount_of_another_service_does_not_decide_the_pinned_node():
    swarm = PinnedSwarm()
    swarm.store_copy("w1", "/srv/files", ("other",), MountKind.BIND)
    swarm.deploy(spec_of(mounts=[BIND]), on="w2")
    swarm.run_pass()
    assert swarm.pinned_to() == "w2"


def test_scaling_a_service_up_removes_its_pin_and_scaling_back_returns_it_home():
    swarm = pinned_swarm()
    swarm.deploy({**swarm.listed["db"].spec, "Mode": {"Replicated": {"Replicas": 2}}})
    swarm.run_pass()
    assert swarm.listed["db"].spec == spec_of(replicas=2)
    swarm.run_pass(after=600)
    swarm.deploy(spec_of(), on="w2")
    swarm.run_pass()
    assert swarm.pinned_to() == "w1"


def test_the_home_of_a_removed_service_lasts_as_long_as_its_data():
    swarm = pinned_swarm()
    swarm.remove()
    swarm.run_pass(after=600)
    swarm.run_pass(after=600)
    swarm.copies.clear()
    swarm.run_pass()
    assert swarm.homes() == {"db": "i-w1"}, "the inventory may be older than the volume"
    swarm.run_pass(after=120)
    assert swarm.homes() == {}


@pytest.mark.parametrize(
    ("change", "code", "command"),
    [
        ({"availability": "drain"}, "pin-node-unavailable", "undrain i-w1"),
        ({"state": "down"}, "pin-node-unavailable", "unpin db"),
        ({"state": "down", "ec2": "stopped"}, "pin-node-unavailable", "unpin db"),
        ({"state": "down", "ec2": "terminated"}, "pin-instance-gone", "unpin db"),
        ({"node": None, "ec2": None, "lifecycle": None}, "pin-instance-gone", "unpin db"),
    ],
)
def test_a_pinned_service_without_its_node_stays_pinned_and_status_names_the_fix(change, code, command):
    swarm = pinned_swarm()
    swarm.change("w1", **change)
    swarm.start("")
    swarm.run_pass()
    assert f"`quorate cluster {command}`" in swarm.run_pass(after=86400)[code]
    assert (swarm.pinned_to(), swarm.updates) == ("w1", [])


def test_a_user_constraint_that_excludes_a_services_home_is_reported_and_kept():
    swarm = pinned_swarm()
    swarm.deploy(spec_of(Placement={"Constraints": ["node.hostname==w2"]}), on="w2")
    swarm.run_pass()
    assert "pin-conflict" in swarm.run_pass()
    assert constraints_of(swarm.listed["db"].spec) == [
        "node.hostname==w2",
        "node.labels.quorate.instance==i-w1",
    ]


def test_a_pinned_task_that_stays_pending_after_its_node_returns_is_replaced_once():
    swarm = pinned_swarm()
    swarm.change("w1", availability="drain")
    swarm.start("")
    swarm.run_pass()
    placement = swarm.listed["db"].template["Placement"]
    swarm.change("w1", availability="active")
    for _ in range(30):
        swarm.run_pass()
    assert (swarm.updates, swarm.pinned_to()) == (["db"], "w1")
    assert swarm.listed["db"].template["Placement"] != placement


def test_a_corrupt_record_of_pinned_services_is_reported_and_not_overwritten():
    swarm = pinned_swarm()
    (config,) = swarm.stored.values()
    swarm.label_config(config, {"quorate.home.record": "{"})
    swarm.deploy(spec_of(), on="w2")
    swarm.store_copy("w2")
    swarm.run_pass()
    assert any(config.name in warning.message for warning in swarm.keeper.warnings)
    assert swarm.updates == []


def test_a_home_is_forgotten_once_the_service_replicates_its_data():
    swarm, marked = pinned_swarm(), {"quorate.volumes.replicated": "true"}
    swarm.deploy(spec_of(replicas=3, labels=marked))
    swarm.run_pass()
    swarm.run_pass(after=120)
    swarm.store_copy("w2")
    swarm.deploy(spec_of(labels=marked), on="w2")
    swarm.run_pass()
    assert swarm.pinned_to() == "w2", "the copy on w1 may be out of date"
