"""Start and end zone and host outages. Each call returns a one-line summary."""

from __future__ import annotations

from quorate.errors import Refused, UsageError
from quorate_lab.daemon import control_socket
from quorate_lab.daemon.client import DaemonClient
from quorate_lab.hosts.states import HostState

ANSWER_SECONDS = 90.0
"""The time that the daemon has for an answer: a host powered off in order waits for its containers."""

INTERRUPTION_SECONDS = 120.0
"""The time for which a spot instance runs on after EC2 has said that it takes it back."""


class Switchboard:
    """The outages of one lab. Each method may be repeated: it says so when there was nothing left to do."""

    def __init__(self, lab: DaemonClient) -> None:
        self._lab = lab

    def zone_down(self, zone: str) -> str:
        """Cuts the power of all its hosts; launches there fail, and EC2 has no answer for what is in it."""
        hosts = self._hosts_in(zone)
        if not self._ask("/zone", zone=zone, action="down"):
            return f"zone {zone} is already down"
        return f"zone {zone} has lost power: {_names(hosts)}"

    def zone_cut(self, zone: str) -> str:
        """Cuts the zone's network: its hosts go on, but reach neither the other zones nor AWS."""
        hosts = self._hosts_in(zone)
        if not self._ask("/zone", zone=zone, action="cut"):
            return f"zone {zone} is already cut off"
        return f"zone {zone} is cut off, and its hosts keep running: {_names(hosts)}"

    def zone_up(self, zone: str) -> str:
        """Restores power and network; its hosts boot from their disks.

        One that was switched off alone stays off.
        """
        self._hosts_in(zone)
        changed = self._ask("/zone", zone=zone, action="up")
        hosts = self._hosts_in(zone)
        off = [host for host in hosts if host.state == "off"]
        more = f"; still switched off: {_names(off)}" if off else ""
        if not changed:
            return f"zone {zone} is already up{more}"
        return f"zone {zone} is up again: {_names([h for h in hosts if h.state != 'off'])}{more}"

    def host_kill(self, word: str) -> str:
        """Cuts the power of one host; EC2 goes on to say that its instance is running."""
        host = self._lab.host(word)
        if not self._ask("/host", instance_id=host.instance_id, action="kill"):
            return f"host {host.name} is already off"
        return f"host {host.name} ({host.role}, {host.zone}) has lost power"

    def host_stop(self, word: str) -> str:
        """Shuts one host down in order: its engine ends first.

        EC2 goes on to say "running", so that Auto Scaling does not replace it; for that, stop or terminate
        the instance through EC2.
        """
        host = self._lab.host(word)
        if not self._ask("/host", instance_id=host.instance_id, action="stop"):
            return f"host {host.name} is already off"
        return f"host {host.name} ({host.role}, {host.zone}) is powered off"

    def host_start(self, word: str) -> str:
        """Boots one host from the disk it has. Raises Refused while its zone has no power."""
        host = self._lab.host(word)
        changed = self._ask("/host", instance_id=host.instance_id, action="start")
        if self._lab.host(host.instance_id).state == "off":
            raise Refused(
                f"host {host.name}",
                f"its zone {host.zone} has no power or its instance is stopped",
                "it cannot run",
                f"Bring the zone up: `{self._lab.command(f'zone up {host.zone}')}`",
            )
        return f"host {host.name} boots" if changed else f"host {host.name} is already on"

    def host_clock(self, word: str, seconds: float) -> str:
        """Sets the wall clock of one host's agents wrong; 0 sets it right. The engine's clock stays right.

        The clock is `seconds` ahead, or behind when negative.
        """
        host = self._lab.host(word)
        self._ask("/clock", instance_id=host.instance_id, seconds=str(seconds))
        if not seconds:
            return f"the clock of host {host.name} is reset"
        return f"the clock of host {host.name} is {abs(seconds):g} s {'ahead' if seconds > 0 else 'behind'}"

    def host_interrupt(self, word: str, *, marked: bool = False, seconds: float | None = None) -> str:
        """Has EC2 take a spot instance's capacity back: its request says so, and it ends two minutes later.

        The request is closed at once, or with `marked` says only that the instance is marked for termination.
        `seconds` gives it more time or less: AWS promises no notice.
        """
        host = self._lab.host(word)
        seconds = INTERRUPTION_SECONDS if seconds is None else seconds
        form = "marked" if marked else "closed"
        if not self._ask("/interruption", instance_id=host.instance_id, form=form, seconds=str(seconds)):
            return f"host {host.name} is already interrupted"
        return (
            f"host {host.name} ({host.role}, {host.zone}) is interrupted: EC2 terminates it in {seconds:g} s"
        )

    def zones(self) -> tuple[str, ...]:
        """Returns every zone id that the plan or a host names, in order."""
        desired = self._lab.desired()
        planned = desired.plan.zones if desired else ()
        return tuple(sorted({*planned, *(host.zone for host in self._lab.hosts())}))

    def _hosts_in(self, zone: str) -> list[HostState]:
        """Returns the hosts of a zone. UsageError names the zones that there are."""
        known = self.zones()
        if zone not in known:
            there = ", ".join(known) or "none yet: nothing is provisioned"
            raise UsageError(f"unknown zone {zone!r}; available zones: {there}")
        return [host for host in self._lab.hosts() if host.zone == zone]

    def _ask(self, path: str, **document: str) -> bool:
        return bool(
            control_socket.ask(self._lab.directory, "POST", path, document, ANSWER_SECONDS)["changed"]
        )


def _names(hosts: list[HostState]) -> str:
    return ", ".join(f"{host.name} ({host.role})" for host in hosts) or "no hosts"
