"""Find the writes that would interrupt or divert a running service."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.contract.inventory import MountKind
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.plan.followed_pins import runs_to_completion
from quorate.deploy.stack_specs import published
from quorate.swarm.state.pins import starts_first
from quorate.swarm.state.service_state import is_periodic
from quorate.swarm.state.services import Raw, SwarmService, job_of_run
from quorate.swarm.state.stacks import LABEL_STACK, StackState
from quorate.swarm.state.volumes import local_mounts, zonal_volumes


def check_only_tasks(context: Context) -> Iterator[Finding]:
    """Report an update that stops all tasks of a service first. A file that sets the order accepts that."""
    if context.rollback:
        return
    for service in context.services:
        has_order = (service.spec.get("UpdateConfig") or {}).get("Order")
        is_replaced = service.name in context.plan.replaced
        if is_replaced and not has_order and not runs_to_completion(service, context.plan.migrations):
            yield from interruptions(service, context.plan.before)


def interruptions(service: SwarmService, before: StackState) -> Iterator[Finding]:
    """Report a service that has no running task while Swarm replaces its tasks with those of this spec."""
    if is_periodic(service) or starts_first(service.spec):
        return
    running = sum(len(before.serving_tasks(old)) for old in before.services if old.name == service.name)
    wanted = running if service.replicas is None else service.replicas  # None: it is global.
    # Swarm updates one task at a time without settings, but all at once if they omit the parallelism.
    settings = service.spec.get("UpdateConfig") or {"Parallelism": 1}
    batch = settings.get("Parallelism") or wanted
    if not running or not 0 < wanted <= batch:
        return
    if wanted > 1:
        cause = f"the update stops all {wanted} tasks of {service.name} at once, before the new ones start"
        remedy = "Set `update_config.parallelism` to 1"
    else:
        cause = f"the update stops the only task of {service.name} before the new one starts"
        has_bind = any(mount.kind is MountKind.BIND for mount in local_mounts(service.spec))
        has_host_port = "host" in published(service.spec.get("EndpointSpec")).values()
        if zonal_volumes(service.template) or has_bind or has_host_port:
            remedy = "Its volume or host port allows only one task"
        else:
            remedy = "Set `update_config.order` to start-first"
    if not settings.get("Order"):
        remedy += ". To accept the interruption, set `update_config.order: stop-first`"
    yield Finding("only-task-stopped", service.name, cause, remedy)


def check_aliases(context: Context) -> Iterator[Finding]:
    """Report a name that Docker's DNS would resolve to services of two stacks. Each service's key is one."""
    networks = context.plan.existing["network"]
    ids = {name: raw["Id"] for name, raw in {**networks, **context.answers.other_networks}.items()}
    others = {}
    for name, raw in sorted(context.live.items()):
        labels = raw["Spec"].get("Labels") or {}
        if labels.get(LABEL_STACK) != context.stack and not job_of_run(raw["Spec"]):
            others[name] = raw["Spec"]
    for service in context.services:
        for network, names in _names_by_network(service.spec).items():
            network_id = ids.get(network, "")
            for other, spec in others.items():
                other_names = _names_by_network(spec).get(network_id, set())
                if shared := sorted(names & other_names):
                    cause = (
                        f"{service.name} and {other} both answer to {shared[0]} on network {network}, so "
                        "clients of that name reach either one"
                    )
                    remedy = "Rename the service or its alias, or take it off that network"
                    yield Finding("alias-in-use", service.name, cause, remedy)


def _names_by_network(spec: Raw) -> dict[str, set[str]]:
    attachments = spec["TaskTemplate"].get("Networks") or spec.get("Networks") or ()
    names = {}
    for attachment in attachments:
        aliases = attachment.get("Aliases") or ()
        names[attachment["Target"]] = {name.lower() for name in (spec["Name"], *aliases)}
    return names
