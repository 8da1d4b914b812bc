"""Expand the label that selects an IAM role, and refuse services whose tasks would get no credentials."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.contract.port_numbers import CREDENTIALS_PORT
from quorate.contract.service_roles import LABEL_AWS_ROLE, ROLE_NAME, role_variables, serves_credentials
from quorate.errors import QuorateError
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.deploy.check.ports import published
from quorate.operations.deploy.stack_specs import Problem, StackSpecs, referenced, with_container
from quorate.placement import NodeInfo
from quorate.placement.filters import suits
from quorate.swarm.rules import service_roles as rules
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import Raw, SwarmService

RoleNames = Callable[[], Collection[str] | None]
"""Returns the names of the stack's roles, or None if they cannot be read."""
_PREFERRED_BY_SDKS = (
    "AWS_ACCESS_KEY_ID",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_WEB_IDENTITY_TOKEN_FILE",
)


@dataclass
class RoleFindings:
    """The result of `check_roles`. `--force` overrides `outdated`, but not `problems`."""

    problems: list[Problem] = field(default_factory=list)
    outdated: list[Problem] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def read_role_names(table: RequestTable) -> list[str] | None:
    """Return the names in the plan, or None. A pipeline that only deploys needs no access to the table."""
    try:
        plan = table.plan()
    except QuorateError:
        return None
    return None if plan is None else [role.name for role in plan.service_roles]


def with_role_variables(specs: StackSpecs) -> StackSpecs:
    """Add the variables that each service's label stands for. Variables that it sets itself are kept."""
    return replace(specs, services={name: _expanded(spec) for name, spec in specs.services.items()})


def _expanded(spec: Raw) -> Raw:
    service = SwarmService("", 0, spec)
    role, environment = service.labels.get(LABEL_AWS_ROLE, ""), rules.environment_of(service)
    if not ROLE_NAME.fullmatch(role):
        return spec
    defined = {entry.partition("=")[0] for entry in environment}
    added = [f"{name}={value}" for name, value in role_variables(role).items() if name not in defined]
    # Sorted like the Docker CLI's, so that a plain deployment with the same variables restarts nothing.
    return with_container(spec, {"Env": sorted([*environment, *added])}) if added else spec


def check_roles(specs: Mapping[str, Raw], nodes: Sequence[NodeInfo], role_names: RoleNames) -> RoleFindings:
    """Check the services that ask for a role or publish its port. Only those make it call `role_names`."""
    found, services = RoleFindings(), [SwarmService("", 0, spec) for _, spec in sorted(specs.items())]
    requests = [
        (service, role) for service in services if (role := rules.requested_role(service)) is not None
    ]
    port = f"{CREDENTIALS_PORT}/tcp"
    publishers = [service.name for service in services if port in published(service.spec.get("EndpointSpec"))]
    if not requests and not publishers:
        return found
    roles = role_names()
    if roles or any(serves_credentials(node.engine_labels) for node in nodes):
        reason = f"publishes port {port}, which serviceRoles uses. Publish another port"
        found.problems += [Problem("reserved-port", name, f"{name} {reason}") for name in publishers]
    if roles is None and requests:
        found.warnings.append("role names are not checked, because the cluster's table cannot be read")
    for service, role in requests:
        if problem := _spec_problem(service, role, roles):
            found.problems.append(problem)
            continue
        demands = read_service({"ID": service.name, "Spec": service.spec})
        if names := rules.outdated_nodes(nodes, {node.id for node in nodes if suits(node, demands)}):
            message = rules.outdated_nodes_error(service.name, names)
            found.outdated.append(Problem("role-nodes-outdated", service.name, message))
        found.warnings += [
            f"{service.name} sets {name}, which AWS SDKs prefer to the role {role}. Remove it"
            for name, _, value in (entry.partition("=") for entry in rules.environment_of(service))
            if name in _PREFERRED_BY_SDKS and value
        ]
    return found


def _spec_problem(service: SwarmService, role: str, roles: Collection[str] | None) -> Problem | None:
    name = service.name
    if roles is not None and role not in roles:
        return Problem("role-unknown", name, rules.unknown_role_error(name, role, roles))
    if not ROLE_NAME.fullmatch(role):
        message = f"{name} has an invalid {LABEL_AWS_ROLE} {role!r:.60}: expected a name from serviceRoles"
        return Problem("role-unknown", name, message)
    if "host" in referenced(service.spec, "network"):
        message = (
            f"{name} cannot have a role on the host network, where other tasks could read its credentials. "
            "Use an overlay network, and publish its ports with `mode: host`"
        )
        return Problem("role-host-network", name, message)
    if not rules.has_role_variables(service, role):
        return Problem("role-variables", name, rules.missing_variables_error(name, role))
    return None
