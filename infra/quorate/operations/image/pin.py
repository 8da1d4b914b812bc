"""Pin the build inputs: the base AMI by name, the engine by version, and the SSM agent by checksum."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from quorate.errors import Failed
from quorate.operations.image.amis import ImageRegion
from quorate.operations.image.downloads import download
from quorate.operations.image.engine_versions import INDEXES, TESTED_ENGINES, is_tested, offered_versions
from quorate.operations.image.variables import own_variables, read_variables, write_variables

PATTERN = "debian-12-amd64-*"
PIN_STAYS = "The SSM agent pin was not changed"
PINS = {
    "base": ("base", ("source_ami_name",)),
    "engine": ("engine", ("engine_version",)),
    "ssm-agent": ("access", ("ssm_agent_version", "ssm_agent_sha256")),
}
"""The concern and the variables of each pin."""


def missing_pins(source: Path) -> list[str]:
    """Return the pins that `source` does not set. A project does not inherit Quorate's, which go stale."""
    return [
        pin
        for pin, (concern, names) in PINS.items()
        if not all(map(own_variables(concern, source).get, names))
    ]


def update_pin(pin: str, source: Path, region: str, *, keep_version: bool = False) -> tuple[str, str]:
    """Update one of PINS, and return its old and new value.

    With `keep_version`, an SSM agent version that the user chose only gets its checksum.
    """
    if pin == "base":
        return pin_base(ImageRegion.of(region), source)
    if pin == "engine":
        return pin_engine(source)
    chosen = own_variables("access", source).get("ssm_agent_version", "")
    return pin_ssm_agent(source, chosen if keep_version else "")


def pin_base(region: ImageRegion, vars_folder: Path, pattern: str = PATTERN) -> tuple[str, str]:
    """Pin the owner's latest base AMI, and return the old and new name."""
    pinned = read_variables("base", vars_folder)
    owner = pinned["source_ami_owner"]
    newest = region.newest_name(owner, pattern)
    if newest is None:
        raise Failed(
            f"account {owner} has no available AMI named {pattern} in {region.name}; the pin remains "
            f"{pinned['source_ami_name']}"
        )
    write_variables("base", vars_folder, {"source_ami_name": newest})
    return pinned["source_ami_name"], newest


def pin_engine(vars_folder: Path, indexes: Mapping[str, Sequence[str]] = INDEXES) -> tuple[str, str]:
    """Pin the latest available package of a tested engine, and return the old and new version."""
    pinned = read_variables("engine", vars_folder)
    source, package, before = pinned["engine_source"], pinned["engine_package"], pinned["engine_version"]
    if source not in indexes:
        raise Failed(
            f"invalid engine_source {source!r:.60}: expected {' or '.join(indexes)}; the pin remains {before}"
        )
    offered = offered_versions(package, indexes[source])
    tested = [version for version in offered if is_tested(version)]
    if not tested:
        raise Failed(
            f"{source} offers {package} in {', '.join(offered[-3:]) or 'no version'}, but drains are tested "
            f"only on {' and '.join(TESTED_ENGINES)}; the pin remains {before}"
        )
    write_variables("engine", vars_folder, {"engine_version": tested[-1]})
    return before, tested[-1]


def pin_ssm_agent(vars_folder: Path, version: str = "") -> tuple[str, str]:
    """Pin `version` of the SSM agent, or the latest, with its checksum. Return the old and new version."""
    pinned = read_variables("access", vars_folder)
    address = pinned["ssm_agent_url"]
    latest_url = address.split("{version}")[0] + "latest/VERSION"
    version = version or download(latest_url, PIN_STAYS).decode(errors="replace").strip()
    if not re.fullmatch(r"[0-9]+(\.[0-9]+)+", version):
        raise Failed(
            f"{address}: invalid version {version!r:.60}; the pin remains {pinned['ssm_agent_version']!r}"
        )
    package = download(address.replace("{version}", version), PIN_STAYS)
    checksum = hashlib.sha256(package).hexdigest()
    write_variables("access", vars_folder, {"ssm_agent_version": version, "ssm_agent_sha256": checksum})
    return pinned["ssm_agent_version"], version
