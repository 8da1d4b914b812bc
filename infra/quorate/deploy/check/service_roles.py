"""Refuse services that ask for an IAM role, but whose tasks would get no credentials."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from quorate.contract.port_numbers import CREDENTIALS_PORT
from quorate.contract.service_roles import LABEL_AWS_ROLE, ROLE_NAME, serves_credentials
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import published, referenced
from quorate.errors import Explanation
from quorate.placement.filters import suits
from quorate.placement.inputs import NodeInfo
from quorate.swarm.rules import service_roles as rules
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import Raw, SwarmService

_PREFERRED_BY_SDKS = (
    "AWS_ACCESS_KEY_ID",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_WEB_IDENTITY_TOKEN_FILE",
)


def check_service_roles(context: Context) -> Iterator[Finding]:
    return role_findings(context.specs.services, context.now.nodes, context.role_names)


def role_findings(
    specs: Mapping[str, Raw], nodes: Sequence[NodeInfo], roles: Collection[str] | None
) -> Iterator[Finding]:
    """Check the services that ask for a role or publish its port. `roles` is None if it is unknown."""
    services = [SwarmService(id="", version=0, spec=spec) for _, spec in sorted(specs.items())]
    requested = ((service, rules.requested_role(service)) for service in services)
    requests = [(service, role) for service, role in requested if role is not None]
    port = f"{CREDENTIALS_PORT}/tcp"
    publishers = [service.name for service in services if port in published(service.spec.get("EndpointSpec"))]
    if roles or any(serves_credentials(node.engine_labels) for node in nodes):
        for name in publishers:
            cause = f"{name} publishes port {port}, which serviceRoles uses"
            yield Finding("reserved-port", name, cause, "Publish another port")
    if roles is None and requests:
        cause = "role names are not checked, because the cluster's table cannot be read"
        first_service, _ = requests[0]
        yield Finding("check-skipped", first_service.name, cause)
    for service, role in requests:
        if problem := _spec_problem(service, role, roles):
            yield problem
            continue
        demands = read_service({"ID": service.name, "Spec": service.spec})
        eligible = {node.id for node in nodes if suits(node, demands)}
        if names := rules.outdated_nodes(nodes, eligible):
            error = rules.outdated_nodes_error(service.name, names)
            yield _as_finding("role-nodes-outdated", service.name, error)
        for entry in rules.environment_of(service):
            name, _, value = entry.partition("=")
            if name in _PREFERRED_BY_SDKS and value:
                cause = f"{service.name} sets {name}, which AWS SDKs prefer to the role {role}"
                yield Finding("role-overridden", service.name, cause, "Remove it")


def _as_finding(code: str, service: str, message: Explanation) -> Finding:
    """Convert a message that `status` also shows."""
    return Finding(code, service, message.cause, message.remedy)


def _spec_problem(service: SwarmService, role: str, roles: Collection[str] | None) -> Finding | None:
    name = service.name
    if roles is not None and role not in roles:
        return _as_finding("role-unknown", name, rules.unknown_role_error(name, role, roles))
    if not ROLE_NAME.fullmatch(role):
        message = f"{name} has an invalid {LABEL_AWS_ROLE} {role!r:.60}: expected a name from serviceRoles"
        return Finding("role-unknown", name, message)
    if "host" in referenced(service.spec, "network"):
        cause = f"{name} cannot have a role on the host network, where other tasks could read its credentials"
        remedy = "Use an overlay network, and publish its ports with `mode: host`"
        return Finding("role-host-network", name, cause, remedy)
    if not rules.has_role_variables(service, role):
        return _as_finding("role-variables", name, rules.missing_variables_error(name, role))
    return None
