"""The VPC: a private and a public subnet in every zone, and the way out that the settings name.

A zone that leaves the configuration keeps its way out until the last node there has ended: its private subnet
depends on it, and goes first.
"""

from __future__ import annotations

from ipaddress import IPv4Network

import pulumi
from pulumi_aws import ec2

from quorate.components.naming import Naming, child, named_child
from quorate.components.network_ids import NetworkIds
from quorate.components.perimeter import endpoint_policy
from quorate.components.program_end import refuse
from quorate.contract.hook_times import TERMINATION_SECONDS, longest_wait
from quorate.contract.zone_types import ZoneId
from quorate.settings import Egress, Problem, Region, Settings, private_subnet, public_subnet
from quorate.settings.ways_out import GATEWAY_SERVICES

ANYWHERE = "0.0.0.0/0"
SHUTDOWN_SECONDS = 1800  # from the end of a termination hook until EC2 has ended the instance
DEPARTURE_SECONDS = longest_wait(TERMINATION_SECONDS) + SHUTDOWN_SECONDS
"""The longest that nodes take to leave. The steward keeps a termination hook waiting by heartbeats: until the
tasks of a node have stopped, and for a manager whose vote is needed as long as AWS lets it."""


def unchanged_network(current: str, configured: IPv4Network) -> IPv4Network:
    """Returns the VPC's network, which stays for its life; refuses another configured one."""
    network = IPv4Network(current)
    if network != configured:
        problem = Problem(
            "vpcCidr",
            str(configured),
            f"must stay {current}",
            "a VPC keeps its network and the cluster lives in it; set it back, or deploy another stack",
        )
        refuse(problem.line(pulumi.get_project()))
    return network


class Network(pulumi.ComponentResource):
    """A VPC with its subnets, routes and gateway endpoints, and a default security group without rules."""

    vpc: ec2.Vpc
    private: dict[ZoneId, ec2.Subnet]
    """The nodes' subnet of each zone id."""
    public: dict[ZoneId, ec2.Subnet]
    """The subnet of each zone id for NAT gateways and load balancers."""
    private_routes: dict[ZoneId, ec2.RouteTable]
    gateways: dict[str, ec2.VpcEndpoint]
    """The gateway endpoint of each of GATEWAY_SERVICES."""

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        region: Region,
        naming: Naming,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:Network", name, None, opts)
        self._name, self._naming, self._settings = name, naming, settings
        self.vpc = ec2.Vpc(
            f"{name}-vpc",
            cidr_block=str(settings.vpc_cidr),
            enable_dns_support=True,
            enable_dns_hostnames=True,
            tags=self._tags("vpc"),
            # a replaced VPC would take every node with it, so another network is refused below
            opts=pulumi.ResourceOptions(parent=self, ignore_changes=["cidrBlock"], protect=settings.protect),
        )
        self._cidr = self.vpc.cidr_block.apply(lambda current: unchanged_network(current, settings.vpc_cidr))
        # Whatever is launched here without a security group gets this one, in which all reach one another.
        ec2.DefaultSecurityGroup(
            f"{name}-default",
            vpc_id=self.vpc.id,
            ingress=[],
            egress=[],
            tags=self._tags("default"),
            opts=child(self),
        )
        self._public_routes = self._public_route_table()
        self.public = {zone: self._public_subnet(zone) for zone in settings.zones}
        self.private_routes = {zone: self._private_route_table(zone) for zone in settings.zones}
        self.gateways = {service: self._gateway_endpoint(service, region) for service in GATEWAY_SERVICES}
        ways_out = self._ways_out()
        self.private = {zone: self._private_subnet(zone, ways_out.get(zone)) for zone in settings.zones}
        self.register_outputs({"vpc": self.vpc.id})

    @property
    def ids(self) -> NetworkIds:
        """The ids of its parts."""
        return NetworkIds(
            vpc=self.vpc.id,
            blocks=(self._settings.vpc_cidr,),
            private={zone: subnet.id for zone, subnet in self.private.items()},
            public={zone: subnet.id for zone, subnet in self.public.items()},
            route_tables={zone: table.id for zone, table in self.private_routes.items()},
            prefix_lists={service: gateway.prefix_list_id for service, gateway in self.gateways.items()},
        )

    def _tags(self, part: str, **quorate: str) -> dict[str, pulumi.Input[str]]:
        return self._naming.tags(f"{self._naming.cluster}-{part}", **quorate)

    def _public_route_table(self) -> ec2.RouteTable:
        self._internet = ec2.InternetGateway(
            f"{self._name}-internet", vpc_id=self.vpc.id, tags=self._tags("internet"), opts=child(self)
        )
        table = ec2.RouteTable(
            f"{self._name}-public", vpc_id=self.vpc.id, tags=self._tags("public"), opts=child(self)
        )
        self._public_way_out = ec2.Route(
            f"{self._name}-public-out",
            route_table_id=table.id,
            destination_cidr_block=ANYWHERE,
            gateway_id=self._internet.id,
            opts=child(self),
        )
        return table

    def _public_subnet(self, zone: ZoneId) -> ec2.Subnet:
        cidr = self._cidr.apply(lambda network: str(public_subnet(network, zone)))
        subnet = self._subnet(f"public-{zone}", zone, cidr)
        self._associate(f"public-{zone}", subnet, self._public_routes, named_child(self))
        return subnet

    def _private_subnet(self, zone: ZoneId, way_out: ec2.Route | None) -> ec2.Subnet:
        """Declares the subnet of a zone's nodes, and has it use the zone's routes."""
        cidr = self._cidr.apply(lambda network: str(private_subnet(network, zone)))
        table = self.private_routes[zone]
        # Not as a list in each gateway: that would change first, while the nodes of a zone that leaves run.
        to_gateways = [
            ec2.VpcEndpointRouteTableAssociation(
                f"{self._name}-{service}-{zone}",
                vpc_endpoint_id=gateway.id,
                route_table_id=table.id,
                opts=child(self),
            )
            for service, gateway in self.gateways.items()
        ]
        subnet = self._subnet(
            f"private-{zone}",
            zone,
            cidr,
            pulumi.ResourceOptions(
                parent=self,
                depends_on=[table, *to_gateways, *([way_out] if way_out is not None else [])],
                custom_timeouts=pulumi.CustomTimeouts(delete=f"{DEPARTURE_SECONDS}s"),
            ),
        )
        # deleted by itself it would cut off the zone's last nodes; it goes with its subnet
        retained = pulumi.ResourceOptions(parent=self, delete_before_replace=True, retain_on_delete=True)
        self._associate(f"private-{zone}", subnet, table, retained)
        return subnet

    def _subnet(
        self,
        part: str,
        zone: ZoneId,
        cidr: pulumi.Output[str],
        opts: pulumi.ResourceOptions | None = None,
    ) -> ec2.Subnet:
        return ec2.Subnet(
            f"{self._name}-{part}",
            vpc_id=self.vpc.id,
            cidr_block=cidr,
            availability_zone_id=zone,
            map_public_ip_on_launch=False,
            tags=self._tags(part, zone=zone),
            opts=opts or child(self),
        )

    def _private_route_table(self, zone: ZoneId) -> ec2.RouteTable:
        return ec2.RouteTable(
            f"{self._name}-private-{zone}",
            vpc_id=self.vpc.id,
            tags=self._tags(f"private-{zone}", zone=zone),
            opts=child(self),
        )

    def _associate(
        self, part: str, subnet: ec2.Subnet, table: ec2.RouteTable, opts: pulumi.ResourceOptions
    ) -> None:
        ec2.RouteTableAssociation(
            f"{self._name}-{part}", subnet_id=subnet.id, route_table_id=table.id, opts=opts
        )

    def _ways_out(self) -> dict[ZoneId, ec2.Route]:
        """Declares the NAT gateways, and returns the route to one for each zone; none with endpoints."""
        zones = self._settings.zones
        match self._settings.egress:
            case Egress.ENDPOINTS:
                return {}
            case Egress.PER_ZONE:
                gateways = {zone: self._nat_gateway(zone) for zone in zones}
            case Egress.SINGLE:
                gateways = dict.fromkeys(zones, self._nat_gateway(zones[0]))
        return {
            zone: ec2.Route(
                f"{self._name}-private-out-{zone}",
                route_table_id=self.private_routes[zone].id,
                destination_cidr_block=ANYWHERE,
                nat_gateway_id=gateways[zone].id,
                opts=child(self),
            )
            for zone in zones
        }

    def _nat_gateway(self, zone: ZoneId) -> ec2.NatGateway:
        address = ec2.Eip(
            f"{self._name}-nat-{zone}",
            domain="vpc",
            tags=self._tags(f"nat-{zone}", zone=zone),
            opts=pulumi.ResourceOptions(parent=self, depends_on=[self._internet]),
        )
        return ec2.NatGateway(
            f"{self._name}-nat-{zone}",
            allocation_id=address.id,
            subnet_id=self.public[zone].id,
            tags=self._tags(f"nat-{zone}", zone=zone),
            # AWS refuses a NAT gateway in a VPC whose internet gateway is not there yet
            opts=pulumi.ResourceOptions(parent=self, depends_on=[self._public_way_out]),
        )

    def _gateway_endpoint(self, service: str, region: Region) -> ec2.VpcEndpoint:
        return ec2.VpcEndpoint(
            f"{self._name}-{service}",
            vpc_id=self.vpc.id,
            service_name=f"com.amazonaws.{region.name}.{service}",
            vpc_endpoint_type="Gateway",
            policy=endpoint_policy(service, self._settings, region),
            tags=self._tags(service),
            opts=child(self),
        )
