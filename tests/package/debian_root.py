"""The root file system of a simulated build instance."""

import hashlib
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.image import base
from quorate_lab.hosts.engines import CACHE_HOME

from .installation import run

ONLY_FOR_BOOTING = {"linux-image-cloud-amd64", "initramfs-tools", "udev", "kmod", "zstd"}
PACKAGES = sorted(set(base.PACKAGES) - ONLY_FOR_BOOTING)


def create_debian_root(root, public_key):
    root.mkdir()
    run("tar", "--extract", "--numeric-owner", "--file", _archive(), cwd=root)
    base.configure_root(root, public_key)
    (root / "etc/dpkg/dpkg.cfg.d/test").write_text("force-unsafe-io\n")


def _archive():
    """Install Debian once for each version of the installer. As with an AMI, a build applies the updates."""
    recipe = repr((Path(base.__file__).read_text(), base.SUITE, PACKAGES))
    archive = CACHE_HOME / f"quorate/debian-roots/{hashlib.sha256(recipe.encode()).hexdigest()[:12]}.tar"
    if not archive.exists():
        archive.parent.mkdir(parents=True, exist_ok=True)
        with TemporaryDirectory(dir=archive.parent) as work:
            base.install_debian(Path(work, "root"), base.SUITE, PACKAGES)
            run("tar", "--create", "--numeric-owner", "--file=root.tar", "--directory=root", ".", cwd=work)
            Path(work, "root.tar").rename(archive)
    return archive
