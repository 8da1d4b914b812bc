"""Supported and available versions of the Docker Engine package.

A pin omits the rebuild suffix, such as `+b6`. Debian rebuilds a package when one of its libraries changes,
and its mirrors then drop the previous build.
"""

from __future__ import annotations

import gzip
import lzma
import re
import zlib
from collections.abc import Iterable
from pathlib import Path

from quorate.contract.engines import engine_release, is_older
from quorate.errors import Failed, Refused
from quorate.image.downloads import download
from quorate.image.platforms import Platform
from quorate.image.variables import read_variables

TESTED_ENGINES = ("20.10.24", "26.1.5", "28.5.2")
"""The Docker Engine versions on which joins, replacements and drains are tested.

Images accept any release with one of these major versions. Drains depend on undocumented Swarm behaviour; see
`quorate.swarm.state.start_first`.
"""
MAINTAINED_ENGINE = "29.7.0"
"""The earliest accepted release of the major version that Docker maintains. No test installs it."""
_RECOMMENDED_ENGINE = "29.9.0"
PACKAGES = {"debian": "docker.io", "docker": "docker-ce"}
REBUILD = re.compile(r"\+b\d+$")


def package_indexes(platform: Platform) -> dict[str, tuple[str, ...]]:
    """Return the package lists of each `engine_source`. They only name versions: apt checks signatures."""
    suite = platform.suite
    index = f"binary-{platform.debian_architecture}/Packages"
    return {
        "debian": (
            f"https://deb.debian.org/debian/dists/{suite}/main/{index}.xz",
            f"https://deb.debian.org/debian/dists/{suite}-updates/main/{index}.xz",
            f"https://deb.debian.org/debian-security/dists/{suite}-security/main/{index}.xz",
        ),
        "docker": (f"https://download.docker.com/linux/debian/dists/{suite}/stable/{index}.gz",),
    }


def read_engine(source: Path | None) -> dict[str, str]:
    """Return the engine's image variables. The package follows `engine_source` unless it is a custom one."""
    values = read_variables("engine", source)
    origin = values["engine_source"]
    allowed = values["allow_untested_engine"]
    if origin not in PACKAGES:
        raise Failed(f"invalid engine_source {origin!r:.60}: expected {' or '.join(PACKAGES)}")
    if not re.fullmatch(r"[0-9]*", allowed):
        raise Failed(f'invalid allow_untested_engine {allowed!r:.60}: expected a major version, such as "29"')
    if values["engine_package"] in PACKAGES.values():
        values["engine_package"] = PACKAGES[origin]
    return values


def major_version(version: str) -> str:
    """Return `28` for a package version such as `5:28.5.2-1`, or an empty string if it is invalid."""
    release = engine_release(version)
    return str(release[0]) if release else ""


def is_tested(version: str, allowed: str = "") -> bool:
    """Return whether a package's major version is tested, or is the one that the user `allowed`."""
    major = major_version(version)
    if major == major_version(MAINTAINED_ENGINE) and not is_older(version, MAINTAINED_ENGINE):
        return True
    return bool(major) and major in (*map(major_version, TESTED_ENGINES), allowed)


def known_faults(version: str) -> str:
    """Return a warning about an early release of the maintained engine, or an empty string."""
    if major_version(version) != major_version(MAINTAINED_ENGINE) or not is_older(
        version, _RECOMMENDED_ENGINE
    ):
        return ""
    if not is_older(version, MAINTAINED_ENGINE):
        return (
            "after a brief disconnection, Engine 29 before 29.9 can leave overlay peers unreachable, and "
            "before 29.8 service names unresolvable for hours, so use 29.9 or later"
        )
    return (
        f"releases of Engine 29 before {MAINTAINED_ENGINE} can corrupt large Raft snapshots, or reject tasks "
        "whose registry login has expired, so use 29.9 or later"
    )


def require_tested_engine(version: str, allowed: str = "") -> None:
    """Raise Refused unless a package's major version is tested or `allowed`."""
    if not is_tested(version, allowed):
        major = major_version(version)
        override = f', or set allow_untested_engine = "{major}" in the image variables' if major else ""
        raise Refused(
            f"engine_version {version!r:.60}",
            f"must have a tested major version ({', '.join(map(major_version, TESTED_ENGINES))}), "
            f"or be a release of 29 from {MAINTAINED_ENGINE}",
            known_faults(version) or "drains and manager replacements depend on undocumented Swarm behavior",
            f"Run `quorate image pin engine`{override}",
        )


def offered_versions(package: str, indexes: Iterable[str]) -> list[str]:
    """Return the versions of a package in these package lists, as pins, the newest last.

    They are ordered by their numbers, which is dpkg's order for the releases of one suite. Raises Failed for
    a list that cannot be fetched or unpacked.
    """
    entry = re.compile(rf"^Package: {re.escape(package)}\n(?:.+\n)*?Version: (\S+)$", re.MULTILINE)
    versions = {REBUILD.sub("", version) for url in indexes for version in entry.findall(_unpacked(url))}
    return sorted(versions, key=lambda version: [int(number) for number in re.findall(r"\d+", version)])


def _unpacked(url: str) -> str:
    body = download(url, "The engine pin was not changed")
    try:
        text = lzma.decompress(body) if url.endswith(".xz") else gzip.decompress(body)
    except (lzma.LZMAError, zlib.error, OSError, EOFError) as error:
        raise Failed(f"{url} is not a valid package list: {error}. The engine pin was not changed") from error
    return text.decode(errors="replace")
