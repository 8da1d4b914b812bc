"""Start and end simulated zone and host outages. Each call returns a one-line summary."""

from __future__ import annotations

from quorate.errors import Refused, UsageError
from quorate_lab.daemon import control_socket
from quorate_lab.daemon.client import DaemonClient
from quorate_lab.hosts.states import HostState

RESPONSE_SECONDS = 90.0
"""The timeout for the daemon's response. A graceful shutdown waits for the host's containers."""

INTERRUPTION_SECONDS = 120.0
"""The default time between a Spot interruption notice and the instance's termination."""

LOSS_PERCENT = 20
"""The default packet loss of a lossy zone."""


class Switchboard:
    """Starts and ends simulated outages in a lab. Get one from `Lab.switches`.

    A `zone` is a zone ID, such as `use1-az1`. A host (`word`) is its name, address or instance ID. An unknown
    zone or host raises UsageError. Outage methods are safe to repeat, and return a one-line summary of what
    they did.
    """

    def __init__(self, lab: DaemonClient) -> None:
        self._lab = lab

    def zone_down(self, zone: str) -> str:
        """Cut the power of a zone's hosts. Launches there fail, as do calls on its instances and volumes."""
        hosts = self._hosts_in(zone)
        if not self._post("/zone", zone=zone, action="down"):
            return f"zone {zone} is already down"
        return f"zone {zone} has lost power: {_names(hosts)}"

    def zone_cut(self, zone: str) -> str:
        """Partition a zone. Its hosts keep running, but cannot reach the other zones or AWS.

        Raises:
            Failed: The zone has no power.
        """
        hosts = self._hosts_in(zone)
        if not self._post("/zone", zone=zone, action="cut"):
            return f"zone {zone} is already cut off"
        return f"zone {zone} is cut off, and its hosts keep running: {_names(hosts)}"

    def zone_lossy(self, zone: str, percent: int = LOSS_PERCENT) -> str:
        """Lose packets to and from a zone's hosts, including later ones, and its load balancer addresses.

        Args:
            zone: The zone ID.
            percent: The share of packets lost in each direction, from 1 to 100. It replaces an earlier one.

        Raises:
            Failed: The zone has no power, or nftables is not installed.
        """
        if percent not in range(1, 101):
            raise UsageError(f"invalid packet loss {percent!r}: expected a whole percentage from 1 to 100")
        hosts = self._hosts_in(zone)
        if not self._post("/zone", zone=zone, action="lossy", percent=str(int(percent))):
            return f"zone {zone} already loses {percent}% of its packets"
        return f"zone {zone} loses {percent}% of its packets in each direction: {_names(hosts)}"

    def zone_up(self, zone: str) -> str:
        """Restore a zone's power and network. Its hosts boot from their existing disks.

        A host that was powered off individually stays off.
        """
        self._hosts_in(zone)
        changed = self._post("/zone", zone=zone, action="up")
        hosts = self._hosts_in(zone)
        off = [host for host in hosts if host.state == "off"]
        suffix = f"; still switched off: {_names(off)}" if off else ""
        if not changed:
            return f"zone {zone} is already up{suffix}"
        return f"zone {zone} is up again: {_names([h for h in hosts if h.state != 'off'])}{suffix}"

    def host_kill(self, word: str) -> str:
        """Cut a host's power.

        EC2 still reports the instance as running, so Auto Scaling does not replace it.
        """
        host = self._lab.host(word)
        if not self._post("/host", instance_id=host.instance_id, action="kill"):
            return f"host {host.name} is already off"
        return f"host {host.name} ({host.role}, {host.zone}) has lost power"

    def host_stop(self, word: str) -> str:
        """Shut down a host gracefully, stopping its Docker Engine first.

        EC2 still reports the instance as running, so Auto Scaling does not replace it. To cause a
        replacement, stop or terminate the instance through EC2.
        """
        host = self._lab.host(word)
        if not self._post("/host", instance_id=host.instance_id, action="stop"):
            return f"host {host.name} is already off"
        return f"host {host.name} ({host.role}, {host.zone}) is powered off"

    def host_start(self, word: str) -> str:
        """Boot a powered-off host from its existing disk. Does not wait for it to rejoin the swarm.

        Raises:
            Refused: The host's zone has no power, or its instance is stopped in EC2.
        """
        host = self._lab.host(word)
        changed = self._post("/host", instance_id=host.instance_id, action="start")
        if self._lab.host(host.instance_id).state == "off":
            raise Refused(
                f"host {host.name}",
                f"its zone {host.zone} has no power or its instance is stopped",
                "it cannot run",
                f"Bring the zone up: `{self._lab.command(f'zone up {host.zone}')}`",
            )
        return f"host {host.name} boots" if changed else f"host {host.name} is already on"

    def host_clock(self, word: str, seconds: float) -> str:
        """Offset the wall clock of a host's agents. The Docker Engine's clock is not affected.

        Args:
            word: The host's name, address or instance ID.
            seconds: How far the clock runs ahead, or behind if negative. 0 resets it.

        Raises:
            Failed: The host is powered off.
        """
        host = self._lab.host(word)
        self._post("/clock", instance_id=host.instance_id, seconds=str(seconds))
        if not seconds:
            return f"the clock of host {host.name} is reset"
        return f"the clock of host {host.name} is {abs(seconds):g} s {'ahead' if seconds > 0 else 'behind'}"

    def host_interrupt(self, word: str, *, marked: bool = False, seconds: float | None = None) -> str:
        """Send a Spot interruption notice to a host, and terminate it when the notice expires.

        Args:
            word: The host's name, address or instance ID.
            marked: Keep the Spot request active and mark it for termination, instead of closing it.
            seconds: The notice period. Defaults to two minutes, which AWS does not guarantee.

        Raises:
            Failed: The host is not a running Spot Instance.
        """
        host = self._lab.host(word)
        seconds = INTERRUPTION_SECONDS if seconds is None else seconds
        form = "marked" if marked else "closed"
        if not self._post("/interruption", instance_id=host.instance_id, form=form, seconds=str(seconds)):
            return f"host {host.name} is already interrupted"
        return (
            f"host {host.name} ({host.role}, {host.zone}) is interrupted: EC2 terminates it in {seconds:g} s"
        )

    def zones(self) -> tuple[str, ...]:
        """Return the sorted IDs of all zones that are in the plan or have a host."""
        desired = self._lab.desired()
        planned = desired.plan.zones if desired else ()
        return tuple(sorted({*planned, *(host.zone for host in self._lab.hosts())}))

    def _hosts_in(self, zone: str) -> list[HostState]:
        """Return a zone's hosts. An unknown zone raises UsageError, which lists the available zones."""
        known = self.zones()
        if zone not in known:
            available = ", ".join(known) or "none yet: nothing is provisioned"
            raise UsageError(f"unknown zone {zone!r}; available zones: {available}")
        return [host for host in self._lab.hosts() if host.zone == zone]

    def _post(self, path: str, **document: str) -> bool:
        return bool(
            control_socket.ask(self._lab.directory, "POST", path, document, RESPONSE_SECONDS)["changed"]
        )


def _names(hosts: list[HostState]) -> str:
    return ", ".join(f"{host.name} ({host.role})" for host in hosts) or "no hosts"
