"""The lab's Pulumi resource type for Route 53 records with simple routing and fully qualified names."""

from __future__ import annotations

from typing import ClassVar

from quorate.domains import canonical_name
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients


class Record(ResourceType):
    token = "aws:route53/record:Record"
    page = PAGE + "route53_record"
    regional = False
    properties: ClassVar = {
        "zoneId": Property(Shape.TEXT, required=True, replaces="aws_route53_record: zone_id is ForceNew"),
        "name": Property(Shape.TEXT, required=True, replaces="aws_route53_record: name is ForceNew"),
        "type": Property(Shape.TEXT, required=True),
        "ttl": Property(Shape.WHOLE),
        "records": Property(Shape.TEXT_SET),
        "aliases": Property(
            Shape.BLOCKS,
            fields={
                "name": Property(Shape.TEXT, required=True),
                "zoneId": Property(Shape.TEXT, required=True),
                "evaluateTargetHealth": Property(Shape.FLAG, required=True),
            },
        ),
        "allowOverwrite": Property(Shape.FLAG, computed=True),
    }
    outputs = frozenset({"fqdn"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        action = "UPSERT" if inputs.get("allowOverwrite") else "CREATE"
        _change(aws, inputs["zoneId"], {action: _record_set(inputs)})
        return Created(_id(inputs), {"fqdn": canonical_name(inputs["name"])}, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = _look_up(aws, id_)
        if found is None:
            return None
        aliases = []
        if target := found.get("AliasTarget"):
            alias = pick(target, zoneId="HostedZoneId", evaluateTargetHealth="EvaluateTargetHealth")
            aliases.append({**alias, "name": canonical_name(target["DNSName"])})
        return {
            "fqdn": canonical_name(found["Name"]),
            "ttl": found.get("TTL"),
            "records": [entry["Value"] for entry in found.get("ResourceRecords", ())],
            "aliases": aliases,
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        old = _look_up(aws, id_) if "type" in change.names else None
        deletion = {"DELETE": old} if old else {}
        _change(aws, change.new["zoneId"], {**deletion, "UPSERT": _record_set(change.new)})
        return {"id": _id(change.new)}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        if found := _look_up(aws, id_):
            _change(aws, inputs["zoneId"], {"DELETE": found})

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        found = self.read(aws, _id(inputs), inputs)
        matches = found and all(found[key] == inputs.get(key, []) for key in ("records", "aliases"))
        return [_id(inputs)] if matches else []


def _id(inputs: Values) -> str:
    return f"{inputs['zoneId']}_{canonical_name(inputs['name'])}_{inputs['type']}"


def _record_set(inputs: Values) -> Values:
    record = pick(inputs, Name="name", Type="type", TTL="ttl")
    if inputs.get("records"):
        record["ResourceRecords"] = [{"Value": value} for value in inputs["records"]]
    for alias in inputs.get("aliases", ()):
        record["AliasTarget"] = pick(
            alias, DNSName="name", HostedZoneId="zoneId", EvaluateTargetHealth="evaluateTargetHealth"
        )
    return record


def _change(aws: AwsClients, zone: str, by_action: dict[str, Values]) -> None:
    changes = [{"Action": action, "ResourceRecordSet": record} for action, record in by_action.items()]
    aws.call("route53", "change_resource_record_sets", HostedZoneId=zone, ChangeBatch={"Changes": changes})


def _look_up(aws: AwsClients, id_: str) -> Values | None:
    zone, _, rest = id_.partition("_")
    name, _, type_ = rest.rpartition("_")
    start = {"HostedZoneId": zone, "StartRecordName": name, "StartRecordType": type_, "MaxItems": "1"}
    response = aws.lookup("route53", "list_resource_record_sets", ("NoSuchHostedZone",), **start) or {}
    found: list[Values] = response.get("ResourceRecordSets", [])
    return next(
        (record for record in found if (canonical_name(record["Name"]), record["Type"]) == (name, type_)),
        None,
    )
