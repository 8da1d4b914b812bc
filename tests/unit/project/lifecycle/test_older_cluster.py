"""`up` and `down` on a cluster whose agents are older than the previous release."""

import json
import time
from pathlib import Path

import pytest

from quorate.cli.lifecycle import down, up
from quorate.client.request_table import RequestTable
from quorate.contract.items import REPORT_ITEM
from quorate.contract.reports import Report
from quorate.errors import Failed, Refused
from quorate.project.lifecycle import provision, teardown


def given_cluster(operator, agent, *, protected=False):
    """The stack file of a trial has `protect: false`. Its `.venv` is missing, so `up` would install it."""
    operator.client("ssm").put_parameter(Name="/quorate/images/manager", Type="String", Value="ami-785db401")
    table = operator.create_table("shop-trial") | {"protect": protected}
    operator.set_state(table, cluster="shop-trial")
    report = Report(time.time(), "swarm", "manager-1", 1, 4, "none", agent=agent)
    RequestTable("shop-trial", "us-east-1").write(REPORT_ITEM, document=report.to_json())


def project_files():
    return {file: file.read_bytes() for file in Path().rglob("*") if file.is_file()}


@pytest.mark.parametrize("protected", [False, True])
def test_up_is_refused_before_any_file_or_resource_changes(operator, protected):
    given_cluster(operator, "0.7.0", protected=protected)
    file = Path("Pulumi.trial.yaml")
    file.write_text(file.read_text().replace("protect: false", f"protect: {str(protected).lower()}"))
    Path(".venv/bin/python").unlink()
    files, writes = project_files(), operator.writes()

    with pytest.raises(Refused, match=r"manager-1 \(0.7.0\).*f9d91d18"):
        up.run(["--yes", "--no-deploy"])

    assert project_files() == files
    assert operator.writes() == writes


@pytest.mark.parametrize(("agent", "protected"), [("0.8.0", False), ("0.7.0", True)])
def test_up_updates_the_previous_release_and_lifts_the_protection_of_any(operator, agent, protected):
    given_cluster(operator, agent, protected=protected)
    table = {"type": "aws:dynamodb/table:Table", "urn": "urn:pulumi:trial::shop::aws:dynamodb/table:Table::t"}
    step = {"op": "update", "urn": table["urn"], "oldState": table}
    Path("preview.json").write_text(json.dumps({"steps": [step]}))

    assert up.run(["--yes", "--no-deploy", "--timeout=1"]) == 0
    assert operator.pulumi_calls() == ["up"]


def test_lifting_the_protection_does_not_admit_a_release(operator, monkeypatch):
    given_cluster(operator, "0.7.0", protected=True)
    monkeypatch.setattr(provision, "check_aws", lambda *_, **__: None)
    Path("compose.quorate.yaml").write_text(
        "x-quorate: {cluster: shop-trial, stack: a, project: a, rules: 2}"
    )

    with pytest.raises(Refused, match="agent is too old"):
        up.run(["--yes"])


def test_down_removes_an_older_cluster(operator, monkeypatch):
    given_cluster(operator, "0.7.0")
    monkeypatch.setattr(teardown, "_TERMINATION_SECONDS", 0)

    with pytest.raises(Failed, match="still has its table"):  # This Pulumi deletes nothing.
        down.run(["--yes"])

    assert "destroy" in operator.pulumi_calls()
