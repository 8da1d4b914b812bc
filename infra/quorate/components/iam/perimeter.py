"""Data perimeter policies for clusters without a NAT gateway.

Endpoints only allow this account's resources, and node credentials only work through the endpoints. Source:
"AWS global condition context keys" (IAM User Guide).
"""

from __future__ import annotations

from quorate.components.iam.statements import PolicyStatement, allow, policy_document
from quorate.settings import Settings
from quorate.settings.network.endpoints import leads_to
from quorate.settings.schema.cluster import Egress
from quorate.settings.validation.region import Region


def endpoint_policy(service: str, settings: Settings, region: Region) -> str:
    """Return an endpoint's policy. Callers still need their own IAM permissions."""
    if settings.egress is not Egress.ENDPOINTS:
        # Set it explicitly, because the provider keeps the previous policy if none is given.
        return _for_any_principal([allow("Everything", ["*"], "*")])
    statements = [
        allow(
            "ThisAccount",
            ["*"],
            "*",
            StringEquals={"aws:PrincipalAccount": region.account},
            # Some actions do not provide this key.
            StringEqualsIfExists={"aws:ResourceAccount": region.account},
        )
    ]
    if service == "s3":
        # ECR redirects pulls to presigned URLs in an AWS-owned bucket.
        layers = f"arn:{region.partition}:s3:::prod-{region.name}-starport-layer-bucket/*"
        statements.append(allow("ImageLayers", ["s3:GetObject"], layers))
    if further := [arn for arn in settings.endpoint_resources if leads_to(service, arn)]:
        statements.append(allow("FurtherResources", ["*"], further))
    return _for_any_principal(statements)


def vpc_only_policy(vpc: str) -> str:
    """Return a role policy that denies requests which bypass this VPC's endpoints."""
    outside = {
        # This also matches when the key is absent, as it is outside VPC endpoints.
        "StringNotEquals": {"aws:SourceVpc": vpc},
        # Parameter Store decrypts the token on the node's behalf, from AWS's network.
        "BoolIfExists": {"aws:ViaAWSService": "false"},
    }
    return policy_document(
        [{"Sid": "OutsideOfVpc", "Effect": "Deny", "Action": "*", "Resource": "*", "Condition": outside}]
    )


def _for_any_principal(statements: list[PolicyStatement]) -> str:
    # Gateway endpoints require the principal "*".
    return policy_document([{**statement, "Principal": "*"} for statement in statements])
