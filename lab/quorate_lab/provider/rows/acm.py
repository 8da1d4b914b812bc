"""The lab's Pulumi resource types for ACM certificates, and for awaiting their validation."""

from __future__ import annotations

from operator import itemgetter
from typing import ClassVar

from quorate.domains import canonical_name
from quorate.errors import Failed
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS
from quorate_lab.provider.rows.elbv2 import tags_argument
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

ABSENT = ("ResourceNotFoundException",)


def _describe(aws: AwsClients, arn: str) -> Values:
    response = aws.lookup("acm", "describe_certificate", ABSENT, CertificateArn=arn)
    return dict(response["Certificate"]) if response else {}


class Certificate(ResourceType):
    token = "aws:acm/certificate:Certificate"
    page = PAGE + "acm_certificate"
    properties: ClassVar = {
        "domainName": Property(Shape.TEXT, replaces="aws_acm_certificate schema: domain_name is ForceNew"),
        "subjectAlternativeNames": Property(
            Shape.TEXT_SET,
            computed=True,
            replaces="aws_acm_certificate: subject_alternative_names is ForceNew",
        ),
        "validationMethod": Property(
            Shape.TEXT, computed=True, replaces="aws_acm_certificate schema: validation_method is ForceNew"
        ),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "domainValidationOptions"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        arguments = pick(
            inputs,
            DomainName="domainName",
            SubjectAlternativeNames="subjectAlternativeNames",
            ValidationMethod="validationMethod",
        )
        return Created(
            aws.call("acm", "request_certificate", **arguments, **tags_argument(inputs))["CertificateArn"]
        )

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        return self.read(aws, id_, inputs) or {}

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        certificate = _describe(aws, id_)
        if not certificate:
            return None
        tags = aws.call("acm", "list_tags_for_certificate", CertificateArn=id_).get("Tags", ())
        return {
            "arn": id_,
            "domainName": certificate["DomainName"],
            "subjectAlternativeNames": sorted(certificate["SubjectAlternativeNames"]),
            "domainValidationOptions": [
                {
                    "domainName": option["DomainName"],
                    **{f"resourceRecord{key}": value for key, value in option["ResourceRecord"].items()},
                }
                for option in sorted(
                    certificate.get("DomainValidationOptions", ()), key=itemgetter("DomainName")
                )
            ],
            "tags": {tag["Key"]: tag.get("Value", "") for tag in tags},
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        old = change.old.get("tags", {})
        new = change.new.get("tags", {})
        if removed := [{"Key": key} for key in old if key not in new]:
            aws.call("acm", "remove_tags_from_certificate", CertificateArn=id_, Tags=removed)
        if new:
            aws.call("acm", "add_tags_to_certificate", CertificateArn=id_, **tags_argument(change.new))
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("acm", "delete_certificate", ABSENT, CertificateArn=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        listed = aws.call("acm", "list_certificates")["CertificateSummaryList"]
        arns = [
            summary["CertificateArn"] for summary in listed if summary["DomainName"] == inputs["domainName"]
        ]
        return [
            arn for arn in arns if (self.read(aws, arn, inputs) or {}).get("tags") == inputs.get("tags", {})
        ]


class CertificateValidation(ResourceType):
    """Waits until a certificate is issued. AWS has no such object, so nothing is updated or deleted."""

    token = "aws:acm/certificateValidation:CertificateValidation"
    page = PAGE + "acm_certificate_validation"
    properties: ClassVar = {
        "certificateArn": Property(
            Shape.TEXT, required=True, replaces="aws_acm_certificate_validation: certificate_arn is ForceNew"
        ),
        "validationRecordFqdns": Property(
            Shape.TEXT_SET, replaces="aws_acm_certificate_validation: validation_record_fqdns is ForceNew"
        ),
    }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        arn = inputs["certificateArn"]
        certificate = aws.call("acm", "describe_certificate", CertificateArn=arn)["Certificate"]
        given = set(map(canonical_name, inputs.get("validationRecordFqdns", ())))
        for option in certificate.get("DomainValidationOptions", ()):
            if given and (name := canonical_name(option["ResourceRecord"]["Name"])) not in given:
                raise Failed(f"missing {option['DomainName']} DNS validation record: {name}")
        return Created(arn)

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        wait.until(lambda: self.read(aws, id_, inputs) is not None, f"validation of {id_}")
        return {}

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        return {"certificateArn": id_} if _describe(aws, id_).get("Status") == "ISSUED" else None

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        return

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return []
