"""Compares the Pulumi CLI with the lab's in-process engine: plans, resources and outputs."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from time import sleep
from typing import Any

import pytest

from quorate_lab.cloud import Cloud
from quorate_lab.cloud.faults import Fault
from quorate_lab.pulumi_engine import Run

from ....pulumi_cli.command import PulumiCli
from .living_cluster import LivingCluster, delete_hooks

pytestmark = [
    pytest.mark.part("pulumi-cli"),
    pytest.mark.timeout(1800),  # each of its commands takes seconds, on a busy machine half a minute
]

ROOT = Path(__file__).parents[4]
PROGRAMS = Path(__file__).parent / "programs"
RESOURCES = 97
"""The number of resources that the program creates with the lab's configuration."""


@pytest.fixture
def cli(tmp_path: Path, cloud: Cloud, boto: Callable[[str], Any]) -> Iterator[Callable[[Path], PulumiCli]]:
    """Returns the CLI for a copy of a project. Its stack is destroyed at the end."""
    opened: list[PulumiCli] = []

    def open_(source: Path) -> PulumiCli:
        opened.append(PulumiCli(source, tmp_path / "project", cloud.endpoint, cloud.nonce))
        return opened[-1]

    yield open_
    cloud.faults.clear()
    delete_hooks(boto)
    for pulumi in opened:
        pulumi("destroy", "--stack", "lab", "--yes", "--skip-preview")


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


def test_cli_and_lab_engine_plan_create_and_export_the_same_resources(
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


def test_cli_and_lab_engine_replace_the_same_resources(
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


def test_cli_and_lab_engine_plan_the_same_cluster(
    cli: Callable[[Path], PulumiCli], cloud: Cloud, tmp_path: Path
) -> None:
    run = Run(ROOT, "lab", state_path=tmp_path / "ours.json", endpoint=cloud.endpoint, nonce=cloud.nonce)
    run.preview()
    assert cli(ROOT).plan() == plan_of(run)


def test_pulumi_up_after_refreshing_a_running_cluster_changes_nothing(
    cli: Callable[[Path], PulumiCli], boto: Callable[[str], Any]
) -> None:
    pulumi = cli(ROOT)
    pulumi.up()
    nodes = LivingCluster(boto)
    try:
        for time in (1, 2):
            nodes.write(time)
            pulumi("refresh", "--stack", "lab", "--yes", "--skip-preview")
            pulumi("up", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")
    finally:
        nodes.end()


def test_another_labs_nonce_stops_the_cli_before_anything_is_created(
    cli: Callable[[Path], PulumiCli], inventory: Callable[[], dict[str, int]]
) -> None:
    output = cli(PROGRAMS / "small").fails(
        "up", "--stack", "lab", "--yes", "--skip-preview", QUORATE_LAB_NONCE="another"
    )
    assert "nonce is not this lab's" in output
    # Pulumi's SDK may add a traceback of its own, as the CLI cancels the program; none is of the provider.
    assert "quorate_lab/" not in output
    assert inventory() == {}


def test_the_next_cli_run_completes_a_partly_created_resource(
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


@pytest.mark.parametrize("share", [tenth / 10 for tenth in range(10)])
def test_a_stack_can_be_adopted_updated_and_destroyed_after_up_is_killed(
    cli: Callable[[Path], PulumiCli],
    boto: Callable[[str], Any],
    inventory: Callable[[], dict[str, int]],
    share: float,
) -> None:
    """Kill `up` once `share` of the resources exist, while other creates are still pending."""
    pulumi = cli(ROOT)
    pulumi.kill_up_after(1 + int(share * RESOURCES))
    assert pulumi.adopt()
    pulumi.up()
    pulumi("up", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")
    LivingCluster(boto).end()
    pulumi("destroy", "--stack", "lab", "--yes", "--skip-preview")
    assert inventory() == {}


CHANGES: dict[str, Any] = {
    "managersSchedulable": True,
    "managerInstanceType": "t3.medium",
    "managerPlacementGroup": True,
    "disk.gib": 50,
    "image": "ami-0900d0900d0900d09",
    "drainSeconds": 600,
    "tags.owner": "platform",
    "workers[0].zones[0]": "use1-az1",
    "egress": "endpoints",
    "zones[2]": "use1-az5",
}
"""Changes that a deployed stack accepts, by configuration path. They are applied cumulatively."""


def test_changing_each_key_replaces_nothing_and_a_refresh_finds_no_drift(
    cli: Callable[[Path], PulumiCli], boto: Callable[[str], Any], inventory: Callable[[], dict[str, int]]
) -> None:
    """The stack can still be destroyed afterwards."""
    pulumi = cli(ROOT)
    pulumi.up()
    nodes = LivingCluster(boto)
    nodes.write(1)
    # No node exists to report, so it is unknown whether a manager can be removed safely.
    pulumi("config", "set", "--stack", "lab", "acceptExposure", "true")
    for key, value in CHANGES.items():
        if key == "zones[2]":
            pulumi("refresh", "--stack", "lab", "--yes", "--skip-preview")
            pulumi("up", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")
            # No node exists to complete the termination hooks in the removed zone.
            nodes.end()
            nodes.leave_removed_zones()
        pulumi("config", "set", "--stack", "lab", "--path", f"quorate:{key}", str(value).lower())
        output = pulumi("up", "--stack", "lab", "--yes", "--skip-preview")
        assert re.search(r"\d+ (created|updated|deleted)", output), key
        assert "replaced" not in output, key
    pulumi("up", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")
    nodes.end()
    pulumi("destroy", "--stack", "lab", "--yes", "--skip-preview")
    assert inventory() == {}


def test_refusals_are_one_line_without_a_traceback_and_create_nothing(
    cli: Callable[[Path], PulumiCli], inventory: Callable[[], dict[str, int]]
) -> None:
    pulumi = cli(ROOT)
    pulumi("config", "set", "--stack", "lab", "managers", "4")
    output = pulumi.fails("up", "--stack", "lab", "--yes", "--skip-preview")
    assert "quorate:managers = 4: must be odd" in output
    assert "Traceback" not in output and "unhandled" not in output
    assert inventory() == {}


def test_a_failed_resource_is_named_without_a_traceback_and_up_resumes(
    cli: Callable[[Path], PulumiCli], cloud: Cloud
) -> None:
    """Pulumi interrupts the program, which still declares resources at that moment."""
    pulumi = cli(ROOT)
    cloud.faults.add(Fault(kind="error", action="ec2:CreateSubnet", times=1))
    output = pulumi.fails("up", "--stack", "lab", "--yes", "--skip-preview")
    assert "ec2 create-subnet" in output
    assert "Traceback" not in output and "unhandled" not in output
    pulumi.up()


def test_a_concurrent_up_is_refused_and_the_first_one_succeeds(cli: Callable[[Path], PulumiCli]) -> None:
    pulumi = cli(ROOT)
    with pulumi.begun_up() as first:
        while not list(pulumi.directory.glob(".pulumi/locks/**/*.json")):
            assert first.poll() is None
            sleep(0.05)
        assert "the stack is currently locked" in pulumi.fails(
            "up", "--stack", "lab", "--yes", "--skip-preview"
        )
    assert first.returncode == 0


def test_a_renamed_stack_has_no_changes_once_its_cluster_name_is_set(
    cli: Callable[[Path], PulumiCli], boto: Callable[[str], Any]
) -> None:
    pulumi = cli(ROOT)
    pulumi.up()
    LivingCluster(boto).write(1)
    pulumi("stack", "rename", "--stack", "lab", "other")
    refused = pulumi.fails("preview", "--stack", "other")
    (command,) = re.findall(r"`(pulumi config set quorate:cluster [^`]+)`", refused.split("Diagnostics")[1])
    pulumi.run(f"{command} --stack other")
    pulumi("preview", "--stack", "other", "--expect-no-changes")
    pulumi("stack", "rename", "--stack", "other", "lab")


def test_every_command_in_the_pulumi_guide_works_as_documented(
    cli: Callable[[Path], PulumiCli], boto: Callable[[str], Any], inventory: Callable[[], dict[str, int]]
) -> None:
    """The commands run in the guide's order, on the lab's stack."""
    pulumi = cli(ROOT)
    written = (pulumi.directory / "Pulumi.lab.yaml").read_text()
    pulumi.up()
    # Otherwise git would show the file as modified.
    assert (pulumi.directory / "Pulumi.lab.yaml").read_text() == written
    blocks = re.findall(r"```sh\n(.*?)```", (ROOT / "docs/guides/pulumi.md").read_text(), re.DOTALL)
    assert len(blocks) == 9
    for commands in blocks:
        delete_hooks(boto)  # no node exists to complete them
        pulumi.run(commands)
    assert inventory() == {}
