"""Pin the build inputs: the base AMI by name, the engine by version, and the SSM agent by checksum."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from quorate.errors import Failed
from quorate.image.amis import ImageRegion
from quorate.image.downloads import download
from quorate.image.engine_versions import (
    MAINTAINED_ENGINE,
    TESTED_ENGINES,
    is_tested,
    major_version,
    offered_versions,
    package_indexes,
    read_engine,
)
from quorate.image.platforms import read_platform
from quorate.image.variables import own_variables, read_variables, write_variables

PIN_STAYS = "The SSM agent pin was not changed"
PINS = {
    "base": ("base", ("source_ami_name",)),
    "engine": ("engine", ("engine_version",)),
    "ssm-agent": ("access", ("ssm_agent_version", "ssm_agent_sha256")),
}
"""The concern and the variables of each pin."""


def missing_pins(source: Path) -> list[str]:
    """Return the pins that `source` does not set, or that do not match its other variables.

    A project does not inherit Quorate's pins, which go stale.
    """
    mismatched = mismatched_pins(source)
    return [
        pin
        for pin, (concern, names) in PINS.items()
        if pin in mismatched or not all(map(own_variables(concern, source).get, names))
    ]


def mismatched_pins(source: Path | None) -> list[str]:
    """Return the pins that were made for another release, architecture or engine source."""
    platform = read_platform(source)
    engine = read_engine(source)
    access = read_variables("access", source)
    version = engine["engine_version"]
    containerd = engine["containerd_version"]
    has_runtime = engine["engine_source"] != "docker" or (bool(containerd) and _applies(containerd, source))
    matches = {
        "base": platform.accepts(read_variables("base", source)["source_ami_name"]),
        "engine": has_runtime and _applies(version, source),
        "ssm-agent": not access["ssm_agent_sha256"] or platform.accepts(access["ssm_agent_architecture"]),
    }
    return [pin for pin in PINS if not matches[pin]]


def _applies(version: str, source: Path | None) -> bool:
    """Return False if a package version names another release or engine source."""
    foreign = "+dfsg" if read_engine(source)["engine_source"] == "docker" else "~debian."
    return foreign not in version and read_platform(source).accepts(version)


def expected_engine(source: Path) -> str:
    """Return the engine that a build will install. Until it is pinned, estimate it without a download."""
    engine = read_engine(source)
    if "engine" not in missing_pins(source):
        return engine["engine_version"]
    return MAINTAINED_ENGINE if engine["engine_source"] == "docker" else read_platform(source).engine


def update_pin(
    pin: str, source: Path, region: str, *, keep_version: bool = False, keep_major: bool = False
) -> tuple[str, str]:
    """Update one of PINS, and return its old and new value.

    With `keep_version`, a version that the user chose is kept, and only gets its checksum or containerd.
    With `keep_major`, the engine stays on its major version, unless `allow_untested_engine` names another.
    """
    if pin == "base":
        return pin_base(ImageRegion.of(region), source)
    if pin == "engine":
        own = own_variables("engine", source) if keep_version else {}
        return pin_engine(
            source,
            version=own.get("engine_version", ""),
            containerd=own.get("containerd_version", ""),
            keep_major=keep_major,
        )
    chosen = own_variables("access", source).get("ssm_agent_version", "")
    return pin_ssm_agent(source, chosen if keep_version else "")


def pin_base(region: ImageRegion, vars_folder: Path, pattern: str = "") -> tuple[str, str]:
    """Pin the owner's latest base AMI, and return the old and new name."""
    pinned = read_variables("base", vars_folder)
    owner = pinned["source_ami_owner"]
    pattern = pattern or read_platform(vars_folder).ami_pattern
    newest = region.newest_name(owner, pattern)
    if newest is None:
        raise Failed(
            f"account {owner} has no available AMI named {pattern} in {region.name}; the pin remains "
            f"{pinned['source_ami_name']}"
        )
    write_variables("base", vars_folder, {"source_ami_name": newest})
    return pinned["source_ami_name"], newest


def pin_engine(
    vars_folder: Path,
    indexes: Mapping[str, Sequence[str]] | None = None,
    version: str = "",
    containerd: str = "",
    *,
    keep_major: bool = False,
) -> tuple[str, str]:
    """Pin the given versions, or else the latest allowed ones. Return the old and new engine version."""
    pinned = read_engine(vars_folder)
    source = pinned["engine_source"]
    package = pinned["engine_package"]
    before = pinned["engine_version"]
    lists = (indexes or package_indexes(read_platform(vars_folder))).get(source, ())
    offered = offered_versions(package, lists)
    tested = [version for version in offered if is_tested(version, pinned["allow_untested_engine"])]
    if not tested:
        raise Failed(
            f"{source} offers {package} in {', '.join(offered[-3:]) or 'no version'}, but drains are tested "
            f"only on {', '.join(TESTED_ENGINES)}; the pin remains {before}. To use another major version, "
            "set allow_untested_engine"
        )
    if keep_major and "engine" not in missing_pins(vars_folder):
        majors = (major_version(before), pinned["allow_untested_engine"])
        if not (tested := [version for version in tested if major_version(version) in majors]):
            raise Failed(
                f"{source} offers no supported release of Engine {majors[0]}; the pin remains {before}. To "
                "change the major version, run `quorate image pin engine`"
            )

    def choose(name: str, chosen: str, available: Sequence[str], latest: str) -> str:
        if chosen in available:
            return chosen
        if chosen and _applies(chosen, vars_folder):
            raise Failed(
                f"{name} {chosen!r:.80} is not available from {source}. Set a full package version such as "
                f"{latest}, or run `quorate image pin engine`"
            )
        return latest

    pins = {"engine_version": choose("engine_version", version, offered, tested[-1])}
    if source == "docker":
        runtimes = offered_versions("containerd.io", lists)
        if not runtimes:
            raise Failed(f"{source} does not offer containerd.io; the pin remains {before}")
        pins["containerd_version"] = choose("containerd_version", containerd, runtimes, runtimes[-1])
    write_variables("engine", vars_folder, pins)
    return before, pins["engine_version"]


def pin_ssm_agent(vars_folder: Path, version: str = "") -> tuple[str, str]:
    """Pin `version` of the SSM agent, or the latest, with its checksum. Return the old and new version."""
    pinned = read_variables("access", vars_folder)
    architecture = read_platform(vars_folder).debian_architecture
    address = pinned["ssm_agent_url"].replace("{architecture}", architecture)
    latest_url = address.split("{version}")[0] + "latest/VERSION"
    version = version or download(latest_url, PIN_STAYS).decode(errors="replace").strip()
    if not re.fullmatch(r"[0-9]+(\.[0-9]+)+", version):
        raise Failed(
            f"{address}: invalid version {version!r:.60}; the pin remains {pinned['ssm_agent_version']!r}"
        )
    package = download(address.replace("{version}", version), PIN_STAYS)
    checksum = hashlib.sha256(package).hexdigest()
    pins = {"ssm_agent_version": version, "ssm_agent_sha256": checksum}
    if architecture != pinned["ssm_agent_architecture"]:
        pins["ssm_agent_architecture"] = architecture
    write_variables("access", vars_folder, pins)
    return pinned["ssm_agent_version"], version
