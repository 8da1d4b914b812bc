"""Run Data Lifecycle Manager's policies on request, with the permissions of their roles.

Source: EBS User Guide, "Create Amazon Data Lifecycle Manager custom policy for EBS snapshots".
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from datetime import timedelta
from typing import Any

from moto.core.utils import utcnow
from moto.ec2.exceptions import EC2ClientError
from moto.ec2.models import ec2_backends
from moto.iam.models import iam_backends

from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.denials import CallDenial
from quorate_lab.cloud.moto_backends import ACCOUNT, PARTITION
from quorate_lab.cloud.principals import Principal

_POLICY_TAG = "aws:dlm:lifecycle-policy-id"
_SCHEDULE_TAG = "aws:dlm:lifecycle-schedule-name"
_UNIT_DAYS = {"DAYS": 1, "WEEKS": 7, "MONTHS": 30, "YEARS": 365}


class _Denied(Exception):
    """The error raised when a Data Lifecycle Manager policy's IAM role is unusable or lacks a permission."""


class PolicyRun:
    """Runs a Data Lifecycle Manager policy's schedules once. The caller must hold the cloud's lock."""

    def __init__(
        self, region: str, policy: dict[str, Any], judge: Callable[[Principal, Call], CallDenial | None]
    ) -> None:
        self._region = region
        self._policy = policy
        self._judge = judge
        self._ec2: Any = ec2_backends[ACCOUNT][region]
        self.created: list[str] = []
        self.deleted: list[str] = []
        self.errors: list[str] = []

    def run(self, age: timedelta) -> None:
        """Snapshot the policy's tagged EBS volumes, backdated by `age`, and delete expired snapshots."""
        details = self._policy["PolicyDetails"]
        targets = {(tag["Key"], tag["Value"]) for tag in details["TargetTags"]}
        try:
            self._require_trust()
            for action in ("DescribeVolumes", "DescribeSnapshots", "DescribeAvailabilityZones"):
                self._authorize(action, {})
            for schedule in details["Schedules"]:
                expired = list(self._older_than_retention(schedule))
                for volume_id in list(self._ec2.volumes):
                    if targets & self._ec2.tags.get(volume_id, {}).items():
                        self._snapshot(volume_id, schedule, age)
                        expired += self._beyond_count(volume_id, schedule)
                for snapshot in expired:
                    self._authorize("DeleteSnapshot", {"SnapshotId": snapshot.id})
                    self._ec2.ebs.delete_snapshot(snapshot.id)
                    self.deleted.append(snapshot.id)
        except (_Denied, EC2ClientError) as error:
            self.errors.append(f"{self._policy['PolicyId']}: {error}")
            if isinstance(error, _Denied):
                self._policy |= {"State": "ERROR", "StatusMessage": str(error)[:500]}

    def _snapshot(self, volume_id: str, schedule: Mapping[str, Any], age: timedelta) -> None:
        copied = self._ec2.tags.get(volume_id, {}) if schedule["CopyTags"] else {}
        tags = {**copied, **{tag["Key"]: tag["Value"] for tag in schedule.get("TagsToAdd", ())}}
        tags |= {
            "dlm:managed": "true",
            _POLICY_TAG: self._policy["PolicyId"],
            _SCHEDULE_TAG: schedule["Name"],
        }
        parameters = {"VolumeId": volume_id, "TagSpecification.1.ResourceType": "snapshot"}
        for number, (key, value) in enumerate(tags.items(), start=1):
            prefix = f"TagSpecification.1.Tag.{number}"
            parameters |= {f"{prefix}.Key": key, f"{prefix}.Value": value}
        self._authorize("CreateSnapshot", parameters)
        snapshot = self._ec2.ebs.create_snapshot(volume_id, f"Created for policy: {self._policy['PolicyId']}")
        snapshot.add_tags(tags)
        snapshot.start_time -= age
        self.created.append(snapshot.id)

    def _older_than_retention(self, schedule: Mapping[str, Any]) -> Iterator[Any]:
        """Yield the EBS snapshots older than the retention period, except a deleted volume's newest one."""
        rule = schedule["RetainRule"]
        if not rule.get("Interval"):
            return
        limit = utcnow() - timedelta(days=rule["Interval"] * _UNIT_DAYS[rule["IntervalUnit"]])
        snapshots = self._snapshots_of(schedule)
        last = {snapshot.volume_id: snapshot for snapshot in snapshots}
        for snapshot in snapshots:
            is_kept = snapshot.volume_id not in self._ec2.volumes and last[snapshot.volume_id] is snapshot
            if snapshot.start_time < limit and not is_kept:
                yield snapshot

    def _beyond_count(self, volume_id: str, schedule: Mapping[str, Any]) -> list[Any]:
        count = schedule["RetainRule"].get("Count")
        snapshots = [snapshot for snapshot in self._snapshots_of(schedule) if snapshot.volume_id == volume_id]
        return snapshots[:-count] if count else []

    def _snapshots_of(self, schedule: Mapping[str, Any]) -> list[Any]:
        """Return the EBS snapshots that a Data Lifecycle Manager schedule has created, oldest first."""
        filters = {
            f"tag:{_POLICY_TAG}": [self._policy["PolicyId"]],
            f"tag:{_SCHEDULE_TAG}": [schedule["Name"]],
        }
        return sorted(self._ec2.describe_snapshots(filters=filters), key=lambda found: found.start_time)

    def _require_trust(self) -> None:
        arn = self._policy["ExecutionRoleArn"]
        roles = iam_backends[ACCOUNT][PARTITION].roles.values()
        if not any(r.arn == arn and "dlm.amazonaws.com" in r.assume_role_policy_document for r in roles):
            raise _Denied(f"{arn} does not exist, or does not trust dlm.amazonaws.com")

    def _authorize(self, action: str, parameters: Mapping[str, str]) -> None:
        role = self._policy["ExecutionRoleArn"].rpartition("/")[2]
        call = Call("ec2", action, self._region, "", "ec2", parameters=parameters)
        if denial := self._judge(Principal("", "DataLifecycleManager", role), call):
            raise _Denied(denial.reason)
