"""Route 53 and ACM helpers. `aws` returns a service's client for a lab cloud."""

from uuid import uuid4


def lab_zone(aws):
    return aws("route53").list_hosted_zones()["HostedZones"][0]["Id"]


def create_zone(aws, name, private=False):
    options = {"HostedZoneConfig": {"PrivateZone": True}, "VPC": {"VPCId": "vpc-1", "VPCRegion": "us-east-1"}}
    zone = aws("route53").create_hosted_zone(
        Name=name, CallerReference=uuid4().hex, **(options if private else {})
    )
    return zone["HostedZone"]["Id"]


def change_record(aws, name, type_, *values, zone=None, action="UPSERT"):
    record = {
        "Name": name,
        "Type": type_,
        "TTL": 60,
        "ResourceRecords": [{"Value": value} for value in values],
    }
    batch = {"Changes": [{"Action": action, "ResourceRecordSet": record}]}
    aws("route53").change_resource_record_sets(HostedZoneId=zone or lab_zone(aws), ChangeBatch=batch)


def records(aws, zone=None):
    """Return a zone's records by name, except those that every zone has."""
    record_sets = aws("route53").list_resource_record_sets(HostedZoneId=zone or lab_zone(aws))[
        "ResourceRecordSets"
    ]
    return {record["Name"]: record for record in record_sets if record["Type"] not in ("NS", "SOA")}


def request_certificate(aws, domain):
    """Return the ARN, and the name and value of the validation record."""
    arn = aws("acm").request_certificate(DomainName=domain, ValidationMethod="DNS")["CertificateArn"]
    (option,) = aws("acm").describe_certificate(CertificateArn=arn)["Certificate"]["DomainValidationOptions"]
    return arn, option["ResourceRecord"]["Name"], option["ResourceRecord"]["Value"]


def issued_certificate(aws, domain):
    arn, name, value = request_certificate(aws, domain)
    change_record(aws, name, "CNAME", value)
    return arn
