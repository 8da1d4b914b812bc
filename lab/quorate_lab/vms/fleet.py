"""Boot a VM for each running instance, and stop it when the instance terminates."""

from __future__ import annotations

import logging
import shutil
import socket
import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Network
from pathlib import Path

from quorate_lab.balancing.balancer_service import BalancerService
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.metadata_service import MetadataService
from quorate_lab.cloud.views import InstanceView
from quorate_lab.hosts.dockerd import REGISTRY_PORT
from quorate_lab.hosts.fabric import AWS_ADDRESS, NetworkAttachment
from quorate_lab.hosts.names import Names
from quorate_lab.outside.outside_client import remove_outside_clients
from quorate_lab.packet_filter.enforcement import FilteredInstance, PacketFilters
from quorate_lab.packet_filter.iptables import ServicePorts
from quorate_lab.vms.qemu import Qemu, VmSpec
from quorate_lab.vms.traffic import TrafficCounter
from quorate_lab.vms.vm_disks import VmDisks
from quorate_lab.vms.vm_fabric import UNFILTERED, VmFabric, folder_of

AWS_PORT = 4615
ENVIRONMENT = f"[Service]\nEnvironment=AWS_ENDPOINT_URL=http://{AWS_ADDRESS}:{AWS_PORT}\n"
LAB_FILES = {"systemd/system/quorate-.service.d/lab.conf": ENVIRONMENT}
"""Files under /run that point every quorate-* unit at the lab's AWS endpoint."""

log = logging.getLogger(__name__)


@dataclass(frozen=True)
class Vm:
    """A simulated EC2 instance with its QEMU VM, network attachment, metadata service and traffic counter."""

    view: InstanceView
    plug: NetworkAttachment
    qemu: Qemu
    metadata: MetadataService
    traffic: TrafficCounter


class Fleet:
    """A context manager that runs a lab's VMs and load balancers during the block.

    `image_for` returns the boot specification for an instance, and `metadata_for` creates its metadata
    service. With `filtered`, the security groups of the instances and of `mount_targets` are enforced,
    as are those of RDS. `unfiltered` has iptables matches for further traffic that they do not apply to.
    """

    def __init__(
        self,
        names: Names,
        cloud: Cloud,
        image_for: Callable[[InstanceView], VmSpec],
        metadata_for: Callable[[socket.socket, Cloud, str], MetadataService] = MetadataService,
        *,
        filtered: bool = False,
        unfiltered: Sequence[str] = (),
    ) -> None:
        self.names = names
        self.cloud = cloud
        self.fabric = VmFabric(names)
        self.addresses: set[str] = set()
        """The addresses of all VMs that were ever started, including terminated ones."""
        self.mount_targets: Sequence[FilteredInstance] = ()
        services = ServicePorts(AWS_PORT, REGISTRY_PORT, (*UNFILTERED, *unfiltered))
        self._filters = PacketFilters(self.fabric, services, say=log.warning) if filtered else None
        self._balancers = BalancerService(cloud, self.fabric)
        self._image_for = image_for
        self._metadata_for = metadata_for
        self._vms: dict[str, Vm] = {}
        self._lock = threading.Lock()
        self._closed = threading.Event()
        self._thread = threading.Thread(target=self._follow, name="fleet", daemon=True)

    def __enter__(self) -> Fleet:
        self.names.directory.mkdir(parents=True, exist_ok=True)
        self.fabric.create()
        if self._filters:
            self._filters.install()
        with self.fabric.listen(AWS_ADDRESS, AWS_PORT) as aws:
            self.cloud.serve(aws)
        self.cloud.ebs.disks = VmDisks(self.names, lambda instance: self.vms()[instance].qemu)
        self._balancers.start()
        self._thread.start()
        return self

    def __exit__(self, *_exception: object) -> None:
        self._closed.set()
        self._thread.join()
        for vm in self.vms().values():
            self._end(vm)
        self._balancers.close()
        remove_outside_clients(self.names)
        self.fabric.remove()

    def vms(self) -> Mapping[str, Vm]:
        """Return the VMs of all existing instances by instance ID, including powered-off VMs."""
        with self._lock:
            return dict(self._vms)

    def also_resolve(self, addresses: Mapping[str, Sequence[str]]) -> None:
        """Add these names to the VPC's DNS server. Later changes to the mapping take effect at once."""
        self._balancers.also_resolve(addresses)

    def reboot(self, vm: Vm, **changes: object) -> None:
        """Cut a VM's power and boot it from the same disk. `changes` overrides its boot settings (VmSpec)."""
        vm.qemu.power_off()
        vm.qemu.spec = replace(vm.qemu.spec, **changes)  # type: ignore[arg-type]
        vm.qemu.power_on()

    def _follow(self) -> None:
        seen = -1
        while not self._closed.is_set():
            instances = self.cloud.instances()
            if self._filters:
                databases = [own for view in self.cloud.storage.databases() for own in view.interfaces]
                self._filters.follow(
                    [*instances, *databases, *self.mount_targets], (), self.cloud.balancers.views()
                )
            for view in instances:
                self._boot(view)
            terminated = set(self.vms()) - {
                view.id for view in self.cloud.instances() if view.state != "terminated"
            }
            for instance in terminated:
                self._end(self.vms()[instance])
            seen = self.cloud.wait_for_change(seen, timeout=1.0)

    def _boot(self, view: InstanceView) -> None:
        if not view.running or not view.private_ip or not view.mac or view.id in self.vms():
            return
        subnet = IPv4Network(view.subnet_cidr)
        plug = NetworkAttachment(view.id, view.subnet_id, subnet, view.private_ip, view.mac)
        with self.fabric.plug_in_vm(plug) as listener:
            metadata = self._metadata_for(listener, self.cloud, view.id)
        metadata.start()
        traffic = TrafficCounter(self.fabric.netns, plug)
        spec = self._image_for(view)
        spec = replace(spec, files={**LAB_FILES, **spec.files})
        enter = self.fabric.inside_argv([])
        qemu = Qemu(folder_of(self.names, view.id), spec, enter, plug.cable, plug.mac)
        self.addresses.add(plug.address)
        qemu.power_on()
        with self._lock:
            self._vms[view.id] = Vm(view, plug, qemu, metadata, traffic)

    def _end(self, vm: Vm) -> None:
        """Power off a VM and delete its disk, keeping its console log."""
        vm.qemu.power_off()
        vm.metadata.close()
        vm.traffic.close()
        self.fabric.unplug_vm(vm.plug)
        for leftover in ("disk.qcow2", "initrd"):
            (vm.qemu.folder / leftover).unlink(missing_ok=True)
        with self._lock:
            self._vms.pop(vm.view.id, None)

    def save_logs(self, folder: Path) -> None:
        """Copy the console log of every VM, including terminated ones, to `folder`/<VM>.log."""
        folder.mkdir(parents=True, exist_ok=True)
        for file in self.names.directory.glob("vms/*/console.log"):
            shutil.copy(file, folder / f"{file.parent.name}.log")
