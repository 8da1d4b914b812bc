"""The AWS calls of `quorate cluster restore`."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import is_denied, translate_aws_errors
from quorate.client.aws.filters import Filters, aws_filters
from quorate.client.aws.instances import list_groups, list_instances
from quorate.client.aws.session import CALLS
from quorate.client.data_records.store import RecordStore
from quorate.client.request_table import RequestTable
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.items import CLAIM_ITEM, ITEM_KEY
from quorate.contract.plan import Plan
from quorate.contract.restore import (
    RESTORE_PROGRESS_ITEM,
    RESTORE_REQUEST_ITEM,
    RestoreProgress,
    RestoreRequest,
)
from quorate.errors import Unknown
from quorate.swarm.backup.store import S3_CALLS, BackupStore
from quorate.swarm.cloud.aws import FILTER_VALUES, read_group, read_instance
from quorate.swarm.cloud.dynamodb import RECOVERY_HINT, TableItems
from quorate.swarm.cloud.instance_lookup import describe_existing
from quorate.swarm.cloud.table import NO_ITEM, when
from quorate.swarm.cloud.zone_outage import is_zone_outage
from quorate.swarm.state.fencing import Survivors, find_survivors
from quorate.swarm.state.snapshot import Claim, Group


class RestoreClient(RequestTable):
    """The operator's AWS client for a restore. All methods raise Unknown if an AWS call fails."""

    def plan(self) -> Plan:
        if (plan := super().plan()) is None:
            raise Unknown(f"table {self.table} has no plan: {RECOVERY_HINT}")
        return plan

    def claim(self) -> Claim | None:
        item = self.get(CLAIM_ITEM)
        return TableItems({CLAIM_ITEM: item} if item else {}).claim()

    def restore_request(self) -> RestoreRequest | None:
        try:
            return self.read_item(RESTORE_REQUEST_ITEM, RestoreRequest.from_json)
        except Unknown as error:
            if not is_denied(error):
                raise
            raise Unknown(f"{error}. A restore requires the stack's `recoveryPolicy`") from error

    def progress(self) -> RestoreProgress | None:
        return self.read_item(RESTORE_PROGRESS_ITEM, RestoreProgress.from_json)

    def post_restore(self, request: RestoreRequest, after: RestoreRequest | None) -> bool:
        """Write a request unless another one has replaced `after`. Return whether it was written."""
        expected_id = after.id if after else request.id
        condition = when(f"{NO_ITEM} OR #request = :last", last=expected_id)
        return self.write(RESTORE_REQUEST_ITEM, condition, request=request.id, document=request.to_json())

    def close_restore(self, request: RestoreRequest) -> None:
        """Delete a completed request. While it exists, the command resumes it."""
        self.delete(RESTORE_REQUEST_ITEM, when("#request = :id", id=request.id))

    def withdraw_command(self) -> str:
        """Return the shell command that deletes the request."""
        table = f"--region {self.session.region_name} --table-name {self.table}"
        key = json.dumps({ITEM_KEY: {"S": RESTORE_REQUEST_ITEM}})
        return f"aws dynamodb delete-item {table} --key '{key}'"

    def store(self, bucket: str) -> BackupStore:
        return BackupStore(self.session.client("s3", config=S3_CALLS), bucket)

    def records(self, cluster: str, region: str) -> RecordStore:
        return RecordStore(self.session, cluster, region)

    def groups(self, cluster: str, region: str | None = None) -> list[Group]:
        with translate_aws_errors("autoscaling DescribeAutoScalingGroups"):
            client: Any = self.session.client("autoscaling", region_name=region, config=CALLS)
            return [read_group(raw) for raw in list_groups(client, cluster)]

    def survivors(self, cluster: str, region: str | None, known: Mapping[str, str]) -> Survivors:
        """List a cluster's old nodes, including managers that were detached from their groups.

        During a zone outage, the result is marked as incomplete.
        """
        tagged = _unless_zone_outage(partial(self._tagged, region, cluster))
        by_tag = dict(tagged or {})
        groups = self.groups(cluster, region)
        zones = {instance.id: str(instance.zone_name) for group in groups for instance in group.instances}
        manager_tag = {"Key": f"{TAG_PREFIX}role", "Value": "manager"}
        detached = {
            instance: "manager"
            for instance, raw in by_tag.items()
            if instance not in zones and manager_tag in raw.get("Tags", ())
        }
        undescribed = sorted({*zones, *known}.difference(by_tag))
        remaining = {instance: zones.get(instance, "") for instance in undescribed}
        described, unreachable = self._by_zone(region, remaining)
        instances = {instance: read_instance(raw) for instance, raw in (by_tag | described).items()}
        survivors = find_survivors(cluster, groups, instances, {**known, **detached})
        return replace(survivors, unlisted=tagged is None, unreachable=unreachable)

    def image_tags(self, instances: Sequence[str]) -> dict[str, dict[str, str]]:
        """Return the tags of each instance's AMI. A shared or deregistered AMI has none."""
        by_id = self._instances(None, instances)  # in the cluster's own region
        images = {instance: raw["ImageId"] for instance, raw in by_id.items() if "ImageId" in raw}
        if not images:
            return {}
        with translate_aws_errors("ec2 DescribeImages"):
            ec2 = all_pages(self.session.client("ec2", config=CALLS))
            filters = aws_filters({"image-id": sorted(set(images.values()))})
            found = ec2.describe_images(Filters=filters).get("Images", ())
        tags = {raw["ImageId"]: {tag["Key"]: tag["Value"] for tag in raw.get("Tags", ())} for raw in found}
        return {instance: tags.get(image, {}) for instance, image in images.items()}

    def _by_zone(self, region: str | None, zones: Mapping[str, str]) -> tuple[dict[str, Any], dict[str, str]]:
        """Describe instances, given each one's zone. Also return the entries that EC2 could not describe."""
        all_described = _unless_zone_outage(partial(self._instances, region, list(zones)))
        if all_described is not None:
            return all_described, {}
        batches: dict[str, list[str]] = {}
        for instance, zone in zones.items():
            # An instance whose zone is unknown gets a batch of its own.
            batches.setdefault(zone or instance, []).append(instance)
        by_id: dict[str, Any] = {}
        unreachable: dict[str, str] = {}
        for batch in batches.values():
            described = _unless_zone_outage(partial(self._instances, region, batch))
            if described is None:
                unreachable |= {instance: zones[instance] for instance in batch}
            else:
                by_id |= described
        return by_id, unreachable

    def _instances(self, region: str | None, ids: Sequence[str]) -> dict[str, Any]:
        by_id = {}
        for start in range(0, len(ids), FILTER_VALUES):
            batch = ids[start : start + FILTER_VALUES]
            for raw in describe_existing(lambda known: self._describe(region, {}, InstanceIds=known), batch):
                by_id[raw["InstanceId"]] = raw
        return by_id

    def _tagged(self, region: str | None, cluster: str) -> dict[str, Any]:
        return {raw["InstanceId"]: raw for raw in self._describe(region, {f"tag:{TAG_CLUSTER}": cluster})}

    def _describe(self, region: str | None, filters: Filters, **query: Any) -> list[Any]:
        with translate_aws_errors("ec2 DescribeInstances"):
            client: Any = self.session.client("ec2", region_name=region, config=CALLS)
            return list_instances(client, filters, **query)


def _unless_zone_outage(describe: Callable[[], dict[str, Any]]) -> dict[str, Any] | None:
    try:
        return describe()
    except Unknown as error:
        if is_zone_outage(error):
            return None
        raise
