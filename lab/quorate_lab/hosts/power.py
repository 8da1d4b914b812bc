"""Track whether each lab host should be on or off, and power it on or off accordingly."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from contextlib import suppress
from enum import StrEnum

from quorate.errors import Failed, QuorateError
from quorate_lab.hosts.host import Host
from quorate_lab.hosts.states import HostState
from quorate_lab.hosts.units import HostBoot

TRIES = 3
"""The number of attempts to power on a host. Network setup can time out on a busy machine."""
PAUSE_SECONDS = 1.0
"""The delay between attempts to power on a host."""


class PowerState(StrEnum):
    """A host's desired power state. GONE means powered off, with its disk deleted."""

    ON = "on"
    OFF = "off"
    GONE = "gone"


def power_of(instance_state: str) -> PowerState:
    """Return the host power state that corresponds to an EC2 instance state."""
    if instance_state in {"pending", "running"}:
        return PowerState.ON
    return PowerState.OFF if instance_state in {"stopping", "stopped"} else PowerState.GONE


class HostPower:
    """Powers one lab host on or off, or deletes it, to match its desired power state."""

    def __init__(self, host: Host, new_boot: Callable[[], HostBoot]) -> None:
        self.host = host
        self.wanted = PowerState.ON
        self.orderly = False
        """Whether the next power-off first stops the engine gracefully."""
        self.fault = ""
        """The error from the last failed attempt to power on, or an empty string."""
        self._new_boot = new_boot
        self._boot: HostBoot | None = None
        self._applying = threading.Lock()

    def apply(self) -> None:
        """Power the host on or off, or delete it, to match `wanted`. Call this whenever that changes."""
        with self._applying:
            if self.wanted is PowerState.ON:
                self._power_on()
            else:
                self._power_off()
            if self.wanted is PowerState.GONE:
                self.host.remove()

    def _power_on(self) -> None:
        if self.host.is_on:
            return
        for remaining in reversed(range(TRIES)):
            boot = self._new_boot()
            try:
                boot.start()
            except (QuorateError, OSError) as error:
                self.fault = str(error)
                if not remaining:
                    raise
                time.sleep(PAUSE_SECONDS)
            else:
                self.fault = ""
                self._boot = boot
                return

    def _power_off(self) -> None:
        if self._boot is not None:
            if self.orderly:
                self._boot.shut_down()
            self._boot.power_off()
            self._boot = None

    def set_clock(self, seconds: float) -> None:
        """Offset the clock that Quorate's processes on the host see. Raises Failed if the host is off."""
        boot = self._boot
        if boot is None:
            raise Failed(f"host {self.host.spec.name} is switched off: its clock cannot be set")
        boot.set_clock(seconds)

    def state(self) -> HostState:
        """Return a read-only description of the lab host's current state."""
        spec = self.host.spec
        boot = self._boot
        waiting = "failed" if self.fault else "starting"
        state = "off" if self.wanted is not PowerState.ON else boot.state if boot is not None else waiting
        pid = None
        docker_host = None
        if state != "off":
            with suppress(Failed):
                pid, docker_host = self.host.pid, f"unix://{self.host.socket}"
        return HostState(
            name=spec.name,
            role=spec.role,
            zone=spec.zone_id,
            address=spec.plug.address,
            docker_host=docker_host,
            instance_id=spec.instance_id,
            state=state,
            reason=boot.reason if boot is not None else self.fault,
            pid=pid,
            engine=boot is not None and boot.dockerd.up.is_set(),
        )
