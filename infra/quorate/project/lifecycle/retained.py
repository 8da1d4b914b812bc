"""Find the resources that outlive a cluster's stack, and decide which of them are the cluster's alone.

A resource is the cluster's only if a tag or a whole path segment equals its name, in its region. It is
shared if anything that stays refers to it. Nothing is stored, so a repeated search finds what is left.
"""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.client.aws.errors import is_denied
from quorate.contract.cluster_names import GITHUB_ISSUER, TAG_CLUSTER, ClusterNames
from quorate.contract.data_records import records_path
from quorate.contract.durable_volumes import TAG_DATA_OF, TAG_VOLUME
from quorate.contract.items import ITEM_KEY, PLAN_ITEM
from quorate.contract.repositories import repository_path
from quorate.domains import canonical_name, enclosing_names
from quorate.errors import Unknown
from quorate.image.amis import TAG_BUILD, TAG_ROLE
from quorate.plurals import counted
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.managed_data import (
    DATABASE_SNAPSHOT,
    FILE_SYSTEM,
    database_snapshots,
    retained_file_systems,
)
from quorate.settings import Settings

DATA_RECORD = "data record"
_UNLISTED = "you may not list these, so some may exist"


@dataclass(frozen=True)
class Retained:
    """A resource. `shared` is the reason why `--delete-data` keeps it, or empty if that deletes it."""

    kind: str
    id: str
    name: str = ""
    shared: str = ""
    billed: bool = True


def find_retained(account: Account) -> list[Retained]:
    """Return the cluster's data in the order of deletion, keys last. Raises Unknown if any listing fails."""
    volumes = account.call("ec2.describe_volumes", "Volumes[?State!='deleting' && State!='deleted']")
    snapshots = account.call("ec2.describe_snapshots", "Snapshots", OwnerIds=["self"])
    users = dict(_other_clusters(account))
    nodes = account.instances()
    found = []
    used_keys = set()
    for kind, field, entries in (("volume", "VolumeId", volumes), ("snapshot", "SnapshotId", snapshots)):
        for entry in entries:
            tags = _tags(entry.get("Tags", ()))
            shared = _foreign_use(entry, nodes)
            if is_own := tags.get(TAG_DATA_OF) == account.cluster:
                found.append(Retained(kind, entry[field], tags.get(TAG_VOLUME, ""), shared))
                used_keys.add(entry.get("KmsKeyId"))
            if shared or not is_own:
                users[f"{kind} {entry[field]}"] = entry.get("KmsKeyId", "")
    buckets = account.call("s3.list_buckets", "Buckets[].Name")
    backups = {name: _user_of(name, users) for name in _own_buckets(account, buckets)}
    found += [Retained("backup bucket", name, shared=user) for name, user in backups.items()]
    users |= {f"bucket {name}": name for name in buckets if name not in backups}
    # Restored services still refer to this cluster's images.
    found += _repositories(account, "a restored cluster may run its images" if any(backups.values()) else "")
    path = f"/quorate/{account.cluster}/variables/"
    names = account.call("ssm.get_parameters_by_path", "Parameters[].Name", Path=path, Recursive=True)
    found += _managed_data(account)
    keys = list(_keys(account, users, used_keys))
    # Adopted volumes have another cluster's tags, but still use a key of this one.
    data_stays = any(item.shared for item in found if item.kind != "repository") or any(
        (key.name and key.shared) or _user_of(key.id, users)
        for key in keys
        if key.name or key.id in str(used_keys)
    )
    found += [_parameter(account, name, data_stays=data_stays) for name in names]
    return [*found, *keys]


def find_account_wide(
    account: Account, settings: Settings | None, found: Sequence[Retained]
) -> Iterator[Retained]:
    """Yield the resources that all clusters of the account share. `found` is the cluster's retained data."""
    filters = [{"Name": "tag-key", "Values": [TAG_ROLE]}]
    for image in account.call("ec2.describe_images", "Images[].ImageId", Owners=["self"], Filters=filters):
        yield Retained("node image", image, shared="see `quorate image prune`")
    for instance in account.instances(TAG_BUILD, "*"):
        yield Retained("build instance", instance, shared="terminate it unless an image build is running")
    has_files = any(item.kind == FILE_SYSTEM and item.shared != _UNLISTED for item in found)
    if has_files or (settings and settings.efs_backups):
        yield Retained(
            "backup vault", "aws/efs/automatic-backup-vault", shared="each EFS backup expires after 35 days"
        )
    if settings and settings.github:
        yield from _identity_providers(account)
    listeners = settings.ingress if settings else ()
    for domain in sorted(
        {name.removeprefix("*.") for listener in listeners for name in listener.all_domains}
    ):
        for name in _validation_records(account, domain):
            yield Retained("validation record", name, shared="other certificates need it", billed=False)


def _identity_providers(account: Account) -> Iterator[Retained]:
    try:
        for arn in account.call("iam.list_open_id_connect_providers", "OpenIDConnectProviderList[].Arn"):
            if arn.endswith(f"/{GITHUB_ISSUER}"):
                yield Retained("identity provider", arn, shared="other roles may trust it", billed=False)
    except Unknown as error:
        if not is_denied(error):
            raise
        yield Retained("identity provider", "*", shared=_UNLISTED, billed=False)


def _parameter(account: Account, name: str, *, data_stays: bool) -> Retained:
    path, _, stack = name.rpartition("/")
    if path == records_path(account.cluster):
        reason = "it may list data that stays" if data_stays else ""
        return Retained(DATA_RECORD, name, stack, reason, billed=False)
    reason = "data that stays may need this password or key" if data_stays else ""
    return Retained("variable", name, shared=reason, billed=False)


def _managed_data(account: Account) -> Iterator[Retained]:
    snapshots = database_snapshots(account)
    file_systems = retained_file_systems(account)
    yield from (Retained(DATABASE_SNAPSHOT, *entry) for entry in (snapshots or {}).items())
    yield from (Retained(FILE_SYSTEM, name) for name in file_systems or ())
    for kind, listed in ((DATABASE_SNAPSHOT, snapshots), (FILE_SYSTEM, file_systems)):
        if listed is None:
            yield Retained(kind, "*", shared=_UNLISTED, billed=False)


def _tags(tags: Sequence[dict[str, str]]) -> dict[str, str]:
    return {tag["Key"]: tag.get("Value", "") for tag in tags}


def _user_of(identifier: str, users: dict[str, str]) -> str:
    return next((f"{user} uses it" for user, references in users.items() if identifier in references), "")


def _foreign_use(entry: dict[str, Any], nodes: list[str]) -> str:
    for attachment in entry.get("Attachments", ()):
        if attachment["State"] in ("attaching", "attached") and attachment["InstanceId"] not in nodes:
            return f"it is attached to {attachment['InstanceId']}"
    return "AWS Backup manages it" if "aws:backup:source-resource" in _tags(entry.get("Tags", ())) else ""


def _other_clusters(account: Account) -> Iterator[tuple[str, str]]:
    """Yield each other cluster with a text that has its `durableVolumes.key` and its `backup.restoreFrom`."""
    query = f"AutoScalingGroups[].Tags[?Key=='{TAG_CLUSTER}'][].Value"
    for cluster in sorted(
        set(account.call("autoscaling.describe_auto_scaling_groups", query)) - {account.cluster}
    ):
        names = ClusterNames(cluster)
        absent = ["ResourceNotFoundException", "NoSuchEntity"]
        plan = account.call(
            "dynamodb.get_item", "Item", absent, TableName=names.table, Key={ITEM_KEY: {"S": PLAN_ITEM}}
        )
        backups = {"RoleName": names.role("manager"), "PolicyName": f"{cluster}-backups"}
        policy = account.call("iam.get_role_policy", "PolicyDocument", absent, **backups)
        yield f"cluster {cluster}", json.dumps([plan, policy])


def _own_buckets(account: Account, buckets: list[str]) -> Iterator[str]:
    stem = ClusterNames(account.cluster).bucket_prefix
    for name in buckets:
        if not name.startswith(stem) or "-backups" not in name:
            continue
        tags = _tags(
            account.call("s3.get_bucket_tagging", "TagSet", ["NoSuchTagSet", "NoSuchBucket"], Bucket=name)
        )
        if (tags.get(TAG_CLUSTER), tags.get("Name")) == (account.cluster, f"{account.cluster}-backups"):
            region = account.call("s3.get_bucket_location", "LocationConstraint", Bucket=name) or "us-east-1"
            if region == account.region:
                yield name


def _repositories(account: Account, shared: str) -> Iterator[Retained]:
    for name, arn in account.call(
        "ecr.describe_repositories", "repositories[].[repositoryName, repositoryArn]"
    ):
        if not name.startswith(f"{repository_path(account.cluster)}/"):
            continue
        tags = account.call(
            "ecr.list_tags_for_resource", "tags", ["RepositoryNotFoundException"], resourceArn=arn
        )
        if (owner := _tags(tags).get(TAG_CLUSTER)) == account.cluster:
            yield Retained("repository", name, shared=shared)
        elif owner is None:
            yield Retained("repository", name, shared="Quorate did not create it")


def _keys(account: Account, users: dict[str, str], used_keys: set[str]) -> Iterator[Retained]:
    cluster = account.cluster
    for arn in account.call("kms.list_keys", "Keys[].KeyArn"):
        key_id = arn.rpartition("/")[2]
        key = account.call("kms.describe_key", "KeyMetadata", ["AccessDeniedException"], KeyId=arn)
        if not key:
            yield Retained("key", key_id, shared="you may not read it, so its owner is unknown")
            continue
        if key["KeyState"] == "PendingDeletion" or key["KeyManager"] == "AWS":
            continue
        tags = {}
        if cluster in key.get("Description", "").split():
            tags = _tags(
                account.call("kms.list_resource_tags", "Tags[].{Key: TagKey, Value: TagValue}", KeyId=arn)
            )
        name = tags.get("Name", "")  # The key of a backup bucket is named after it.
        if tags.get(TAG_CLUSTER) == cluster and (name.startswith(f"{cluster}-data") or "-backups" in name):
            yield Retained("key", key_id, name, _user_of(key_id, users) or _user_of(name, users))
        elif used_keys & {arn, key_id}:
            yield Retained("key", key_id, shared="this cluster did not create it")


def _validation_records(account: Account, domain: str) -> Iterator[str]:
    query = "ResourceRecordSets[?Type=='CNAME'].Name"
    for zone in account.call("route53.list_hosted_zones", "HostedZones"):
        if canonical_name(zone["Name"]) in enclosing_names(domain):
            names = map(
                canonical_name,
                account.call("route53.list_resource_record_sets", query, HostedZoneId=zone["Id"]),
            )
            yield from (name for name in names if re.fullmatch(rf"_[0-9a-f]+\.{re.escape(domain)}", name))


def retained_lines(items: Iterable[Retained]) -> Iterator[str]:
    snapshots = Counter[str]()
    for item in items:
        if item.kind == "snapshot" and not item.shared:
            snapshots[item.name] += 1
        elif notes := "; ".join(filter(None, (item.name, "billed" if item.billed else "", item.shared))):
            yield f"{item.kind} {item.id} ({notes})"
        else:
            yield f"{item.kind} {item.id}"
    yield from (f"{counted(count, 'snapshot')} ({name}; billed)" for name, count in snapshots.items())
