"""Track a host's desired power state and its current boot."""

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
"""To switch a host on: on a busy machine a program that connects it may take too long."""
PAUSE_SECONDS = 1.0
"""Between two of them."""


class PowerState(StrEnum):
    """The power that an instance's host shall have. GONE is off, and its disk is deleted."""

    ON = "on"
    OFF = "off"
    GONE = "gone"


def power_of(instance_state: str) -> PowerState:
    """Returns the power of a host whose instance is in that state, in EC2's words."""
    if instance_state in {"pending", "running"}:
        return PowerState.ON
    return PowerState.OFF if instance_state in {"stopping", "stopped"} else PowerState.GONE


class HostPower:
    """Brings one host to the power that is wanted."""

    def __init__(self, host: Host, new_boot: Callable[[], HostBoot]) -> None:
        self.host = host
        self.wanted = PowerState.ON
        self.orderly = False
        """Whether its next power off lets the engine end by itself first."""
        self.fault = ""
        """Why it could not be switched on."""
        self._new_boot = new_boot
        self._boot: HostBoot | None = None
        self._applying = threading.Lock()

    def apply(self) -> None:
        """Gives the host the power that is wanted now; to be called after every change of `wanted`."""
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
        for left in reversed(range(TRIES)):
            boot = self._new_boot()
            try:
                boot.start()
            except (QuorateError, OSError) as error:
                self.fault = str(error)
                if not left:
                    raise
                time.sleep(PAUSE_SECONDS)
            else:
                self.fault, self._boot = "", boot
                return

    def _power_off(self) -> None:
        if self._boot is not None:
            if self.orderly:
                self._boot.shut_down()
            self._boot.power_off()
            self._boot = None

    def set_clock(self, seconds: float) -> None:
        """Sets the clock of the host's agents wrong by that. Raises Failed while it has no power."""
        boot = self._boot
        if boot is None:
            raise Failed(f"host {self.host.spec.name} is switched off: its clock cannot be set")
        boot.set_clock(seconds)

    def state(self) -> HostState:
        """Describes the host at this moment."""
        spec, boot = self.host.spec, self._boot
        waiting = "failed" if self.fault else "starting"
        state = "off" if self.wanted is not PowerState.ON else boot.state if boot is not None else waiting
        pid, docker_host = None, None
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
