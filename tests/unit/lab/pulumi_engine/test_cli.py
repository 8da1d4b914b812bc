"""Compares the Pulumi CLI with the lab's in-process engine: plans, resources and outputs."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from quorate_lab.cloud import Cloud
from quorate_lab.cloud.faults import Fault
from quorate_lab.pulumi_engine import Run

from ....pulumi_cli.command import PulumiCli

pytestmark = [
    pytest.mark.part("components"),
    pytest.mark.timeout(1800),  # each of its commands takes seconds, on a busy machine half a minute
]

ROOT = Path(__file__).parents[4]
PROGRAMS = Path(__file__).parent / "programs"


def plan_of(run: Any) -> dict[str, set[str]]:
    """Counts the changes of a run or preview of the lab's engine as the CLI does."""
    found: dict[str, set[str]] = {}
    for change in run.changes:
        if change.action.value != "same" and not change.type.startswith("pulumi:"):
            found.setdefault(change.action.value, set()).add(change.urn)
    return found


def without_ids(resources: dict[str, Any], values: Any) -> Any:
    """Replaces every generated id by the URN of its resource."""
    text = json.dumps(values, sort_keys=True)
    for urn, resource in sorted(resources.items(), key=lambda item: -len(item[1].get("id", ""))):
        if resource.get("id") and resource["id"] not in json.dumps(resource["inputs"]):
            text = text.replace(resource["id"], f"<{urn}>")
    return json.loads(text)


def stored_inputs(resource: dict[str, Any]) -> dict[str, Any]:
    """Returns the inputs that both store: the CLI also has the encrypted value of write-only ones."""
    return {
        name: value for name, value in resource["inputs"].items() if name not in ("valueWo", "__defaults")
    }


def without_instances(found: dict[str, int]) -> dict[str, int]:
    """Omit instances, which Auto Scaling launches and terminates asynchronously."""
    return {kind: count for kind, count in found.items() if kind != "instances"}


def test_the_pulumi_cli_and_the_lab_plan_create_and_export_the_same_resources(
    cli: Callable[[Path], PulumiCli], stack: Callable[[str], Any], inventory: Callable[[], dict[str, int]]
) -> None:
    ours = stack("everything")
    planned, changed = ours.run(), ours.run(everything__note="two")
    planned.preview()
    outputs = ours.run().up()
    made = {
        resource["urn"]: resource
        for resource in json.loads(ours.state.read_text())["resources"]
        if resource["custom"]
    }
    count = inventory()
    changed.preview()
    ours.destroy()

    pulumi = cli(PROGRAMS / "everything")
    assert pulumi.plan() == plan_of(planned)
    pulumi.up()

    theirs = {
        urn: resource
        for urn, resource in pulumi.resources().items()
        if not resource["type"].startswith("pulumi:")
    }
    assert set(theirs) == set(made)
    for urn, resource in theirs.items():
        assert without_ids(theirs, stored_inputs(resource)) == without_ids(made, stored_inputs(made[urn])), (
            urn
        )
        assert set(resource["outputs"]) - {"id", "valueWo"} == set(made[urn]["outputs"]) - {"id"}, urn
    assert without_ids(theirs, pulumi.outputs()) == without_ids(made, outputs)
    assert without_instances(inventory()) == without_instances(count)

    pulumi("up", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")
    pulumi("refresh", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")
    pulumi("preview", "--stack", "lab", "--expect-no-changes")
    assert "not-yet-a-token" not in pulumi("stack", "export", "--stack", "lab")

    pulumi("config", "set", "--stack", "lab", "note", "two")
    assert pulumi.plan() == plan_of(changed)


def test_the_pulumi_cli_and_the_lab_replace_the_same_resources(
    cli: Callable[[Path], PulumiCli], stack: Callable[[str], Any], inventory: Callable[[], dict[str, int]]
) -> None:
    ours = stack("small")
    ours.up()
    planned, done = ours.run(small__note="two"), ours.run(small__note="two")
    planned.preview()
    done.up()
    count = inventory()
    ours.destroy()

    pulumi = cli(PROGRAMS / "small")
    pulumi.up()
    pulumi("config", "set", "--stack", "lab", "note", "two")
    assert pulumi.plan() == plan_of(planned) == plan_of(done)
    pulumi.up()
    assert inventory() == count
    pulumi("destroy", "--stack", "lab", "--yes", "--skip-preview")
    assert inventory() == {}


def test_the_pulumi_cli_and_the_lab_preview_the_same_cluster_resources(
    cli: Callable[[Path], PulumiCli], cloud: Cloud, tmp_path: Path
) -> None:
    run = Run(ROOT, "lab", state_path=tmp_path / "ours.json", endpoint=cloud.endpoint, nonce=cloud.nonce)
    run.preview()
    assert cli(ROOT).plan() == plan_of(run)


def test_the_pulumi_cli_creates_nothing_if_pointed_at_another_labs_cloud(
    cli: Callable[[Path], PulumiCli], inventory: Callable[[], dict[str, int]]
) -> None:
    output = cli(PROGRAMS / "small").fails(
        "up", "--stack", "lab", "--yes", "--skip-preview", QUORATE_LAB_NONCE="another"
    )
    assert "nonce is not this lab's" in output
    # Pulumi's SDK may add a traceback of its own, as the CLI cancels the program; none is of the provider.
    assert "quorate_lab/" not in output
    assert inventory() == {}


def test_the_next_pulumi_cli_run_completes_a_partly_created_resource(
    cli: Callable[[Path], PulumiCli], cloud: Cloud, inventory: Callable[[], dict[str, int]]
) -> None:
    pulumi = cli(PROGRAMS / "small")
    cloud.faults.add(Fault(kind="error", action="ec2:AttachInternetGateway", times=1))
    output = pulumi.fails("up", "--stack", "lab", "--yes", "--skip-preview")
    assert "attach-internet-gateway" in output
    assert inventory().get("attachments") is None

    pulumi.up()
    found = inventory()
    assert (found["internet gateways"], found["attachments"]) == (1, 1)
