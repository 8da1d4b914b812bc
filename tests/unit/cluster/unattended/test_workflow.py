"""The weekly workflow consists of ordinary commands."""

import yaml

from quorate.cli.cluster import renew, upgrade, verify
from quorate.cli.image import build, pin_versions, prune_images
from quorate.project.github.workflows import Workflow, workflow_files


def test_the_workflow_pins_builds_upgrades_renews_verifies_and_prunes_in_its_role():
    workflow = Workflow("shop", "eu-central-1", "123456789012", "requirements.txt")
    text = workflow_files(workflow)[".github/workflows/quorate-patch.yml"]
    steps = yaml.safe_load(text)["jobs"]["patch"]["steps"]
    scripts = [step.get("run", "") for step in steps]
    commands = [script for script in scripts if script.startswith("quorate")]
    parsers = [module.parser() for module in (pin_versions, build, upgrade, renew, verify, prune_images)]

    pin, built, upgraded, renewed, _, pruned = (
        parser.parse_args(command.removeprefix(parser.prog).split())
        for parser, command in zip(parsers, commands, strict=True)
    )

    assert (pin.what, built.keep_versions, upgraded.unattended, pruned.yes) == ("all", True, True, True)
    assert (renewed.check, renewed.interrupt) == (False, False)
    assert not any("continue-on-error" in step for step in steps)
    assert workflow.role_arn("patch") in text
