"""Locates the manual, playbooks, Packer files, examples and locks that ship with Quorate.

A wheel carries them under `quorate/_data` (see pyproject.toml). In a source checkout they are at
the top level. Treat them as read-only in both cases.
"""

from __future__ import annotations

from pathlib import Path

from quorate.errors import Failed

PACKAGE = Path(__file__).resolve().parent
"""The directory of the `quorate` package."""
_DATA = PACKAGE / "_data"
_PACKAGE_IN_CHECKOUT = "infra/quorate"


def source_checkout() -> Path | None:
    """Return the checkout that Quorate runs from, or None if it was installed from a wheel."""
    for folder in PACKAGE.parents:
        if folder / _PACKAGE_IN_CHECKOUT == PACKAGE and (folder / "pyproject.toml").is_file():
            return folder
    return None


def resource_path(relative: str) -> Path:
    """Return the location of a repository-relative path, such as `ansible/playbooks`.

    Raises:
        Failed: The installation does not contain the path.
    """
    if Path(relative).is_relative_to(_PACKAGE_IN_CHECKOUT):
        path = PACKAGE / Path(relative).relative_to(_PACKAGE_IN_CHECKOUT)
    else:
        path = (source_checkout() or _DATA) / relative
    if not path.exists():
        raise Failed(f"this installation of Quorate is incomplete: {path} is missing. Reinstall Quorate.")
    return path
