"""Attach EBS volumes to a QEMU VM as NVMe devices, with the volume ID as their serial number."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from quorate.errors import Failed
from quorate_lab.vms import qmp


class NvmePorts:
    """Hot-plugs EBS volumes into a VM's PCIe ports, and remembers them for the VM's next boot."""

    def __init__(self, monitor: Path, count: int) -> None:
        self._monitor = monitor
        self._ports = [f"port{number}" for number in range(count)]
        self._volumes: dict[str, tuple[str, Path]] = {}
        self._leaving: set[str] = set()

    def argv(self) -> list[str]:
        """Return the QEMU options for a VM's monitor socket, PCIe ports and attached EBS volumes."""
        self._leaving.clear()
        options = ["-qmp", f"unix:{self._monitor},server=on,wait=off"] if self._ports else []
        for chassis, port in enumerate(self._ports, start=1):
            options += ["-device", f"pcie-root-port,id={port},chassis={chassis}"]
        for volume_id in self._volumes:
            backend, device = self._description(volume_id)
            options += ["-blockdev", json.dumps(backend), "-device", json.dumps(device)]
        return options

    def plug(self, volume_id: str, file: Path, *, running: bool) -> None:
        """Attach an EBS volume's file to the VM as an NVMe device. Raises Failed if no PCIe port is free."""
        used = {port for port, _ in self._volumes.values()}
        port = next((port for port in self._ports if port not in used), None)
        if port is None:
            raise Failed(f"{volume_id} cannot be attached: the VM's {len(used)} NVMe ports are in use")
        self._volumes[volume_id] = (port, file)
        if running:
            backend, device = self._description(volume_id)
            qmp.execute(self._monitor, "blockdev-add", backend)
            qmp.execute(self._monitor, "device_add", device)

    def unplug(self, volume_id: str, *, running: bool) -> bool:
        """Ask the VM to eject an EBS volume, and return whether it has. Call this until it returns True."""
        if running:
            if volume_id not in self._leaving:
                qmp.execute(self._monitor, "device_del", {"id": volume_id})
                self._leaving.add(volume_id)
            try:
                qmp.execute(self._monitor, "blockdev-del", {"node-name": volume_id})
            except Failed:
                return False  # The controller still uses it.
        self._leaving.discard(volume_id)
        del self._volumes[volume_id]
        return True

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Pause the running VM during the `with` block, after its pending disk I/O has completed."""
        qmp.execute(self._monitor, "stop")
        try:
            yield
        finally:
            qmp.execute(self._monitor, "cont")

    def _description(self, volume_id: str) -> tuple[dict[str, Any], dict[str, Any]]:
        port, file = self._volumes[volume_id]
        backend = {"driver": "file", "node-name": volume_id, "filename": str(file), "discard": "unmap"}
        serial = volume_id.replace("-", "")
        return backend, {"driver": "nvme", "id": volume_id, "bus": port, "drive": volume_id, "serial": serial}
