"""Check the credentials, run the Pulumi program's preflight, and check the build instance's network."""

from __future__ import annotations

from collections.abc import Generator, Iterator, Mapping
from dataclasses import replace

from botocore.exceptions import BotoCoreError, ClientError
from botocore.parsers import ResponseParserError

from quorate.client.aws.errors import LOG_IN, UNREADABLE, describe_setup_error, is_denied_by_organization
from quorate.client.aws.session import new_session
from quorate.cluster.status.alarms import read_alarms, subscriber_warnings
from quorate.contract.cluster_names import GITHUB_ISSUER, TAG_CLUSTER, ClusterNames
from quorate.errors import Explanation, Failed, Unknown
from quorate.image.builder_subnet import SET_SUBNET, choose_subnet, needs_public_address
from quorate.project.doctor.account_facts import AwsReader, read_account
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.domains import check_delegations, domain_findings
from quorate.project.doctor.project_files import finding_check, namespace_of, refusals
from quorate.project.doctor.vpc_facts import is_private_subnet, read_vpc
from quorate.pulumi_project import Stack
from quorate.settings import Settings
from quorate.settings.preflight.check_account import SCALING_ROLE, account_findings
from quorate.settings.preflight.check_stack_file import retyped_findings
from quorate.settings.preflight.check_vpc import vpc_findings
from quorate.settings.preflight.findings import Finding
from quorate.settings.problems import SettingsRefused
from quorate.settings.schema.cluster import PreflightMode
from quorate.settings.schema.network import ExistingNetwork
from quorate.settings.validation.github import check_own_images
from quorate.settings.validation.region import Region, check_image_keys, check_policies, check_zones

IDENTITY_PROVIDER = "identity provider"
RETRY = "Check the region and your network connection, then run this again"
_ADVISORY = ("freetier:", "servicequotas:", "ec2:DescribeInstanceType", "ec2:GetEbsDefault", "kms:")
"""The actions that only predict a problem. An update can succeed without them."""


def check_credentials(region: str) -> Generator[Check, None, str | None]:
    """Verify the credentials with STS. Return the caller's ARN if they work."""
    try:
        arn: str = AwsReader(region).client("sts").get_caller_identity()["Arn"]
    except ResponseParserError:
        yield Check("credentials", Status.UNKNOWN, f"STS in {region}: {UNREADABLE.cause}", UNREADABLE.remedy)
        return None
    except (BotoCoreError, ClientError, EOFError, OSError, RuntimeError, ValueError) as error:
        if described := describe_setup_error(error):
            yield Check("credentials", Status.FAILED, described.cause, described.remedy)
        elif _is_denied(error):
            yield Check("credentials", Status.FAILED, str(error), f"{LOG_IN}. Check that {region} is enabled")
        else:
            yield Check("credentials", Status.UNKNOWN, str(error), RETRY)
        return None
    yield Check("credentials", Status.OK, f"{arn} in {region}")
    return arn


def check_preflight(
    aws: AwsReader, caller: str, stack: Stack, settings: Settings, *, fix: bool
) -> Iterator[Check]:
    """Report what `pulumi up` would refuse or warn about, except for images that are not built yet."""
    zones = aws.describe("availability_zones", {})
    if zones is None:
        is_barred = any(map(is_denied_by_organization, aws.errors.values()))
        status = Status.FAILED if is_barred else Status.UNKNOWN
        yield Check("preflight", status, "the region's zones could not be listed", "See the error below")
        return
    _, partition, _, _, account, *_ = caller.split(":")
    region = Region(aws.region, partition, account, {zone["ZoneId"]: zone["ZoneName"] for zone in zones})
    try:
        check_own_images(settings, namespace_of(stack))
        for check in (check_zones, check_policies, check_image_keys):
            check(settings, region, namespace_of(stack))
    except SettingsRefused as error:
        yield from refusals(error, stack)
        return

    facts = read_account(aws, settings, zones)
    if fix and facts.has_scaling_role is False and _create_scaling_role(aws):
        facts = replace(facts, has_scaling_role=True)
        yield Check("service role", Status.OK, f"created {SCALING_ROLE}")
    built = {name: image for name, image in facts.images.items() if image.id}
    findings = [*account_findings(settings, region, replace(facts, images=built)), *_vpc(aws, settings)]
    findings += domain_findings(aws, settings)
    findings += _retyped_in_new_stack(aws, stack)
    for finding in findings:
        blocks = finding.blocking and settings.preflight is PreflightMode.REFUSE
        yield finding_check("preflight", Status.FAILED if blocks else Status.WARNING, finding, stack)
    yield from check_delegations(aws, settings)
    if settings.github:
        yield from _check_identity_provider(aws, region, namespace_of(stack))
    if not findings and not aws.errors:
        yield Check("preflight", Status.OK, "zones, instance types, quotas and the service-linked role")
    if built != facts.images:
        yield Check("images", Status.SKIPPED, "not built yet", "Run `quorate image build`")


def check_scaling_role(aws: AwsReader, *, fix: bool) -> Iterator[Check]:
    """Check the one prerequisite of a user's own program that its preview could only refuse."""
    role = aws.call("iam", "get_role", RoleName=SCALING_ROLE)
    if role:
        yield Check("service role", Status.OK, SCALING_ROLE)
    elif role is not None and fix and _create_scaling_role(aws):
        yield Check("service role", Status.OK, f"created {SCALING_ROLE}")
    elif role is not None:
        message = f"the account must have the role {SCALING_ROLE}"
        yield Check("service role", Status.WARNING, message, "Run `quorate doctor --fix`")


def check_subscribers(region: str, cluster: str) -> Iterator[Check]:
    """Check that a running cluster's alarms notify someone."""
    session = new_session(region)
    try:
        warnings = subscriber_warnings(session, read_alarms(session, cluster))
    except Unknown as error:
        yield Check(
            "alarms", Status.SKIPPED, str(error), "Check the topic's subscriptions in the SNS console"
        )
        return
    for warning in warnings:
        message = Explanation.of(warning.message)
        yield Check("alarms", Status.WARNING, message.cause, message.remedy)


def check_build_network(
    aws: AwsReader, variables: Mapping[str, str], network: ExistingNetwork | None = None
) -> Iterator[Check]:
    """Check that Packer has a subnet in which this machine can reach the build instance."""
    try:
        subnet = choose_subnet(aws.describe, aws.region, variables, network)
    except Failed as error:
        yield Check("build network", Status.FAILED, Explanation.of(error.args[0]).cause, SET_SUBNET)
        return
    name = f"subnet {subnet['SubnetId']}" if subnet else "default subnet"
    if subnet and needs_public_address(variables) and is_private_subnet(aws, subnet):
        yield Check("build network", Status.FAILED, f"{name} has no route to an internet gateway", SET_SUBNET)
    elif not aws.errors:
        yield Check("build network", Status.OK, name)


def report_errors(aws: AwsReader) -> Iterator[Check]:
    """Report the calls that failed. A missing permission, or a failed advisory call, is only a warning."""
    for action, error in aws.errors.items():
        if _is_denied(error):
            denial = _explain_denial(action, error)
            yield Check("permissions", Status.WARNING, denial.cause, denial.remedy)
            continue
        status = Status.WARNING if action.startswith(_ADVISORY) else Status.UNKNOWN
        if isinstance(error, ResponseParserError):
            yield Check("aws", status, f"{action}: {UNREADABLE.cause}", UNREADABLE.remedy)
        else:
            yield Check("aws", status, f"{action}: {error}", RETRY)


def _check_identity_provider(aws: AwsReader, region: Region, namespace: str) -> Iterator[Check]:
    """Unlike the preflight's lookups, this one ends the Pulumi program if it is denied."""
    action = "iam:GetOpenIDConnectProvider"
    arn = f"arn:{region.partition}:iam::{region.account}:oidc-provider/{GITHUB_ISSUER}"
    aws.call("iam", "get_open_id_connect_provider", OpenIDConnectProviderArn=arn)
    if action in aws.errors and _is_denied(aws.errors[action]):
        error = aws.errors.pop(action)
        denial = _explain_denial(action, error)
        message = f"`up` must read it for {namespace}:github: {denial.cause}"
        if is_denied_by_organization(error):
            yield Check(IDENTITY_PROVIDER, Status.FAILED, message, f"{denial.remedy}. Or remove that key")
        else:  # An operator who never runs `up` does not need the permission.
            yield Check(IDENTITY_PROVIDER, Status.WARNING, message, denial.remedy)


def _explain_denial(action: str, error: Exception) -> Explanation:
    return describe_setup_error(error) or Explanation(str(error), f"Allow {action}, then run this again")


def _is_denied(error: Exception) -> bool:
    code = error.response.get("Error", {}).get("Code", "") if isinstance(error, ClientError) else ""
    return code.startswith(
        ("AccessDenied", "Unauthorized", "ExpiredToken", "InvalidClientToken", "Signature")
    )


def _create_scaling_role(aws: AwsReader) -> bool:
    return bool(aws.call("iam", "create_service_linked_role", AWSServiceName="autoscaling.amazonaws.com"))


def _retyped_in_new_stack(aws: AwsReader, stack: Stack) -> list[Finding]:
    """Return the values of which `check_configuration` has warned, if no cluster runs with them."""
    findings = list(retyped_findings(stack, is_new=True))
    table = ClusterNames(stack.cluster).table
    return findings if findings and aws.call("dynamodb", "describe_table", TableName=table) == {} else []


def _vpc(aws: AwsReader, settings: Settings) -> Iterator[Finding]:
    if (network := settings.network) is None:
        return
    found = aws.describe("vpcs", {"vpc-id": [network.vpc_id]})
    if found:
        # A running cluster already holds its addresses.
        first_up = aws.describe("launch_templates", {f"tag:{TAG_CLUSTER}": [settings.cluster]}) == []
        yield from vpc_findings(
            settings, network, read_vpc(aws, settings, network, found[0]), first_up=first_up
        )
    elif found is not None:
        yield Finding("network.vpcId", network.vpc_id, f"must be a VPC in {aws.region}", "it was not found")
