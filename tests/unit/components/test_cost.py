"""A preview states the monthly cost, and the previous one if it changes."""

import json

import pulumi
import pytest

from quorate.components import Cluster, cost
from quorate.components.lookup import cost_notice
from quorate.contract.cost_report import REPORT_VARIABLE
from quorate.project.lifecycle.preview import parse_preview

from .conftest import Answers, run

SHOP = {"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678", "protect": False}
POOL = {"name": "web", "min": 2, "max": 6, "instance_types": ["t3.small"]}
THREE_MANAGERS, FIVE_MANAGERS = "166.25", "201.42"
"""The planner's prices of 1,1,1 and 2,2,1, and four KMS keys."""


class ScaledPool(Answers):
    """The pool has been scaled to five workers."""

    def call(self, args):
        if args.token.endswith(":getGroup") and args.args["name"] == "shop-worker-web":
            return {"desiredCapacity": 5, "availabilityZones": [], "suspendedProcesses": ["AZRebalance"]}
        return super().call(args)


def update(answers=None, *, preview=False, **keys):
    stack, error = run({}, program=lambda: Cluster("shop", **SHOP, **keys), answers=answers, preview=preview)
    assert error is None, error
    return stack


@pytest.fixture
def stated(monkeypatch):
    """Preview the cluster, and return what the program logs about its cost."""

    def preview(answers=None, **keys):
        lines = []
        monkeypatch.setattr(pulumi.log, "info", lines.append)
        update(answers, preview=True, **keys)
        (line,) = (line for line in lines if "cost" in line)
        return line

    return preview


@pytest.fixture(scope="module")
def outputs():
    return update().outputs


def test_the_preview_of_a_new_or_unchanged_cluster_states_one_cost(stated, outputs):
    assert f"cluster shop: {THREE_MANAGERS} USD, at" in stated()
    assert stated(Answers(outputs=outputs)) == stated()


def test_a_preview_with_more_managers_states_the_previous_cost(stated, outputs):
    line = stated(Answers(outputs=outputs), managers=5, accept_exposure=True)

    assert f"{FIVE_MANAGERS} USD (previously {THREE_MANAGERS})" in line


@pytest.mark.parametrize("recorded", [None, "12", {"initial": "x", "pools": {}}])
def test_a_missing_or_unreadable_record_gives_no_previous_cost(stated, outputs, recorded):
    record = outputs["quorate_cluster_shop"] | {"monthlyCost": recorded}

    assert stated(Answers(outputs={"quorate_cluster_shop": record})) == stated()


def test_scaling_a_pool_changes_the_estimate_but_not_the_stacks_outputs(stated):
    first = update(workers=[POOL]).outputs
    scaled = ScaledPool(outputs=first)

    assert stated(scaled, workers=[POOL]) == stated(workers=[POOL | {"desired": 5}])
    assert update(scaled, workers=[POOL]).outputs == first
    assert "(previously 254.17)" in stated(scaled, workers=[POOL | {"max": 3}])


def test_a_preview_names_an_instance_type_without_a_price(stated):
    line = stated(manager_instance_type="i4i.large")

    assert "at least" in line and "No price is known for: 3 x managers (i4i.large)" in line


def test_a_failure_of_the_estimate_does_not_fail_the_update(stated, monkeypatch):
    for module in (cost, cost_notice):
        monkeypatch.setattr(module, "estimate", lambda *_: 1 / 0)

    assert "cannot estimate the monthly cost of cluster shop" in stated()
    assert "monthlyCost" not in update().outputs["quorate_cluster_shop"]


def test_quorate_up_reads_the_itemized_estimate_from_the_preview(stated, outputs, monkeypatch):
    monkeypatch.setenv(REPORT_VARIABLE, "1")
    line = stated(Answers(outputs=outputs), managers=5, accept_exposure=True)

    preview = parse_preview(json.dumps({"diagnostics": [{"severity": "info", "message": f"{line}\n"}]}))

    found = preview.costs["shop"]
    assert (found["monthly"], found["previous"]) == (float(FIVE_MANAGERS), float(THREE_MANAGERS))
    assert found["items"][0] == {"name": "managers (t3.small)", "quantity": 5, "monthly": 75.92}
