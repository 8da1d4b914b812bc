"""The lab's Pulumi resource types for internet gateways, Elastic IP addresses and NAT gateways."""

from __future__ import annotations

from typing import Any, ClassVar

from quorate.errors import Failed
from quorate_lab.provider.row import Created, InputChange, Wait, in_use, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused


class InternetGateway(Ec2Row):
    token = "aws:ec2/internetGateway:InternetGateway"
    page = PAGE + "internet_gateway"
    kind = "internet-gateway"
    describe = ("describe_internet_gateways", "InternetGatewayIds", "InternetGateways")
    absent = ("InvalidInternetGatewayID.NotFound",)
    properties: ClassVar = {"vpcId": Property(Shape.TEXT, computed=True), "tags": TAGS}
    outputs = frozenset({"arn", "ownerId"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        gateway = aws.call("ec2", "create_internet_gateway", **self.tagged(inputs, client_token))[
            "InternetGateway"
        ]
        return Created(gateway["InternetGatewayId"], self._outputs(aws, gateway))

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        if "vpcId" in inputs:
            self._attach(aws, id_, inputs["vpcId"])
        return {}

    def _attach(self, aws: AwsClients, id_: str, vpc: str) -> None:
        try:
            aws.call("ec2", "attach_internet_gateway", InternetGatewayId=id_, VpcId=vpc)
        except AwsRefused:
            if self._vpc(self.seen(aws, id_)) != vpc:
                raise

    def _detach(self, aws: AwsClients, id_: str, vpc: str) -> None:
        not_found = (*self.absent, "Gateway.NotAttached", "InvalidVpcID.NotFound")
        aws.lookup("ec2", "detach_internet_gateway", not_found, InternetGatewayId=id_, VpcId=vpc)

    @staticmethod
    def _vpc(gateway: dict[str, Any] | None) -> str | None:
        attached = gateway["Attachments"] if gateway else []
        return attached[0]["VpcId"] if attached else None

    def _outputs(self, aws: AwsClients, gateway: dict[str, Any]) -> Values:
        owner = gateway["OwnerId"]
        return {
            "arn": self.arn(aws, owner, gateway["InternetGatewayId"]),
            "ownerId": owner,
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        gateway = self.seen(aws, id_)
        if gateway is None:
            return None
        return self._outputs(aws, gateway) | {
            "vpcId": self._vpc(gateway) or "",
            "tags": tag_map(gateway.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "vpcId" in change.names:
            if change.old.get("vpcId"):
                self._detach(aws, id_, change.old["vpcId"])
            if change.new.get("vpcId"):
                self._attach(aws, id_, change.new["vpcId"])
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        vpc = self._vpc(self.seen(aws, id_))
        if vpc:
            self._detach(aws, id_, vpc)
        aws.lookup("ec2", "delete_internet_gateway", self.absent, InternetGatewayId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [gateway["InternetGatewayId"] for gateway in self.marked(aws, client_token)]


class Eip(Ec2Row):
    token = "aws:ec2/eip:Eip"
    page = PAGE + "eip"
    kind = "elastic-ip"
    describe = ("describe_addresses", "AllocationIds", "Addresses")
    absent = ("InvalidAllocationID.NotFound",)
    properties: ClassVar = {
        "domain": Property(Shape.TEXT, computed=True, replaces="aws_eip schema: domain is ForceNew"),
        "tags": TAGS,
    }
    outputs = frozenset({"allocationId", "arn", "publicIp"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        address = aws.call(
            "ec2", "allocate_address", **pick(inputs, Domain="domain"), **self.tagged(inputs, client_token)
        )
        return Created(address["AllocationId"], self._outputs(aws, address))

    def _outputs(self, aws: AwsClients, address: dict[str, Any]) -> Values:
        return {
            "allocationId": address["AllocationId"],
            "arn": aws.arn("ec2", f"elastic-ip/{address['AllocationId']}"),
            "domain": address["Domain"],
            "publicIp": address["PublicIp"],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        address = self.seen(aws, id_)
        return (
            None if address is None else self._outputs(aws, address) | {"tags": tag_map(address.get("Tags"))}
        )

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        gateways = aws.call("ec2", "describe_nat_gateways")["NatGateways"]
        dependents = [
            gateway["NatGatewayId"]
            for gateway in gateways
            if gateway["State"] not in ("deleted", "failed")
            and any(address.get("AllocationId") == id_ for address in gateway["NatGatewayAddresses"])
        ]
        if dependents:
            raise in_use(
                f"address {id_}", ", ".join(dependents), "Delete the gateway first (InvalidIPAddress.InUse)"
            )
        aws.lookup("ec2", "release_address", self.absent, AllocationId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [address["AllocationId"] for address in self.marked(aws, client_token)]


class NatGateway(Ec2Row):
    token = "aws:ec2/natGateway:NatGateway"
    page = PAGE + "nat_gateway"
    kind = "natgateway"
    describe = ("describe_nat_gateways", "NatGatewayIds", "NatGateways")
    absent = ("NatGatewayNotFound",)
    properties: ClassVar = {
        "allocationId": Property(Shape.TEXT, replaces="aws_nat_gateway schema: allocation_id is ForceNew"),
        "subnetId": Property(Shape.TEXT, replaces="aws_nat_gateway schema: subnet_id is ForceNew"),
        "tags": TAGS,
    }
    outputs = frozenset({"associationId", "networkInterfaceId", "privateIp", "publicIp", "connectivityType"})
    delete_seconds = 1800.0

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        gateway = aws.call(
            "ec2",
            "create_nat_gateway",
            **pick(inputs, AllocationId="allocationId", SubnetId="subnetId"),
            **self.tagged(inputs),
        )["NatGateway"]
        return Created(
            gateway["NatGatewayId"], self._outputs(gateway), finished=gateway["State"] == "available"
        )

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        def available() -> bool:
            gateway = self.seen(aws, id_)
            if gateway is None or gateway["State"] in ("failed", "deleted"):
                raise Failed(
                    f"NAT gateway {id_} failed to start: {(gateway or {}).get('FailureMessage', 'no reason')}"
                )
            return bool(gateway["State"] == "available")

        wait.until(available, f"NAT gateway {id_} available")
        return {}

    def _outputs(self, gateway: dict[str, Any]) -> Values:
        address = gateway["NatGatewayAddresses"][0]
        return {
            "allocationId": address.get("AllocationId"),
            "associationId": address.get("AssociationId"),
            "networkInterfaceId": address.get("NetworkInterfaceId"),
            "privateIp": address.get("PrivateIp"),
            "publicIp": address.get("PublicIp"),
            "subnetId": gateway["SubnetId"],
            "connectivityType": gateway.get("ConnectivityType", "public"),
        }

    def seen(self, aws: AwsClients, id_: str) -> dict[str, Any] | None:
        gateway = super().seen(aws, id_)
        return None if gateway is None or gateway["State"] == "deleted" else gateway

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        gateway = self.seen(aws, id_)
        return None if gateway is None else self._outputs(gateway) | {"tags": tag_map(gateway.get("Tags"))}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("ec2", "delete_nat_gateway", self.absent, NatGatewayId=id_)
        wait.until(lambda: self.seen(aws, id_) is None, f"NAT gateway {id_} deleted")

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [
            gateway["NatGatewayId"]
            for gateway in self.where(aws, subnet_id=inputs["subnetId"])
            if gateway["State"] in ("pending", "available")
            and inputs.get("allocationId")
            in {address.get("AllocationId") for address in gateway["NatGatewayAddresses"]}
        ]
