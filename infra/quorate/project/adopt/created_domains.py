"""Find the certificates and DNS records of an interrupted update."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from quorate.aws_pages import all_pages
from quorate.domains import canonical_name


def find_certificates(acm: Any, inputs: Mapping[str, Any]) -> list[str]:
    """Return the ARNs of the certificates with this domain and these tags."""

    def has_tags(arn: str) -> bool:
        tags = acm.list_tags_for_certificate(CertificateArn=arn).get("Tags", ())
        return dict(inputs["tags"]).items() <= {tag["Key"]: tag.get("Value", "") for tag in tags}.items()

    return [
        certificate["CertificateArn"]
        for certificate in all_pages(acm, checked=True).list_certificates()["CertificateSummaryList"]
        if certificate["DomainName"] == inputs["domainName"] and has_tags(certificate["CertificateArn"])
    ]


def find_validation(acm: Any, inputs: Mapping[str, Any]) -> list[str]:
    """Return an ID if the certificate was issued. The provider finds a validation by its inputs."""
    certificate = acm.describe_certificate(CertificateArn=inputs["certificateArn"])["Certificate"]
    return [certificate["CertificateArn"]] if certificate["Status"] == "ISSUED" else []


def find_record(route53: Any, inputs: Mapping[str, Any]) -> list[str]:
    """Return the record's ID if it has the intended target. Records have no tags to identify their owner."""
    zone = inputs["zoneId"]
    name = canonical_name(inputs["name"])
    type_ = inputs["type"]
    targets = inputs.get("records") or [alias["name"] for alias in inputs["aliases"]]
    pages = route53.get_paginator("list_resource_record_sets").paginate(HostedZoneId=zone)
    for entry in pages.search("ResourceRecordSets"):
        if (canonical_name(entry["Name"]), entry["Type"]) == (name, type_):
            found = [each["Value"] for each in entry.get("ResourceRecords", ())] or [
                entry["AliasTarget"]["DNSName"]
            ]
            if set(map(canonical_name, found)) == set(map(canonical_name, targets)):
                return [f"{zone}_{name}_{type_}"]
    return []
