"""The VPC, with a private and a public subnet per zone and the configured outbound routes.

Each private subnet depends on its routes, so a removed zone stays connected until its last node terminates.
With `egress: public`, nodes stay in these subnets, which then route to the internet gateway.
"""

from __future__ import annotations

from ipaddress import IPv4Network

import pulumi
from pulumi_aws import ec2

from quorate.components.iam.perimeter import endpoint_policy
from quorate.components.naming import Naming, child, named_child
from quorate.components.program_end import refuse
from quorate.components.vpc.network_ids import NetworkIds
from quorate.contract.hook_times import TERMINATION_SECONDS, longest_wait
from quorate.contract.zone_types import ZoneId
from quorate.settings import Settings
from quorate.settings.network.cidrs import private_subnet, public_subnet
from quorate.settings.network.endpoints import GATEWAY_SERVICES
from quorate.settings.problems import Problem
from quorate.settings.schema.cluster import Egress
from quorate.settings.validation.region import Region

ANYWHERE = "0.0.0.0/0"
SHUTDOWN_SECONDS = 1800  # from the end of a termination hook until EC2 terminates the instance
DEPARTURE_SECONDS = longest_wait(TERMINATION_SECONDS) + SHUTDOWN_SECONDS
"""The longest time that a node can take to terminate. The steward extends the termination hook until the
tasks have stopped, or up to the AWS limit for a manager that the quorum still needs.
"""


def unchanged_network(current: str, configured: IPv4Network) -> IPv4Network:
    """Return the VPC's CIDR block, and refuse the update if the configured one differs."""
    network = IPv4Network(current)
    if network != configured:
        reason = "a VPC's primary CIDR block cannot be changed; revert the change or create a new stack"
        problem = Problem("vpcCidr", str(configured), f"must stay {current}", reason)
        refuse(problem.line(pulumi.get_project()))
    return network


class Network(pulumi.ComponentResource):
    """A VPC with its subnets, routes and gateway endpoints, and a default security group without rules."""

    vpc: ec2.Vpc
    private: dict[ZoneId, ec2.Subnet]
    """The node subnets by zone ID."""
    public: dict[ZoneId, ec2.Subnet]
    """The subnets for NAT gateways and load balancers, by zone ID."""
    private_routes: dict[ZoneId, ec2.RouteTable]
    gateways: dict[str, ec2.VpcEndpoint]
    """The gateway endpoints by service."""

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
        self._name = name
        self._naming = naming
        self._settings = settings
        self.vpc = ec2.Vpc(
            f"{name}-vpc",
            cidr_block=str(settings.vpc_cidr),
            enable_dns_support=True,
            enable_dns_hostnames=True,
            tags=self._tags("vpc"),
            # Replacing the VPC would terminate every node, so a CIDR change is refused below.
            opts=pulumi.ResourceOptions(parent=self, ignore_changes=["cidrBlock"], protect=settings.protect),
        )
        self._cidr = self.vpc.cidr_block.apply(lambda current: unchanged_network(current, settings.vpc_cidr))
        # Remove the default group's rules, which allow all traffic between its members.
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
        ways_out = self._default_routes()
        self.private = {zone: self._private_subnet(zone, ways_out.get(zone)) for zone in settings.zones}
        self.register_outputs({"vpc": self.vpc.id})

    @property
    def ids(self) -> NetworkIds:
        """The IDs of the network resources."""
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
        """Declare a zone's node subnet and associate it with the zone's route table."""
        cidr = self._cidr.apply(lambda network: str(private_subnet(network, zone)))
        table = self.private_routes[zone]
        # Use separate associations. A list on the endpoint would drop a removed zone while its nodes still
        # run.
        to_gateways = [
            ec2.VpcEndpointRouteTableAssociation(
                f"{self._name}-{service}-{zone}",
                vpc_endpoint_id=gateway.id,
                route_table_id=table.id,
                opts=child(self),
            )
            for service, gateway in self.gateways.items()
        ]
        options = pulumi.ResourceOptions(
            parent=self,
            depends_on=[table, *to_gateways, *([way_out] if way_out is not None else [])],
            custom_timeouts=pulumi.CustomTimeouts(delete=f"{DEPARTURE_SECONDS}s"),
        )
        subnet = self._subnet(f"private-{zone}", zone, cidr, options)
        # Deleting the association would disconnect the remaining nodes. AWS deletes it with the subnet.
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
        part = f"private-{zone}"
        tags = self._tags(part, zone=zone)
        return ec2.RouteTable(f"{self._name}-{part}", vpc_id=self.vpc.id, tags=tags, opts=child(self))

    def _associate(
        self, part: str, subnet: ec2.Subnet, table: ec2.RouteTable, opts: pulumi.ResourceOptions
    ) -> None:
        ec2.RouteTableAssociation(
            f"{self._name}-{part}", subnet_id=subnet.id, route_table_id=table.id, opts=opts
        )

    def _default_routes(self) -> dict[ZoneId, ec2.Route]:
        """Declare the NAT gateways and return each zone's default route. There are none with endpoints."""
        zones = self._settings.zones
        match self._settings.egress:
            case Egress.ENDPOINTS:
                return {}
            case Egress.PUBLIC:
                gateways = {}
            case Egress.PER_ZONE:
                gateways = {zone: self._nat_gateway(zone) for zone in zones}
            case Egress.SINGLE:
                gateways = dict.fromkeys(zones, self._nat_gateway(zones[0]))
        return {
            zone: ec2.Route(
                f"{self._name}-private-out-{zone}",
                route_table_id=self.private_routes[zone].id,
                destination_cidr_block=ANYWHERE,
                nat_gateway_id=gateways[zone].id if gateways else None,
                gateway_id=None if gateways else self._internet.id,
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
            # A NAT gateway requires the internet gateway to exist.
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
