"""Derive a lab's resource names from the real path of its directory."""

from __future__ import annotations

import hashlib
import os
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

LAB_VARIABLE = "QUORATE_LAB_ID"
"""Set in the environment of every process of a lab: `sweep` finds them by it after any crash."""

UNIX_PATH_LIMIT = 107
"""sun_path of sockaddr_un holds 108 bytes with its zero (unix(7))."""


@dataclass(frozen=True)
class Names:
    """The names of one lab, whose folder need not exist."""

    directory: Path

    @classmethod
    def of(cls, directory: str | os.PathLike[str]) -> Names:
        return cls(Path(directory).resolve())

    @cached_property
    def lab_id(self) -> str:
        """Eight hexadecimal digits: the same for the same folder, another for any other."""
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

    def image(self, image_id: str) -> Path:
        """Returns the folder with what an image changes of a host's files; it need not exist.

        It may change etc, opt, usr/local, var/lib and tmp: an agent of its own is in opt/quorate, another
        engine is usr/local/sbin/dockerd.
        """
        return self.directory / "images" / image_id

    @property
    def base_image(self) -> Path:
        """Files that every new host gets before those of its own image. The directory need not exist."""
        return self.image("base")

    @property
    def logs(self) -> Path:
        """The folder that stays after `down`: the daemon's log and those of hosts that are gone."""
        return self.directory / "log"

    @property
    def daemon_log(self) -> Path:
        """The daemon's standard output and error."""
        return self.logs / "daemon.log"


def short(instance_id: str) -> str:
    """Returns the twelve last digits of an AWS id: `i-0123456789abcdef0` -> `56789abcdef0`.

    Linux allows fifteen characters for the name of a network link.
    """
    return instance_id.rpartition("-")[2][-12:]


def hostname(address: str) -> str:
    """Names a host by its address as EC2 does: `10.20.1.5` -> `ip-10-20-1-5`."""
    return "ip-" + address.replace(".", "-")
