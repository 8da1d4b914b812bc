"""Pulumi data sources for Route 53 and ACM. They return only the properties that Quorate reads."""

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
        id_ = zone["Id"].rpartition("/")[2]
        name = canonical_name(zone["Name"])
        private = zone["Config"]["PrivateZone"]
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


def _certificate(aws: AwsClients, arguments: Values) -> Values:
    listed = aws.call("acm", "list_certificates", CertificateStatuses=list(arguments["statuses"]))
    for summary in reversed(listed["CertificateSummaryList"]):
        arn = summary["CertificateArn"]
        tags = aws.call("acm", "list_tags_for_certificate", CertificateArn=arn).get("Tags", ())
        pairs = {(tag["Key"], tag.get("Value")) for tag in tags}
        if summary["DomainName"] == arguments["domain"] and pairs >= set(arguments["tags"].items()):
            return {"id": arn, "arn": arn}
    raise AwsRefused("reading ACM Certificates", "Query", "no matching ACM Certificate found")


FUNCTIONS: Final = {
    "aws:acm/getCertificate:getCertificate": (
        _certificate,
        frozenset({"domain", "statuses", "mostRecent", "tags"}),
    ),
    "aws:route53/getZone:getZone": (_zone, frozenset({"name", "zoneId"})),
    "aws:route53/getRecords:getRecords": (_records, frozenset({"zoneId"})),
}
