"""The program beside the stack as it stands: what it refuses, and what it says when nobody can tell."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest
from pulumi.runtime.mocks import MockCallArgs

from quorate.contract.reports import Report, ReportedManager
from quorate_lab.pulumi_engine.monitor import InvokeRefused


def plan_in(stack: Any) -> str:
    """Returns the document of the plan that a run has declared."""
    item = json.loads(stack.one("aws:dynamodb/tableItem:TableItem", "rendezvous-plan").inputs["item"])
    return str(item["document"]["S"])


def report_on(plan: str, age: float = 10.0) -> str:
    """Returns what the leader of a whole cluster reported so many seconds ago."""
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
    ).to_json()


@pytest.fixture
def living(deploy: Any, answers: Any) -> Any:
    """AWS's answers about a stack that stands as the lab's configuration says."""
    stack = deploy()
    plan = plan_in(stack)
    return answers(outputs=stack.outputs, documents={"plan": plan, "report": report_on(plan)})


@pytest.mark.parametrize(
    ("keys", "words"),
    [
        ({"cluster": "another"}, "pulumi config set quorate:cluster quorate-lab"),
        ({"vpcCidr": "10.64.0.0/16"}, "must stay 10.20.0.0/16"),
        ({"overlayCidr": "10.144.0.0/12"}, "must stay 10.128.0.0/12"),
        ({"managers": 3}, "quorate:acceptExposure = false"),
        ({"zones": ["use1-az3", "use1-az5", "use1-az6"]}, "quorate:layout = ["),
        ({"acceptExposure": True}, "pulumi config rm quorate:acceptExposure"),
    ],
)
def test_what_a_living_stack_does_not_allow_is_refused_before_anything_is_declared(
    refusal: Any, living: Any, keys: dict[str, Any], words: str
) -> None:
    said, recorded = refusal(answers=living, **keys)
    assert words in said and recorded.resources == []


def test_a_renamed_stack_is_refused_with_the_line_that_keeps_its_cluster(refusal: Any, living: Any) -> None:
    said, recorded = refusal(stack="renamed", answers=living)
    assert said.startswith("quorate:cluster = quorate-renamed: must stay quorate-lab")
    assert recorded.resources == []


def test_a_renamed_stack_keeps_its_cluster_by_the_configuration(deploy: Any) -> None:
    renamed, before = deploy(stack="renamed", cluster="quorate-lab"), deploy()
    assert renamed.outputs == before.outputs


def test_a_lost_plan_is_taken_from_the_outputs(refusal: Any, living: Any, answers: Any) -> None:
    lost = answers(outputs=living._outputs)
    said, _ = refusal(answers=lost, zones=["use1-az1", "use1-az2", "use1-az3"])
    assert "no recent report" in said


def test_a_table_that_does_not_answer_ends_the_program(refusal: Any, living: Any) -> None:
    class Silent(type(living)):  # type: ignore[misc]
        def call(self, args: MockCallArgs) -> Any:
            if "getTableItem" in args.token:
                raise InvokeRefused("dial tcp: could not connect")
            return super().call(args)

    said, recorded = refusal(answers=Silent(outputs=living._outputs))
    assert "could not read the plan in the table quorate-lab" in said
    assert "nothing was changed" in said and recorded.resources == []


def test_the_slot_guard_follows_the_deployed_plan(deploy, refusal, answers):
    stack = deploy(managersSchedulable=True)
    plan = plan_in(stack)
    living = answers(outputs=stack.outputs, documents={"plan": plan, "report": report_on(plan)})
    said, recorded = refusal(answers=living, managers=3, acceptExposure=True, protect=True)
    assert "while protect is true" in said and "local volumes" in said and recorded.resources == []
