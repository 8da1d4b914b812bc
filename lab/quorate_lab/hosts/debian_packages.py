"""Download Debian packages and unpack them into a cache. This installs nothing, and needs no root."""

from __future__ import annotations

import fcntl
import shutil
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts.subprocesses import run

_KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
SOURCE = f"deb [target=Packages signed-by={_KEYRING}] http://deb.debian.org/debian"
_TIMEOUT_SECONDS = 600
_APT_SETTINGS = """\
Dir::Etc::SourceList "{work}/sources.list";
Dir::Etc::SourceParts "-";
Dir::State::Lists "{work}/lists";
Dir::Cache "{work}";
Dir::Cache::pkgcache "pkgcache.bin";
#clear APT::Default-Release;
#clear APT::Update;
"""
"""Overrides of the machine's apt settings. Its proxy applies. Its hooks would rebuild its own indexes."""


def can_download() -> bool:
    return shutil.which("apt-get") is not None and _KEYRING.exists()


def cached(root: Path, unpack: Callable[[Path], Path]) -> Path:
    """Return `root`. If it is missing, `unpack` creates its contents in a temporary directory.

    Raises Failed if that fails, or if the cache cannot be written.
    """
    try:
        if root.exists():
            return root
        root.parent.mkdir(parents=True, exist_ok=True)
        with (root.parent / f"{root.name}.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not root.exists():
                with tempfile.TemporaryDirectory(dir=root.parent) as work:
                    unpack(Path(work)).rename(root)
    except OSError as error:
        raise Failed(f"cannot write {root}: {error.strerror}. XDG_CACHE_HOME selects the cache") from error
    return root


def extract(suite: str, packages: Sequence[str], work: Path) -> Path:
    """Unpack packages of a Debian release, without their dependencies. Return their root directory."""
    root = work / "root"
    for package in _download(suite, packages, work):
        run(["dpkg-deb", "--extract", str(package), str(root)], timeout=_TIMEOUT_SECONDS)
    return root


def _download(suite: str, packages: Sequence[str], work: Path) -> list[Path]:
    """Download packages into `work`, with separate apt lists so that the machine's do not change."""
    if not can_download():
        raise Failed("downloading Debian's packages needs apt-get and the package debian-archive-keyring")
    (work / "lists/partial").mkdir(parents=True)
    (work / "sources.list").write_text(f"{SOURCE} {suite} main\n")
    (work / "apt.conf").write_text(_APT_SETTINGS.format(work=work))
    apt = ["env", "-C", str(work), "apt-get", "-qq", "--config-file=apt.conf"]
    try:
        run([*apt, "update", "--error-on=any"], timeout=_TIMEOUT_SECONDS)
        run([*apt, "download", *(f"{package}/{suite}" for package in packages)], timeout=_TIMEOUT_SECONDS)
    except Failed as error:
        raise Failed(f"Debian's archive did not serve {suite}'s packages ({error})") from error
    return sorted(work.glob("*.deb"))
