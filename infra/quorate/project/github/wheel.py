"""Pack the running Quorate into a wheel. It is not on PyPI, and its source may be gone or private."""

from __future__ import annotations

import csv
import hashlib
import io
import os
import shutil
import stat
import tomllib
import zipfile
from base64 import urlsafe_b64encode
from collections.abc import Iterator
from functools import cache
from importlib import metadata
from pathlib import Path

from quorate._version import __version__
from quorate.client.programs import output_of
from quorate.errors import Failed
from quorate.resources import PACKAGE, source_checkout

WHEEL_NAME = f"quorate_swarm-{__version__}-py3-none-any.whl"
_DIST_INFO = f"quorate_swarm-{__version__}.dist-info"
_WHEEL_FILE = b"Wheel-Version: 1.0\nGenerator: quorate\nRoot-Is-Purelib: true\nTag: py3-none-any\n"


def build_wheel() -> bytes:
    """Return the same bytes for the same files. Git compresses the archive, and stores only its changes."""
    return _pack(PACKAGE)


@cache
def _pack(package: Path) -> bytes:
    try:
        files = {
            name: (path.read_bytes(), bool(path.stat().st_mode & stat.S_IXUSR))
            for name, path in _files(package)
        }
        distribution = metadata.distribution("quorate-swarm")
    except (OSError, metadata.PackageNotFoundError) as error:
        raise Failed(f"cannot copy this installation into the project: {error}. Reinstall Quorate") from error
    for name in ("METADATA", "entry_points.txt", "licenses/LICENSE"):
        files[f"{_DIST_INFO}/{name}"] = ((distribution.read_text(name) or "").encode(), False)
    files[f"{_DIST_INFO}/WHEEL"] = (_WHEEL_FILE, False)
    rows = [(name, _digest(content), len(content)) for name, (content, _) in sorted(files.items())]
    csv.writer(record := io.StringIO()).writerows([*rows, (f"{_DIST_INFO}/RECORD", "", "")])
    files[f"{_DIST_INFO}/RECORD"] = (record.getvalue().encode(), False)
    with zipfile.ZipFile(output := io.BytesIO(), "w") as archive:
        for name, (content, is_executable) in sorted(files.items()):
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (stat.S_IFREG | (0o755 if is_executable else 0o644)) << 16
            archive.writestr(entry, content)
    return output.getvalue()


def is_unpacked(wheel: bytes, package: Path) -> bool:
    """Return whether the directory has exactly the files of the wheel's `quorate` package."""
    try:
        with zipfile.ZipFile(io.BytesIO(wheel)) as archive:
            packed = {name: archive.read(name) for name in archive.namelist() if name.startswith("quorate/")}
        return packed == {
            f"quorate/{path.relative_to(package)}": path.read_bytes() for path in _walk(package)
        }
    except (OSError, zipfile.BadZipFile):
        return False


def _files(package: Path) -> Iterator[tuple[str, Path]]:
    if (checkout := source_checkout()) is None:
        site = package.parent
        for name in ("quorate", "quorate_lab", "ansible_collections/quorate"):
            yield from ((str(path.relative_to(site)), path) for path in _walk(site / name))
        return
    layout = tomllib.loads((checkout / "pyproject.toml").read_text())["tool"]["hatch"]["build"]["targets"][
        "wheel"
    ]
    tracked = _tracked(checkout)
    for source, target in (layout["sources"] | layout["force-include"]).items():
        for included in (*layout["only-include"], *layout["force-include"]):
            for path in _walk(checkout / included) if Path(included).is_relative_to(source) else ():
                if tracked is None or path in tracked:
                    yield str(target / path.relative_to(checkout / source)), path


def _tracked(checkout: Path) -> set[Path] | None:
    """Return the files that Git tracks, or None without Git.

    The wheel is committed elsewhere, so it must not contain a developer's private files.
    """
    if not (checkout / ".git").exists() or not shutil.which("git"):
        return None
    # The checkout may belong to another user. It is trusted, because its code is running.
    git = ["git", "-c", f"safe.directory={checkout}", "-C", str(checkout)]
    names = output_of([*git, "ls-files", "-z"])
    return {checkout / name for name in names.split("\0")}


def _walk(root: Path) -> Iterator[Path]:
    """Leave out bytecode, and hidden files such as the `.env` of an example that was tried in place."""
    if root.is_file():
        yield root
    for folder, children, names in os.walk(root):
        children[:] = [name for name in children if not name.startswith((".", "__pycache__"))]
        yield from (Path(folder, name) for name in names if not name.startswith("."))


def _digest(content: bytes) -> str:
    return "sha256=" + urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
