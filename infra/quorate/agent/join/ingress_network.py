"""Replace a new swarm's ingress network, whose default /24 has addresses for only 253 nodes and tasks."""

from __future__ import annotations

from http import HTTPStatus
from ipaddress import IPv4Network

from quorate.contract.overlay_subnets import ingress_subnet
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.networks import Networks
from quorate.swarm.retry import Backoff, Deadline

REPLACE_SECONDS = 20.0
SETUP_SECONDS = 10.0


def enlarge_ingress(networks: Networks, overlay_cidr: str) -> None:
    """Return once the ingress network has its planned subnet. It is safe to repeat after any failure.

    Call this only before the swarm can be joined: a service with published ports would block the removal.
    """
    subnet = str(ingress_subnet(IPv4Network(overlay_cidr)))
    obstacle = "Swarm has not allocated it"
    for _ in Backoff(first=0.05, most=1.0).rounds(Deadline(REPLACE_SECONDS)):
        ingress = networks.ingress()
        if ingress and ingress.subnet == subnet:
            return
        try:
            if ingress is None:
                networks.create_ingress(subnet)
            elif ingress.subnet:
                # A network that is removed while Swarm allocates it could keep its subnet reserved.
                _wait_for_setup(networks, ingress.id)
                networks.remove(ingress.id)
        except EngineRefused as refusal:
            # The node lists its local copy of a removed network for a moment, and keeps the name taken.
            if refusal.status not in {HTTPStatus.NOT_FOUND, HTTPStatus.CONFLICT, HTTPStatus.FORBIDDEN}:
                raise
            obstacle = str(refusal)
    raise Unknown(f"the ingress network {subnet} is not ready after {REPLACE_SECONDS:.0f} s: {obstacle}")


def _wait_for_setup(networks: Networks, network_id: str) -> None:
    """Wait until this node has its own copy of the network, for at most SETUP_SECONDS.

    That copy keeps the name taken until the node has removed it. Without it, the new network can arrive while
    the node still works on the old one. Docker then fails to set it up, and the node has no routing mesh.
    """
    for _ in Backoff(first=0.05, most=0.5).rounds(Deadline(SETUP_SECONDS)):
        if networks.peers(network_id):
            return
