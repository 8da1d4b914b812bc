"""Finds out what came of the creates of a `pulumi up` that was killed, and repairs the stack's state.

Pulumi writes each create into the state before it asks AWS, with all inputs. Killed before the answer, it
never learns the id: the next `up` creates the resource again, and AWS refuses a name that is taken.
`pulumi import` knows no table item and wants each parent by hand, so the found resources go into the exported
state, as Pulumi would have written them, and `pulumi refresh` reads the rest.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import Failed

CREATING = "creating"

State = Mapping[str, Any]
"""What `pulumi stack export` writes."""
FindCreated = Callable[[str, Mapping[str, Any]], list[str]]
"""Returns the ids of what AWS has of a type with these inputs."""


@dataclass(frozen=True)
class RepairedState:
    """The state without interrupted creates: `found` has the id of each that AWS has, by URN."""

    state: State
    found: Mapping[str, str] = field(default_factory=dict)
    absent: tuple[str, ...] = ()
    """The URNs of those that AWS does not have."""


def repair(state: State, find: FindCreated) -> RepairedState:
    """Returns the state with what AWS has of the interrupted creates, and no pending create any more.

    Raises Failed where AWS has several that could be it.
    """
    repaired = deepcopy(dict(state))
    deployment = repaired["deployment"]
    resources: list[dict[str, Any]] = list(deployment.get("resources") or ())
    pending = deployment.get("pending_operations") or ()
    found, absent = dict[str, str](), list[str]()
    creates = [operation["resource"] for operation in pending if operation["type"] == CREATING]
    # Pulumi's own resources, such as a provider, are in its state alone: the next `up` makes them anew.
    for one in (create for create in creates if not create["type"].startswith("pulumi:")):
        known = {other.get("id") for other in resources if other["type"] == one["type"]}
        ids = [id_ for id_ in find(one["type"], one.get("inputs", {})) if id_ not in known]
        if len(ids) > 1:
            raise Failed(
                f"{name_of(one['urn'])}: found several matches in AWS ({', '.join(ids)}). Delete those that "
                "do not belong to the stack, and run the command again"
            )
        if not ids:
            absent.append(one["urn"])
            continue
        for former in resources:
            if former["urn"] == one["urn"]:
                # It was being replaced: Pulumi deletes the former one once its successor is there.
                former["delete"] = True
        inputs = one.get("inputs", {})
        resources.append({**one, "id": ids[0], "outputs": {**inputs, "id": ids[0]}})
        found[one["urn"]] = ids[0]
    deployment["resources"] = resources
    deployment["pending_operations"] = [one for one in pending if one["type"] != CREATING]
    return RepairedState(repaired, found, tuple(absent))


def name_of(urn: str) -> str:
    """Returns the type and the name of a resource, as Pulumi shows them."""
    _, _, type_, name = urn.split("::", 3)
    return f"{type_.rpartition('$')[2]} {name}"
