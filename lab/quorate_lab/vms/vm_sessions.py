"""Simulate Session Manager for VMs, whose sshd listens only on loopback."""

from __future__ import annotations

import logging
import socket

from quorate.contract.node_access import SSH_PORT
from quorate_lab.daemon.session_channels import SessionChannels
from quorate_lab.hosts.namespaces import inside
from quorate_lab.vms.fleet import Fleet, Vm

_RELAY_PORT = 2222
_START_RELAY = (
    "systemctl --quiet is-active quorate-lab-ssm.socket || "
    f"systemd-run --unit=quorate-lab-ssm --socket-property=ListenStream=0.0.0.0:{_RELAY_PORT} "
    f"/usr/lib/systemd/systemd-socket-proxyd 127.0.0.1:{SSH_PORT}"
)
"""Stands in for the SSM agent. Security groups keep other VMs out."""
SESSION_FILES = {
    "systemd/system/quorate-lab-sessions.service": f"[Service]\nExecStart=/bin/sh -c '{_START_RELAY}'\n",
    "systemd/system/multi-user.target.d/sessions.conf": "[Unit]\nWants=quorate-lab-sessions.service\n",
}
"""Files under /run with which `serve_sessions` also reaches a VM that boots or reboots later."""


class _VmChannels(SessionChannels):
    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet
        super().__init__(fleet.cloud.sessions.redeem, self._running, logging.getLogger(__name__).warning)

    def _running(self, instance_id: str) -> Vm | None:
        vm = self._fleet.vms().get(instance_id)
        return vm if vm and vm.qemu.is_on else None

    def _connect(self, host: Vm, port: int) -> socket.socket:
        if port != SSH_PORT:
            raise OSError(f"sessions reach only port {SSH_PORT} of a VM")
        address = (host.plug.address, _RELAY_PORT)
        return inside(self._fleet.fabric.netns, lambda: socket.create_connection(address))


def serve_sessions(fleet: Fleet) -> None:
    """Let operators log in to the VMs that are running now, until those reboot. Safe to repeat."""
    for vm in fleet.vms().values():
        vm.qemu.console.run(_START_RELAY)
    fleet.cloud.sessions.agents = _VmChannels(fleet)
