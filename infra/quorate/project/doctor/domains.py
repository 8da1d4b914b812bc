"""Run the preflight's domain checks with boto3."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.client.public_dns import name_servers
from quorate.domains import HostedZone, canonical_name, enclosing_names
from quorate.errors import Unknown
from quorate.project.doctor.account_facts import AwsReader
from quorate.project.doctor.check import Check, Status
from quorate.settings import Settings
from quorate.settings.preflight.check_domains import DnsRecord, ambiguous_zone, record_findings, zone_finding
from quorate.settings.preflight.findings import Finding
from quorate.settings.schema.cluster import PreflightMode
from quorate.settings.schema.ingress import ListenerKeys


def domain_findings(aws: AwsReader, settings: Settings) -> Iterator[Finding]:
    """Yield the problems with each listener's hosted zone and its records."""
    listeners = [
        (f"ingress[{position}]", single)
        for position, listener in enumerate(settings.ingress)
        for single in listener.per_domain()
    ]
    zones = hosted_zones(aws) if listeners else None
    if zones is None:
        return
    for key, listener in listeners:
        found = _matching_zones(listener, zones)
        if len(found) > 1:
            yield ambiguous_zone(key, listener)
        elif finding := zone_finding(key, listener, found[0] if found else None):
            yield finding
        else:
            yield from record_findings(key, listener, settings.cluster, found[0], _records(aws, found[0]))


def check_delegations(aws: AwsReader, settings: Settings) -> Iterator[Check]:
    """Check that the internet uses each public hosted zone. Otherwise, ACM cannot validate a certificate."""
    listeners = [single for listener in settings.ingress for single in listener.per_domain()]
    zones = (hosted_zones(aws) or []) if listeners else []
    for zone in zones:
        users = [listener for listener in listeners if _matching_zones(listener, zones) == [zone]]
        if zone.private or not users:
            continue
        records = (
            record for record in _records(aws, zone) if (record.name, record.type) == (zone.name, "NS")
        )
        if not (servers := {canonical_name(value) for record in records for value in record.values}):
            continue
        fix = f"At the registrar or in the parent zone, set the name servers to {', '.join(sorted(servers))}"
        try:
            public = name_servers(zone.name)
        except Unknown as error:
            yield Check("delegation", Status.WARNING, f"{zone.name} may not be delegated: {error}", fix)
            continue
        if public & servers:
            yield Check("delegation", Status.OK, f"{zone.name} is served by Route 53")
            continue
        blocks = settings.preflight is PreflightMode.REFUSE and _needs_validation(aws, users)
        yield Check(
            "delegation",
            Status.FAILED if blocks else Status.WARNING,
            f"{zone.name} is not delegated to the hosted zone {zone.id}, "
            f"but to {', '.join(sorted(public)) or 'no working server'}",
            f"{fix}. To keep your DNS host instead, set `dns: external` on the listener",
        )


def hosted_zones(aws: AwsReader) -> list[HostedZone] | None:
    """Return the account's hosted zones, or None if they cannot be listed."""
    if (response := aws.call("route53", "list_hosted_zones")) is None:
        return None
    return [
        HostedZone(
            entry["Id"].rpartition("/")[2], canonical_name(entry["Name"]), entry["Config"]["PrivateZone"]
        )
        for entry in response.get("HostedZones", ())
    ]


def _needs_validation(aws: AwsReader, listeners: list[ListenerKeys]) -> bool:
    """A cluster that has its certificate can be updated, whatever this machine's resolver says."""
    response = aws.call("acm", "list_certificates", CertificateStatuses=["ISSUED"]) or {}
    issued = {
        name.removeprefix("*.")
        for summary in response.get("CertificateSummaryList", ())
        if summary.get("Type") != "IMPORTED"
        for name in (summary["DomainName"], *summary.get("SubjectAlternativeNameSummaries", ()))
    }
    return any(
        entry.requests_certificate and entry.domain.removeprefix("*.") not in issued for entry in listeners
    )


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
