"""Pulumi data sources (provider functions) that look up instance types, AMIs, IAM roles and quotas.

They use the same API calls and not-found messages as the official provider (terraform-provider-aws,
internal/service), but return only the properties that Quorate reads.
"""

from __future__ import annotations

from typing import Any, Final

from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused

NO_RESULTS: Final = "Your query returned no results. Please change your search criteria and try again."


def _filters(arguments: Values) -> list[dict[str, Any]]:
    return [{"Name": entry["name"], "Values": entry["values"]} for entry in arguments.get("filters") or ()]


def _offerings(aws: AwsClients, arguments: Values) -> Values:
    kind = arguments.get("locationType") or "region"
    response = aws.call(
        "ec2", "describe_instance_type_offerings", LocationType=kind, Filters=_filters(arguments)
    )
    offerings = response.get("InstanceTypeOfferings", [])
    return {
        "id": aws.region,
        "instanceTypes": [offering["InstanceType"] for offering in offerings],
        "locations": [offering["Location"] for offering in offerings],
    }


def _instance_type(aws: AwsClients, arguments: Values) -> Values:
    name = arguments["instanceType"]
    response = aws.lookup("ec2", "describe_instance_types", ("InvalidInstanceType",), InstanceTypes=[name])
    types = (response or {}).get("InstanceTypes")
    if not types:
        raise AwsRefused("reading EC2 Instance Type", "Query", "no matching EC2 Instance Type found")
    return {
        "id": name,
        "instanceType": name,
        "defaultVcpus": types[0]["VCpuInfo"]["DefaultVCpus"],
        "memorySize": types[0]["MemoryInfo"]["SizeInMiB"],
    }


def _image(aws: AwsClients, arguments: Values) -> Values:
    deprecated = bool(arguments.get("includeDeprecated"))
    response = aws.call("ec2", "describe_images", Filters=_filters(arguments), IncludeDeprecated=deprecated)
    images = response.get("Images", [])
    if len(images) != 1:
        message = "Your query returned more than one result." if images else NO_RESULTS
        raise AwsRefused("reading EC2 AMIs", "Query", message)
    return {
        "id": images[0]["ImageId"],
        "state": images[0]["State"],
        "architecture": images[0].get("Architecture", ""),
        "rootDeviceName": images[0].get("RootDeviceName", ""),
        "blockDeviceMappings": [
            {"deviceName": entry["DeviceName"], "ebs": {"volume_size": str(entry["Ebs"]["VolumeSize"])}}
            for entry in images[0].get("BlockDeviceMappings", ())
            if "Ebs" in entry
        ],
        "tags": {tag["Key"]: tag["Value"] for tag in images[0].get("Tags", ())},
    }


def _role(aws: AwsClients, arguments: Values) -> Values:
    role = aws.call("iam", "get_role", RoleName=arguments["name"])["Role"]
    tags = {tag["Key"]: tag["Value"] for tag in role.get("Tags", ())}
    return {"id": role["RoleName"], "name": role["RoleName"], "arn": role["Arn"], "tags": tags}


def _identity_provider(aws: AwsClients, arguments: Values) -> Values:
    arn = arguments["arn"]
    found = aws.call("iam", "get_open_id_connect_provider", OpenIDConnectProviderArn=arn)
    return {"id": arn, "arn": arn, "clientIdLists": found["ClientIDList"]}


def _quota(aws: AwsClients, arguments: Values) -> Values:
    identifiers = {"ServiceCode": arguments["serviceCode"], "QuotaCode": arguments["quotaCode"]}
    absent = ("NoSuchResourceException",)
    default = aws.lookup("servicequotas", "get_aws_default_service_quota", absent, **identifiers)
    if default is None:
        raise AwsRefused("reading a quota", "Query", "no matching Service Quotas Service Quota found")
    applied = aws.lookup("servicequotas", "get_service_quota", absent, **identifiers) or default
    return {
        "id": default["Quota"]["QuotaArn"],
        "defaultValue": default["Quota"]["Value"],
        "value": applied["Quota"]["Value"],
    }


FUNCTIONS: Final = {
    "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings": (
        _offerings,
        frozenset({"locationType", "filters"}),
    ),
    "aws:ec2/getInstanceType:getInstanceType": (_instance_type, frozenset({"instanceType"})),
    "aws:ec2/getAmi:getAmi": (_image, frozenset({"filters", "includeDeprecated"})),
    "aws:iam/getOpenIdConnectProvider:getOpenIdConnectProvider": (_identity_provider, frozenset({"arn"})),
    "aws:iam/getRole:getRole": (_role, frozenset({"name"})),
    "aws:servicequotas/getServiceQuota:getServiceQuota": (_quota, frozenset({"serviceCode", "quotaCode"})),
}
