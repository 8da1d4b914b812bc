"""Run the preflight's domain checks with boto3."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.domains import HostedZone, canonical_name, enclosing_names
from quorate.operations.doctor.account_facts import AwsReader
from quorate.settings import Settings
from quorate.settings.preflight.check_domains import DnsRecord, ambiguous_zone, record_findings, zone_finding
from quorate.settings.preflight.findings import Finding
from quorate.settings.schema.ingress import ListenerKeys


def domain_findings(aws: AwsReader, settings: Settings) -> Iterator[Finding]:
    """Yield the problems with each listener's hosted zone and its records."""
    listeners = [
        (f"ingress[{position}]", single)
        for position, listener in enumerate(settings.ingress)
        for single in listener.per_domain()
    ]
    response = aws.call("route53", "list_hosted_zones") if listeners else None
    if response is None:
        return
    zones = [
        HostedZone(
            entry["Id"].rpartition("/")[2], canonical_name(entry["Name"]), entry["Config"]["PrivateZone"]
        )
        for entry in response.get("HostedZones", ())
    ]
    for key, listener in listeners:
        found = _matching_zones(listener, zones)
        if len(found) > 1:
            yield ambiguous_zone(key, listener)
        elif finding := zone_finding(key, listener, found[0] if found else None):
            yield finding
        else:
            yield from record_findings(key, listener, settings.cluster, found[0], _records(aws, found[0]))


def _matching_zones(listener: ListenerKeys, zones: list[HostedZone]) -> list[HostedZone]:
    for wanted in [listener.hosted_zone] if listener.hosted_zone else enclosing_names(listener.domain):
        if found := [
            zone for zone in zones if zone.id == wanted or (zone.name == wanted and not zone.private)
        ]:
            return found
    return []


def _records(aws: AwsReader, zone: HostedZone) -> list[DnsRecord]:
    response = aws.call("route53", "list_resource_record_sets", HostedZoneId=zone.id) or {}
    return [
        DnsRecord(
            canonical_name(entry["Name"]),
            entry["Type"],
            tuple(value["Value"] for value in entry.get("ResourceRecords", ())),
            entry.get("AliasTarget", {}).get("DNSName", ""),
        )
        for entry in response.get("ResourceRecordSets", ())
    ]
