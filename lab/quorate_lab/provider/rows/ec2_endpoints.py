"""The lab's Pulumi resource types for VPC endpoints and their route table associations."""

from __future__ import annotations

import zlib
from typing import Any, ClassVar

from quorate.errors import Failed
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients


class VpcEndpoint(Ec2Row):
    token = "aws:ec2/vpcEndpoint:VpcEndpoint"
    page = PAGE + "vpc_endpoint"
    kind = "vpc-endpoint"
    describe = ("describe_vpc_endpoints", "VpcEndpointIds", "VpcEndpoints")
    absent = ("InvalidVpcEndpointId.NotFound", "InvalidVpcEndpoint.NotFound")
    properties: ClassVar = {
        "vpcId": Property(Shape.TEXT, required=True, replaces="aws_vpc_endpoint schema: vpc_id is ForceNew"),
        "serviceName": Property(Shape.TEXT, replaces="aws_vpc_endpoint schema: service_name is ForceNew"),
        "vpcEndpointType": Property(
            Shape.TEXT,
            default="Gateway",
            replaces="aws_vpc_endpoint schema: vpc_endpoint_type is ForceNew",
        ),
        "routeTableIds": Property(Shape.TEXT_SET, computed=True),
        "subnetIds": Property(Shape.TEXT_SET, computed=True),
        "securityGroupIds": Property(Shape.TEXT_SET, computed=True),
        "privateDnsEnabled": Property(Shape.FLAG, computed=True),
        "policy": Property(Shape.JSON, computed=True),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "ownerId", "state", "prefixListId", "networkInterfaceIds", "dnsEntries"})

    def forces_new(self, old: Values, new: Values, changed: list[str]) -> set[str]:
        # The official documentation of private_dns_enabled: "If vpc_endpoint_type is anything other than
        # Interface, changing this value forces a new resource to be created".
        interface = new.get("vpcEndpointType") == "Interface"
        return {"privateDnsEnabled"} if "privateDnsEnabled" in changed and not interface else set()

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        created = aws.call(
            "ec2",
            "create_vpc_endpoint",
            PrivateDnsEnabled=inputs.get("privateDnsEnabled", False),
            VpcEndpointType=inputs.get("vpcEndpointType", "Gateway"),
            **pick(
                inputs,
                VpcId="vpcId",
                ServiceName="serviceName",
                RouteTableIds="routeTableIds",
                SubnetIds="subnetIds",
                SecurityGroupIds="securityGroupIds",
                PolicyDocument="policy",
            ),
            **self.tagged(inputs),
        )["VpcEndpoint"]
        return Created(created["VpcEndpointId"], self._outputs(aws, created))

    @staticmethod
    def _is_gateway(inputs: Values) -> bool:
        return bool(inputs.get("vpcEndpointType", "Gateway") == "Gateway")

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        current = dict(outputs)

        def available() -> bool:
            state = str(current.get("state", "")).lower()
            if state in ("failed", "deleted", "rejected"):
                raise Failed(f"VPC endpoint {id_} did not come up: it is {state}")
            if state != "available":
                endpoint = self.seen(aws, id_)
                current.update(self._outputs(aws, endpoint) if endpoint else {"state": "deleted"})
            return state == "available"

        wait.until(available, f"VPC endpoint {id_} available")
        if self._is_gateway(inputs):
            current["prefixListId"] = self._prefix_list(aws, inputs["serviceName"])
        return current

    @staticmethod
    def _prefix_list(aws: AwsClients, service: str) -> str | None:
        filters = [{"Name": "prefix-list-name", "Values": [service]}]
        lists = aws.call("ec2", "describe_managed_prefix_lists", Filters=filters)["PrefixLists"]
        return next((entry["PrefixListId"] for entry in lists if entry["PrefixListName"] == service), None)

    def _outputs(self, aws: AwsClients, endpoint: dict[str, Any]) -> Values:
        owner = endpoint.get("OwnerId") or aws.account
        return {
            "arn": self.arn(aws, owner, endpoint["VpcEndpointId"]),
            "ownerId": owner,
            "state": endpoint["State"],
            "networkInterfaceIds": endpoint.get("NetworkInterfaceIds", []),
            "dnsEntries": [
                {"dnsName": entry.get("DnsName", ""), "hostedZoneId": entry.get("HostedZoneId", "")}
                for entry in endpoint.get("DnsEntries", [])
            ],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        endpoint = self.seen(aws, id_)
        if endpoint is None or endpoint["State"].lower() == "deleted":
            return None
        outputs = self._outputs(aws, endpoint) | {
            "vpcId": endpoint["VpcId"],
            "serviceName": endpoint["ServiceName"],
            "vpcEndpointType": endpoint.get("VpcEndpointType"),
            "routeTableIds": endpoint.get("RouteTableIds", []),
            "subnetIds": endpoint.get("SubnetIds", []),
            "securityGroupIds": [group["GroupId"] for group in endpoint.get("Groups", [])],
            "privateDnsEnabled": endpoint.get("PrivateDnsEnabled"),
            "policy": endpoint.get("PolicyDocument"),
            "tags": tag_map(endpoint.get("Tags")),
        }
        if self._is_gateway(inputs):
            outputs["prefixListId"] = self._prefix_list(aws, endpoint["ServiceName"])
        return outputs

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        changes: dict[str, Any] = {}
        for name, add, remove in (
            ("routeTableIds", "AddRouteTableIds", "RemoveRouteTableIds"),
            ("subnetIds", "AddSubnetIds", "RemoveSubnetIds"),
            ("securityGroupIds", "AddSecurityGroupIds", "RemoveSecurityGroupIds"),
        ):
            before = set(change.old.get(name, []))
            after = set(change.new.get(name, []))
            if name in change.names and after - before:
                changes[add] = sorted(after - before)
            if name in change.names and before - after:
                changes[remove] = sorted(before - after)
        if "privateDnsEnabled" in change.names:
            changes["PrivateDnsEnabled"] = change.new.get("privateDnsEnabled", False)
        if "policy" in change.names:
            changes |= (
                {"PolicyDocument": change.new["policy"]}
                if change.new.get("policy")
                else {"ResetPolicy": True}
            )
        if changes:
            aws.call("ec2", "modify_vpc_endpoint", VpcEndpointId=id_, **changes)
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        def deleted() -> bool:
            endpoint = self.seen(aws, id_)
            return endpoint is None or endpoint["State"].lower() == "deleted"

        if deleted():
            return
        response = aws.call("ec2", "delete_vpc_endpoints", VpcEndpointIds=[id_])
        for failure in response.get("Unsuccessful", []):
            if failure["Error"]["Code"] not in self.absent:
                raise Failed(
                    f"deleting VPC endpoint {id_}: {failure['Error'].get('Message', failure['Error'])}"
                )

        wait.until(deleted, f"VPC endpoint {id_} deleted")

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        # A route table has one gateway endpoint per service. Interface endpoints differ only by their tags.
        return [
            endpoint["VpcEndpointId"]
            for endpoint in self.where(aws, vpc_id=inputs["vpcId"], service_name=inputs["serviceName"])
            if endpoint["State"].lower() in ("available", "pending")
            and tag_map(endpoint.get("Tags")) == inputs.get("tags", {})
        ]


class VpcEndpointRouteTableAssociation(ResourceType):
    token = "aws:ec2/vpcEndpointRouteTableAssociation:VpcEndpointRouteTableAssociation"
    page = PAGE + "vpc_endpoint_route_table_association"
    properties: ClassVar = {
        "vpcEndpointId": Property(
            Shape.TEXT,
            required=True,
            replaces="aws_vpc_endpoint_route_table_association schema: vpc_endpoint_id is ForceNew",
        ),
        "routeTableId": Property(
            Shape.TEXT,
            required=True,
            replaces="aws_vpc_endpoint_route_table_association schema: route_table_id is ForceNew",
        ),
    }

    @staticmethod
    def _id(inputs: Values) -> str:
        return f"a-{inputs['vpcEndpointId']}{zlib.crc32(inputs['routeTableId'].encode())}"

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        endpoint = inputs["vpcEndpointId"]
        table = inputs["routeTableId"]
        aws.call("ec2", "modify_vpc_endpoint", VpcEndpointId=endpoint, AddRouteTableIds=[table])
        return Created(self._id(inputs), finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        endpoint = VpcEndpoint().seen(aws, inputs["vpcEndpointId"])
        tables = (
            endpoint.get("RouteTableIds", []) if endpoint and endpoint["State"].lower() != "deleted" else []
        )
        return dict(inputs) if inputs["routeTableId"] in tables else None

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return {}  # Every change replaces the association.

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        if self.read(aws, id_, inputs):
            endpoint = inputs["vpcEndpointId"]
            table = inputs["routeTableId"]
            aws.call("ec2", "modify_vpc_endpoint", VpcEndpointId=endpoint, RemoveRouteTableIds=[table])

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [self._id(inputs)] if self.read(aws, self._id(inputs), inputs) else []
