"""A developer's own Debian in a directory, with a copy of this checkout and none of the lab's packages."""

import hashlib
import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from quorate.image.base import install_debian
from quorate_lab.hosts.debian_packages import cached
from quorate_lab.hosts.engines import CACHE_HOME

CHECKOUT = Path(__file__).parents[1]
CLONE = "/home/dev/quorate"
PACKAGES = ("busybox", "ca-certificates", "make", "python3", "systemd-sysv")
NETWORK_FILES = ("etc/resolv.conf", "etc/hosts", "etc/pip.conf", "etc/ssl/certs/ca-certificates.crt")
NETWORK_VARIABLES = ("SSL_CERT_FILE", "http_proxy", "https_proxy", "PIP_INDEX_URL", "UV_DEFAULT_INDEX")
"""With these files and variables, it reaches the same package registries as this machine."""

# Entering a lab host's mount namespace would escape a plain chroot, so this replaces the namespace's root.
ENTER = """
mount --bind "$0" "$0" && cd "$0"
mount --rbind /dev dev && mount --rbind /sys sys && mount -t proc proc proc && mount -t tmpfs tmpfs run
for shared in $3; do
    mkdir -p "$2/$shared" "root/.cache/$shared"
    mount --bind "$2/$shared" "root/.cache/$shared"
done
pivot_root . mnt && umount --lazy mnt
mount --make-rshared /  # As systemd does. The mounts stay separate from this machine's.
exec bash -e -o pipefail -c "$1"
"""


@dataclass(frozen=True)
class Workstation:
    root: Path
    shared_caches: tuple[str, ...] = ()
    """The directories of ~/.cache that it shares with this machine, to save downloads."""

    def run(self, script, *, code=0, offline=False):
        """Run a script as root in the clone, and return its output. No process outlives it."""
        unshare = ["unshare", "--mount", "--pid", "--kill-child", *(["--net"] if offline else [])]
        variables = {name: os.environ[name] for name in NETWORK_VARIABLES if name in os.environ}
        arguments = [self.root, f"cd {CLONE}\n{script}", CACHE_HOME, " ".join(self.shared_caches)]
        result = subprocess.run(
            [*unshare, "sh", "-ec", ENTER, *arguments],
            env={"PATH": "/usr/sbin:/usr/bin", "HOME": "/root", "LANG": "C.UTF-8", **variables},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        assert result.returncode == code, f"`{script}` exited with {result.returncode}:\n{result.stdout}"
        return result.stdout

    def write(self, path, text):
        file = self.root / path.removeprefix("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)

    def packages(self):
        lines = self.run("dpkg-query --show --showformat '${db:Status-Status} ${Package}\n'").splitlines()
        return {name for status, name in map(str.split, lines) if status == "installed"}

    def enabled_units(self):
        lines = self.run("systemctl --root=/ list-unit-files --state=enabled --no-legend").splitlines()
        return {line.split()[0] for line in lines}


def create_workstation(root, *, suite="trixie", packages=(), shared_caches=()):
    subprocess.run(["cp", "--archive", _debian(suite, [*PACKAGES, *packages]), root], check=True)
    for name in NETWORK_FILES:
        if Path("/", name).exists():
            (root / name).unlink(missing_ok=True)
            shutil.copy(Path("/", name), root / name)
    workstation = Workstation(root, shared_caches)
    workstation.write("etc/dpkg/dpkg.cfg.d/test", "force-unsafe-io\n")
    workstation.write("etc/apt/apt.conf.d/test", _apt_download_settings())
    _copy_checkout(root / CLONE.removeprefix("/"))
    return workstation


def _debian(suite, packages):
    def install(work):
        work.chmod(0o755)
        install_debian(work / "root", suite, packages)
        return work / "root"

    recipe = hashlib.sha256(repr((suite, packages)).encode()).hexdigest()[:12]
    return cached(CACHE_HOME / f"quorate/debian-roots/workstation-{recipe}", install)


def _apt_download_settings():
    keys = ("http", "Languages", "Check-Date", "Check-Valid-Until")
    return subprocess.check_output(["apt-config", "dump", *(f"Acquire::{key}" for key in keys)], text=True)


def _copy_checkout(clone):
    for name in subprocess.check_output(["git", "ls-files"], cwd=CHECKOUT, text=True).splitlines():
        (clone / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(CHECKOUT / name, clone / name, follow_symlinks=False)
