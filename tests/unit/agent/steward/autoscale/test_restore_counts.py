"""An interrupted redeploy never leaves a service scaled in."""

import pytest

from quorate.agent.steward.autoscale.restore_counts import GRACE_SECONDS
from quorate.agent.steward.reporting.service_warnings import service_warnings
from quorate.contract.labels import LABEL_REDUCED
from quorate.placement.inputs import Occupancy
from quorate.swarm.docker.pending_tasks import remove_pending_tasks
from quorate.swarm.state.demand import Demand

from .played_services import PlayedServices, service

FIXED = {"min": "", "max": "", "cpu": ""}
SOON = int(GRACE_SECONDS) + 3


def crowded(monkeypatch, **labels):
    """Ten replicas, of which four fit."""
    swarm = PlayedServices(monkeypatch, service(replicas=10, **labels))
    swarm.room = 4
    assert swarm.run(40, demand=2.4) == 10
    return swarm


def reduce(swarm):
    remove_pending_tasks(swarm.scaler.engine, swarm.services["web"])
    assert swarm.replicas == 4


@pytest.mark.parametrize("election", [False, True], ids=["same-leader", "new-leader"])
@pytest.mark.parametrize("labels", [FIXED, {"cpu": ""}, {}], ids=["fixed", "limits", "autoscaled"])
def test_the_steward_restores_the_replica_count_after_a_deploy_client_disappears(
    monkeypatch, labels, election
):
    swarm = crowded(monkeypatch, **labels)
    original = swarm.services["web"].spec
    reduce(swarm)
    if election:
        swarm.elect()
    assert swarm.run(int(GRACE_SECONDS)) == 4, "the client may still write"
    swarm.run(3)
    assert swarm.services["web"].spec == original
    swarm.room = 10
    swarm.run(10)
    assert [task.state for task in swarm.scaler.engine.tasks(["web"], "running")] == ["running"] * 10


def test_a_new_leader_keeps_the_replica_count_that_a_redeploy_restores(monkeypatch):
    swarm = crowded(monkeypatch)
    original = swarm.services["web"].spec
    reduce(swarm)
    swarm.elect()
    swarm.run(1)
    swarm.change(original)
    assert swarm.run(120) == 10, swarm.said


def test_a_replica_count_that_a_user_sets_after_an_interrupted_redeploy_is_kept(monkeypatch):
    swarm = crowded(monkeypatch, **FIXED)
    reduce(swarm)
    swarm.change(replicas=6)
    assert swarm.run(SOON) == 6 and not swarm.services["web"].labels


def test_the_autoscaler_does_not_resume_a_paused_update_and_reports_missing_tasks(monkeypatch):
    swarm = crowded(monkeypatch, **FIXED)
    reduce(swarm)
    swarm.change(update="paused")
    assert swarm.run(60) == 4
    (warning,) = service_warnings(Demand(Occupancy((), (), ()), (swarm.services["web"],), running={"web": 4}))
    assert "4/10" in warning.message
    swarm.change(update="completed")
    assert swarm.run(SOON) == 10


def test_a_reduced_replica_count_is_restored_once_the_engine_accepts_writes_again(monkeypatch):
    swarm = crowded(monkeypatch, **FIXED)
    reduce(swarm)
    swarm.cut = True
    assert swarm.run(60) == 4
    swarm.cut = False
    assert swarm.run(2 * SOON) == 10


@pytest.mark.parametrize("value", ["", "10/", "10/-1", "10/1e9", "10/" + "9" * 5000])
def test_an_invalid_saved_replica_count_label_is_removed_without_scaling_the_service(monkeypatch, value):
    swarm = crowded(monkeypatch, **FIXED)
    swarm.room = 10
    swarm.run(10)
    swarm.change({**swarm.services["web"].spec, "Labels": {LABEL_REDUCED: value}})
    assert swarm.run(SOON) == 10 and not swarm.services["web"].labels


def test_the_autoscaler_undoes_another_clients_increase_of_its_new_replica_count(monkeypatch):
    swarm = PlayedServices(monkeypatch, service(replicas=1, min="2"))
    assert swarm.run(2) == 2
    swarm.change(replicas=3)
    assert swarm.run(5) == 2
