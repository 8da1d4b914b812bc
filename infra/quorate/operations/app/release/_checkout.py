"""Ask Git whether a checkout contains a commit."""

from __future__ import annotations

import os
import re
from pathlib import Path

from quorate.errors import QuorateError
from quorate.operations.programs import output_of


def head_without(directory: Path, commit: str) -> str:
    """Return the checkout's commit if it certainly lacks `commit`, or else an empty string."""
    if not re.fullmatch("[0-9a-f]{7,64}", commit):
        return ""
    if _git(directory, "merge-base", "--is-ancestor", commit, "HEAD") is not None:
        return ""
    is_complete = _git(directory, "rev-parse", "--is-shallow-repository") == "false"
    if is_complete or _git(directory, "merge-base", "--is-ancestor", "HEAD", commit) is not None:
        return _git(directory, "rev-parse", "HEAD") or ""
    return ""


def _git(directory: Path, *arguments: str) -> str | None:
    """Return None if the command fails. A partial clone must not fetch a missing commit."""
    offline = {**os.environ, "GIT_ALLOW_PROTOCOL": ""}
    try:
        return output_of(["git", "-C", str(directory), *arguments], env=offline).strip()
    except QuorateError:
        return None
