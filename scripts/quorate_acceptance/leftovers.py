"""List the run's resources with each service's own API.

The tagging API is no substitute, because it returns deleted resources and omits IAM roles.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from functools import partial
from typing import Any

import jmespath
from botocore.exceptions import BotoCoreError, ClientError

from quorate.settings.transfer_bucket import transfer_bucket
from quorate_acceptance.run import CREATE, Run

_TAGGED = (
    ("instance", "describe_instances", "Reservations[].Instances[?State.Name!='terminated'][].InstanceId"),
    ("volume", "describe_volumes", "Volumes[?State!='deleting'].VolumeId"),
    ("NAT gateway", "describe_nat_gateways", "NatGateways[?State!='deleted'].NatGatewayId"),
    ("Elastic IP", "describe_addresses", "Addresses[].AllocationId"),
    ("launch template", "describe_launch_templates", "LaunchTemplates[].LaunchTemplateId"),
    ("VPC", "describe_vpcs", "Vpcs[].VpcId"),
)
_NAMED = (
    ("group", "autoscaling", "describe_auto_scaling_groups", "AutoScalingGroups[].AutoScalingGroupName"),
    ("load balancer", "elbv2", "describe_load_balancers", "LoadBalancers[].LoadBalancerName"),
    ("target group", "elbv2", "describe_target_groups", "TargetGroups[].TargetGroupName"),
    ("database", "rds", "describe_db_instances", "DBInstances[].DBInstanceIdentifier"),
    (
        "database snapshot",
        "rds",
        "describe_db_snapshots",
        "DBSnapshots[?SnapshotType=='manual' && Status!='deleting'].DBSnapshotIdentifier",
    ),
    (
        "file system",
        "efs",
        "describe_file_systems",
        "FileSystems[?LifeCycleState=='available'].CreationToken",
    ),
    ("table", "dynamodb", "list_tables", "TableNames"),
    ("KMS alias", "kms", "list_aliases", "Aliases[].AliasName"),
    ("instance profile", "iam", "list_instance_profiles", "InstanceProfiles[].InstanceProfileName"),
    ("parameter", "ssm", "describe_parameters", "Parameters[].Name"),
    ("log group", "logs", "describe_log_groups", "logGroups[].logGroupName"),
    ("alarm", "cloudwatch", "describe_alarms", "MetricAlarms[].AlarmName"),
    ("dashboard", "cloudwatch", "list_dashboards", "DashboardEntries[].DashboardName"),
    ("repository", "ecr", "describe_repositories", "repositories[].repositoryName"),
    ("topic", "sns", "list_topics", "Topics[].TopicArn"),
)


def find_leftovers(run: Run) -> list[str]:
    """Return one line for each resource that exists, and for each kind that could not be listed."""
    kinds: list[tuple[str, Callable[[], list[str]]]] = [
        *((kind, partial(_tagged, run, "quorate:cluster", *call)) for kind, *call in _TAGGED),
        *((kind, partial(_named, run, *call)) for kind, *call in _NAMED),
        ("role", partial(roles, run)),
        ("managed policy", partial(managed_policies, run)),
        ("snapshot policy", partial(_snapshot_policies, run)),
        ("image", lambda: [image["ImageId"] for image in images(run)]),
        ("instance of an image build, possibly another's", partial(_builders, run)),
        ("durable volume", partial(durable_volumes, run)),
        ("snapshot", partial(snapshots, run)),
        ("bucket", partial(buckets, run)),
        ("KMS key", partial(keys, run)),
    ]
    if run.domain:
        certificates = ("acm", "list_certificates", "CertificateSummaryList[].DomainName")
        kinds.append(("certificate", partial(_named, run, *certificates)))
        kinds.append(("DNS record", lambda: [record["Name"] for _, record in dns_records(run)]))
    lines = []
    for kind, find in kinds:
        try:
            lines += [f"{kind} {name}" for name in find()]
        except (BotoCoreError, ClientError) as error:
            lines.append(f"{kind}: unknown ({error})")
    return lines


def images(run: Run) -> list[dict[str, Any]]:
    """Return the AMIs in the run's build manifests."""
    manifests = [json.loads(file.read_text()) for file in run.project.glob(".images/ami-*.json")]
    ids = [image for manifest in manifests if (image := manifest.get("amis", {}).get(run.region))]
    filters = [{"Name": "image-id", "Values": ids}]
    return _search(run, "ec2", "describe_images", "Images", Owners=["self"], Filters=filters) if ids else []


def dns_records(run: Run) -> list[tuple[str, dict[str, Any]]]:
    """Return each record in the run's subdomain, with the ID of its hosted zone."""
    if not run.domain:
        return []
    suffix = f".{run.subdomain}."
    route53 = partial(_search, run, "route53")
    return [
        (zone["Id"], record)
        for zone in route53("list_hosted_zones", "HostedZones")
        if suffix.endswith(f".{zone['Name']}")
        for record in route53("list_resource_record_sets", "ResourceRecordSets", HostedZoneId=zone["Id"])
        if f".{record['Name']}".endswith(suffix)
    ]


def roles(run: Run) -> list[str]:
    return _named(run, "iam", "list_roles", "Roles[].RoleName")


def managed_policies(run: Run) -> list[str]:
    return _named(run, "iam", "list_policies", "Policies[].Arn", Scope="Local")


def _snapshot_policies(run: Run) -> list[str]:
    policies = _search(run, "dlm", "get_lifecycle_policies", "Policies")
    return [policy["PolicyId"] for policy in policies if run.name in policy.get("Description", "")]


def image_parameters(run: Run) -> list[str]:
    return _search(run, "ssm", "get_parameters_by_path", "Parameters[].Name", Path=run.image_prefix)


def durable_volumes(run: Run) -> list[str]:
    return _tagged(run, "quorate:data-of", "describe_volumes", "Volumes[?State!='deleting'].VolumeId")


def snapshots(run: Run) -> list[str]:
    """Return the snapshots of the run's durable volumes and of its deregistered images."""
    call = ("describe_snapshots", "Snapshots[].SnapshotId")
    found = _tagged(run, "quorate:data-of", *call, OwnerIds=["self"])
    if run.image_snapshots:
        filters = [{"Name": "snapshot-id", "Values": run.image_snapshots}]
        found += _search(run, "ec2", *call, OwnerIds=["self"], Filters=filters)
    return found


def buckets(run: Run) -> list[str]:
    names = _search(run, "s3", "list_buckets", "Buckets[].Name")
    transfers = transfer_bucket(run.client("sts").get_caller_identity()["Account"], run.region, run.cluster)
    return [name for name in names if name.startswith(f"{run.cluster}-backups") or name == transfers]


def keys(run: Run) -> list[str]:
    """Return the cluster's KMS keys, except those that are pending deletion, which cost nothing."""
    kms, found = run.client("kms"), []
    for key in _search(run, "kms", "list_keys", "Keys[].KeyId"):
        try:
            tags = kms.list_resource_tags(KeyId=key)["Tags"]
        except ClientError as error:
            if error.response["Error"]["Code"] == "AccessDeniedException":
                continue  # The policy of each of Quorate's keys admits the whole account.
            raise
        if {"TagKey": "quorate:cluster", "TagValue": run.cluster} in tags:
            found.append(key)
    return [
        key for key in found if kms.describe_key(KeyId=key)["KeyMetadata"]["KeyState"] != "PendingDeletion"
    ]


def _builders(run: Run) -> list[str]:
    """A build removes its instance unless it is killed. The instance has no tag that names the run."""
    if run.status_of(CREATE) != "failed":
        return []
    filters = [{"Name": "tag-key", "Values": ["quorate:build"]}]
    return _search(run, "ec2", *_TAGGED[0][1:], Filters=filters)


def _tagged(run: Run, tag: str, operation: str, query: str, **arguments: Any) -> list[str]:
    arguments["Filter" if operation == "describe_nat_gateways" else "Filters"] = [
        {"Name": f"tag:{tag}", "Values": [run.cluster]}
    ]
    return _search(run, "ec2", operation, query, **arguments)


def _named(run: Run, service: str, operation: str, query: str, **arguments: Any) -> list[str]:
    return [name for name in _search(run, service, operation, query, **arguments) if run.name in name]


def _search(run: Run, service: str, operation: str, query: str, **arguments: Any) -> list[Any]:
    client = run.client(service)
    if client.can_paginate(operation):
        response = client.get_paginator(operation).paginate(**arguments).build_full_result()
    else:
        response = getattr(client, operation)(**arguments)
    return list(jmespath.search(query, response) or ())
