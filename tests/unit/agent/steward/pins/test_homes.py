"""A home is changed only by consent that names it, and deleted only with its data."""

from dataclasses import replace

import pytest

from quorate.contract.requests import Request, RollProgress, StewardAnswer
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.snapshot import Requests

from .pinned_swarm import PinnedSwarm, pinned_swarm, spec_of

DB = {"services": ("db",)}


@pytest.mark.parametrize(
    "requests",
    [
        Requests(check=Request("c", "terminate", ("i-w2",), delete_volumes=())),
        Requests(
            Request("r", "replace", ("i-b1",), delete_volumes=()),
            StewardAnswer("r", roll=RollProgress(current="i-b1")),
        ),
    ],
    ids=["worker", "manager"],
)
def test_consent_to_delete_another_instances_volumes_releases_no_pin(requests):
    swarm = pinned_swarm()
    swarm.requests = requests
    swarm.keeper.step(swarm.snapshot())
    swarm.terminate("w1")
    swarm.start("")
    swarm.keeper.step(swarm.snapshot())
    assert swarm.pinned_to() == "w1"


def test_unpin_releases_only_the_service_that_it_names():
    swarm = pinned_swarm()
    swarm.deploy(spec_of("files"), on="w1")
    swarm.run_pass()
    swarm.terminate("w1")
    swarm.start("")
    swarm.start("", "files")
    swarm.submit("unpin", **DB)
    assert (swarm.pinned_to(), swarm.pinned_to("files")) == (None, "w1")


def test_a_pin_request_cancelled_before_it_takes_effect_moves_nothing():
    swarm = pinned_swarm()
    request = Request("r", "pin", ("w2",), cancel=True, **DB)
    swarm.requests = Requests(request, StewardAnswer("r", nodes=("i-w2",)))
    swarm.run_pass()
    assert swarm.homes() == {"db": "i-w1"}


def test_a_removed_service_stays_pinned_to_its_lost_home_until_it_is_unpinned():
    swarm = pinned_swarm()
    swarm.remove()
    swarm.terminate("w1")
    swarm.run_pass()
    swarm.run_pass(after=600)
    assert swarm.homes() == {"db": "i-w1"}
    assert (swarm.submit("unpin", **DB).state, swarm.homes()) == ("done", {})


@pytest.mark.parametrize("gap", ["from_specs", "truncated"])
def test_an_incomplete_volume_list_does_not_make_the_steward_forget_a_services_home(gap):
    swarm = pinned_swarm()
    swarm.remove()
    swarm.copies["i-w1"] = NodeInventory(**{gap: True})
    swarm.run_pass()
    swarm.run_pass(after=600)
    assert swarm.homes() == {"db": "i-w1"}


@pytest.mark.parametrize("gap", ["from_specs", "truncated"])
def test_an_incomplete_volume_list_does_not_move_a_pinned_service_to_an_old_copy(gap):
    swarm = PinnedSwarm()
    swarm.store_copy("w1")
    swarm.copies["i-w2"] = NodeInventory(**{gap: True})
    swarm.deploy(spec_of(), on="w2")
    swarm.run_pass()
    assert swarm.pinned_to() == "w2"


def test_unpin_finishes_if_the_task_restarts_on_its_returning_node():
    swarm = pinned_swarm()
    swarm.change("w1", state="down")
    swarm.start("")
    assert swarm.submit("unpin", **DB).state == "open"
    swarm.change("w1", state="ready")
    swarm.start("w1")
    for _ in range(3):
        swarm.run_pass()
    assert (swarm.requests.answer.state, swarm.pinned_to()) == ("done", "w1")


def test_a_service_can_be_pinned_to_a_node_that_only_its_next_deployment_allows():
    swarm = pinned_swarm()
    swarm.deploy(spec_of(Placement={"Constraints": ["node.hostname==w1"]}))
    swarm.store_copy("w2")
    assert "--force" in swarm.check("pin", "w2", **DB).refused
    swarm.start("")
    assert (swarm.submit("pin", "w2", force=True, **DB).state, swarm.pinned_to()) == ("done", "w2")


@pytest.mark.parametrize("state", ["ready", "down"])
def test_status_does_not_promise_the_return_of_a_terminating_node(state):
    swarm = pinned_swarm()
    swarm.change("w1", lifecycle="Terminating:Wait", availability="drain", state=state)
    swarm.start("")
    swarm.keeper.step(swarm.snapshot())
    (warning,) = swarm.keeper.warnings
    assert "terminating" in warning.message and warning.message.endswith("`quorate cluster unpin db`")


def test_a_task_that_just_completed_elsewhere_is_not_rerun_on_its_pinned_node():
    swarm = pinned_swarm()
    swarm.deploy(spec_of(RestartPolicy={"Condition": "on-failure"}), on="w2", state="complete")
    swarm.run_pass()
    assert swarm.updates == []


@pytest.mark.parametrize(
    ("pinned", "on"), [(True, ""), (False, "w2")], ids=["service-update", "stack-deploy"]
)
def test_a_pin_is_restored_without_waiting_for_the_old_task_of_a_start_first_update(pinned, on):
    swarm = pinned_swarm()
    (old,), live = swarm.all_tasks, swarm.listed["db"]
    kept = {"labels": live.labels, "Placement": live.template["Placement"]} if pinned else {}
    swarm.deploy({**spec_of(version="2", **kept), "UpdateConfig": {"Order": "start-first"}}, on=on)
    swarm.all_tasks = [old, replace(swarm.all_tasks[0], state="starting" if on else "pending")]
    swarm.run_pass()
    assert swarm.listed["db"].template["Placement"] == {"Constraints": ["node.labels.quorate.instance==i-w1"]}


@pytest.mark.parametrize("moved", [False, True], ids=["stack-deploy", "pin"])
def test_an_automatic_service_rollback_does_not_remove_its_pin(moved):
    """Otherwise a version that fails only on its data would alternate between that and an empty volume."""
    swarm, rolls_back = pinned_swarm(), {"UpdateConfig": {"FailureAction": "rollback"}}
    if moved:
        swarm.deploy({**swarm.listed["db"].spec, **rolls_back})
        swarm.submit("pin", "w2", force=True, **DB)
    else:
        swarm.deploy({**spec_of(version="2"), **rolls_back}, on="w2")
    for _ in range(5):
        swarm.run_pass()
    assert swarm.listed["db"].former_spec == swarm.listed["db"].spec
    assert (swarm.pinned_to(), len(swarm.updates)) == ("w2" if moved else "w1", 2)


def test_the_steward_keeps_the_rollback_spec_of_a_service_deployed_with_its_pin():
    swarm = PinnedSwarm()
    swarm.deploy(spec_of())
    spec = {**spec_of(version="2"), "UpdateConfig": {"FailureAction": "rollback"}}
    swarm.deploy(with_pin(spec, Pin("quorate.instance", "i-w1")), on="w1")
    swarm.run_pass()
    assert swarm.updates == []
