"""`deploy` writes pins with the specs, and says which services it cannot pin."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.deploy.read.cluster import read_pinning
from quorate.errors import Unknown
from quorate.swarm.state.pins import Pin, pin_of, with_pin
from quorate.swarm.state.reduced_count import reduced_spec
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import StackState

from ..agent.steward.pins.pinned_swarm import PinnedSwarm, pinned_swarm, spec_of
from .pin_plans import PIN, plan


def volume(name):
    return {"Type": "volume", "Source": name, "Target": f"/{name}"}


def test_deploy_pins_new_services_to_different_nodes_unless_they_share_a_volume():
    specs = spec_of("a"), spec_of("b", mounts=[volume("other")]), spec_of("c")
    pins = plan(PinnedSwarm(), *specs).pins
    assert pins["a"] == pins["c"] != pins["b"]
    assert all(pin.value.startswith("i-w") for pin in pins.values())


def test_deploy_pins_a_new_service_to_its_volumes_only_copy_and_refuses_if_two_exist():
    swarm = PinnedSwarm()
    swarm.store_copy("w3")
    assert plan(swarm, spec_of()).pins["db"].value == "i-w3"
    swarm.store_copy("w1")
    found = plan(swarm, spec_of())
    assert (found.pins, [problem.code for problem in found.findings]) == ({}, ["pin-ambiguous"])
    assert plan(swarm, spec_of(Placement={"Constraints": [PIN.constraint]})).pins == {"db": PIN}


def test_a_deploy_without_table_access_still_writes_the_stored_pin():
    def denied():
        raise Unknown("AccessDeniedException")

    swarm = pinned_swarm()
    swarm.remove()
    found = plan(swarm, spec_of(), spec_of("new"), pinning=read_pinning(SimpleNamespace(plan=denied)))
    assert found.pins == {"db": PIN}


def test_deploy_pins_a_running_service_to_its_current_node():
    swarm = PinnedSwarm()
    swarm.deploy(spec_of(), on="w3")
    assert plan(swarm, spec_of(version="2")).pins["db"].value == "i-w3"


@pytest.mark.parametrize(
    ("settings", "reason"),
    [
        ({"replicas": 2}, "2 replicas"),
        ({"mode": {"ReplicatedJob": {}}}, "job"),
        ({"RestartPolicy": {"Condition": "none"}}, "restart condition"),
        ({"labels": {"quorate.scale.max": "2"}}, "autoscaled"),
        ({"mounts": [{"Type": "volume", "Target": "/data"}]}, "anonymous"),
    ],
)
def test_deploy_names_a_service_that_cannot_be_pinned_and_the_reason(settings, reason):
    found = plan(PinnedSwarm(), spec_of(**settings))
    (warning,) = [finding.message for finding in found.findings]
    assert warning.startswith("db cannot be pinned") and reason in warning and not found.pins


def test_deploy_does_not_warn_about_services_that_need_no_pin():
    replicated = spec_of("c", replicas=3, labels={"quorate.volumes.replicated": "true"})
    found = plan(PinnedSwarm(), spec_of("a", mounts=[]), spec_of("b", mode={"Global": {}}), replicated)
    assert (found.pins, found.findings) == ({}, [])


def test_a_completed_service_is_pinned_only_by_an_update_that_reruns_it():
    swarm, policy = PinnedSwarm(), {"Condition": "on-failure"}
    swarm.deploy(spec_of(RestartPolicy=policy), on="w1", state="complete", wanted="shutdown")
    swarm.store_copy("w1")
    assert plan(swarm, spec_of(RestartPolicy=policy)).pins == {}
    assert plan(swarm, spec_of(RestartPolicy=policy, version="2")).pins == {"db": PIN}


@pytest.mark.parametrize(
    ("change", "constraints", "code"),
    [
        ({"node": None}, [], "pin-instance-gone"),
        ({"availability": "drain"}, [], "pin-node-unavailable"),
        ({}, ["node.hostname==w2"], "pin-conflict"),
    ],
)
def test_a_service_stays_pinned_to_a_node_that_cannot_run_it_and_deploy_reports_it(change, constraints, code):
    swarm = pinned_swarm()
    swarm.change("w1", **change)
    found = plan(swarm, spec_of(Placement={"Constraints": constraints}))
    assert (found.pins, [problem.code for problem in found.findings]) == ({"db": PIN}, [code])


def test_a_pinned_service_gets_max_one_replica_per_node_unless_it_uses_start_first():
    overlapping = {**spec_of(), "UpdateConfig": {"Order": "start-first"}}
    assert with_pin(spec_of(), PIN)["TaskTemplate"]["Placement"]["MaxReplicas"] == 1
    assert "MaxReplicas" not in with_pin(overlapping, PIN)["TaskTemplate"]["Placement"]
    assert "start-first" in plan(PinnedSwarm(), overlapping).findings[0].message


@pytest.mark.parametrize("pin", [PIN, Pin("quorate.zone", "use1-az1")])
@pytest.mark.parametrize("placement", [{}, {"Constraints": [PIN.constraint, "a==b"], "MaxReplicas": 1}])
def test_revisions_store_the_users_placement_without_the_pin(pin, placement):
    swarm = PinnedSwarm()
    swarm.deploy(with_pin(spec_of(Placement=placement), pin))
    assert pin_of(swarm.listed["db"].spec) == pin
    assert StackState((swarm.listed["db"],)).specs == {"db": spec_of(Placement=placement)}


def test_revisions_store_the_replica_count_from_before_an_interrupted_deploy():
    reduced = SwarmService("s", 2, reduced_spec(SwarmService("s", 1, spec_of(replicas=3)), 1))
    assert StackState((reduced,)).specs == {"db": spec_of(replicas=3)}


def test_deploy_does_not_pin_a_service_that_it_scales_from_two_replicas_to_one():
    swarm = PinnedSwarm()
    swarm.deploy(spec_of(replicas=2), on="w1")
    swarm.all_tasks.append(replace(swarm.all_tasks[0], id="second", slot=2, node="n-w2"))
    swarm.store_copy("w1")
    swarm.store_copy("w2")
    found = plan(swarm, spec_of())
    assert (found.pins, found.findings) == ({}, [])


def test_new_services_that_are_linked_by_a_third_are_pinned_together():
    media, static = volume("media"), volume("static")
    specs = spec_of("a", mounts=[media]), spec_of("b", mounts=[static]), spec_of("c", mounts=[media, static])
    pins = plan(PinnedSwarm(), *specs).pins
    assert pins["a"] == pins["b"] == pins["c"]


def test_the_constrained_user_of_a_new_shared_volume_chooses_the_node():
    pin = Pin("quorate.instance", "i-w2")
    specs = spec_of("a"), spec_of("b", Placement={"Constraints": [pin.constraint]})
    assert plan(PinnedSwarm(), *specs).pins == {"a": pin, "b": pin}
