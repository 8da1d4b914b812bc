"""Find out who deploys, and from which commit. Neither is required, so nothing here fails."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from quorate.client.request_table import RequestTable
from quorate.deploy.deploy_lock import this_user
from quorate.deploy.revisions.store import Origin
from quorate.errors import QuorateError

_GIT_SECONDS = 10.0
_RELEASED_FILES = (":(top)", ":(top,exclude,glob)**/Pulumi.*.yaml")
"""A stack file describes the cluster, and `quorate up` edits it just before a release."""
_COMMIT = re.compile(r"[0-9a-f]{7,64}(-dirty)?")
_CI_VARIABLES = ("GITHUB_SHA", "CI_COMMIT_SHA")


def read_origin(table: RequestTable, files: Sequence[str]) -> Origin:
    """Return the caller's ARN, and the commit of the repository that contains the first file."""
    deployed_by = this_user()
    with suppress(QuorateError):
        deployed_by = table.caller()
    return Origin(deployed_by, _commit(Path(files[0]).parent) if files else "")


def _commit(directory: Path) -> str:
    candidates = [os.environ.get(name, "") for name in _CI_VARIABLES]
    with suppress(OSError, ValueError, subprocess.SubprocessError):
        head = _git(directory, "rev-parse", "HEAD")
        changes = _git(directory, "status", "--porcelain", "--untracked-files=no", "--", *_RELEASED_FILES)
        candidates.insert(0, f"{head}-dirty" if changes else head)
    return next(filter(_COMMIT.fullmatch, candidates), "")


def _git(directory: Path, *arguments: str) -> str:
    command = ["git", "-C", str(directory), "--no-optional-locks", *arguments]
    git = subprocess.run(command, capture_output=True, timeout=_GIT_SECONDS, check=True)
    return os.fsdecode(git.stdout).strip()
