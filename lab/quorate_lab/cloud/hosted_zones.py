"""Route 53 with AWS's rules for record changes. Every lab account owns the public zone example.com."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from moto.route53 import urls
from moto.route53.exceptions import Route53ClientError
from moto.route53.models import FakeZone, RecordSet, Route53Backend, route53_backends

from quorate.domains import canonical_name, enclosing_names
from quorate_lab.cloud.elb.balancer_reader import backends_in_use
from quorate_lab.cloud.external_records import EXTERNAL_RECORDS

LAB_ZONE = "example.com"
_LAB_ZONE_ID = "Z0LABEXAMPLECOM0000000"  # Fixed, because recorded stacks refer to it.


class ZoneBackend(Route53Backend):
    """moto's Route 53, extended to reject conflicting records, inexact deletions and dangling aliases."""

    def __init__(self, region_name: str, account_id: str) -> None:
        super().__init__(region_name, account_id)
        self._set_id(self.create_hosted_zone(f"{LAB_ZONE}.", private_zone=False), _LAB_ZONE_ID)

    @property
    def _url_module(self) -> Any:
        return urls

    def create_hosted_zone(self, *args: Any, **kwargs: Any) -> FakeZone:
        zone = super().create_hosted_zone(*args, **kwargs)
        self._set_id(zone, f"Z{zone.resource_id[1:]}")  # as on AWS
        return zone

    def _set_id(self, zone: FakeZone, zone_id: str) -> None:
        self.zones[zone_id] = self.zones.pop(zone.resource_id)
        zone.resource_id = zone_id

    def list_resource_record_sets(
        self, zone_id: str, start_type: str, start_name: str, max_items: int
    ) -> Any:
        start = start_name and _stored_name(start_name)
        return super().list_resource_record_sets(zone_id, start_type, start, max_items)

    def change_resource_record_sets(self, zoneid: str, change_list: list[dict[str, Any]]) -> None:
        """Apply a batch of Route 53 record changes atomically: all of them, or none if one is invalid."""
        zone = self.get_hosted_zone(zoneid)
        records = {(record.name, record.type, record.set_identifier): record for record in zone.rrsets}
        for change in change_list:
            new = _parse_record(change["ResourceRecordSet"])
            key = (new.name, new.type, new.set_identifier)
            label = f"[name='{new.name}', type='{new.type}']"
            old = records.pop(key, None)
            if change["Action"] == "DELETE":
                if old is None:
                    raise _invalid(f"Tried to delete resource record set {label} but it was not found")
                if (old.ttl, old.records, old.alias_target) != (new.ttl, new.records, new.alias_target):
                    raise _invalid(f"Tried to delete resource record set {label} but the values do not match")
                continue
            if old and change["Action"] == "CREATE":
                raise _invalid(f"Tried to create resource record set {label} but it already exists")
            if not f".{new.name}".endswith(f".{zone.name}"):
                raise _invalid(f"RRSet with DNS name {new.name} is not permitted in zone {zone.name}")
            types = {new.type, *(record.type for record in records.values() if record.name == new.name)}
            if "CNAME" in types and len(types) > 1:
                raise _invalid(f"RRSet {label} conflicts with other records with the same DNS name")
            if new.alias_target and not _is_load_balancer(new.alias_target):
                raise _invalid(f"The alias target of {label} does not lie within the target zone")
            records[key] = new
        zone.rrsets = list(records.values())


def public_records() -> Iterator[RecordSet]:
    """Yield the records of the public zones, unless an external NS record delegates one elsewhere."""
    backends: list[Any] = [backend for _account, _partition, backend in route53_backends.iter_backends()]
    zones = [zone for backend in backends for zone in backend.zones.values() if not zone.private_zone]
    for zone in zones:
        own = {
            canonical_name(value) for record in zone.rrsets if record.type == "NS" for value in record.records
        }
        if own.isdisjoint(EXTERNAL_RECORDS.get((canonical_name(zone.name), "NS"), own)):
            continue
        delegated = {canonical_name(record.name) for record in zone.rrsets if record.type == "NS"}
        delegated.discard(canonical_name(zone.name))
        yield from (
            record
            for record in zone.rrsets
            if delegated.isdisjoint(enclosing_names(canonical_name(record.name)))
        )


def public_dns() -> dict[tuple[str, str], list[str]]:
    """Return the values that the internet resolves, by name and type. Aliases have none."""
    return {
        (canonical_name(record.name), str(record.type)): list(map(canonical_name, record.records))
        for record in public_records()
        if record.type != "SOA"
    } | EXTERNAL_RECORDS


def public_aliases() -> dict[str, str]:
    """Return the target of each public alias record and of each external CNAME."""
    return {name: values[0] for (name, kind), values in EXTERNAL_RECORDS.items() if kind == "CNAME"} | {
        canonical_name(record.name): canonical_name(record.alias_target["DNSName"])
        for record in public_records()
        if record.type == "A" and record.alias_target
    }


def _parse_record(fields: dict[str, Any]) -> RecordSet:
    record = RecordSet({**fields, "Name": _stored_name(fields["Name"])})  # type: ignore[abstract]
    record.records = [entry["Value"] for entry in record.records or ()]
    if {bool(record.records), record.ttl is not None} != {not record.alias_target}:
        raise Route53ClientError("InvalidInput", "Expected either AliasTarget, or TTL and ResourceRecords")
    if record.alias_target:
        record.alias_target["DNSName"] = _stored_name(record.alias_target["DNSName"])
    return record


def _stored_name(name: str) -> str:
    return canonical_name(name).replace("*", "\\052") + "."


def _is_load_balancer(alias: dict[str, Any]) -> bool:
    return any(
        (f"{balancer.dns_name}.", balancer.canonical_hosted_zone_id)
        == (alias["DNSName"], alias["HostedZoneId"])
        for backend in backends_in_use()
        for balancer in backend.balancers()
    )


def _invalid(message: str) -> Route53ClientError:
    return Route53ClientError("InvalidChangeBatch", message)


def install() -> None:
    """Replace moto's Route 53 backend with the lab's, which validates record changes as AWS does."""
    route53_backends.backend = ZoneBackend
