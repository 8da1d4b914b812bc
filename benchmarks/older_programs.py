"""Extracts the Pulumi programs and agents of earlier commits from the git history."""

from __future__ import annotations

import io
import re
import subprocess
import tarfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
IMPORTS = re.compile(r"^( *(?:from|import)) quorate\b", re.MULTILINE)


def sources_of(commit: str, folder: Path) -> Path:
    """Extract a commit's Pulumi project and product source into a folder, and return the folder."""
    folder.mkdir(parents=True, exist_ok=True)
    command = ["git", "-C", ROOT, "archive", commit, "infra", "Pulumi.yaml", "Pulumi.lab.yaml"]
    result = subprocess.run(command, capture_output=True, check=False)
    assert result.returncode == 0, f"this needs the whole history (git fetch --unshallow): {result.stderr!r}"
    with tarfile.open(fileobj=io.BytesIO(result.stdout)) as archive:
        archive.extractall(folder)
    return folder


def program_of(commit: str, folder: Path) -> Path:
    """Extract a commit's project and rename its package, so that one process can run both versions."""
    sources_of(commit, folder)
    package = f"quorate_{commit}"
    (folder / "infra/quorate").rename(folder / "infra" / package)
    for path in (folder / "infra").rglob("*.py"):
        path.write_text(IMPORTS.sub(rf"\1 {package}", path.read_text()))
    return folder
