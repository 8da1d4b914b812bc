"""Boot a lab host as the node image's systemd units do: Docker and the join agent, then the steward.

Join restarts if it is killed, but not if it fails. After it succeeds, the sampler starts, as does the steward
on managers and `rejoin` on workers. A manager's watchdog does not wait for join. They restart whenever they
exit. If user data configures the engine, the engine waits for `configure_engine` on first boot. If it
enables durable volumes, the engine waits for the volume plugin. If it enables service roles, the
credentials endpoint starts with the engine, as does a manager's issuer.
"""

from __future__ import annotations

import json
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from typing import IO, Protocol

from quorate.contract.user_data import read_user_data
from quorate.errors import Failed, UsageError
from quorate_lab.checkout import agent_path
from quorate_lab.hosts.dockerd import Dockerd
from quorate_lab.hosts.fork_server import ForkedProgram, ForkServer
from quorate_lab.hosts.host import Host
from quorate_lab.hosts.host_disks import HostDisks

RESTART_SECONDS = 1.0
"""The delay before restarting an agent program."""
CLOCK = "/etc/quorate/clock"
"""The file that holds a host's clock offset in seconds, if one is set."""
TIMERS = "/etc/quorate-lab/timers"
"""A file on a host or in its image whose text becomes QUORATE_TIMERS, which shortens the steward's timers."""
IMAGE_PRODUCT = "/opt/quorate"
"""Where an image can provide its own agent. Hosts without one run the checkout's agent."""
CONFIGURED = "/var/lib/quorate/engine-configured"
"""The marker file that stops the image's `quorate-configure-engine` unit from running again."""
ROLE_UNITS = {
    "roles.endpoint": "/var/lib/quorate/serves-roles",
    "roles.issuer": "/var/lib/quorate/issues-roles",
}
"""The programs for service roles, with the marker files that are the conditions of their units."""
PLUGIN_SOCKET = "docker/plugins/quorate-ebs.sock"
"""The volume plugin's socket, relative to /run."""
PLUGIN_SECONDS = 30.0
"""How long the engine waits for the volume plugin's socket."""


class MetadataEndpoint(Protocol):
    """A host's instance metadata service. `MetadataService` implements this protocol."""

    def start(self) -> None: ...

    def close(self) -> None: ...


def agent_environment(aws_endpoint: str) -> dict[str, str]:
    """Return the variables that only lab agents need: the AWS endpoint and the source path."""
    return {"AWS_ENDPOINT_URL": aws_endpoint, "PYTHONPATH": agent_path()}


def role_in(user_data: str) -> str | None:
    """Return the node role in the user data, or None. The lab uses it only to choose which agents run."""
    try:
        document = json.loads(user_data)
    except ValueError:
        return None
    role = document.get("role") if isinstance(document, dict) else None
    return role if isinstance(role, str) else None


def sets_engine(user_data: str) -> bool:
    """Return whether the user data has Docker Engine settings, so that the lab must apply them at boot."""
    try:
        settings = read_user_data(user_data.encode())
    except UsageError:
        return False
    return settings.sets_engine or settings.serves_roles


def has_durable_volumes(user_data: str) -> bool:
    """Return whether the user data enables durable volumes. If not, the lab does not run their plugin."""
    try:
        return read_user_data(user_data.encode()).mounts_durable_volumes
    except UsageError:
        return False


class HostBoot:
    """Runs a lab host's Docker Engine and agents for one boot, from power on to power off."""

    def __init__(
        self,
        host: Host,
        *,
        metadata: Callable[[], MetadataEndpoint],
        environment: Mapping[str, str],
        manages: bool,
        configures: bool,
        say: Callable[[str], None],
        fork_server: ForkServer,
        disks: HostDisks | None = None,
        mounts_volumes: bool = False,
    ) -> None:
        self.host = host
        self.dockerd = Dockerd(host, say=say)
        self.joined: bool | None = None
        """Whether join succeeded, or None while it is still running."""
        self.reason = ""
        """The error message from a failed join."""
        self.started = time.time()
        self._metadata_factory = metadata
        self._metadata: MetadataEndpoint | None = None
        self._environment = dict(environment)
        self._manages = manages
        self._configures = configures
        self._report = say
        self._off = threading.Event()
        self._threads: list[threading.Thread] = []
        self._unit: subprocess.Popen[bytes] | ForkedProgram | None = None
        self._programs: dict[str, subprocess.Popen[bytes] | ForkedProgram | None] = {}
        self._fork_server = fork_server
        self._disks = disks or HostDisks(host.names, say)
        self._mounts_volumes = mounts_volumes

    @property
    def state(self) -> str:
        """The host's boot state: `starting`, `running`, `failed` or `off`.

        `running` means joined, with a responsive engine. `failed` means that it gave up joining the swarm.
        """
        if self._off.is_set() or not self.host.is_on:
            return "off"
        if self.joined is False:
            return "failed"
        return "running" if self.joined and self.dockerd.up.is_set() else "starting"

    def start(self) -> None:
        """Power on the host and start its Docker Engine and agents, without waiting for them."""
        lines = "".join(f"{name}={value}\n" for name, value in self._environment.items())
        self.host.write_etc({"quorate/environment": lines})
        self.host.power_on()
        try:
            self._metadata = self._metadata_factory()
            self._metadata.start()
        except BaseException:
            self.host.power_off()
            raise
        self._disks.power_on(self.host.spec.instance_id)
        self._start_thread("engine", self._run_engine)
        self._start_thread("agent", self._run_agent)
        if self._manages:
            self._start_thread("watchdog", lambda: self._keep_running("watchdog"))

    def power_off(self) -> None:
        """Power off the host abruptly, and wait until none of its processes remain."""
        self._off.set()
        self.host.cut()
        if self._metadata is not None:
            self._metadata.close()
        with self._disks.power_cut(self.host.spec.instance_id):
            self.host.power_off()
        for thread in self._threads:
            thread.join(timeout=5)

    def shut_down(self) -> None:
        """Stop the engine gracefully and wait for it, as an operating system does before powering off."""
        self._off.set()
        # systemd stops the sampler first. The engine would wait five seconds for its event stream.
        if sampler := self._programs.get("sampler"):
            self.host.signal(sampler, signal.SIGTERM)
        self.dockerd.shut_down()

    def set_clock(self, seconds: float) -> None:
        """Offset the wall clock of the host's agents by `seconds`, and restart its join agent or steward.

        The engine's clock is not affected, because the offset works only in Python programs.
        """
        self.host.write_etc({CLOCK.removeprefix("/etc/"): f"{seconds}\n"})
        if self._unit is not None:
            self.host.signal(self._unit, signal.SIGKILL)

    def _start_thread(self, name: str, work: Callable[[], None]) -> None:
        thread = threading.Thread(target=work, name=f"{name} {self.host.spec.name}", daemon=True)
        thread.start()
        self._threads.append(thread)  # Only after starting it: `power_off` may join it at any time.

    def _run_engine(self) -> None:
        if self._configures and not self._has(CONFIGURED):
            with (self.host.log / "configure_engine.log").open("ab") as log:
                # As on a real node, the engine starts even if this fails, and join detects that.
                if process := self._start("configure_engine", log):
                    process.wait()
        if self._mounts_volumes:
            self._start_volume_plugin()
        for module, marker in ROLE_UNITS.items():
            if self._has(marker):
                self._start_thread(module, partial(self._keep_running, module))
        self.dockerd.run(self._off)

    def _start_volume_plugin(self) -> None:
        """Start the Docker volume plugin and wait for its socket, which the engine needs at startup."""
        if not self._has_program("volumes"):
            return
        self._start_thread("volumes", lambda: self._keep_running("volumes"))
        deadline = time.monotonic() + PLUGIN_SECONDS
        while not (self.host.run / PLUGIN_SOCKET).exists() and time.monotonic() < deadline:
            if self._off.wait(0.05):
                return

    def _run_agent(self) -> None:
        code = self._run("join")
        while code is not None and code < 0 and not self._off.wait(RESTART_SECONDS):
            self._report(f"{self.host.spec.name}: join was killed by signal {-code}; restarting")
            code = self._run("join")
        if code is None or self._off.is_set():
            return
        self.joined = code == 0
        if code != 0:
            self.reason = failure_in(self.host.log / "join.log") or f"it exited with code {code}"
            self._report(f"{self.host.spec.name}: join failed: {self.reason}")
            return
        self._start_thread("sampler", lambda: self._keep_running("sampler"))
        unit = "backup" if self._manages else "rejoin"
        self._start_thread(unit, lambda: self._keep_running(unit))
        while self._manages and not self._off.is_set():
            code = self._run("steward")
            if code is None or self._off.wait(RESTART_SECONDS):
                return
            self._report(f"{self.host.spec.name}: the steward exited with code {code}; restarting")

    def _has_program(self, module: str) -> bool:
        """Return whether the host's agent includes this program. An image with an older agent may not."""
        path = f"{IMAGE_PRODUCT}/quorate/agent/{module.replace('.', '/')}"
        return not self._has(IMAGE_PRODUCT) or self._has(path) or self._has(f"{path}.py")

    def _keep_running(self, module: str) -> None:
        if not self._has_program(module):
            return
        while not self._off.is_set():
            with (self.host.log / f"{module}.log").open("ab") as log:
                self._programs[module] = process = self._start(module, log)
            code = None if process is None else process.wait()
            del self._programs[module]
            if code is None or self._off.wait(RESTART_SECONDS):
                return
            self._report(f"{self.host.spec.name}: the {module} exited with code {code}; restarting")

    def _run(self, module: str) -> int | None:
        """Run an agent program and return its exit code, or None if the host has no power."""
        with (self.host.log / f"{module}.log").open("ab") as log:
            self._unit = process = self._start(module, log)
            return None if process is None else process.wait()

    def _start(self, module: str, log: IO[bytes]) -> subprocess.Popen[bytes] | ForkedProgram | None:
        program = f"quorate.agent.{module}"
        try:
            environment = self._own_environment()
            if not self._has(IMAGE_PRODUCT) and not self._has(CLOCK):
                return self.host.fork(self._fork_server, program, log, environment)
            # The fork server has preloaded the checkout's agent with the real clock, so it cannot be used.
            return self.host.start([sys.executable, "-m", program], log, environment)
        except Failed:
            return None

    def _own_environment(self) -> dict[str, str]:
        """Return the agents' environment, including the host's custom agent, timers and clock offset."""
        variables = dict(self._environment)
        if self._has(IMAGE_PRODUCT):
            variables["PYTHONPATH"] = agent_path(IMAGE_PRODUCT)
        if self._has(TIMERS):
            variables["QUORATE_TIMERS"] = (self.host.disk / TIMERS.removeprefix("/")).read_text()
        if self._has(CLOCK):
            variables["QUORATE_LAB_CLOCK"] = CLOCK
        return variables

    def _has(self, path: str) -> bool:
        return (self.host.disk / path.removeprefix("/")).exists()


def failure_in(path: Path) -> str:
    """Return the failure reason from an agent's log, or else its last line, or an empty string."""
    try:
        lines = path.read_text(errors="replace").strip().splitlines()
    except FileNotFoundError:
        return ""
    for line in reversed(lines):
        _, failed, reason = line.partition("failed: ")
        if failed:
            return reason.strip()
    return lines[-1].strip() if lines else ""
