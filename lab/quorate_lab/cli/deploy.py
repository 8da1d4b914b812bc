"""`quorate lab deploy`: run the Pulumi program against the local cloud."""

from __future__ import annotations

import argparse
import json
from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.command import Parser
from quorate.errors import QuorateError, UsageError
from quorate.plurals import counted
from quorate_lab.cli.options import add_config, lab_parser, overrides
from quorate_lab.lab import Lab
from quorate_lab.progress_listener import ProgressListener, SilentListener

if TYPE_CHECKING:
    from quorate_lab.pulumi_engine import ResourceChange

    Planner = Callable[[ProgressListener], list[ResourceChange]]

DESCRIPTION = """\
Run the Pulumi program against the local cloud.

To deploy a compose file, use `quorate cluster deploy`."""
EXAMPLES = """\
quorate lab deploy --check
quorate lab deploy --destroy --check
quorate lab deploy --config managers=3 --config acceptExposure=true"""
_LONGEST_OUTPUT = 1000
_CLUSTER = "quorate:components:Cluster"


def parser() -> Parser:
    command = lab_parser("deploy", DESCRIPTION, EXAMPLES)
    add_config(command)
    command.add_argument(
        "--check",
        "--preview",
        dest="preview",
        action="store_true",
        help="Show the changes without applying them",
    )
    command.add_argument("--refresh", action="store_true", help="Refresh the state from the cloud first")
    command.add_argument("--destroy", action="store_true", help="Delete all of the program's resources")
    command.add_argument(
        "--outputs", action="store_true", help="Also print long outputs, such as IAM policies"
    )
    command.add_argument(
        "--json", action="store_true", help="With --check, print JSON as `pulumi preview` does"
    )
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return deploy(Lab(arguments.directory), arguments)


def deploy(lab: Lab, arguments: argparse.Namespace) -> int:
    from quorate.cli.progress import Steps

    config = overrides(arguments.config)
    plan = partial(lab.preview, config, destroy=arguments.destroy, refresh=arguments.refresh)
    if getattr(arguments, "json", False):
        if not arguments.preview:
            raise UsageError("--json applies only to --check")
        print(json.dumps(_preview_document(lab, plan)))
        return 0
    if arguments.preview:
        return preview(plan)
    with Steps() as steps:
        if arguments.refresh:
            for change in lab.refresh():
                steps.note(f"drift detected: {change.type} {change.name}: {change.action}")
        if arguments.destroy:
            lab.destroy(steps)
            return 0
        outputs = lab.deploy(config, steps)
    for name, value in outputs.items():
        text = value if isinstance(value, str) else json.dumps(value)
        if len(text) > _LONGEST_OUTPUT and not getattr(arguments, "outputs", False):
            text = f"({len(text):,} characters; show them with --outputs)"
        print(f"{name}: {text}")
    return 0


def preview(plan: Planner) -> int:
    from quorate.cli.progress import Steps

    with Steps() as steps:
        changes = [change for change in plan(steps) if change.custom and change.action != "same"]
    for change in changes:
        properties = f" ({', '.join(change.properties)})" if change.properties else ""
        print(f"{change.action:<9}{change.type}  {change.name}{properties}")
    print(f"{counted(len(changes), 'change')} planned; none were applied" if changes else "no changes")
    return 0


class _Notes(SilentListener):
    def __init__(self) -> None:
        self.diagnostics: list[dict[str, str]] = []

    def note(self, line: str) -> None:
        self.diagnostics.append({"severity": "warning", "message": line})


def _preview_document(lab: Lab, plan: Planner) -> dict[str, object]:
    from quorate_lab.project import STACK, require_project
    from quorate_lab.pulumi_engine.project import Project
    from quorate_lab.pulumi_engine.state import load

    notes = _Notes()
    try:
        changes = plan(notes)
    except QuorateError:
        print(json.dumps({"schema": 1, "steps": [], "diagnostics": notes.diagnostics}))
        raise
    state = load(lab.directory / "state.json", Project.read(require_project(lab.project)).name, STACK)
    old = {
        entry.urn: {"type": entry.type, "id": entry.id, "retainOnDelete": entry.retain}
        for entry in state.resources
    }
    return {
        "schema": 1,
        "steps": [
            {
                "op": change.action,
                "urn": change.urn,
                "oldState": old.get(change.urn),
                "newState": None if change.action == "delete" else {"urn": change.urn, "type": change.type},
            }
            for change in changes
            if change.custom or change.type == _CLUSTER
        ],
        "diagnostics": notes.diagnostics,
    }
