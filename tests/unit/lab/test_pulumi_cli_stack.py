"""The lab's engine refuses to change a stack that the Pulumi CLI has provisioned."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from quorate.errors import Refused
from quorate_lab.lab import refuse_stack_of_cli


def checkpoint(folder: Path, *resources: dict[str, Any]) -> None:
    stacks = folder / ".pulumi/stacks/quorate"
    stacks.mkdir(parents=True)
    document = {"version": 3, "checkpoint": {"stack": "lab", "latest": {"resources": list(resources)}}}
    (stacks / "lab.json").write_text(json.dumps(document))


def test_the_lab_refuses_a_stack_that_the_pulumi_cli_provisioned(tmp_path: Path) -> None:
    checkpoint(tmp_path, {"type": "pulumi:pulumi:Stack", "custom": False}, {"type": "vpc", "custom": True})
    with pytest.raises(Refused, match="provisioned with the Pulumi CLI") as refusal:
        refuse_stack_of_cli(tmp_path)
    for command in ("pulumi preview", "pulumi up", "pulumi destroy", "quorate lab down"):
        assert f"`{command}`" in str(refusal.value)


def test_the_lab_accepts_an_empty_pulumi_cli_stack(tmp_path: Path) -> None:
    refuse_stack_of_cli(tmp_path)
    checkpoint(tmp_path, {"type": "pulumi:pulumi:Stack", "custom": False})
    refuse_stack_of_cli(tmp_path)
