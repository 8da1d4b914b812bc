"""Read the user data of a cluster's launch templates and instances for the change guard."""

from __future__ import annotations

import base64
from collections.abc import Iterator, Mapping
from typing import Any

from quorate.components.lookup.invokes import require_answer, wait_for_responses
from quorate.components.lookup.manager_engines import STATES
from quorate.contract.cluster_names import TAG_CLUSTER, ClusterNames
from quorate.contract.user_data import UserData, read_user_data
from quorate.errors import UsageError
from quorate.settings.changes.logs import LaunchedNodes
from quorate.settings.changes.stack import DeployedStack

_TAG_GROUP, _TAG_VERSION = "aws:autoscaling:groupName", "aws:ec2launchtemplate:version"
"""AWS adds these to every instance that a group launches from a template."""


def read_template_user_data(deployed: DeployedStack) -> UserData | None:
    """Return the user data of one manager slot. All groups have the same engine settings."""
    return _parse(_manager_template(deployed).get("userData"))


def read_manager_image(deployed: DeployedStack) -> str:
    """Return the managers' `image` as of the previous update, or "" if they have no launch template."""
    return str(_manager_template(deployed).get("imageId") or "")


def _manager_template(deployed: DeployedStack) -> Mapping[str, Any]:
    templates = map(_template, map(ClusterNames(deployed.cluster).slot_group, deployed.slots))
    return next(filter(None, templates), {})


def read_launched_nodes(deployed: DeployedStack) -> list[LaunchedNodes]:
    """Return the instances, including stopped ones, by user data. Raise `Unknown` if a request fails.

    Reading an instance takes several calls, so only one is read for each version of a pool's template.
    """
    groups = map(ClusterNames(deployed.cluster).pool_group, deployed.pools)
    batches = [batch for group in groups for batch in _by_version(group)]
    batches += [{instance} for instance in _instances({TAG_CLUSTER: deployed.cluster}).difference(*batches)]
    # If an instance is gone by now, another one of its batch is read.
    found = ((next(filter(None, map(_user_data, sorted(batch))), None), sorted(batch)) for batch in batches)
    return [LaunchedNodes(user_data, instances) for user_data, instances in found if user_data]


def _by_version(group: str) -> Iterator[set[str]]:
    remaining = _instances({_TAG_GROUP: group})
    for version in range(int(_template(group).get("latestVersion") or 0), 0, -1):
        if not remaining:
            return
        if batch := _instances({_TAG_GROUP: group, _TAG_VERSION: str(version)}):
            remaining -= batch
            yield batch


def _template(name: str) -> Mapping[str, Any]:
    function = "aws:ec2/getLaunchTemplate:getLaunchTemplate"
    return wait_for_responses(require_answer(f"the launch template {name}", function, name=name))


def _user_data(instance: str) -> UserData | None:
    function = "aws:ec2/getInstance:getInstance"
    request = require_answer(f"the instance {instance}", function, instanceId=instance, getUserData=True)
    return _parse(wait_for_responses(request).get("userDataBase64"))


def _instances(tags: Mapping[str, str]) -> set[str]:
    filters = [{"name": f"tag:{key}", "values": [value]} for key, value in tags.items()]
    request = require_answer(
        "the cluster's instances",
        "aws:ec2/getInstances:getInstances",
        filters=filters,
        instanceStateNames=STATES,
    )
    return set(wait_for_responses(request).get("ids") or ())


def _parse(encoded: str | None) -> UserData | None:
    """Return None for user data with which no node could have joined."""
    try:
        return read_user_data(base64.b64decode(encoded or ""))
    except (UsageError, ValueError):
        return None
