"""Run the simulated AWS, VPC network, image registry, hosts and load balancers in the lab's daemon.

A thread keeps hosts and packet filters in sync with the cloud. It waits for instance changes and polls
security groups twice a second.
"""

from __future__ import annotations

import logging
import socket
import threading
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.errors import Failed
from quorate_lab.balancing.balancer_service import BalancerService
from quorate_lab.daemon.balancer_routes import balancer_routes
from quorate_lab.daemon.control_socket import ControlServer, Route
from quorate_lab.daemon.outages import OutageController
from quorate_lab.daemon.process import DaemonProcess
from quorate_lab.daemon.session_channels import SessionChannels
from quorate_lab.databases.service import DatabaseService
from quorate_lab.desired import read_documents
from quorate_lab.hosts.builder import BUILDER_TRAFFIC, Builder
from quorate_lab.hosts.dockerd import REGISTRY_PORT, storage_driver
from quorate_lab.hosts.fabric import (
    AWS_ADDRESS,
    METADATA_LISTENER,
    NAME_SERVER_ADDRESS,
    REGISTRY_ADDRESS,
    Fabric,
)
from quorate_lab.hosts.fork_server import ForkServer
from quorate_lab.hosts.host import Host
from quorate_lab.hosts.host_disks import HostDisks
from quorate_lab.hosts.inventory import Inventory
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.namespaces import inside, listen
from quorate_lab.hosts.registry import Registry
from quorate_lab.hosts.units import agent_environment
from quorate_lab.packet_filter.enforcement import PacketFilters
from quorate_lab.packet_filter.iptables import ServicePorts
from quorate_lab.packet_filter.loss import PacketLoss

if TYPE_CHECKING:
    from quorate_lab.cloud import Cloud
    from quorate_lab.cloud.metadata_service import MetadataService

AWS_PORT = 4615
ECR_PORT = 80
_DNS_TRAFFIC = f"-d {NAME_SERVER_ADDRESS} -p udp --dport 53"
"""Security groups do not filter queries to a VPC's resolver."""
RULES_SECONDS = 0.5
"""The interval between polls of the security groups while no instance changes."""

log = logging.getLogger("quorate_lab")


class RunningLab:
    """Starts and connects a lab's components, which run in threads of the daemon process."""

    def __init__(self, names: Names, port: int, fork_server: ForkServer) -> None:
        """Prepare a lab without starting it. `port` is the AWS endpoint's loopback port, or 0 for any."""
        self.names = names
        self._fork_server = fork_server
        self._wanted_port = port
        self._began = time.monotonic()
        self.fabric = Fabric(names)
        self.registry = Registry(names, self.fabric, say=log.warning)
        self.cloud: Cloud | None = None
        self.inventory: Inventory | None = None
        self.builder = Builder(names, self.fabric, log.warning)
        ports = ServicePorts(AWS_PORT, REGISTRY_PORT, (BUILDER_TRAFFIC, _DNS_TRAFFIC))
        self.filters = PacketFilters(self.fabric, ports, say=log.warning)
        self._filters_lock = threading.Lock()
        self._loss = PacketLoss(self.fabric.netns)
        self.outages: OutageController | None = None

    def start(self) -> DaemonProcess:
        """Start the simulated AWS, network and registry, but no instances. Return how to connect to them."""
        self.fabric.create()
        self.filters.install()
        self.registry.start()
        self.builder.start()
        aws = self.fabric.listen(AWS_ADDRESS, AWS_PORT)
        self.cloud = cloud = self._start_cloud()
        cloud.serve(aws)
        aws.close()
        with self.fabric.listen(REGISTRY_ADDRESS, ECR_PORT) as ecr:
            cloud.serve_ecr(ecr, f"http://{REGISTRY_ADDRESS}:{REGISTRY_PORT}", self._connect)
        tls = self.fabric.listen(REGISTRY_ADDRESS, 443)
        threading.Thread(target=_decline_tls, args=(tls,), name="ecr", daemon=True).start()
        cloud.ebs.disks = disks = HostDisks(self.names, log.warning)
        self.inventory = Inventory(
            self.names,
            self.fabric,
            metadata=self._metadata,
            environment=agent_environment(f"http://{AWS_ADDRESS}:{AWS_PORT}"),
            storage_driver=storage_driver(self.names.hosts),
            say=log.info,
            fork_server=self._fork_server,
            disks=disks,
        )
        cloud.sessions.agents = SessionChannels(cloud.sessions.redeem, self.inventory.reachable, log.warning)
        self.outages = OutageController(cloud, self.inventory, self._update_filters)
        threading.Thread(target=self._follow, name="follow", daemon=True).start()
        balancers = BalancerService(cloud, self.fabric, self._lost_zones)
        balancers.start()
        databases = DatabaseService(cloud.storage, self.fabric, self._lost_zones)
        databases.start()
        balancers.also_resolve(databases.addresses)
        control = ControlServer(
            self.names.directory, self._routes() | balancer_routes(cloud.balancers, balancers)
        )
        control.start()
        process = DaemonProcess.own(self.names.lab_id, cloud.port, cloud.nonce)
        process.write(self.names.directory)
        log.info("started in %.2f s; AWS on 127.0.0.1:%d", time.monotonic() - self._began, cloud.port)
        return process

    def _connect(self, address: tuple[str, int]) -> socket.socket:
        return inside(self.fabric.netns, lambda: socket.create_connection(address))

    def _start_cloud(self) -> Cloud:
        """Start the simulated AWS, falling back to a free port if the requested one is in use."""
        from quorate_lab.cloud import Cloud, Timing

        # As on AWS, the launch hook is not yet waiting right after a launch. No host boots faster than this.
        timing = Timing(pending=0.5, early_answers=1)
        cloud = Cloud(port=self._wanted_port, timing=timing)
        try:
            cloud.start()
        except Failed as error:
            if not self._wanted_port:
                raise
            log.warning("%s; using another port", error)
            cloud = Cloud(timing=timing)
            cloud.start()
        return cloud

    def _metadata(self, instance_id: str, host: Host) -> MetadataService:
        from quorate_lab.cloud.metadata_service import MetadataService

        assert self.cloud is not None
        with listen(host.netns, *METADATA_LISTENER) as listener:
            return MetadataService(listener, self.cloud, instance_id, faults=self.cloud.faults)

    def _follow(self) -> None:
        assert self.cloud is not None and self.inventory is not None
        seen = -1
        while True:
            before = seen
            seen = self.cloud.wait_for_change(seen, RULES_SECONDS)
            try:
                # Update the filters first, so that no host starts unfiltered.
                self._update_filters()
                if seen != before:
                    self.inventory.follow(self.cloud.instances())
            except Exception:
                log.exception("failed to sync the hosts with the cloud's instances")

    def _update_filters(self) -> None:
        """Update the lab's firewall rules to match the current security groups and zone outages."""
        assert self.cloud is not None and self.inventory is not None
        interfaces = [own for database in self.cloud.storage.databases() for own in database.interfaces]
        with self._filters_lock:
            instances = self.cloud.instances()
            balancers = self.cloud.balancers.views()
            self.filters.follow([*instances, *interfaces], self.inventory.outages.cut_off, balancers)
            self._loss.follow(self.inventory.outages.lossy, instances, balancers)

    def _lost_zones(self) -> frozenset[str]:
        assert self.inventory is not None
        outages = self.inventory.outages
        return outages.unpowered | outages.cut_off

    def _routes(self) -> dict[tuple[str, str], Route]:
        assert self.outages is not None
        return {
            ("GET", "/hosts"): self._hosts,
            ("GET", "/desired"): lambda _: read_documents(),
            **self.outages.routes(),
        }

    def _hosts(self, _: Mapping[str, Any]) -> Mapping[str, Any]:
        assert self.cloud is not None and self.inventory is not None and self.outages is not None
        return {
            "hosts": [asdict(host) for host in self.inventory.states()],
            "outages": self.outages.to_json(),
            "lossy": self.outages.in_force.lossy,
            "denied": [denial.to_json() for denial in self.filters.denials()],
            "denied_calls": self.cloud.denials.news(),
        }


def _decline_tls(listener: socket.socket) -> None:
    """BuildKit falls back to plain HTTP after such a response, but not after a refused connection."""
    while True:
        with listener.accept()[0] as connection, suppress(OSError):
            connection.settimeout(5)
            connection.recv(65536)
            connection.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")
