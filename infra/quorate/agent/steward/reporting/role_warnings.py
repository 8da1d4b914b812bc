"""Warns about services that ask for an IAM role, but whose tasks get no credentials."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from quorate.contract.plan import Plan
from quorate.contract.reports import ReportedWarning
from quorate.swarm.rules import service_roles as rules
from quorate.swarm.state.demand import Demand


def role_warnings(demand: Demand, plan: Plan | None) -> Iterator[ReportedWarning]:
    """Yield at most one warning for each service. `deploy` refuses the same mistakes in advance."""
    requests = []
    for service in demand.services:
        # The runs of a scheduled job are copies of it.
        if service.run_of:
            continue
        requested = rules.requested_role(service)
        if requested is not None:
            requests.append((service, requested))
    if plan is None or not requests:
        return
    roles = {role.name for role in plan.service_roles}
    hosts: dict[str, set[str]] = defaultdict(set)
    for task in demand.occupancy.tasks:
        hosts[task.service].add(task.node)
    for service, role in requests:
        name = service.name
        subject = f"service {service.name}"
        if role not in roles:
            yield ReportedWarning("role-unknown", name, rules.unknown_role_error(subject, role, roles))
        elif not rules.has_role_variables(service, role):
            yield ReportedWarning("role-variables", name, rules.missing_variables_error(subject, role))
        elif nodes := rules.outdated_nodes(demand.occupancy.nodes, hosts[service.id]):
            yield ReportedWarning("role-nodes-outdated", name, rules.outdated_nodes_error(subject, nodes))
