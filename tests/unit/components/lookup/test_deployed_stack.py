"""The program compares the configuration with the deployed stack, and refuses unsafe or unknown changes."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest
from pulumi.runtime.mocks import MockCallArgs

from quorate import __version__
from quorate.contract.reports import Report, ReportedManager
from quorate_lab.pulumi_engine.monitor import InvokeRefused

from ..conftest import changed, run


def plan_in(stack: Any) -> str:
    """Returns the document of the plan that a run has declared."""
    item = json.loads(stack.one("aws:dynamodb/tableItem:TableItem", "rendezvous-plan").inputs["item"])
    return str(item["document"]["S"])


def report_on(plan: str, age: float = 10.0) -> str:
    """Return the report that the leader of a healthy cluster wrote `age` seconds ago."""
    slots = json.loads(plan)["slots"]
    managers = tuple(ReportedManager(slot["name"], slot["name"], slot["zone"], True) for slot in slots)
    return Report(
        at=time.time() - age,
        cluster_id="c",
        leader="ip-10-0-0-1",
        epoch=1,
        reader=1,
        survive="zone",
        managers=managers,
        agent=__version__,
    ).to_json()


@pytest.fixture
def deployed(deploy: Any, answers: Any) -> Any:
    """Mock AWS responses for a stack that is deployed with the lab's configuration."""
    stack = deploy()
    plan = plan_in(stack)
    return answers(outputs=stack.outputs, documents={"plan": plan, "report": report_on(plan)})


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({"cluster": "another"}, "pulumi config set quorate:cluster quorate-lab"),
        ({"vpcCidr": "10.64.0.0/16"}, "must stay 10.20.0.0/16"),
        ({"overlayCidr": "10.144.0.0/12"}, "must stay 10.128.0.0/12"),
        ({"managers": 3}, "quorate:acceptExposure = false"),
        ({"zones": ["use1-az3", "use1-az5", "use1-az6"]}, "quorate:layout = ["),
        ({"acceptExposure": True}, "pulumi config rm quorate:acceptExposure"),
    ],
)
def test_an_unsafe_change_to_a_deployed_stack_is_refused_before_declaring_resources(
    refusal: Any, deployed: Any, keys: dict[str, Any], expected: str
) -> None:
    message, recorded = refusal(answers=deployed, **keys)
    assert expected in message and recorded.resources == []


def test_a_refusal_names_an_unreachable_voter_that_has_no_slot(refusal, deployed):
    report = json.loads(deployed._documents["report"])
    report["managers"].append({"name": "late", "slot": "", "zone": "", "reachable": False})
    deployed._documents["report"] = json.dumps(report)
    message, _ = refusal(answers=deployed, managers=1, survive="none")
    assert "with late unreachable" in message


def test_a_renamed_stack_is_refused_with_the_command_that_keeps_its_cluster(
    refusal: Any, deployed: Any
) -> None:
    message, recorded = refusal(stack="renamed", answers=deployed)
    assert message.startswith("quorate:cluster = quorate-renamed: must stay quorate-lab")
    assert recorded.resources == []


def test_a_renamed_stack_keeps_its_cluster_if_the_cluster_name_is_configured(deploy: Any) -> None:
    renamed, before = deploy(stack="renamed", cluster="quorate-lab"), deploy()
    assert renamed.outputs == before.outputs


def test_without_a_plan_in_the_table_a_zone_change_is_checked_against_stack_outputs(
    refusal: Any, deployed: Any, answers: Any
) -> None:
    lost = answers(outputs=deployed._outputs)
    message, _ = refusal(answers=lost, zones=["use1-az1", "use1-az2", "use1-az3"])
    assert "no recent report" in message


def unreadable_state(deployed, failures):
    """Fail as a file backend does while the engine writes the stack's checkpoint."""
    errors = [InvokeRefused("failed to load checkpoint: EOF")] * failures

    class Writing(type(deployed)):
        def call(self, args):
            if "readStackOutputs" in args.token and errors:
                raise errors.pop()
            return super().call(args)

    return Writing(outputs=deployed._outputs, documents=deployed._documents)


def test_pulumi_up_reads_the_stack_outputs_again_if_the_engine_was_writing_them(deployed, refusal):
    message, _ = refusal(answers=unreadable_state(deployed, failures=2), cluster="renamed")
    assert "must stay quorate-lab" in message


def test_stack_outputs_that_stay_unreadable_stop_pulumi_up_before_any_change(deployed, refusal):
    message, recorded = refusal(answers=unreadable_state(deployed, failures=100))
    assert "could not read the stack outputs" in message and "failed to load checkpoint" in message
    assert recorded.resources == []


def test_an_unreadable_table_stops_pulumi_up_before_any_change(refusal: Any, deployed: Any) -> None:
    class Silent(type(deployed)):  # type: ignore[misc]
        def call(self, args: MockCallArgs) -> Any:
            if "getTableItem" in args.token:
                raise InvokeRefused("dial tcp: could not connect")
            return super().call(args)

    message, recorded = refusal(answers=Silent(outputs=deployed._outputs))
    assert "could not read the plan in the table quorate-lab" in message
    assert "nothing was changed" in message and recorded.resources == []


def test_a_protected_stack_refuses_to_remove_a_manager_deployed_to_run_tasks(deploy, refusal, answers):
    stack = deploy(managersSchedulable=True)
    plan = plan_in(stack)
    deployed = answers(outputs=stack.outputs, documents={"plan": plan, "report": report_on(plan)})
    message, recorded = refusal(answers=deployed, managers=3, acceptExposure=True, protect=True)
    assert "while protect is true" in message and "local volumes" in message and recorded.resources == []


def test_the_pulumi_preview_warns_if_an_older_swarms_ingress_network_is_too_small(deployed, monkeypatch):
    warnings = []
    monkeypatch.setattr("pulumi.log.warn", warnings.append)
    pool = {"name": "general", "min": 0, "max": 300, "instanceTypes": ["t3.small"]}
    _, error = run(changed(workers=[pool]), answers=deployed)
    assert error is None
    assert sum("the ingress network has addresses for 253" in warning for warning in warnings) == 1
