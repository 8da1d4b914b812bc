"""Find time zones in the `tzdata` package, so that the CLI and the agent know the same names and rules.

Operating systems differ: Debian 13 omits older names such as `US/Eastern`, which Debian 12 has.

`zoneinfo.reset_tzpath([])` would also select the package, but for the whole process, and without `localtime`.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from importlib.resources import files
from zoneinfo import ZoneInfo

import tzdata  # type: ignore[import-untyped]


class _PackagedZone(ZoneInfo):
    """Unlike other zones that are read from a file, it can be copied and pickled."""

    def __reduce__(self) -> tuple[Callable[[str], ZoneInfo], tuple[str]]:
        return find_zone, (self.key,)


def find_zone(name: str) -> ZoneInfo:
    """Return the zone with this name in any letter case. Raises ValueError if there is none.

    A name that the package lacks, such as `localtime`, is looked up on this machine.
    """
    if key := _packaged_names().get(name.lower()):
        return _packaged_zone(key)
    try:
        return ZoneInfo(name)
    except (KeyError, ValueError, OSError, ImportError, TypeError):
        raise ValueError(
            f"unknown time zone {name!r:.40}: expected a name such as Europe/Berlin or UTC"
        ) from None


def is_packaged(zone: ZoneInfo) -> bool:
    """Return whether the zone means the same on every machine."""
    return zone.key.lower() in _packaged_names()


@cache
def _packaged_names() -> dict[str, str]:
    return {name.lower(): name for name in _read("zones").split()}


@cache
def _packaged_zone(key: str) -> ZoneInfo:
    with files(tzdata).joinpath(f"zoneinfo/{key}").open("rb") as file:
        return _PackagedZone.from_file(file, key)


def _read(path: str) -> str:
    return files(tzdata).joinpath(path).read_text(encoding="utf-8")
