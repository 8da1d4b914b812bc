"""Present EBS volumes to VMs.

QEMU cannot resize an NVMe namespace, so a VM sees a new size only after a power cycle or a new attachment.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import nullcontext

from quorate_lab.hosts.disk_files import DiskFiles
from quorate_lab.hosts.names import Names
from quorate_lab.vms.qemu import Qemu


class VmDisks:
    """Attaches simulated EBS volumes to QEMU VMs as NVMe devices. `vm_of` returns an instance's VM."""

    def __init__(self, names: Names, vm_of: Callable[[str], Qemu]) -> None:
        self._files = DiskFiles(names.disks)
        self._vm_of = vm_of
        self._holders: dict[str, Qemu] = {}

    def attach(self, volume_id: str, size_gib: int, instance_id: str) -> None:
        vm = self._vm_of(instance_id)
        vm.nvme.plug(volume_id, self._files.sized(volume_id, size_gib), running=vm.is_on)
        self._holders[volume_id] = vm

    def detach(self, volume_id: str, *, force: bool) -> bool:
        """Ask a VM to eject an EBS volume, and return whether it has.

        QEMU cannot remove a device without the guest's cooperation, so `force` powers off the VM.
        """
        vm = self._holders.get(volume_id)
        if vm is None:
            return True
        if force:
            vm.power_off()
        if not vm.nvme.unplug(volume_id, running=vm.is_on):
            return False
        del self._holders[volume_id]
        return True

    def grow(self, volume_id: str, size_gib: int) -> None:
        if volume_id in self._holders:
            self._files.sized(volume_id, size_gib)

    def copy(self, source_id: str, target_id: str) -> None:
        vm = self._holders.get(source_id)
        with vm.nvme.paused() if vm and vm.is_on else nullcontext():
            self._files.copy(source_id, target_id)

    def delete(self, disk_id: str) -> None:
        self._files.delete(disk_id)
