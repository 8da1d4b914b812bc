"""Check the lab's prerequisites: Linux, root, namespaces and several Debian packages."""

from __future__ import annotations

import os
import shutil
import sys
from collections.abc import Mapping

from quorate.errors import Explanation, QuorateError
from quorate_lab.hosts.subprocesses import attempt

PACKAGES = {
    "ip": "iproute2",
    "iptables": "iptables",
    "nsenter": "util-linux",
    "unshare": "util-linux",
    "mount": "mount",
    "hostname": "hostname",
    "docker-registry": "docker-registry",
}
"""The Debian package that provides each required command."""

ACCESS_PACKAGES = {
    "ssh": "openssh-client",
    "/usr/sbin/sshd": "openssh-server",
    "/usr/bin/python3": "python3",
    "/usr/sbin/nft": "nftables",
    "mkfs.ext4": "e2fsprogs",
}
"""The packages needed for logins, deployments, drills and durable volumes. A cluster forms without them."""

_UNITS = {"docker-registry": "docker-registry", "openssh-server": "ssh ssh.socket"}
"""The services that these packages start. The lab runs its own."""

SBIN = ("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin")


def search_path() -> str:
    """Return PATH with the system directories appended. A root shell's PATH does not always have sbin."""
    entries = os.environ.get("PATH", "").split(os.pathsep)
    return os.pathsep.join(dict.fromkeys([entry for entry in entries if entry] + list(SBIN)))


def check_root() -> None:
    """Raise QuorateError unless this process runs as root on Linux."""
    if sys.platform != "linux":
        raise QuorateError(f"the lab needs Linux namespaces, this is {sys.platform}; run it in a Linux VM")
    if os.geteuid() != 0:
        raise QuorateError(
            f"the lab needs root to create network namespaces, but this is user {os.geteuid()}. "
            'Run it in a root shell that keeps your PATH: sudo env "PATH=$PATH" bash --norc'
        )


def check_machine() -> None:
    """Raise QuorateError if this machine cannot run a lab. Otherwise add the system directories to PATH."""
    check_root()
    if describe_missing(PACKAGES):
        raise QuorateError(f"the lab needs {describe_missing(PACKAGES | ACCESS_PACKAGES)}")
    os.environ["PATH"] = search_path()
    if not _can_create_hosts():
        raise QuorateError(
            "the lab needs to create namespaces and control groups, which this system does not permit. "
            "Run it in a Linux VM, or in a container with --privileged --cgroupns=host"
        )


def _can_create_hosts() -> bool:
    """Keep this like `scripts/setup machine`, which runs before Python is set up."""
    has_cgroups = any(os.access(path, os.W_OK) for path in ("/sys/fs/cgroup", "/sys/fs/cgroup/memory"))
    namespaces = ("--net", "--mount", "--uts", "--ipc", "--pid")
    return has_cgroups and attempt(["unshare", *namespaces, "--fork", "--mount-proc", "true"])


def describe_missing(packages: Mapping[str, str]) -> Explanation | None:
    """Name the commands that are not installed and how to install them, or return None if all are."""
    missing = [command for command in packages if shutil.which(command, path=search_path()) is None]
    if not missing:
        return None
    names = dict.fromkeys(packages[command] for command in missing)
    install = f"apt-get install --no-remove --no-install-recommends {' '.join(names)}"
    if units := [_UNITS[name] for name in names if name in _UNITS]:
        install += f" && systemctl disable --now {' '.join(units)}"
    return Explanation(f"{', '.join(missing)} (not installed)", f"On Debian or Ubuntu, run: {install}")
