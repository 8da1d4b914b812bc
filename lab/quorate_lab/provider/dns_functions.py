"""Pulumi data sources for Route 53. They return only the properties that Quorate reads."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from quorate.domains import canonical_name
from quorate_lab.provider.row import pick
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused


def _list(aws: AwsClients, operation: str, key: str, **arguments: str) -> Iterator[Values]:
    while True:
        page = aws.call("route53", operation, **arguments)
        yield from page[key]
        if not page.get("IsTruncated"):
            return
        arguments |= pick(
            page, Marker="NextMarker", StartRecordName="NextRecordName", StartRecordType="NextRecordType"
        )


def _zone(aws: AwsClients, arguments: Values) -> Values:
    matches = []
    for zone in _list(aws, "list_hosted_zones", "HostedZones"):
        id_, name, private = (
            zone["Id"].rpartition("/")[2],
            canonical_name(zone["Name"]),
            zone["Config"]["PrivateZone"],
        )
        if id_ == arguments.get("zoneId") or (
            name == canonical_name(arguments.get("name") or "") and not private
        ):
            matches.append({"id": id_, "zoneId": id_, "name": name, "privateZone": private})
    if len(matches) != 1:
        message = (
            "multiple Route 53 Hosted Zones matched" if matches else "no matching Route 53 Hosted Zone found"
        )
        raise AwsRefused("reading a hosted zone", "Query", message)
    return matches[0]


def _records(aws: AwsClients, arguments: Values) -> Values:
    zone = arguments["zoneId"]
    records = [
        {
            "name": record["Name"],
            "type": record["Type"],
            "resourceRecords": [{"value": value["Value"]} for value in record.get("ResourceRecords", ())],
            "aliasTarget": pick(record.get("AliasTarget", {}), dnsName="DNSName") or None,
        }
        for record in _list(aws, "list_resource_record_sets", "ResourceRecordSets", HostedZoneId=zone)
    ]
    return {"id": zone, "zoneId": zone, "resourceRecordSets": records}


FUNCTIONS: Final = {
    "aws:route53/getZone:getZone": (_zone, frozenset({"name", "zoneId"})),
    "aws:route53/getRecords:getRecords": (_records, frozenset({"zoneId"})),
}
