"""List instances, their groups and their images with the operator's credentials.

`list_instances` and `list_groups` leave the timeouts and AWS's errors to their callers. A page that lacks
its list raises Unknown.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from quorate.aws_pages import all_pages, paginate
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.filters import Filters, aws_filters
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.swarm.cloud.errors import require_field
from quorate.swarm.cloud.instance_lookup import describe_existing

EXISTING = {"instance-state-name": ("pending", "running", "stopping", "stopped")}
RUNNING = {"instance-state-name": "running"}
_ACTION = "ec2 DescribeInstances"


def list_instances(ec2: Any, filters: Filters, **query: Any) -> list[Any]:
    if filters:
        query["Filters"] = aws_filters(filters)
    pages = paginate(ec2, "describe_instances", **query)
    reservations = _entries(pages, "Reservations", _ACTION)
    return [instance for reservation in reservations for instance in reservation["Instances"]]


def list_groups(autoscaling: Any, cluster: str) -> list[Any]:
    filters = aws_filters({f"tag:{TAG_CLUSTER}": cluster})
    pages = autoscaling.get_paginator("describe_auto_scaling_groups").paginate(Filters=filters)
    return _entries(pages, "AutoScalingGroups", "autoscaling DescribeAutoScalingGroups")


def describe_instances(ec2: Any, ids: Iterable[str]) -> list[Any]:
    """Return the instances that EC2 knows. Raises Unknown if any of them is in a disrupted zone."""

    def describe(known: list[str]) -> list[Any]:
        with translate_aws_errors(_ACTION):
            return list_instances(ec2, {}, InstanceIds=known)

    return describe_existing(describe, ids)


def describe_images(ec2: Any, ids: Iterable[str], **options: bool) -> list[Any]:
    """Return the AMIs that EC2 lists. Unlike a lookup by ID, the filter tolerates deregistered ones."""
    with translate_aws_errors("ec2 DescribeImages"):
        filters = aws_filters({"image-id": ids})
        return list(all_pages(ec2, checked=True).describe_images(Filters=filters, **options)["Images"])


def _entries(pages: Iterable[Any], key: str, action: str) -> list[Any]:
    return [entry for page in pages for entry in require_field(page, key, action)]
