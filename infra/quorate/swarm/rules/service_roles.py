"""Find the reasons why a service's tasks would get no credentials, for `deploy` and for `status`."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from quorate.contract.service_roles import (
    LABEL_AWS_ROLE,
    role_variables,
    selected_role,
    serves_credentials,
)
from quorate.errors import Explanation
from quorate.placement.inputs import NodeInfo
from quorate.suggestions import suggest
from quorate.swarm.state.services import SwarmService

_MAX_LISTED = 5


def environment_of(service: SwarmService) -> list[str]:
    """Return the `NAME=VALUE` strings of a service's containers."""
    return list((service.template.get("ContainerSpec") or {}).get("Env") or ())


def requested_role(service: SwarmService) -> str | None:
    """Return the role that a service asks for with its label or, without one, with its variables."""
    return service.labels.get(LABEL_AWS_ROLE, selected_role(environment_of(service)))


def has_role_variables(service: SwarmService, role: str) -> bool:
    """Return whether both variables are set to the values that select `role`."""
    defined = {name: value for name, _, value in (entry.partition("=") for entry in environment_of(service))}
    return role_variables(role).items() <= defined.items()


def missing_variables_error(service: str, role: str) -> Explanation:
    """Describe a service that asks for a role without the variables that select it."""
    variables = " and ".join(f"{name}={value}" for name, value in role_variables(role).items())
    return Explanation(
        f"{service} asks for the role {role}, but its environment does not select it",
        f"Use the label {LABEL_AWS_ROLE} with {suggest('cluster deploy')}, or set {variables}",
    )


def unknown_role_error(service: str, role: str, roles: Collection[str]) -> Explanation:
    """Describe a role that is not one of the stack's `roles`."""
    known = f"serviceRoles has only {_listed(sorted(roles))}" if roles else "the stack has no serviceRoles"
    return Explanation(
        f"{service} asks for the unknown role {role!r:.60}: {known}",
        "Correct the name, or add the role to serviceRoles and run `pulumi up`",
    )


def outdated_nodes(nodes: Iterable[NodeInfo], hosts: Collection[str]) -> list[str]:
    """Return the names of the running nodes that do not serve credentials, among `hosts` and the managers.

    `hosts` are the IDs of the nodes for a service's tasks. Managers issue the credentials for those nodes.
    """
    return sorted(
        node.hostname or node.id
        for node in nodes
        if node.ready
        and (node.id in hosts or node.role == "manager")
        and not serves_credentials(node.engine_labels)
    )


def outdated_nodes_error(service: str, names: Sequence[str]) -> Explanation:
    """Describe the result of `outdated_nodes`."""
    return Explanation(
        f"{service} has a role, but the image or settings of {_listed(names)} predate serviceRoles",
        "Build and publish images with this version of Quorate, then run `pulumi up` and "
        f"{suggest('cluster upgrade')}",
    )


def _listed(names: Sequence[str]) -> str:
    more = len(names) - _MAX_LISTED
    return ", ".join(names[:_MAX_LISTED]) + (f" and {more} more" if more > 0 else "")
