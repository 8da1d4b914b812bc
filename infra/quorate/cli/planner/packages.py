"""Enable third-party packages on demand: `scripts/quorum-layout` starts without them, for speed."""

from __future__ import annotations

import site
import sys

from quorate.errors import Unknown


def enable(needed: str, what_for: str) -> None:
    """Make installed packages importable. Raise Unknown if `needed` is not installed."""
    if not any(path.endswith("-packages") for path in sys.path):
        site.main()
    from importlib.util import find_spec

    if find_spec(needed) is None:
        raise Unknown(
            f"{what_for} requires the package {needed}, which is not installed. "
            "Reinstall Quorate, or run `make venv` in a checkout"
        )
