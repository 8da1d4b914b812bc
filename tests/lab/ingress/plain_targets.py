"""A fabric with packet filters, load balancers, and three instances that are only network namespaces.

Their servers are threads of the test. Everything is created through AWS calls, and no engine is started.
"""

from __future__ import annotations

import itertools
import socket
import struct
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

from quorate_lab.balancing.balancer_service import BalancerService
from quorate_lab.clients import OperatorClients
from quorate_lab.cloud import Cloud, Timing
from quorate_lab.cloud.timing import BalancerTiming
from quorate_lab.hosts.fabric import Fabric, NetworkAttachment
from quorate_lab.hosts.namespaces import inside
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.packet_filter.enforcement import PacketFilters
from quorate_lab.packet_filter.iptables import ServicePorts

from ..waiting import eventually

ZONES = ("use1-az1", "use1-az2")
ZONE_OF = {"a1": 0, "a2": 0, "b": 1}
"""The zone index of each target, by name."""
PROMPT = BalancerTiming(initial=0, after_deregistration=0)


@dataclass
class Server:
    """Replies to each line or datagram with `NAME SOURCE`, plus the client from any PROXY header.

    An HTTP request is a health check, and gets `status`.
    """

    name: str
    proxy_protocol: bool
    status: int = 200
    checks: list[tuple[str, str, bytes]] = field(default_factory=list)
    """The source, PROXY header client and request line of each health check."""

    def accept(self, listener: socket.socket) -> None:
        with suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=listener.accept(), daemon=True).start()

    def answer_datagrams(self, own: socket.socket) -> None:
        with suppress(OSError):
            while sender := own.recvfrom(100)[1]:
                own.sendto(f"{self.name} {sender[0]}\n".encode(), sender)

    def _serve(self, connection: socket.socket, peer: tuple[str, int]) -> None:
        with suppress(OSError), connection, connection.makefile("rb") as stream:
            client = _read_proxy_header(stream) if self.proxy_protocol else ""
            for line in stream:
                if line.startswith(b"GET "):
                    self.checks.append((peer[0], client, line))
                    connection.sendall(f"HTTP/1.1 {self.status} Word\r\nContent-Length: 0\r\n\r\n".encode())
                    stream.read()
                else:
                    connection.sendall(f"{self.name} {peer[0]} {client}\n".encode())


def _read_proxy_header(stream: Any) -> str:
    """Returns `ADDRESS:PORT` of the client, or `local`, by section 2.2 of HAProxy's proxy-protocol.txt."""
    head = stream.read(16)
    if head[:12] != bytes.fromhex("0d0a0d0a000d0a515549540a"):
        raise ConnectionError("no header")
    rest = stream.read(int.from_bytes(head[14:]))
    if head[12:14] != b"\x21\x11":
        return {0x20: "local"}[head[12]]
    return f"{socket.inet_ntoa(rest[:4])}:{struct.unpack('>H', rest[8:10])[0]}"


def ask(connection: socket.socket) -> list[str]:
    """Return the fields of a server's reply, or an empty list if it closed the connection."""
    connection.sendall(b"who\n")
    return connection.recv(200).decode().split()


@dataclass
class Way:
    """A load balancer with one listener on port 80, and the servers behind it."""

    site: PlainSite
    dns_name: str
    security_group: str
    target_group: str
    target_port: int
    servers: dict[str, Server]
    nodes: list[str]
    """The client-facing addresses, by zone index."""
    private_nodes: list[str]
    listener: str

    def health(self) -> dict[str, str]:
        """Returns the state of each listed target by its name."""
        names = {instance: name for name, instance in self.site.instances.items()}
        found = self.site.elb.describe_target_health(TargetGroupArn=self.target_group)
        return {
            names[t["Target"]["Id"]]: t["TargetHealth"]["State"] for t in found["TargetHealthDescriptions"]
        }

    def hasten(self, name: str, *, healthy: bool) -> None:
        """Set a server's health, and record the check results at once instead of waiting for them."""
        self.servers[name].status = 200 if healthy else 503

        def counted() -> bool:
            for _ in range(2):
                target = self.target_group, self.site.instances[name], self.target_port
                self.site.cloud.balancers.record_check(*target, passed=healthy)
            return self.health().get(name) == ("healthy" if healthy else "unhealthy")

        eventually(counted)

    def reached(self, zone: int) -> set[str]:
        """Return the targets that serve forty connections to a zone's node. One is missed 1 in 10**7 runs."""
        names = set()
        for _ in range(40):
            with self.site.client.connect(self.nodes[zone], 80) as connection:
                response = ask(connection)
                assert response, "the server closed the connection"
                names.add(response[0])
        return names

    def connection_to(self, name: str) -> socket.socket:
        """Return an open connection to this target."""

        def attempt() -> socket.socket | None:
            connection = self.site.client.connect(self.nodes[ZONE_OF[name]], 80, timeout=30)
            if ask(connection)[:1] == [name]:
                return connection
            connection.close()
            return None

        return eventually(attempt, pause=0)  # type: ignore[return-value]

    def deregister(self, name: str) -> None:
        target = {"Id": self.site.instances[name]}
        self.site.elb.deregister_targets(TargetGroupArn=self.target_group, Targets=[target])


class PlainSite:
    """The VPC and its instances, whose security group allows all egress and no ingress."""

    def __init__(self, cloud: Cloud, fabric: Fabric, stack: ExitStack) -> None:
        self.cloud, self.fabric, self.stack = cloud, fabric, stack
        self.client = OutsideClient(fabric.names)
        self.lost_zones: set[str] = set()
        self.filters = PacketFilters(fabric, ServicePorts(4615, 5000), say=lambda _: None)
        self.filters.install()
        self.aws = OperatorClients(cloud.endpoint)
        self.ec2, self.elb = ec2, _ = self.aws.client("ec2"), self.aws.client("elbv2")
        self._ports = itertools.count(8001)
        self.vpc = ec2.create_vpc(CidrBlock="10.20.0.0/16")["Vpc"]["VpcId"]
        gateway = ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
        ec2.attach_internet_gateway(InternetGatewayId=gateway, VpcId=self.vpc)
        self.subnets = [
            ec2.create_subnet(VpcId=self.vpc, CidrBlock=f"10.20.{n}.0/24", AvailabilityZoneId=zone)["Subnet"]
            for n, zone in enumerate(ZONES)
        ]
        self.group = self._security_group("targets")
        self.instances: dict[str, str] = {}
        self.addresses: dict[str, str] = {}
        for name, zone in ZONE_OF.items():
            self._launch(name, self.subnets[zone])

    def _security_group(self, name: str) -> str:
        return self.ec2.create_security_group(GroupName=name, Description=name, VpcId=self.vpc)["GroupId"]

    def _launch(self, name: str, subnet: dict[str, Any]) -> None:
        place = {"SubnetId": subnet["SubnetId"], "SecurityGroupIds": [self.group]}
        (created,) = self.ec2.run_instances(ImageId="ami-785db401", MinCount=1, MaxCount=1, **place)[
            "Instances"
        ]
        instance, address = created["InstanceId"], created["PrivateIpAddress"]
        mac = f"02:00:00:00:00:{len(self.instances) + 1:02}"
        self.fabric.plug_in(
            NetworkAttachment(instance, subnet["SubnetId"], IPv4Network(subnet["CidrBlock"]), address, mac)
        )
        self.instances[name], self.addresses[name] = instance, address

    def update_filters(self) -> None:
        self.filters.follow(self.cloud.instances(), self.lost_zones, self.cloud.balancers.views())

    def socket_of(self, name: str, kind: socket.SocketKind = socket.SOCK_STREAM) -> socket.socket:
        """Returns a socket of an instance, which is closed after the test."""
        own = inside(
            self.fabric.names.netns(self.instances[name]), lambda: socket.socket(socket.AF_INET, kind)
        )
        self.stack.callback(_end, own)
        return own

    def _serve(self, server: Server, port: int) -> None:
        stream, datagrams = self.socket_of(server.name), self.socket_of(server.name, socket.SOCK_DGRAM)
        stream.bind(("", port))
        stream.listen(128)
        datagrams.bind(("", port))
        threading.Thread(target=server.accept, args=(stream,), daemon=True).start()
        threading.Thread(target=server.answer_datagrams, args=(datagrams,), daemon=True).start()

    def way(
        self,
        attributes: dict[str, str] | None = None,
        *,
        scheme: str = "internet-facing",
        source: str = "0.0.0.0/0",
        hasten: bool = True,
        **listener: Any,
    ) -> Way:
        """Create a load balancer that admits `source`, with the rules that it needs to reach the targets."""
        port, elb, attributes = next(self._ports), self.elb, attributes or {}
        listener = {"Protocol": "TCP", "Port": 80, **listener}
        transport = "udp" if listener["Protocol"] == "UDP" else "tcp"
        servers = {
            name: Server(name, attributes.get("proxy_protocol_v2.enabled") == "true") for name in ZONE_OF
        }
        for server in servers.values():
            self._serve(server, port)
        own = self._firewall(transport, port, source)
        subnets = [subnet["SubnetId"] for subnet in self.subnets]
        (balancer,) = elb.create_load_balancer(
            Name=f"way-{port}", Type="network", Scheme=scheme, Subnets=subnets, SecurityGroups=[own]
        )["LoadBalancers"]
        arn = balancer["LoadBalancerArn"]
        self.stack.callback(elb.delete_load_balancer, LoadBalancerArn=arn)
        self.update_filters()
        group = self._target_group(transport, port, attributes)
        forward = [{"Type": "forward", "TargetGroupArn": group}]
        created = elb.create_listener(LoadBalancerArn=arn, DefaultActions=forward, **listener)
        listener_arn = created["Listeners"][0]["ListenerArn"]
        found = self.ec2.describe_network_interfaces(Filters=[{"Name": "group-id", "Values": [own]}])
        interfaces = sorted(
            found["NetworkInterfaces"], key=lambda interface: subnets.index(interface["SubnetId"])
        )
        private = [interface["PrivateIpAddress"] for interface in interfaces]
        nodes = (
            private
            if scheme == "internal"
            else [interface["Association"]["PublicIp"] for interface in interfaces]
        )
        way = Way(self, balancer["DNSName"], own, group, port, servers, nodes, private, listener_arn)
        for name in ZONE_OF if hasten else ():
            way.hasten(name, healthy=True)
        eventually(
            lambda: self.client.resolve(way.dns_name) and all(server.checks for server in servers.values())
        )
        return way

    def _firewall(self, transport: str, port: int, source: str) -> str:
        ec2, own = self.ec2, self._security_group(f"way-{port}")
        everything = {"IpProtocol": "-1", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}
        ec2.revoke_security_group_egress(GroupId=own, IpPermissions=[everything])
        front = {"IpProtocol": transport, "FromPort": 80, "ToPort": 81, "IpRanges": [{"CidrIp": source}]}
        ec2.authorize_security_group_ingress(GroupId=own, IpPermissions=[front])
        for protocol in {"tcp", transport}:
            ec2.authorize_security_group_egress(GroupId=own, IpPermissions=[rule(protocol, port, self.group)])
            ec2.authorize_security_group_ingress(
                GroupId=self.group, IpPermissions=[rule(protocol, port, own)]
            )
        return own

    def _target_group(self, transport: str, port: int, attributes: dict[str, str]) -> str:
        (created,) = self.elb.create_target_group(
            **{"Name": f"way-{port}", "Protocol": transport.upper(), "Port": port, "VpcId": self.vpc},
            **{"HealthCheckProtocol": "HTTP", "HealthCheckPath": "/up"},
            **{"HealthCheckIntervalSeconds": 5, "HealthCheckTimeoutSeconds": 4},
            **{"HealthyThresholdCount": 2, "UnhealthyThresholdCount": 2},
        )["TargetGroups"]
        arn = created["TargetGroupArn"]
        pairs = [{"Key": key, "Value": value} for key, value in attributes.items()]
        self.elb.modify_target_group_attributes(TargetGroupArn=arn, Attributes=pairs)
        self.elb.register_targets(
            TargetGroupArn=arn, Targets=[{"Id": instance} for instance in self.instances.values()]
        )
        return arn


def rule(protocol: str, port: int, group: str) -> dict[str, Any]:
    return {
        "IpProtocol": protocol,
        "FromPort": port,
        "ToPort": port,
        "UserIdGroupPairs": [{"GroupId": group}],
    }


def _end(own: socket.socket) -> None:
    """Closes a socket, and wakes the thread that waits on it."""
    with suppress(OSError):
        own.shutdown(socket.SHUT_RDWR)
    own.close()


@contextmanager
def plain_site(directory: Path) -> Iterator[PlainSite]:
    """Yield the site in a lab directory. The caller must take that lab down."""
    fabric = Fabric(Lab(directory).names)
    fabric.create()
    with Cloud(timing=Timing(balancer=PROMPT)) as cloud, ExitStack() as stack:
        site = PlainSite(cloud, fabric, stack)
        service = BalancerService(cloud, fabric, lambda: site.lost_zones)
        service.start()
        try:
            yield site
        finally:
            service.close()
