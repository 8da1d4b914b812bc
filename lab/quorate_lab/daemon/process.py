"""Identify the daemon's process from daemon.json in the lab's directory."""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

FILE = "daemon.json"


@dataclass(frozen=True)
class DaemonProcess:
    """Identifies the lab daemon's process, even if its PID is reused, and the simulated AWS it serves."""

    lab_id: str
    pid: int
    started: int
    """The process start time in clock ticks since boot (field 22 of /proc/PID/stat)."""
    boot: str
    """The kernel's boot ID (see random(4))."""
    port: int
    """The port of the lab's AWS endpoint on 127.0.0.1."""
    nonce: str
    """A unique ID of this cloud. The lab's Pulumi provider verifies it before changing anything."""

    @classmethod
    def own(cls, lab_id: str, port: int, nonce: str) -> DaemonProcess:
        """Return the identity (PID, start time and boot ID) of the calling process, as the lab's daemon."""
        pid = os.getpid()
        started = start_ticks(pid)
        assert started is not None
        return cls(lab_id, pid, started, boot_id(), port, nonce)

    @property
    def alive(self) -> bool:
        """Whether the lab's daemon is still running. A later process with the same PID does not count."""
        return self.boot == boot_id() and start_ticks(self.pid) == self.started

    def to_json(self) -> dict[str, Any]:
        return {"schema": 1, **asdict(self)}

    def write(self, directory: Path) -> None:
        """Save the daemon's identity to daemon.json atomically, readable only by its owner.

        The file holds the nonce that lets the lab's Pulumi provider use this lab.
        """
        draft = directory / f"{FILE}.new"
        draft.touch(mode=0o600)
        draft.write_text(json.dumps(self.to_json(), indent=2) + "\n")
        draft.replace(directory / FILE)

    @classmethod
    def read(cls, directory: Path) -> DaemonProcess | None:
        """Read the lab daemon's identity from daemon.json. Return None if the file is missing or invalid."""
        try:
            document = json.loads((directory / FILE).read_text())
            return cls(**{key: document[key] for key in cls.__dataclass_fields__})
        except (OSError, ValueError, KeyError, TypeError):
            return None


def start_ticks(pid: int) -> int | None:
    """Return a process's start time in clock ticks, or None if it does not exist or is a zombie."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except (FileNotFoundError, ProcessLookupError):
        return None
    return None if fields[0] in {"Z", "X"} else int(fields[19])


def boot_id() -> str:
    """Return the kernel's boot ID, which changes on every boot (see random(4))."""
    return Path("/proc/sys/kernel/random/boot_id").read_text().strip()
