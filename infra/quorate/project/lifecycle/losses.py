"""Name the data that an update would delete."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

import jmespath

from quorate.client.stack_clusters import StackCluster
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.errors import Unknown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_kinds import (
    DELETE_BACKUPS,
    DELETE_FILE_SYSTEM,
    DELETE_LOCAL_VOLUMES,
    DELETE_LOGS,
    LOG_GROUP,
    Loss,
    loss_of,
)
from quorate.project.lifecycle.preview import Change, Preview
from quorate.project.lifecycle.teardown import local_data
from quorate.settings.changes.pools import pool_at_risk

_GROUP = "aws:autoscaling/group:Group"
_RETENTIONS: dict[str, tuple[str, str, Sequence[str | int]]] = {
    LOG_GROUP: (DELETE_LOGS, "events in log group", ("retentionInDays",)),
    "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration": (
        DELETE_BACKUPS,
        "backups in bucket",
        ("rules", 0, "expiration", "days"),
    ),
}
"""By type: the code, the data that a shorter retention expires, and the path to its days in the inputs."""


def by_cluster(
    account: Account, preview: Preview, clusters: Sequence[StackCluster]
) -> Iterator[tuple[Account, Preview]]:
    """Split an update by the cluster that it changes. Resources of no cluster count as those of `account`."""
    remaining = preview.changes
    others = [cluster for cluster in clusters if cluster.name != account.cluster]
    for cluster in others:
        urns = cluster.urns
        if changes := tuple(change for change in remaining if change.urn in urns):
            yield account.of(cluster), replace(preview, changes=changes)
        remaining = tuple(change for change in remaining if change.urn not in urns)
    if remaining or not others:
        yield account, replace(preview, changes=remaining)


def find_losses(account: Account, preview: Preview) -> list[Loss]:
    """Raise Unknown if the instances that the update terminates cannot be read."""
    losses = [
        loss_of(change.old) if change.deletes else _expired(account, change) for change in preview.changes
    ]
    if not any(loss and loss.code == DELETE_FILE_SYSTEM for loss in losses):
        losses += map(_detached, preview.changes)
    losses += _local_volumes(account, preview)
    return list(dict.fromkeys(filter(None, losses)))


def _detached(change: Change) -> Loss | None:
    """A retained file system need not be in the state, but its table item is."""
    if change.operation == "delete" and f'"{FILE_SYSTEM_ITEM}"' in str(
        jmespath.search("inputs.item", change.old)
    ):
        return Loss(DELETE_FILE_SYSTEM, "every service's access to the EFS file system, whose files are kept")
    return None


def _expired(account: Account, change: Change) -> Loss | None:
    if change.old.get("type") not in _RETENTIONS or not change.new:
        return None
    code, description, path = _RETENTIONS[change.old["type"]]
    before, after = _days(change.old, path), _days(change.new, path)
    if after == math.inf:
        return None
    if before is None or after is None:
        return Loss(code, f"{description} {change.old['id']}, if its hidden retention is shorter")
    if after >= before:
        return None
    # AWS creates a log group without a retention, and an update may be killed before it sets one.
    if before == math.inf and _is_empty_log_group(account, change.old):
        return None
    return Loss(code, f"{description} {change.old['id']} that are older than {after:g} days")


def _days(resource: Mapping[str, Any], path: Sequence[str | int]) -> float | None:
    """Return a retention, which is infinite if it is absent, or None if the preview does not show it."""
    value = resource.get("inputs")
    for key in path:
        try:
            value = value[key] if value else None
        except LookupError:
            return math.inf
        if isinstance(value, str):  # Pulumi shows a secret or unknown value as a string, at any depth.
            return None
    return value or math.inf


def _is_empty_log_group(account: Account, resource: Mapping[str, Any]) -> bool:
    """Return False if it is unknown, as for a program's group in another region or account."""
    if f":logs:{account.region}:{account.id}:" not in str(jmespath.search("outputs.arn", resource)):
        return False
    try:
        page = account.call("logs.describe_log_streams", logGroupName=resource["id"], limit=1)
    except Unknown:
        return False
    return "logStreams" in page and not page["logStreams"] and "nextToken" not in page


def _local_volumes(account: Account, preview: Preview) -> Iterator[Loss]:
    """Auto Scaling chooses which instances of a group to terminate, so the data of all of them is at risk."""
    groups = {
        change.old["id"] for change in preview.changes if change.deletes and change.old.get("type") == _GROUP
    }
    groups |= {account.table.names.pool_group(pool) for pool in map(pool_at_risk, preview.warnings) if pool}
    for group in sorted(groups):
        for data in local_data(account, account.instances("aws:autoscaling:groupName", group)):
            yield Loss(DELETE_LOCAL_VOLUMES, data)
