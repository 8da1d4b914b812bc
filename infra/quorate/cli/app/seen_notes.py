"""Remember the notes that a terminal has shown, so that the next release does not repeat them.

The record is in the user's cache. In the cluster, a note that a pipeline has printed would count as seen.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from quorate.app.application import Application
from quorate.deploy.findings import Finding, Level

_ALWAYS_NEW = frozenset(
    {"check-skipped", "image-unchecked", "job-recreated", "network-nearly-full", "volume-deleted"}
)
"""These describe an effect or a risk of one release, rather than the application's files."""


def without_seen_notes(application: Application, findings: Sequence[Finding]) -> list[Finding]:
    try:
        seen = _file(application).read_text(errors="replace").split()
    except (OSError, RuntimeError):  # RuntimeError means that the user has no home directory.
        seen = []
    return [found for found in findings if not _may_hide(found) or _digest(found.message) not in seen]


def remember_notes(application: Application, findings: Sequence[Finding]) -> None:
    """Replace the record, so that a note which disappears and returns is new again."""
    with suppress(OSError, RuntimeError):
        file = _file(application)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("".join(f"{_digest(found.message)}\n" for found in findings if _may_hide(found)))


def _may_hide(finding: Finding) -> bool:
    interrupts_site = finding.code == "stops-first" and bool(finding.remedy)
    return finding.level is Level.NOTE and finding.code not in _ALWAYS_NEW and not interrupts_site


def _file(application: Application) -> Path:
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    return cache / "quorate/notes" / _digest(f"{application.root} {application.cluster} {application.stack}")


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()
