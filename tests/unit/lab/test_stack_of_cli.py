"""A stack that the Pulumi CLI has laid out is its own: the lab's engine leaves it alone, and says so."""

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


def test_a_stack_with_resources_of_the_cli_is_refused_with_its_owner(tmp_path: Path) -> None:
    checkpoint(tmp_path, {"type": "pulumi:pulumi:Stack", "custom": False}, {"type": "vpc", "custom": True})
    with pytest.raises(Refused, match="provisioned with the Pulumi CLI"):
        refuse_stack_of_cli(tmp_path)


def test_an_empty_stack_of_the_cli_is_no_obstacle(tmp_path: Path) -> None:
    refuse_stack_of_cli(tmp_path)
    checkpoint(tmp_path, {"type": "pulumi:pulumi:Stack", "custom": False})
    refuse_stack_of_cli(tmp_path)
