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

from quorate.errors import Failed, Refused
from quorate.operations.image.downloads import download

TESTED_ENGINES = ("20.10.24", "26.1.5")
"""The Docker Engine versions on which joins, replacements and drains are tested.

Drains depend on undocumented Swarm behaviour; see `quorate.swarm.state.start_first`.
"""
INDEXES = {
    "debian": (
        "https://deb.debian.org/debian/dists/bookworm/main/binary-amd64/Packages.xz",
        "https://deb.debian.org/debian/dists/bookworm-updates/main/binary-amd64/Packages.xz",
        "https://deb.debian.org/debian-security/dists/bookworm-security/main/binary-amd64/Packages.xz",
    ),
    "docker": ("https://download.docker.com/linux/debian/dists/bookworm/stable/binary-amd64/Packages.gz",),
}
"""The package lists of each `engine_source`. They only name versions: signatures are checked by apt."""
REBUILD = re.compile(r"\+b\d+$")


def is_tested(version: str) -> bool:
    """Return whether a package's version, such as `5:26.1.5-1~debian.12`, is of a tested engine."""
    found = re.match(r"(?:\d+:)?(\d+\.\d+\.\d+)", version)
    return found is not None and found[1] in TESTED_ENGINES


def require_tested_engine(version: str) -> None:
    """Raise Refused unless a package's version is of a tested engine."""
    if not is_tested(version):
        raise Refused(
            f"engine_version {version!r:.60}",
            f"must be {' or '.join(TESTED_ENGINES)}",
            "drains are not tested on any other engine",
            "Run `quorate image pin engine`",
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
