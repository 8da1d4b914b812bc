"""List a swarm's services with their states, from a manager's engine."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches

from quorate.errors import UsageError
from quorate.suggestions import suggest_services
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.migrations import is_withdrawn
from quorate.swarm.state.paused_services import is_paused
from quorate.swarm.state.replica_count import configured_count
from quorate.swarm.state.service_state import Phase, ServiceState, is_periodic, service_state
from quorate.swarm.state.services import (
    HALTED,
    UPDATING,
    Raw,
    ServiceTask,
    SwarmService,
    image_of,
    read_service,
)
from quorate.swarm.state.stacks import LABEL_STACK

_MODES = {"Global": "global", "ReplicatedJob": "replicated-job", "GlobalJob": "global-job"}


@dataclass(frozen=True)
class ServicePort:
    """A service's port. `mode` is ingress or host. `published` is 0 if each node chooses the port."""

    published: int
    target: int
    protocol: str
    mode: str


@dataclass(frozen=True)
class ServiceRow:
    """A service. `state` is a `Phase` or `stopped`, and `update` is Swarm's state of its last update.

    `last_run` and `next_run` are Unix times, for a service whose tasks run to completion.
    `image` is the one that is serving. `pending_image` is the one that an unfinished update replaces it with.
    """

    name: str
    id: str
    stack: str
    mode: str
    state: str
    healthy: bool
    cause: str
    update: str
    ready: int
    desired: int
    image: str
    ports: tuple[ServicePort, ...]
    last_run: float | None
    next_run: float | None
    pending_image: str = ""


def service_overview(engine: StackEngine, selectors: Sequence[str], now: float) -> list[ServiceRow]:
    """Return the services by name. `selectors` are services or stacks, and none means all.

    A job's runs are services too, but they are shown only as the state of their job.

    Raises UsageError for a selector that matches nothing, and otherwise as `Engine` does.
    """
    if selectors:
        return read_rows(engine, selectors, now, among=None)
    with engine.snapshot(listing("services"), listing("tasks")):
        return read_rows(engine, selectors, now, among={})


def read_rows(
    engine: StackEngine, selectors: Sequence[str], now: float, among: Mapping[str, list[str]] | None
) -> list[ServiceRow]:
    """Like `service_overview`. `among` has the filters of a task list that includes all selected services."""
    raws = {raw["ID"]: raw for raw in engine.objects("service").values()}
    all_services = [read_service(raw) for raw in raws.values()]
    runs: dict[str, list[SwarmService]] = {service.name: [] for service in all_services if service.is_job}
    for service in all_services:
        if service.run_of in runs:
            runs[service.run_of].append(service)
    services = _select([service for service in all_services if service.run_of not in runs], selectors)
    owners = {}  # maps the ID of a service or a run to the service whose row shows its tasks
    for service in services:
        owners[service.id] = service.id
        for run in runs.get(service.name, ()):
            owners[run.id] = service.id
    tasks = defaultdict(list)
    for task in engine.task_history(owners, among=among):
        tasks[owners.get(task.service)].append(task)
    rows = []
    for service in services:
        state = service_state(service, tasks[service.id], now, runs.get(service.name, ()))
        rows.append(_row(service, raws[service.id], state, tasks[service.id]))
    return sorted(rows, key=lambda row: row.name)


def _select(services: list[SwarmService], selectors: Sequence[str]) -> list[SwarmService]:
    def names(service: SwarmService) -> set[str]:
        return {service.name, service.id, service.labels.get(LABEL_STACK, service.name)}

    known = {name for service in services for name in names(service)}
    for selector in selectors:
        if selector not in known:
            similar = get_close_matches(selector, known, n=1)
            hint = f" (did you mean {similar[0]!r}?)" if similar else ""
            raise UsageError(
                f"no service or stack is named {selector!r:.80}{hint}. Run {suggest_services()} to "
                "list them all"
            )
    if not selectors:
        return services
    return [service for service in services if names(service).intersection(selectors)]


def _row(service: SwarmService, raw: Raw, state: ServiceState, tasks: Sequence[ServiceTask]) -> ServiceRow:
    count = configured_count(service)
    image = _serving_image(service, tasks)
    if is_withdrawn(service):
        cause = "the migration did not complete, and runs again in the next deployment"
        state = replace(state, phase=Phase.FAILED, cause=cause)
    # The last exit of any other service was a crash.
    completes = service.is_job or is_periodic(service) or state.count(Phase.FINISHED) > 0
    causes = (state.cause, _update_note(service))
    return ServiceRow(
        name=service.name,
        id=service.id,
        stack=service.labels.get(LABEL_STACK, ""),
        mode=_mode(service),
        state="stopped" if is_paused(service.spec) and state.phase is Phase.IDLE else state.phase.value,
        healthy=state.healthy,
        cause="; ".join(cause for cause in causes if cause),
        update=service.update,
        ready=state.ready,
        desired=state.desired if count is None else count,
        image=image,
        ports=_ports(raw),
        last_run=state.last_run if completes else None,
        next_run=state.next_run,
        pending_image="" if image == service.image else service.image,
    )


def _mode(service: SwarmService) -> str:
    return next((_MODES[mode] for mode in service.spec.get("Mode") or {} if mode in _MODES), "replicated")


def _serving_image(service: SwarmService, tasks: Sequence[ServiceTask]) -> str:
    """Return the most common earlier image among the running tasks, or else the image in the spec."""
    running = Counter(image_of(task.template) for task in tasks if task.state == "running" and task.stays)
    return next((image for image, _ in running.most_common() if image != service.image), service.image)


def _update_note(service: SwarmService) -> str:
    if service.update in HALTED:
        return service.update_says or "its update is paused"
    if service.update in UPDATING:
        return "it is being updated" if service.update == "updating" else "it is being rolled back"
    return ""


def _ports(raw: Raw) -> tuple[ServicePort, ...]:
    # The endpoint has the ports that Swarm has chosen, but it is empty until they are allocated.
    endpoint = raw.get("Endpoint") or {}
    endpoint_spec = raw["Spec"].get("EndpointSpec") or {}
    ports = endpoint.get("Ports") or endpoint_spec.get("Ports")
    return tuple(
        ServicePort(
            port.get("PublishedPort", 0),
            port.get("TargetPort", 0),
            port.get("Protocol") or "tcp",
            port.get("PublishMode") or "ingress",
        )
        for port in ports or ()
    )
