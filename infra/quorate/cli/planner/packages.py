"""Check for the third-party packages that some inputs need. The rest of the planner runs without any."""

from __future__ import annotations

from quorate.errors import Unknown


def require_package(needed: str, what_for: str) -> None:
    """Raise Unknown if `needed` is not installed."""
    from importlib.util import find_spec

    if find_spec(needed) is None:
        raise Unknown(
            f"{what_for} requires the package {needed}, which is not installed. "
            "Reinstall Quorate, or run `make venv` in a checkout"
        )
