"""Programs and agents of older commits, out of the repository's history."""

from __future__ import annotations

import io
import re
import subprocess
import tarfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
IMPORTS = re.compile(r"^( *(?:from|import)) quorate\b", re.MULTILINE)


def sources_of(commit: str, folder: Path) -> Path:
    """Writes project and product of a commit into a folder, and returns it."""
    folder.mkdir(parents=True, exist_ok=True)
    words = ["git", "-C", ROOT, "archive", commit, "infra", "Pulumi.yaml", "Pulumi.lab.yaml"]
    taken = subprocess.run(words, capture_output=True, check=False)
    assert taken.returncode == 0, f"this needs the whole history (git fetch --unshallow): {taken.stderr!r}"
    with tarfile.open(fileobj=io.BytesIO(taken.stdout)) as archive:
        archive.extractall(folder)
    return folder


def program_of(commit: str, folder: Path) -> Path:
    """Returns the project of an older program: its package has another name, as one process runs all."""
    sources_of(commit, folder)
    package = f"quorate_{commit}"
    (folder / "infra/quorate").rename(folder / "infra" / package)
    for path in (folder / "infra").rglob("*.py"):
        path.write_text(IMPORTS.sub(rf"\1 {package}", path.read_text()))
    return folder
