"""The source code of earlier releases, from the git history."""

import subprocess
from pathlib import Path

REPOSITORY = Path(__file__).parents[2]


def extract_release(commit, target, tree="infra"):
    """Write a release's `tree` into `target`, and return `target`."""
    archive = subprocess.run(
        ["git", "-C", REPOSITORY, "archive", f"{commit}:{tree}"], capture_output=True, check=False
    )
    assert archive.returncode == 0, "this test needs the git history: run `git fetch --unshallow`"
    target.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-xC", target], input=archive.stdout, check=True)
    return target
