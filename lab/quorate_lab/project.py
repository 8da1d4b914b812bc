"""Find the Pulumi project that a lab runs, and the directory for the lab's state."""

from __future__ import annotations

from pathlib import Path

from quorate.errors import UsageError
from quorate.pulumi_project import project_folders
from quorate.resources import source_checkout

STACK = "lab"
STATE_DIRECTORY = ".lab"


def current_project() -> Path | None:
    """Return the lab project that encloses the working directory, or else Quorate's own checkout, if any."""
    try:
        here = Path.cwd()
    except FileNotFoundError:  # `down` must work after the project was deleted
        return source_checkout()
    return next(filter(_is_lab_project, project_folders(here)), None) or source_checkout()


def owning_project(directory: Path) -> Path | None:
    """Return the Pulumi project whose default lab state directory is this directory, if any."""
    owned = directory.name == STATE_DIRECTORY and _is_lab_project(directory.parent)
    return directory.parent if owned else None


def require_project(project: Path | None) -> Path:
    """Return the given Pulumi project directory, or raise UsageError if it is None."""
    if project is None:
        raise UsageError(
            f"not in a lab project: no Pulumi.{STACK}.yaml in this directory or its parents. "
            "Create one with `quorate init mine --lab && cd mine`, or add that file to your own project, "
            "with `aws:region: us-east-1` and your program's keys under `config`"
        )
    return project


def _is_lab_project(directory: Path) -> bool:
    try:
        return (directory / f"Pulumi.{STACK}.yaml").is_file()
    except PermissionError:
        return False
