"""Read the preflight's facts about an account with boto3, so that no Pulumi stack is needed."""

from __future__ import annotations

from functools import cache
from typing import Any

from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from botocore.parsers import ResponseParserError

from quorate.aws_pages import paginate
from quorate.client.aws.filters import aws_filters
from quorate.client.aws.session import new_session
from quorate.contract.cluster_names import BY_PARAMETER
from quorate.settings import Settings
from quorate.settings.preflight.account_facts import AccountFacts, ImageFacts
from quorate.settings.preflight.capacity import node_demands
from quorate.settings.preflight.check_account import SCALING_ROLE
from quorate.settings.preflight.check_images import images_in_use
from quorate.settings.preflight.check_quotas import quota_demands

NOT_FOUND = {
    "NoSuchEntity",
    "NoSuchResourceException",
    "ParameterNotFound",
    "ParameterVersionNotFound",
    "ResourceNotFoundException",
}
LIMITS = Config(connect_timeout=5, read_timeout=20, retries={"mode": "standard"})

Item = dict[str, Any]


class AwsReader:
    """Calls AWS. A failed call returns None and is recorded in `errors`, so that the other checks run."""

    def __init__(self, region: str) -> None:
        session: Any = new_session(region)
        self.region = region
        self.client = cache(lambda service: session.client(service, config=LIMITS))
        self.errors: dict[str, Exception] = {}
        """The error of each failed IAM action."""

    def call(self, service: str, operation: str, **arguments: Any) -> Item | None:
        """Return all pages of the response, which is empty if the resource does not exist."""
        client = self.client(service)
        try:
            if client.can_paginate(operation):
                return dict(paginate(client, operation, **arguments).build_full_result())
            return dict(getattr(client, operation)(**arguments))
        except (BotoCoreError, ClientError, ResponseParserError) as error:
            if isinstance(error, ClientError) and error.response.get("Error", {}).get("Code") in NOT_FOUND:
                return {}
            self.errors[f"{service.replace('-', '')}:{client.meta.method_to_api_mapping[operation]}"] = error
            return None

    def describe(self, kind: str, filters: dict[str, list[str]], **arguments: Any) -> list[Item] | None:
        """Return the EC2 resources of a kind, such as `route_tables`, that match the filters."""
        parameter = "Filter" if kind == "nat_gateways" else "Filters"
        if filters:
            arguments[parameter] = aws_filters(filters)
        response = self.call("ec2", f"describe_{kind}", **arguments)
        return None if response is None else response.get(kind.title().replace("_", ""), [])


def read_account(aws: AwsReader, settings: Settings, zones: list[Item]) -> AccountFacts:
    """Return the facts that could be read. `zones` is the result of DescribeAvailabilityZones."""
    types = sorted({name for demand in node_demands(settings) for name in demand.types})
    found = aws.describe(
        "instance_type_offerings", {"instance-type": types}, LocationType="availability-zone-id"
    )
    offerings = frozenset((entry["Location"], entry["InstanceType"]) for entry in found or ())
    role = aws.call("iam", "get_role", RoleName=SCALING_ROLE)
    sizes = aws.describe("instance_types", {"instance-type": list(settings.manager_types)}) or []
    return AccountFacts(
        offerings=None if found is None else offerings,
        images={name: image for name in images_in_use(settings).values() if (image := _image(aws, name))},
        has_scaling_role=None if role is None else bool(role),
        quotas=_quotas(aws, settings),
        constrained=frozenset(zone["ZoneId"] for zone in zones if zone["State"] == "constrained"),
        memory_mib={entry["InstanceType"]: entry["MemoryInfo"]["SizeInMiB"] for entry in sizes},
    )


def _quotas(aws: AwsReader, settings: Settings) -> dict[str, int | None]:
    quotas = {}
    for code in (demand.quota.code for demand in quota_demands(settings)):
        quota = {"ServiceCode": "ec2", "QuotaCode": code}
        response = aws.call("service-quotas", "get_service_quota", **quota)
        if response == {}:
            response = aws.call("service-quotas", "get_aws_default_service_quota", **quota)
        if response is not None:
            quotas[code] = int(response["Quota"]["Value"]) if response else None
    return quotas


def _image(aws: AwsReader, name: str) -> ImageFacts | None:
    image_id = name
    if name.startswith(BY_PARAMETER):
        response = aws.call("ssm", "get_parameter", Name=name.removeprefix(BY_PARAMETER))
        if not response:
            return None if response is None else ImageFacts()
        if response["Parameter"]["Type"] == "SecureString":
            return ImageFacts("image by an encrypted parameter")
        image_id = response["Parameter"]["Value"]
    found = aws.describe("images", {"image-id": [image_id]}, IncludeDeprecated=True)
    if not found:
        return None if found is None else ImageFacts(image_id)
    image = found[0]
    root = image.get("RootDeviceName", "")
    volumes = {entry["DeviceName"]: entry.get("Ebs", {}) for entry in image.get("BlockDeviceMappings", ())}
    root_gib = volumes.get(root, {}).get("VolumeSize", 0)
    return ImageFacts(image_id, image["State"], image["Architecture"], root, root_gib=root_gib)
