"""Query the daemon for hosts, their problems and the provisioned cluster.

`Lab` extends this client to start and stop the daemon. The switchboard needs only the client.
"""

from __future__ import annotations

import os
import shlex
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.errors import Failed, UsageError
from quorate.resources import source_checkout
from quorate_lab.daemon import control_socket
from quorate_lab.daemon.process import FILE, DaemonProcess
from quorate_lab.desired import DesiredCluster
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.requirements import check_root
from quorate_lab.hosts.states import HostState, Outages
from quorate_lab.packet_filter.denied_packets import PacketDenial
from quorate_lab.project import STATE_DIRECTORY, current_project, owning_project, require_project
from quorate_lab.status import denial_lines, outage_lines

if TYPE_CHECKING:
    from quorate_lab.cloud.timing import BalancerTiming


class DaemonClient:
    """The daemon of the lab in one folder. Every method may be called from any process."""

    def __init__(self, directory: str | os.PathLike[str] | None = None) -> None:
        """Locate the lab without contacting it. `directory` defaults to `.lab` in the current project."""
        current = current_project()
        self.names = Names.of(directory or require_project(current) / STATE_DIRECTORY)
        self.directory = self.names.directory
        self.project = owning_project(self.directory) or current
        self._is_default = current is not None and self.directory == (current / STATE_DIRECTORY).resolve()

    @property
    def daemon(self) -> DaemonProcess | None:
        """The process of the daemon that runs; None when none does."""
        process = DaemonProcess.read(self.directory)
        return process if process is not None and process.alive else None

    def is_running(self) -> bool:
        """Says whether the lab's daemon runs."""
        return self.daemon is not None

    def is_dead(self) -> bool:
        """Says whether there was a lab here whose daemon has ended without `down`."""
        return not self.is_running() and (self.directory / FILE).exists()

    def command(self, verb: str) -> str:
        """Returns the command line of a verb, for messages; it names the folder unless it is the default."""
        more = "" if self._is_default else f" --directory {shlex.quote(str(self.directory))}"
        in_checkout = self.project is not None and self.project == source_checkout()
        return f"{'scripts/lab' if in_checkout else 'quorate lab'} {verb}{more}"

    def require_daemon(self) -> DaemonProcess:
        """Returns the daemon's process. Raises Failed, with the command to run next, when none runs."""
        check_root()
        process = self.daemon
        if process is not None:
            return process
        if self.is_dead():
            raise Failed(
                f"the lab in {self.directory} has crashed: its daemon exited and the cloud's state is lost. "
                f"Start from scratch with `{self.command('up')}`, or clean up with `{self.command('down')}`"
            )
        raise Failed(f"no lab is running in {self.directory}. Start one with `{self.command('up')}`")

    def hosts(self) -> tuple[HostState, ...]:
        """Returns every host that has a disk, managers first."""
        return self.hosts_and_trouble()[0]

    def hosts_and_trouble(self) -> tuple[tuple[HostState, ...], list[str]]:
        """Returns all hosts, and a line for each outage, denied kind of packet and denied AWS call."""
        self.require_daemon()
        answer = control_socket.ask(self.directory, "GET", "/hosts")
        hosts = tuple(HostState(**host) for host in answer["hosts"])
        outages = Outages(**{what: frozenset(which) for what, which in answer["outages"].items()})
        denials = [PacketDenial(**each) for each in answer["denied"]]
        trouble = [*outage_lines(outages, hosts, self.command), *denial_lines(denials)]
        return hosts, [*trouble, *answer["denied_calls"]]

    def host(self, word: str) -> HostState:
        """Returns the host of that name, address or instance id. UsageError names those that there are."""
        hosts = self.hosts()
        for host in hosts:
            if word in {host.name, host.address, host.instance_id}:
                return host
        known = ", ".join(host.name for host in hosts) or "none yet"
        raise UsageError(f"unknown host {word!r}; available hosts: {known}")

    def balancers(self) -> dict[str, Any]:
        """Returns `balancers`, each with its nodes and its listeners' targets, and their `timing`."""
        self.require_daemon()
        return control_socket.ask(self.directory, "GET", "/balancers")

    def set_balancer_timing(self, timing: BalancerTiming) -> None:
        """Sets by how much load balancers lag behind whatever happens to a target from now on."""
        self.require_daemon()
        control_socket.ask(self.directory, "POST", "/balancer-timing", asdict(timing))

    def desired(self) -> DesiredCluster | None:
        """Returns the cluster that is laid out; None when nothing is."""
        self.require_daemon()
        return DesiredCluster.of(control_socket.ask(self.directory, "GET", "/desired"))

    # Deprecated names
    identity = daemon
    asked = desired
