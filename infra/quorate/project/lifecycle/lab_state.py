"""Read the state of a project's lab, in the format of `pulumi stack export`."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from quorate.client.stack_state import CREATING
from quorate.errors import Unknown
from quorate.project.lifecycle.pulumi_stack import StackState
from quorate.pulumi_project import Stack


def lab_state_file(stack: Stack) -> Path:
    return stack.file.parent / ".lab/state.json"


def lab_state(stack: Stack) -> StackState:
    """Raise Unknown if the file exists, but cannot be read."""
    file = lab_state_file(stack)
    try:
        document = json.loads(file.read_bytes())
        deployment = {
            "resources": [_resource(entry) for entry in document["resources"]],
            "pending_operations": [
                {"type": CREATING, "resource": _resource(entry["resource"])} for entry in document["intents"]
            ],
        }
    except FileNotFoundError:
        deployment = {}
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise Unknown(f"cannot read {file} ({error!r:.100}). `quorate lab down` deletes the lab") from error
    return StackState({"deployment": deployment})


def _resource(entry: dict[str, Any]) -> dict[str, Any]:
    return entry | {"retainOnDelete": entry["retain"]}
