"""Read the registry credentials that a service was deployed with. The Docker API does not return them."""

from __future__ import annotations

from pathlib import Path

from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Unknown
from quorate.swarm.docker import manager_rpc

_CONTAINER = (1, 3, 2, 1)  # GetServiceResponse.service.spec.task.container
_REGISTRY_AUTH = (10, 64)  # ContainerSpec.pull_options.registry_auth


def stored_login(address: str, root: Path, service_id: str) -> str:
    """Return a service's `X-Registry-Auth` header, which is a secret, or an empty string. Raises Unknown.

    `address` is the IP address of a manager, and `root` the swarm's CA certificate on this manager.
    """
    request = manager_rpc.bytes_field(1, service_id.encode())
    manager = f"{address}:{MANAGER_PORT}"
    status, response = manager_rpc.call(manager, root, "Control/GetService", request, as_node=True)
    try:
        container = manager_rpc.read_bytes(response, *_CONTAINER) if status == manager_rpc.OK else b""
        if container:
            return manager_rpc.read_bytes(container, *_REGISTRY_AUTH).decode("ascii")
    except ValueError:
        pass  # Its text could quote the credentials.
    raise Unknown(f"service inspect {service_id}: unexpected response with gRPC status {status}")
