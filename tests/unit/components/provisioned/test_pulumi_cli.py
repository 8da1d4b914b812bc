"""The program under the Pulumi CLI: changes, failures, interrupted updates and the guide's commands."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path
from time import sleep
from typing import Any

import pytest

from quorate_lab.cloud import Cloud
from quorate_lab.cloud.faults import Fault

from ....provisioning.running_cluster import RunningCluster, delete_hooks
from ....pulumi_cli.command import PulumiCli

pytestmark = [
    pytest.mark.part("components"),
    pytest.mark.timeout(1800),  # each of its commands takes seconds, on a busy machine half a minute
]

ROOT = Path(__file__).parents[4]
RESOURCES = 106
"""The number of resources that the program creates with the lab's configuration."""


def test_pulumi_up_after_refreshing_a_running_cluster_changes_nothing(
    cli: Callable[[Path], PulumiCli], boto: Callable[[str], Any]
) -> None:
    pulumi = cli(ROOT)
    pulumi.up()
    nodes = RunningCluster(boto)
    try:
        for time in (1, 2):
            nodes.write(time)
            pulumi("refresh", "--stack", "lab", "--yes", "--skip-preview")
            pulumi("up", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")
    finally:
        nodes.end()


@pytest.mark.parametrize("share", [tenth / 10 for tenth in range(10)])
def test_a_stack_can_be_repaired_updated_and_destroyed_after_pulumi_up_is_killed(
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
    RunningCluster(boto).end()
    pulumi("destroy", "--stack", "lab", "--yes", "--skip-preview")
    pulumi.delete_retained_data()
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


def test_changing_ten_common_stack_settings_replaces_no_resource_and_leaves_no_drift(
    cli: Callable[[Path], PulumiCli], boto: Callable[[str], Any], inventory: Callable[[], dict[str, int]]
) -> None:
    """The stack can still be destroyed afterwards."""
    pulumi = cli(ROOT)
    pulumi.up()
    nodes = RunningCluster(boto)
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
    pulumi.delete_retained_data()
    assert inventory() == {}


def test_pulumi_up_reports_an_invalid_setting_in_one_line_and_creates_nothing(
    cli: Callable[[Path], PulumiCli], inventory: Callable[[], dict[str, int]]
) -> None:
    pulumi = cli(ROOT)
    pulumi("config", "set", "--stack", "lab", "managers", "4")
    output = pulumi.fails("up", "--stack", "lab", "--yes", "--skip-preview")
    assert "quorate:managers = 4: must be odd" in output
    assert "Traceback" not in output and "unhandled" not in output
    assert inventory() == {}


def test_pulumi_up_names_a_failed_resource_without_a_traceback_and_can_be_resumed(
    cli: Callable[[Path], PulumiCli], cloud: Cloud
) -> None:
    """Pulumi interrupts the program, which still declares resources at that moment."""
    pulumi = cli(ROOT)
    cloud.faults.add(Fault(kind="error", action="ec2:CreateSubnet", times=1))
    output = pulumi.fails("up", "--stack", "lab", "--yes", "--skip-preview")
    assert "ec2 create-subnet" in output
    assert "Traceback" not in output and "unhandled" not in output
    pulumi.up()


def test_a_concurrent_pulumi_up_is_refused_and_the_first_one_succeeds(
    cli: Callable[[Path], PulumiCli],
) -> None:
    pulumi = cli(ROOT)
    with pulumi.running_up() as first:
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
    RunningCluster(boto).write(1)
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
    sections = (ROOT / "docs/clusters/pulumi.md").read_text().split("\n## ")
    # tests/package follows that section, in a project of its own.
    guide = "".join(section for section in sections if not section.startswith("Use Cluster in your own"))
    blocks = re.findall(r"```sh\n(.*?)```", guide, re.DOTALL)
    assert len(blocks) == 6
    for commands in blocks:
        delete_hooks(boto)  # no node exists to complete them
        pulumi.run(commands)
    pulumi.delete_retained_data()
    assert inventory() == {}
