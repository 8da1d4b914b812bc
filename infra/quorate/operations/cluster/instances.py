"""Describe EC2 instances by ID with the operator's credentials."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from quorate.operations.aws_errors import translate_aws_errors
from quorate.swarm.cloud.instance_lookup import describe_existing


def describe_instances(ec2: Any, ids: Iterable[str]) -> list[Any]:
    """Return the instances that EC2 knows. Raises Unknown if any of them is in a disrupted zone."""

    def describe(known: list[str]) -> list[Any]:
        with translate_aws_errors("ec2 DescribeInstances"):
            pages = ec2.get_paginator("describe_instances").paginate(InstanceIds=known)
            instances: list[Any] = []
            for page in pages:
                for reservation in page["Reservations"]:
                    instances += reservation["Instances"]
            return instances

    return describe_existing(describe, ids)
