"""Derive the names of a lab's namespaces and files from the real path of its directory."""

from __future__ import annotations

import hashlib
import os
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

LAB_VARIABLE = "QUORATE_LAB_ID"
"""The variable set in every process of a lab, so that `sweep` can find them after a crash."""

UNIX_PATH_LIMIT = 107
"""The longest Unix socket path: sun_path holds 108 bytes, including the terminating NUL (unix(7))."""


@dataclass(frozen=True)
class Names:
    """The names and paths of a lab's resources. Its directory need not exist."""

    directory: Path

    @classmethod
    def of(cls, directory: str | os.PathLike[str]) -> Names:
        return cls(Path(directory).resolve())

    @cached_property
    def lab_id(self) -> str:
        """Eight hexadecimal digits that identify the lab, from a hash of its directory's path."""
        return hashlib.sha256(os.fsencode(self.directory)).hexdigest()[:8]

    @property
    def prefix(self) -> str:
        return f"q{self.lab_id}"

    @property
    def fabric(self) -> str:
        return f"{self.prefix}-fabric"

    def netns(self, instance_id: str) -> str:
        return f"{self.prefix}-{short(instance_id)}"

    def cgroup(self, instance_id: str) -> str:
        return f"/{self.prefix}/{short(instance_id)}"

    @property
    def hosts(self) -> Path:
        return self.directory / "hosts"

    @property
    def disks(self) -> Path:
        """The directory that holds the contents of EBS volumes and snapshots."""
        return self.directory / "disks"

    def block_devices(self, instance_id: str) -> Path:
        """Return the directory that a host sees as /sys/block."""
        return self.hosts / instance_id / "block"

    def image(self, image_id: str) -> Path:
        """Return the directory of files that an AMI adds to a host. The directory need not exist.

        It may contain etc, opt, usr/local, var/lib and tmp. A custom agent goes in opt/quorate, and a custom
        engine at usr/local/sbin/dockerd.
        """
        return self.directory / "images" / image_id

    @property
    def base_image(self) -> Path:
        """The directory of files that every new host gets before its AMI's files. It need not exist."""
        return self.image("base")

    @property
    def logs(self) -> Path:
        """The log directory, which `down` keeps. It has the logs of the daemon and of removed hosts."""
        return self.directory / "log"

    @property
    def daemon_log(self) -> Path:
        """The path of the file that receives the lab daemon's standard output and error."""
        return self.logs / "daemon.log"


def short(instance_id: str) -> str:
    """Return the last twelve digits of an AWS ID: `i-0123456789abcdef0` -> `56789abcdef0`.

    Linux allows fifteen characters for the name of a network link.
    """
    return instance_id.rpartition("-")[2][-12:]


def hostname(address: str) -> str:
    """Return the hostname that EC2 derives from an address: `10.20.1.5` -> `ip-10-20-1-5`."""
    return "ip-" + address.replace(".", "-")
