"""Ask Git whether a checkout contains a commit."""

from __future__ import annotations

import os
import re
from pathlib import Path

from quorate.client.programs import output_of
from quorate.errors import QuorateError


def head_without(directory: Path, commit: str) -> str:
    """Return the checkout's commit if it certainly lacks `commit`, or else an empty string."""
    if not re.fullmatch("[0-9a-f]{7,64}", commit):
        return ""
    if is_ancestor(directory, commit, "HEAD"):
        return ""
    is_complete = _git(directory, "rev-parse", "--is-shallow-repository") == "false"
    if is_complete or is_ancestor(directory, "HEAD", commit):
        return _git(directory, "rev-parse", "HEAD") or ""
    return ""


def is_ancestor(directory: Path, earlier: str, later: str) -> bool:
    """Return whether the checkout's history shows that `later` contains `earlier`."""
    return _git(directory, "merge-base", "--is-ancestor", earlier, later) is not None


def _git(directory: Path, *arguments: str) -> str | None:
    """Return None if the command fails. A partial clone must not fetch a missing commit."""
    offline = {**os.environ, "GIT_ALLOW_PROTOCOL": ""}
    try:
        return output_of(["git", "-C", str(directory), *arguments], env=offline).strip()
    except QuorateError:
        return None
