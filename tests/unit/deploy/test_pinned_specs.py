"""The specs and problems of a prepared deployment include its pins."""

import pytest

from quorate.deploy.check.prepare import check_plan
from quorate.deploy.plan.planner import StackPlan
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import StackSpecs
from quorate.swarm.state.pins import pin_of, with_respelled_pin
from quorate.swarm.state.stacks import StackState

from ..agent.steward.pins.pinned_swarm import PinnedSwarm, pinned_swarm, spec_of
from .pin_plans import PIN, plan


def prepared(swarm, spec):
    live = {name: {"ID": name, "Spec": service.spec} for name, service in swarm.listed.items()}
    swarm.objects, swarm.invalid_services = lambda _kind: dict(live), lambda _specs: ()
    swarm.count_addresses = tuple
    before = StackState(tuple(swarm.listed.values()))
    pins = plan(swarm, spec)
    stack_plan = StackPlan(
        specs=StackSpecs(pins.constrain({"db": spec}, before)),
        existing={"network": {}, "config": {}, "secret": {}},
        before=before,
        current={},
        changes=(),
        pins=pins,
        findings=pins.findings,
    )
    return check_plan(DeployRequest(stack="shop", files=None, ask=lambda call: call(swarm)), stack_plan)


def test_deploy_writes_a_services_pin_in_the_same_update_as_its_spec():
    found = prepared(pinned_swarm(), spec_of(version="2"))
    assert (pin_of(found.specs.services["db"]), found.preview.pins) == (PIN, {"db": "i-w1"})


def test_deploy_reports_a_terminated_home_as_a_pinned_services_only_problem():
    swarm = pinned_swarm()
    swarm.terminate("w1")
    swarm.start("")
    findings = prepared(swarm, spec_of()).preview.findings
    assert [finding.code for finding in findings if finding.forceable] == ["pin-instance-gone"]


def test_deploy_keeps_the_stewards_spelling_of_an_unchanged_pin_constraint():
    """With renewed registry credentials, any difference in the placement restarts the task."""
    swarm = pinned_swarm()
    swarm.deploy(with_respelled_pin(swarm.listed["db"].spec, PIN), on="w1")
    assert prepared(swarm, spec_of()).specs.services["db"] == swarm.listed["db"].spec


@pytest.mark.parametrize("labels", [{}, {"quorate.volumes.replicated": "true"}])
def test_volumes_of_a_stopped_multi_replica_service_are_not_reported_as_stale(labels):
    swarm = PinnedSwarm()
    swarm.deploy(spec_of(replicas=0, labels=labels))
    for worker in ("w1", "w2", "w3"):
        swarm.store_copy(worker)
    found = plan(swarm, spec_of(replicas=0, labels=labels))
    assert (found.pins, found.findings) == ({}, [])
