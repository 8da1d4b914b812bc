"""Each host's units: join runs once per boot and restarts if killed, and then the steward runs."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.agent.environment import Environment
from quorate.agent.join import __main__ as join_main
from quorate.agent.steward.follower import Follower

from .gateways import ModelMetadata
from .host import Host
from .processes import Process

if TYPE_CHECKING:
    from .world import World

BOOT_SECONDS = 1.0


class NoStatusFile:
    """Replaces the status file, which the model does not read."""

    def follows(self, *_: object) -> None: ...
    def leads(self, *_: object) -> None: ...


@dataclass
class Kill:
    """Kill a unit once per host as soon as it logs `word`, in one slot or in all."""

    unit: str
    word: str
    slot: str | None
    done: set[str] = field(default_factory=set)


class Units:
    """Starts, stops and kills the units of every host in one world, as systemd would."""

    def __init__(self, world: World) -> None:
        self._world = world
        self.kills: list[Kill] = []

    def tick(self, host: Host) -> None:
        now = self._world.clock.now
        if host.image == "no agent":
            return
        if not host.on:
            for process in host.processes():
                process.kill()
            if host.join is not None or host.join_due is not None:
                host.join = host.steward = None
                host.join_due = host.steward_due = None
                host.pending, host.heard_leader = False, host.swarm is None
            return
        if host.join is None and host.join_due is None:
            host.join_due = now + BOOT_SECONDS  # it has been started again
        if host.join_due is not None and now >= host.join_due:
            host.join, host.join_due = self._new_join(host), None
        if host.steward_due is not None and now >= host.steward_due:
            host.steward, host.steward_due = self._new_steward(host), None

    def reap(self) -> None:
        """Schedule restarts of exited processes, and perform the kills whose log message has appeared."""
        for host in self._world.hosts.values():
            for kill in self.kills:
                self._strike(kill, host)
            if host.join is not None and host.join.ended and host.join_due is None and host.steward is None:
                if host.join.code == -9:
                    host.join_due = self._world.clock.now + 1.0
                elif host.join.code == 0 and host.user_data.manages and host.steward_due is None:
                    host.steward_due = self._world.clock.now
            if host.steward is not None and host.steward.ended and host.steward_due is None:
                host.steward_due = self._world.clock.now + 1.0

    def _strike(self, kill: Kill, host: Host) -> None:
        process = getattr(host, kill.unit)
        if kill.slot not in {None, host.user_data.slot} or host.instance in kill.done or process is None:
            return
        if process.ended or not any(kill.word in line for line in host.journal(kill.unit).lines):
            return
        kill.done.add(host.instance)
        process.kill()

    def _new_join(self, host: Host) -> Process:
        name = host.instance
        environment = _environment(name)
        metadata: Any = ModelMetadata(self._world, name)
        host.boots += 1

        def main() -> int:
            code = join_main._boot(environment, host.journal("join"), metadata, host.user_data)
            if code == 0:
                self._world.witness.joined(host.swarm)
            return code

        return Process(f"join {name} {host.boots}", self._world.clock, main)

    def _new_steward(self, host: Host) -> Process:
        metadata: Any = ModelMetadata(self._world, host.instance)
        status_file: Any = NoStatusFile()
        host.boots += 1
        follower = Follower(
            host.user_data,
            host.identity,
            metadata,
            _environment(host.instance),
            status_file,
            host.journal("steward"),
            clock=self._world.clock.monotonic,
        )

        def main() -> int:
            follower.run(lambda: False)
            return 0

        return Process(f"steward {host.instance} {host.boots}", self._world.clock, main)


def _environment(instance: str) -> Environment:
    """Name a host's paths and endpoints after its instance ID, so that the model's gateways find it."""
    disk = Path(instance)
    return Environment(instance, instance, run=disk, state=disk, certificate=disk / "swarm-node.crt")
