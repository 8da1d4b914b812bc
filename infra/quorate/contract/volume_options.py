"""The `quorate-ebs` volume driver and its `driver_opts`."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass

DRIVER = "quorate-ebs"
VOLUME_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{1,254}")
"""Docker's rule for local volumes, limited to the length of a file name."""
DAILY = "daily"
HOURLY = "hourly"
NO_SNAPSHOTS = "none"
SNAPSHOT_SECONDS = {DAILY: 86400, HOURLY: 3600, NO_SNAPSHOTS: 0}
"""The interval of each snapshot schedule."""
OPTION_NAMES = ("size", "type", "iops", "throughput", "zone", "snapshots", "owner")
_ZONE_ID = re.compile(r"[a-z0-9]+(-[a-z0-9]+)*-az[0-9]+")
_GP3_IOPS = 3000
_GP3_THROUGHPUT = 125
_GP3_MAX_THROUGHPUT = 2000
_IOPS_PER_MIB = 4
_MAX_ID = 2**31 - 1  # Docker's limit for a container's user


@dataclass(frozen=True)
class _Limits:
    size: tuple[int, int]
    iops: tuple[int, int] | None = None
    iops_per_gib: int = 0


# https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateVolume.html
_TYPES = {
    "gp3": _Limits((1, 65536), (_GP3_IOPS, 80000), 500),
    "gp2": _Limits((1, 16384)),
    "io2": _Limits((4, 65536), (100, 256000), 1000),
    "io1": _Limits((4, 16384), (100, 64000), 50),
    "st1": _Limits((125, 16384)),
    "sc1": _Limits((125, 16384)),
}


@dataclass(frozen=True)
class VolumeOptions:
    """Valid driver options. `size` is in GiB, `throughput` in MiB/s, and 0 selects the type's default.

    `zone` is a zone ID, or empty to let Quorate choose. `owner` is the `UID:GID` of the top directory, or
    empty to leave it as it is.
    """

    size: int
    type: str = "gp3"
    iops: int = 0
    throughput: int = 0
    zone: str = ""
    snapshots: str = DAILY
    owner: str = ""

    def to_driver_opts(self) -> dict[str, str]:
        """Return the options that differ from their defaults, as Docker stores them."""
        defaults = vars(VolumeOptions(0))
        return {name: str(value) for name, value in vars(self).items() if value != defaults[name]}


def parse_options(given: Mapping[str, str]) -> VolumeOptions:
    """Validate a mount's driver options. Raises ValueError with a message for the user."""
    if unknown := sorted(given.keys() - set(OPTION_NAMES)):
        raise ValueError(f"unknown option {unknown[0]!r:.40}: expected one of {', '.join(OPTION_NAMES)}")
    if "size" not in given:
        raise ValueError("missing option size: set it in GiB, such as `driver_opts: {size: 20}`")
    kind = _choice(given, "type", _TYPES, "gp3")
    size = _number(given, "size", _TYPES[kind].size, f"GiB for type {kind}")
    iops = _iops(given, kind, size)
    zone = given.get("zone", "")
    if "zone" in given and not _ZONE_ID.fullmatch(zone):
        raise ValueError(f"invalid zone {zone!r:.40}: expected a zone ID, such as use1-az1")
    snapshots = _choice(given, "snapshots", SNAPSHOT_SECONDS, DAILY)
    owner = "{}:{}".format(*parse_owner(given["owner"])) if "owner" in given else ""
    return VolumeOptions(size, kind, iops, _throughput(given, kind, iops), zone, snapshots, owner)


def parse_owner(owner: str) -> tuple[int, int]:
    """Return the user and group IDs in the option `owner`. Raises ValueError with a message for the user."""
    found = re.fullmatch(r"([0-9]{1,10}):([0-9]{1,10})", owner)
    if not found or max(int(found[1]), int(found[2])) > _MAX_ID:
        raise ValueError(
            f'invalid owner {owner!r:.40}: expected "UID:GID" in quotes, such as "1000:1000", with numbers '
            f"up to {_MAX_ID}. Nodes cannot look up the image's user names"
        )
    return int(found[1]), int(found[2])


def _iops(given: Mapping[str, str], kind: str, size: int) -> int:
    limits = _TYPES[kind]
    if limits.iops is None:
        if "iops" in given:
            raise ValueError(f"type {kind} has no option iops: remove it, or use type gp3")
        return 0
    if "iops" not in given and kind != "gp3":
        raise ValueError(f"missing option iops: type {kind} requires it")
    lowest, highest = limits.iops
    highest = max(lowest, min(highest, size * limits.iops_per_gib))
    return _number(given, "iops", (lowest, highest), f"for {size} GiB of type {kind}")


def _throughput(given: Mapping[str, str], kind: str, iops: int) -> int:
    if "throughput" in given and kind != "gp3":
        raise ValueError(f"type {kind} has no option throughput: remove it, or use type gp3")
    iops = iops or _GP3_IOPS
    highest = min(_GP3_MAX_THROUGHPUT, iops // _IOPS_PER_MIB)
    return _number(given, "throughput", (_GP3_THROUGHPUT, highest), f"MiB/s at {iops} IOPS")


def _number(given: Mapping[str, str], name: str, limits: tuple[int, int], context: str) -> int:
    if name not in given:
        return 0
    text = given[name]
    lowest, highest = limits
    if not re.fullmatch(r"[0-9]{1,9}", text) or not lowest <= int(text) <= highest:
        raise ValueError(
            f"invalid {name} {text!r:.40}: expected a whole number from {lowest} to {highest} {context}"
        )
    return int(text)


def _choice(given: Mapping[str, str], name: str, choices: Mapping[str, object], default: str) -> str:
    value = given.get(name, default)
    if value not in choices:
        raise ValueError(f"invalid {name} {value!r:.40}: expected one of {', '.join(choices)}")
    return value
