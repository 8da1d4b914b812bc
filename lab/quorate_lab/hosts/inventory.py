"""Keep lab hosts in sync with the simulated EC2 instances and outages, using one thread per host."""

from __future__ import annotations

import shutil
import threading
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import replace
from ipaddress import IPv4Network
from pathlib import Path
from typing import Protocol

from quorate.contract.zone_types import ZoneId
from quorate_lab.hosts.dockerd import engine_settings
from quorate_lab.hosts.fabric import Fabric, NetworkAttachment
from quorate_lab.hosts.fork_server import ForkServer
from quorate_lab.hosts.host import Host, HostSpec
from quorate_lab.hosts.host_disks import HostDisks
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.power import HostPower, PowerState, power_of
from quorate_lab.hosts.states import CUT_OFF, MANAGER, WORKER, HostState, Outages
from quorate_lab.hosts.units import HostBoot, MetadataEndpoint, has_durable_volumes, role_in, sets_engine


class HostedInstance(Protocol):
    """The EC2 instance properties that a host depends on. `InstanceView` implements this protocol."""

    @property
    def id(self) -> str: ...
    @property
    def state(self) -> str: ...
    @property
    def zone_id(self) -> ZoneId: ...
    @property
    def subnet_id(self) -> str: ...
    @property
    def subnet_cidr(self) -> str: ...
    @property
    def private_ip(self) -> str | None: ...
    @property
    def mac(self) -> str | None: ...
    @property
    def user_data(self) -> str: ...
    @property
    def image_id(self) -> str: ...


class Inventory:
    """All hosts of a lab. The daemon calls `follow` to update them whenever the EC2 instances change."""

    def __init__(
        self,
        names: Names,
        fabric: Fabric,
        *,
        metadata: Callable[[str, Host], MetadataEndpoint],
        environment: dict[str, str],
        storage_driver: str,
        say: Callable[[str], None],
        fork_server: ForkServer,
        disks: HostDisks | None = None,
    ) -> None:
        self.names = names
        self.fabric = fabric
        self._metadata = metadata
        self._environment = environment
        self._storage_driver = storage_driver
        self._log = say
        self._fork_server = fork_server
        self._disks = disks or HostDisks(names, say)
        self._hosts: dict[str, HostPower] = {}
        self._seen: dict[str, HostedInstance] = {}
        self.outages = Outages()
        self._lock = threading.Lock()
        self._threads = ThreadPoolExecutor(max_workers=64, thread_name_prefix="host")

    def follow(self, instances: Iterable[HostedInstance]) -> None:
        """Start powering hosts on and off to match these EC2 instances, and remove hosts without one."""
        with self._lock:
            self._seen = {instance.id: instance for instance in instances}
            self._switch_all()

    def change(self, outages: Outages, orderly: bool = False) -> None:
        """Apply these outages, and wait until every host has reached its new power state.

        Unless `orderly`, all affected hosts are first disconnected in one step, so that their peers see no
        connection close.
        """
        with self._lock:
            self.outages = outages
            if not orderly:
                self.fabric.cut([power.host.spec.plug for power in self._losing_power()])
            switching = self._switch_all(orderly)
        wait(switching)

    def _losing_power(self) -> list[HostPower]:
        """Return the powered-on hosts that the current outages will power off."""
        return [
            power
            for instance_id, power in self._hosts.items()
            if power.wanted is PowerState.ON
            and (instance := self._seen.get(instance_id)) is not None
            and self._wanted(instance) is PowerState.OFF
        ]

    def _wanted(self, instance: HostedInstance) -> PowerState:
        wanted = power_of(instance.state)
        in_outage = instance.zone_id in self.outages.unpowered or instance.id in self.outages.switched_off
        return PowerState.OFF if wanted is PowerState.ON and in_outage else wanted

    def _switch_all(self, orderly: bool = False) -> list[Future[None]]:
        """Start moving each host to its desired power state. The caller must hold the lock."""
        switching = []
        for instance in self._seen.values():
            wanted = self._wanted(instance)
            if instance.id in self._hosts:
                switching += self._switch(self._hosts[instance.id], wanted, orderly)
            elif wanted is not PowerState.GONE and instance.private_ip is not None:
                power = self._hosts[instance.id] = self._new_host(instance, instance.private_ip)
                power.wanted = wanted
                switching.append(self._threads.submit(self._apply, power))
        for instance_id, power in self._hosts.items():
            if instance_id not in self._seen:
                switching += self._switch(power, PowerState.GONE)
        return switching

    def set_clock(self, instance_id: str, seconds: float) -> None:
        """Offset the clock of a host's agents by `seconds`. 0 resets it."""
        with self._lock:
            power = self._hosts[instance_id]
        power.set_clock(seconds)

    def reachable(self, instance_id: str) -> Host | None:
        """Return an instance's lab host, or None if it is powered off or its zone is partitioned."""
        with self._lock:
            power = self._hosts.get(instance_id)
            if power is None or power.host.spec.zone_id in self.outages.cut_off:
                return None
        return power.host if power.wanted is PowerState.ON and power.host.is_on else None

    def states(self) -> list[HostState]:
        """Return the state of every lab host that is not being removed."""
        with self._lock:
            present = [power for power in self._hosts.values() if power.wanted is not PowerState.GONE]
            cut = self.outages.cut_off
        states = [power.state() for power in present]
        states = [replace(s, state=CUT_OFF) if s.zone in cut and s.state != "off" else s for s in states]
        return sorted(states, key=lambda host: (host.role, host.zone, host.address))

    def _switch(self, power: HostPower, wanted: PowerState, orderly: bool = False) -> list[Future[None]]:
        if power.wanted in {wanted, PowerState.GONE}:
            return []
        power.wanted = wanted
        power.orderly = orderly
        return [self._threads.submit(self._apply, power)]

    def _apply(self, power: HostPower) -> None:
        name = power.host.spec.name
        wanted = power.wanted
        try:
            power.apply()
            self._log(f"{name}: {wanted}")
        except Exception as error:  # noqa: BLE001 - the thread pool would swallow it
            self._log(f"{name}: cannot change the power state to {wanted}: {error!r}")
        if power.wanted is PowerState.GONE:
            with self._lock:
                self._hosts.pop(power.host.spec.instance_id, None)

    def _new_host(self, instance: HostedInstance, address: str) -> HostPower:
        role = role_in(instance.user_data)
        plug = NetworkAttachment(
            instance_id=instance.id,
            subnet_id=instance.subnet_id,
            subnet=IPv4Network(instance.subnet_cidr),
            address=address,
            mac=instance.mac or "",
        )
        spec = HostSpec(plug, role if role in {MANAGER, WORKER} else "unknown", instance.zone_id)
        host = Host(self.names, self.fabric, spec)
        cgroup = self.names.cgroup(instance.id)
        for image in filter(Path.is_dir, (self.names.base_image, self.names.image(instance.image_id))):
            shutil.copytree(image, host.disk, dirs_exist_ok=True)
        host.write_etc({"docker/daemon.json": engine_settings(cgroup, self._storage_driver)})

        def boot() -> HostBoot:
            return HostBoot(
                host,
                metadata=lambda: self._metadata(instance.id, host),
                environment=self._environment,
                manages=role == MANAGER,
                configures=sets_engine(instance.user_data),
                say=self._log,
                fork_server=self._fork_server,
                disks=self._disks,
                mounts_volumes=has_durable_volumes(instance.user_data),
            )

        return HostPower(host, boot)
