"""The lab's Pulumi resource types for route tables, routes and subnet associations."""

from __future__ import annotations

import zlib
from typing import Any, ClassVar

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, in_use, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_map
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

NO_TABLE = ("InvalidRouteTableID.NotFound",)


def table(aws: AwsClients, id_: str) -> dict[str, Any] | None:
    """Return AWS's description of a route table, or None if it does not exist."""
    response = aws.lookup("ec2", "describe_route_tables", NO_TABLE, RouteTableIds=[id_])
    found = response["RouteTables"] if response else []
    return found[0] if found else None


class RouteTable(Ec2Row):
    token = "aws:ec2/routeTable:RouteTable"
    page = PAGE + "route_table"
    kind = "route-table"
    describe = ("describe_route_tables", "RouteTableIds", "RouteTables")
    absent = NO_TABLE
    properties: ClassVar = {
        "vpcId": Property(Shape.TEXT, required=True, replaces="aws_route_table schema: vpc_id is ForceNew"),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "ownerId"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        created = aws.call(
            "ec2", "create_route_table", VpcId=inputs["vpcId"], **self.tagged(inputs, client_token)
        )["RouteTable"]
        return Created(created["RouteTableId"], self._outputs(aws, created))

    def _outputs(self, aws: AwsClients, found: dict[str, Any]) -> Values:
        owner = found["OwnerId"]
        return {
            "arn": self.arn(aws, owner, found["RouteTableId"]),
            "ownerId": owner,
            "vpcId": found["VpcId"],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = self.seen(aws, id_)
        return None if found is None else self._outputs(aws, found) | {"tags": tag_map(found.get("Tags"))}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        retag(aws, id_, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        found = self.seen(aws, id_)
        dependents = (
            [association["RouteTableAssociationId"] for association in found["Associations"]] if found else []
        )
        if dependents:
            raise in_use(
                f"route table {id_}", ", ".join(dependents), "Delete these first (DependencyViolation)"
            )
        aws.lookup("ec2", "delete_route_table", self.absent, RouteTableId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [listed["RouteTableId"] for listed in self.marked(aws, client_token)]


class Route(ResourceType):
    token = "aws:ec2/route:Route"
    page = PAGE + "route"
    properties: ClassVar = {
        "routeTableId": Property(
            Shape.TEXT, required=True, replaces="aws_route schema: route_table_id is ForceNew"
        ),
        "destinationCidrBlock": Property(
            Shape.TEXT, required=True, replaces="aws_route schema: destination_cidr_block is ForceNew"
        ),
        "gatewayId": Property(Shape.TEXT),
        "natGatewayId": Property(Shape.TEXT),
    }
    outputs = frozenset({"origin", "state"})
    _absent = (*NO_TABLE, "InvalidRoute.NotFound")

    def check(self, inputs: Values) -> list[CheckFailure]:
        if ("gatewayId" in inputs) == ("natGatewayId" in inputs):
            return [
                CheckFailure(
                    "gatewayId", "exactly one of gatewayId and natGatewayId says where the route leads"
                )
            ]
        return []

    def _arguments(self, inputs: Values) -> dict[str, Any]:
        return pick(
            inputs,
            RouteTableId="routeTableId",
            DestinationCidrBlock="destinationCidrBlock",
            GatewayId="gatewayId",
            NatGatewayId="natGatewayId",
        )

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        aws.call("ec2", "create_route", **self._arguments(inputs))
        return Created(self._id(inputs), {"origin": "CreateRoute", "state": "active"}, finished=True)

    @staticmethod
    def _id(inputs: Values) -> str:
        # The official provider's id: r-<table><CRC-32 of the destination>.
        return f"r-{inputs['routeTableId']}{zlib.crc32(inputs['destinationCidrBlock'].encode())}"

    def _seen(self, aws: AwsClients, inputs: Values) -> dict[str, Any] | None:
        routes = (table(aws, inputs["routeTableId"]) or {"Routes": []})["Routes"]
        destination = inputs["destinationCidrBlock"]
        return next((route for route in routes if route.get("DestinationCidrBlock") == destination), None)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        route = self._seen(aws, inputs)
        if route is None:
            return None
        return {
            "routeTableId": inputs["routeTableId"],
            "destinationCidrBlock": route["DestinationCidrBlock"],
            "gatewayId": route.get("GatewayId", ""),
            "natGatewayId": route.get("NatGatewayId", ""),
            "origin": route["Origin"],
            "state": route["State"],
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        aws.call("ec2", "replace_route", **self._arguments(change.new))
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        arguments = pick(inputs, RouteTableId="routeTableId", DestinationCidrBlock="destinationCidrBlock")
        aws.lookup("ec2", "delete_route", self._absent, **arguments)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        route = self._seen(aws, inputs)
        return [self._id(inputs)] if route and route["Origin"] == "CreateRoute" else []


class RouteTableAssociation(ResourceType):
    token = "aws:ec2/routeTableAssociation:RouteTableAssociation"
    page = PAGE + "route_table_association"
    properties: ClassVar = {
        "routeTableId": Property(Shape.TEXT, required=True),
        "subnetId": Property(
            Shape.TEXT,
            required=True,
            replaces="aws_route_table_association schema: subnet_id is ForceNew",
        ),
    }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        created = aws.call(
            "ec2", "associate_route_table", RouteTableId=inputs["routeTableId"], SubnetId=inputs["subnetId"]
        )
        return Created(created["AssociationId"], finished=True)

    def _seen(self, aws: AwsClients, inputs: Values) -> dict[str, Any] | None:
        # Look it up by subnet, because moving a subnet to another table changes the association's ID.
        filters = [{"Name": "association.subnet-id", "Values": [inputs["subnetId"]]}]
        tables = aws.call("ec2", "describe_route_tables", Filters=filters)["RouteTables"]
        associations = [association for found in tables for association in found["Associations"]]
        return next(
            (
                association
                for association in associations
                if association.get("SubnetId") == inputs["subnetId"]
            ),
            None,
        )

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = self._seen(aws, inputs)
        if found is None:
            return None
        return {
            "id": found["RouteTableAssociationId"],
            "routeTableId": found["RouteTableId"],
            "subnetId": found["SubnetId"],
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        found = self._seen(aws, change.old)
        moved = aws.call(
            "ec2",
            "replace_route_table_association",
            AssociationId=found["RouteTableAssociationId"] if found else id_,
            RouteTableId=change.new["routeTableId"],
        )
        return {"id": moved["NewAssociationId"]}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        found = self._seen(aws, inputs)
        if found and found["RouteTableId"] == inputs["routeTableId"]:
            not_found = ("InvalidAssociationID.NotFound",)
            aws.lookup(
                "ec2", "disassociate_route_table", not_found, AssociationId=found["RouteTableAssociationId"]
            )

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        found = self._seen(aws, inputs)
        matches = found and found["RouteTableId"] == inputs["routeTableId"]
        return [found["RouteTableAssociationId"]] if found and matches else []
