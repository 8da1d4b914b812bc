"""Recognize the files of an earlier `init`, whose templates may have been different."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path

import yaml

from quorate.project.init.blueprint import Blueprint
from quorate.pulumi_project import PROJECT_FOLDER
from quorate.text_files import ENCODING
from quorate.yaml_limits import LimitedLoader, read_limited

_CHOSEN_KEYS = (
    "aws:region",
    "quorate:ingress",
    "quorate:managerInstanceTypes",
    "quorate:managers",
    "quorate:monitoring",
    "quorate:survive",
    "quorate:zones",
)
"""The options of `init` decide these. If one differs, keeping the file would ignore an option."""


def kept_files(
    root: Path, blueprint: Blueprint, files: Mapping[str, str], *, needs_efs: bool
) -> dict[str, str]:
    """Return the present text of those rendered `files` that may stay as they are.

    In a project that has the same choices, all may. Otherwise a file may differ only in its comments.
    """
    folder = f"{PROJECT_FOLDER}/" if blueprint.for_application else ""
    present = {
        name: read_limited(root / name).decode(ENCODING, errors="replace")
        for name in files
        if os.path.isfile(root / name)  # noqa: PTH113 - never raises
    }
    wanted = _choices(files, folder, blueprint.stack_file, needs_efs)
    try:
        if _choices(present, folder, blueprint.stack_file, needs_efs) == wanted:
            return present
    except (yaml.YAMLError, LookupError, TypeError, AttributeError, ValueError, RecursionError):
        pass  # The files are missing, or are not a project's.
    return {name: text for name, text in present.items() if _statements(text) == _statements(files[name])}


def _choices(files: Mapping[str, str], folder: str, stack_file: str, needs_efs: bool) -> list[object]:
    project = yaml.load(files[f"{folder}Pulumi.yaml"], LimitedLoader)  # noqa: S506 - a safe loader
    config = yaml.load(files[folder + stack_file], LimitedLoader)["config"]  # noqa: S506
    for listener in config.get("quorate:ingress") or ():
        for key in ("http2", "strictChecks", "zonalShift"):
            listener.pop(key, None)  # No option decides it, and older projects lack it.
    return [
        project["name"],
        *map(config.get, _CHOSEN_KEYS),
        config.get("quorate:github", {}).get("repository"),
        {name: database["version"] for name, database in config.get("quorate:databases", {}).items()},
        needs_efs and config.get("quorate:efs"),
    ]


def _statements(text: str) -> list[str]:
    return [line for line in text.splitlines() if line.strip() and not line.lstrip().startswith("#")]
