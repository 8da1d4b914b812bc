"""Resolve the pending creates of a killed `pulumi up`, and repair the stack's state.

Pulumi records each create and its inputs before calling AWS. If it is killed before the response, the ID is
lost, and the next `up` fails because the name is taken. `pulumi import` does not support table items and
needs each parent specified manually. This module therefore adds the resources to the exported state, and
`pulumi refresh` fills in the rest.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any

from quorate.client.stack_state import CREATING, State, name_of
from quorate.contract.items import ITEM_KEY, PLAN_ITEM
from quorate.errors import Failed

FindCreated = Callable[[str, Mapping[str, Any]], list[str]]
"""Returns the IDs of the AWS resources that match a type and inputs."""


@dataclass(frozen=True)
class RepairedState:
    """The state without pending creates. `found` maps the URNs of existing resources to their IDs."""

    state: State
    found: Mapping[str, str] = field(default_factory=dict)
    absent: tuple[str, ...] = ()
    """The URNs of the resources that the stack has not created."""


def repair(state: State, find: FindCreated) -> RepairedState:
    """Return the state with existing resources adopted and all pending creates removed.

    Raises Failed if several resources match one create.
    """
    repaired = deepcopy(dict(state))
    deployment = repaired["deployment"]
    resources: list[dict[str, Any]] = list(deployment.get("resources") or ())
    pending = deployment.get("pending_operations") or ()
    found = dict[str, str]()
    absent = list[str]()
    creates = [operation["resource"] for operation in pending if operation["type"] == CREATING]
    for entry in filter(_is_in_cloud, creates):
        known = {other.get("id") for other in resources if other["type"] == entry["type"]}
        ids = [id_ for id_ in find(entry["type"], entry.get("inputs", {})) if id_ not in known]
        if len(ids) > 1:
            raise Failed(
                f"{name_of(entry['urn'])}: found several matches in AWS ({', '.join(ids)}). Delete those "
                "that do not belong to the stack, and run the command again"
            )
        if not ids or _belongs_to_another_stack(entry, [*resources, *creates], find):
            absent.append(entry["urn"])
            continue
        for former in resources:
            if former["urn"] == entry["urn"]:
                # This was a replacement: Pulumi deletes the old resource once the new one exists.
                former["delete"] = True
        inputs = entry.get("inputs", {})
        outputs = {**inputs, "id": ids[0]}
        if "valueWoVersion" in inputs:
            # Without this flag, the provider's refresh copies the worker token into the state.
            outputs["hasValueWo"] = True
        resources.append({**entry, "id": ids[0], "outputs": outputs})
        found[entry["urn"]] = ids[0]
    deployment["resources"] = resources
    deployment["pending_operations"] = [entry for entry in pending if entry["type"] != CREATING]
    return RepairedState(repaired, found, tuple(absent))


def _belongs_to_another_stack(entry: State, own: list[State], find: FindCreated) -> bool:
    """Return whether a role has its policy, or a table its plan, although the stack has not written it.

    The update was then killed while AWS was refusing a name that is taken.
    """
    name = entry.get("inputs", {}).get("name")
    if entry["type"] == "aws:iam/role:Role":
        type_, owner = "aws:iam/rolePolicy:RolePolicy", "role"
        inputs = {"name": name}
    elif entry["type"] == "aws:dynamodb/table:Table":
        type_, owner = "aws:dynamodb/tableItem:TableItem", "tableName"
        inputs = {"hashKey": ITEM_KEY, "item": json.dumps({ITEM_KEY: {"S": PLAN_ITEM}})}
    else:
        return False
    if any(other["type"] == type_ and other.get("inputs", {}).get(owner) == name for other in own):
        return False
    return bool(find(type_, {owner: name, **inputs}))


def _is_in_cloud(resource: State) -> bool:
    """Components and providers exist only in the state, and the next `up` recreates them."""
    return resource.get("custom") is not False and not resource["type"].startswith("pulumi:")
