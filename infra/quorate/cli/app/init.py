"""The application's part of `quorate init`, which is all that `--cluster` runs."""

from __future__ import annotations

import argparse
import shlex
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from quorate.app.application import OVERLAY_FILE
from quorate.app.init.decisions import Target
from quorate.app.init.file import Overlay, plan_overlay, selection_warning
from quorate.app.init.selection import Selection, select_files
from quorate.app.init.target import read_target
from quorate.app.init.volumes import Pin
from quorate.app.init.warnings import pin_question
from quorate.app.prepare.overlay_review import overlay_warnings
from quorate.cli.command import complain, printable
from quorate.cli.confirmation import can_ask, is_confirmed
from quorate.cli.json_output import print_json
from quorate.client.find_cluster import find_target
from quorate.client.request_table import RequestTable
from quorate.project.init.files import write_files


def run_for_cluster(arguments: argparse.Namespace) -> int:
    """Write compose.quorate.yaml for an existing cluster."""
    root = arguments.directory.resolve()
    selection = selected_files(arguments)
    target = read_target(RequestTable(*find_target(arguments.cluster, arguments.region)))
    overlay = prepare_overlay(
        root,
        target,
        arguments.name,
        ask=not (arguments.json or arguments.check),
        selection=selection,
        public=arguments.public,
        also_public=arguments.also_public,
    )
    warnings = list(
        filter(None, [selection_warning(overlay, check=arguments.check), *overlay_warnings(overlay)])
    )
    if not (arguments.check or overlay.exists):
        write_files(root, overlay.new_files)
    for warning in warnings:
        complain("quorate init", f"warning: {warning}")
    enter = [] if root == Path.cwd() else [f"cd {shlex.quote(str(arguments.directory))}"]
    commands = [*enter, "quorate deploy"]
    if arguments.json:
        result = {
            "check": arguments.check,
            "directory": str(root),
            "cluster": target.cluster,
            "region": target.region,
            "created": list(overlay.new_files),
            "kept": [OVERLAY_FILE] if overlay.exists else [],
            "application": overlay.to_json(),
            "next": commands,
            "warnings": warnings,
        }
        print_json(result)
        return 0
    action = "Kept existing" if overlay.exists else "Would create" if arguments.check else "Created"
    lines = [*overlay.summary, "", f"{action} {', '.join(overlay.new_files) or OVERLAY_FILE}", ""]
    lines += overlay.text.splitlines() if arguments.check else ["Next:", *(f"  {line}" for line in commands)]
    print("\n".join(map(printable, lines)))
    return 0


def prepare_overlay(
    root: Path,
    target: Target,
    name: str | None = None,
    *,
    ask: bool = True,
    selection: Selection | None = None,
    public: tuple[str, int] | None = None,
    also_public: Mapping[str, int] | None = None,
) -> Overlay:
    """Return the file without writing it. On a terminal, ask about the route, pinned volumes and Redis."""
    if ask and can_ask():
        return plan_overlay(
            root,
            target,
            name,
            _ask_for_public,
            selection=selection,
            public=public,
            also_public=also_public,
            choose_remedy=_ask_for_remedy,
            choose_empty=_ask_to_restart_empty,
        )
    return plan_overlay(
        root, target, name, lambda _ports: None, selection=selection, public=public, also_public=also_public
    )


def selected_files(arguments: argparse.Namespace) -> Selection:
    """Return the Compose files for these options. On a terminal, ask if that is unclear."""
    is_interactive = can_ask() and not (arguments.json or arguments.check)
    choose = _ask_for_files if is_interactive else lambda _choices: None
    return select_files(arguments.directory.resolve(), arguments.file or (), arguments.public, choose)


def _ask_for_files(choices: Sequence[Sequence[str]]) -> Sequence[str] | None:
    numbered = {str(number): names for number, names in enumerate(choices, 1)}
    print("Which Compose files describe production?", file=sys.stderr)
    for number, names in numbered.items():
        print(printable(f"  {number}  {', overridden by '.join(names)}"), file=sys.stderr)
    while True:
        print("Type a number: ", end="", file=sys.stderr, flush=True)
        if not (answer := sys.stdin.readline()) or answer.strip() in numbered:
            return numbered.get(answer.strip())


def _ask_for_public(ports: Mapping[str, int]) -> str | None:
    choices = ", ".join(f"{name} (port {port})" for name, port in ports.items())
    while True:
        print(f"These services could be public on the internet: {choices}", file=sys.stderr)
        print("Type one name, or press Enter for none: ", end="", file=sys.stderr, flush=True)
        if not (answer := sys.stdin.readline().strip()) or answer in ports:
            return answer or None


def _ask_for_remedy(pin: Pin) -> bool:
    question = "\n".join(map(printable, pin_question(pin).splitlines()))
    return is_confirmed(question)


def _ask_to_restart_empty(name: str) -> bool:
    return is_confirmed(
        f"{name} keeps its data in one zone, and is down while that zone is.\n"
        "Without its volume it can run in any zone, but every restart empties its queues and sessions.\n"
        f"Let {name} restart empty?"
    )
