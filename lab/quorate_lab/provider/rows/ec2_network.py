"""The lab's Pulumi resource types for VPCs and subnets."""

from __future__ import annotations

from contextlib import suppress
from typing import Any, ClassVar, Final

from quorate.errors import Failed
from quorate_lab.provider.row import Created, InputChange, Wait, in_use, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE_STATES: Final = ("deleting", "deleted")


class Vpc(Ec2Row):
    token = "aws:ec2/vpc:Vpc"
    page = PAGE + "vpc"
    kind = "vpc"
    describe = ("describe_vpcs", "VpcIds", "Vpcs")
    absent = ("InvalidVpcID.NotFound",)
    properties: ClassVar = {
        "cidrBlock": Property(Shape.TEXT, computed=True, replaces="aws_vpc schema: cidr_block is ForceNew"),
        "enableDnsSupport": Property(Shape.FLAG, default=True),
        "enableDnsHostnames": Property(Shape.FLAG, computed=True),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "ownerId", "instanceTenancy", "dhcpOptionsId"})

    _attributes: ClassVar = {
        "enableDnsSupport": "EnableDnsSupport",
        "enableDnsHostnames": "EnableDnsHostnames",
    }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        vpc = aws.call(
            "ec2", "create_vpc", **pick(inputs, CidrBlock="cidrBlock"), **self.tagged(inputs, client_token)
        )["Vpc"]
        return Created(vpc["VpcId"], self._outputs(aws, vpc))

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        # CreateVpc's defaults need no further call: DNS support on, DNS hostnames off.
        if inputs.get("enableDnsSupport") is False:
            self._set(aws, id_, "enableDnsSupport", False)
        if inputs.get("enableDnsHostnames"):
            self._set(aws, id_, "enableDnsHostnames", True)
        return {}

    def _set(self, aws: AwsClients, id_: str, name: str, value: bool) -> None:
        aws.call("ec2", "modify_vpc_attribute", VpcId=id_, **{self._attributes[name]: {"Value": value}})

    def _outputs(self, aws: AwsClients, vpc: dict[str, Any]) -> Values:
        owner = vpc["OwnerId"]
        return {
            "arn": self.arn(aws, owner, vpc["VpcId"]),
            "ownerId": owner,
            "cidrBlock": vpc["CidrBlock"],
            "instanceTenancy": vpc["InstanceTenancy"],
            "dhcpOptionsId": vpc["DhcpOptionsId"],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        vpc = self.seen(aws, id_)
        if vpc is None:
            return None
        flags = {
            name: aws.call("ec2", "describe_vpc_attribute", VpcId=id_, Attribute=name)[attribute]["Value"]
            for name, attribute in self._attributes.items()
        }
        return self._outputs(aws, vpc) | flags | {"tags": tag_map(vpc.get("Tags"))}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        for name in self._attributes:
            if name in change.names:
                self._set(aws, id_, name, change.new.get(name, name == "enableDnsSupport"))
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        self._refuse_while_used(aws, id_)
        aws.lookup("ec2", "delete_vpc", self.absent, VpcId=id_)

    def _refuse_while_used(self, aws: AwsClients, id_: str) -> None:
        within = [{"Name": "vpc-id", "Values": [id_]}]
        attached = [{"Name": "attachment.vpc-id", "Values": [id_]}]
        groups = aws.call("ec2", "describe_security_groups", Filters=within)["SecurityGroups"]
        tables = aws.call("ec2", "describe_route_tables", Filters=within)["RouteTables"]
        endpoints = aws.call("ec2", "describe_vpc_endpoints", Filters=within)["VpcEndpoints"]
        holders: list[str] = [
            *(s["SubnetId"] for s in aws.call("ec2", "describe_subnets", Filters=within)["Subnets"]),
            *(
                g["InternetGatewayId"]
                for g in aws.call("ec2", "describe_internet_gateways", Filters=attached)["InternetGateways"]
            ),
            *(e["VpcEndpointId"] for e in endpoints if e["State"].lower() not in GONE_STATES),
            *(g["GroupId"] for g in groups if g["GroupName"] != "default"),
            *(t["RouteTableId"] for t in tables if not any(a.get("Main") for a in t["Associations"])),
        ]
        if holders:
            raise in_use(f"VPC {id_}", ", ".join(holders), "Delete these first (DependencyViolation)")

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [vpc["VpcId"] for vpc in self.marked(aws, client_token)]


class Subnet(Ec2Row):
    token = "aws:ec2/subnet:Subnet"
    page = PAGE + "subnet"
    kind = "subnet"
    describe = ("describe_subnets", "SubnetIds", "Subnets")
    absent = ("InvalidSubnetID.NotFound",)
    properties: ClassVar = {
        "vpcId": Property(Shape.TEXT, required=True, replaces="aws_subnet schema: vpc_id is ForceNew"),
        "cidrBlock": Property(Shape.TEXT, replaces="aws_subnet schema: cidr_block is ForceNew"),
        "availabilityZoneId": Property(
            Shape.TEXT, computed=True, replaces="aws_subnet schema: availability_zone_id is ForceNew"
        ),
        "mapPublicIpOnLaunch": Property(Shape.FLAG, default=False),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "ownerId", "availabilityZone"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        subnet = aws.call(
            "ec2",
            "create_subnet",
            **pick(inputs, VpcId="vpcId", CidrBlock="cidrBlock", AvailabilityZoneId="availabilityZoneId"),
            **self.tagged(inputs),
        )["Subnet"]
        return Created(subnet["SubnetId"], self._outputs(subnet))

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        # Always set it, because the default is false on AWS and true in moto.
        self._map_public(aws, id_, inputs.get("mapPublicIpOnLaunch", False))
        return {"mapPublicIpOnLaunch": inputs.get("mapPublicIpOnLaunch", False)}

    def _map_public(self, aws: AwsClients, id_: str, value: bool) -> None:
        aws.call("ec2", "modify_subnet_attribute", SubnetId=id_, MapPublicIpOnLaunch={"Value": value})

    def _outputs(self, subnet: dict[str, Any]) -> Values:
        return {
            "arn": subnet["SubnetArn"],
            "ownerId": subnet["OwnerId"],
            "vpcId": subnet["VpcId"],
            "cidrBlock": subnet["CidrBlock"],
            "availabilityZone": subnet["AvailabilityZone"],
            "availabilityZoneId": subnet["AvailabilityZoneId"],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        subnet = self.seen(aws, id_)
        if subnet is None:
            return None
        flags = {"mapPublicIpOnLaunch": subnet["MapPublicIpOnLaunch"]}
        return self._outputs(subnet) | flags | {"tags": tag_map(subnet.get("Tags"))}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "mapPublicIpOnLaunch" in change.names:
            self._map_public(aws, id_, change.new.get("mapPublicIpOnLaunch", False))
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        # The official provider retries while the subnet has dependents (ec2/vpc_subnet.go). In the lab, only
        # instances disappear on their own, after their group has left the zone.
        with suppress(Failed):
            wait.until(lambda: not instances_in(aws, "subnet-id", id_), f"subnet {id_} without instances")
        holders = interfaces(aws, "subnet-id", id_)
        if holders:
            raise in_use(
                f"subnet {id_}", ", ".join(holders), "Delete what runs in it first (DependencyViolation)"
            )
        aws.lookup("ec2", "delete_subnet", self.absent, SubnetId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        # No two subnets of a VPC overlap.
        subnets = self.where(aws, vpc_id=inputs["vpcId"], cidr_block=inputs["cidrBlock"])
        return [subnet["SubnetId"] for subnet in subnets]


def instances_in(aws: AwsClients, name: str, value: str) -> list[str]:
    """Return the IDs of non-terminated instances that match a `subnet-id` or `group-id` filter."""
    not_terminated = [
        {
            "Name": "instance-state-name",
            "Values": ["pending", "running", "shutting-down", "stopping", "stopped"],
        }
    ]
    instance_filter = {"subnet-id": "subnet-id", "group-id": "instance.group-id"}[name]
    reservations = aws.call(
        "ec2", "describe_instances", Filters=[{"Name": instance_filter, "Values": [value]}, *not_terminated]
    )["Reservations"]
    return [instance["InstanceId"] for reservation in reservations for instance in reservation["Instances"]]


def interfaces(aws: AwsClients, name: str, value: str) -> list[str]:
    """Return the IDs of a security group's instances, or a subnet's instances, NAT gateways and endpoints."""
    filters = [{"Name": name, "Values": [value]}]
    holders = instances_in(aws, name, value)
    if name == "subnet-id":
        gateways = aws.call("ec2", "describe_nat_gateways", Filters=filters)["NatGateways"]
        holders += [
            gateway["NatGatewayId"] for gateway in gateways if gateway["State"] not in ("deleted", "failed")
        ]
        endpoints = aws.call("ec2", "describe_vpc_endpoints")["VpcEndpoints"]
        holders += [
            endpoint["VpcEndpointId"]
            for endpoint in endpoints
            if value in endpoint.get("SubnetIds", []) and endpoint["State"].lower() not in GONE_STATES
        ]
    return holders
