"""Resolve a service name to its tasks, and log in to the node of a running one."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, field
from difflib import get_close_matches

from quorate.client.access.engine_api import EngineApi, filter_query
from quorate.client.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.client.access.find_nodes import RunningNode
from quorate.client.access.leader_engine import leader_engine
from quorate.client.request_table import RequestTable
from quorate.contract.labels import LABEL_INSTANCE, LABEL_JOB_NAME, LABEL_SLOT
from quorate.errors import Failed, Unknown, UsageError
from quorate.suggestions import suggest, suggest_services
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, read_service, read_task

_SHORT_ID = 7
_LISTED_TASKS = 10
_LOGIN_ATTEMPTS = 2
"""Swarm lists the tasks of a dead node as running for up to 15 seconds."""


class ServiceNotFound(UsageError):
    """No service has the given name or ID."""


@dataclass(frozen=True)
class ServiceTasks:
    """A service and all its tasks.

    `nodes`: the swarm's nodes by ID. `ready`: the IDs of those that are up.
    `containers`: each task's container ID, which is empty until the container exists.
    `runs`: by ID, the names of the services in which a job's runs take place. Their tasks count as the job's.
    """

    service: SwarmService
    tasks: tuple[ServiceTask, ...]
    nodes: Mapping[str, RunningNode]
    ready: frozenset[str]
    containers: Mapping[str, str]
    runs: Mapping[str, str] = field(default_factory=dict)

    def on_ready_node(self, task: ServiceTask) -> bool:
        return task.node in self.ready

    def name(self, task: ServiceTask) -> str:
        return task_name(self.runs.get(task.service, self.service.name), task.slot, task.id)

    def describe(self, task: ServiceTask) -> str:
        return f"{self.name(task)} on {self.nodes[task.node].name}"


@dataclass(frozen=True)
class TaskLogin:
    """A connection to the node of a task. `task` is the task's display name."""

    tunnel: EngineTunnel
    container: str
    task: str

    @property
    def description(self) -> str:
        return f"{self.task} on {self.tunnel.node}"


def task_name(service: str, slot: int, task_id: str) -> str:
    """Return a name such as `web.2.k3x9t0b`. The tasks of a global service have no slot."""
    short_id = task_id[:_SHORT_ID]
    return f"{service}.{slot}.{short_id}" if slot else f"{service}.{short_id}"


def find_service(api: EngineApi, name: str) -> ServiceTasks:
    """Read the service with this name or ID. Raises ServiceNotFound, or Unknown if the engine fails."""
    api.send_ahead(*service_requests(name))
    service = _named_service(api, name)
    raws = api.get("/tasks", service=[name])
    nodes = api.get("/nodes")
    runs = dict[str, str]()
    if service.is_job:
        label = [f"{LABEL_JOB_NAME}={service.name}"]
        query = filter_query(label=label)
        api.send_ahead(("/services", query), ("/tasks", query), ("/nodes", {}))
        runs = {raw["ID"]: raw["Spec"]["Name"] for raw in api.get("/services", label=label)}
        raws += [raw for raw in api.get("/tasks", label=label) if raw["ServiceID"] != service.id]
        nodes = api.get("/nodes")  # A run may be on a node that has just joined.
    return service_tasks(service, runs, raws, nodes)


def service_requests(name: str) -> list[tuple[str, dict[str, str]]]:
    """Return the first requests of `find_service`, which a caller can send ahead together with its own."""
    return [
        ("/services", filter_query(name=[name])),
        ("/tasks", filter_query(service=[name])),
        ("/nodes", {}),
    ]


def service_tasks(
    service: SwarmService, runs: Mapping[str, str], tasks: Sequence[Raw], members: Sequence[Raw]
) -> ServiceTasks:
    """Select the tasks of a service and its `runs` from the engine's lists of tasks and of nodes."""
    raws = [raw for raw in tasks if raw["ServiceID"] == service.id or raw["ServiceID"] in runs]
    containers = {}
    for raw in raws:
        container = raw["Status"].get("ContainerStatus") or {}
        containers[raw["ID"]] = container.get("ContainerID", "")
    nodes = {raw["ID"]: _read_node(raw) for raw in members}
    ready = frozenset(raw["ID"] for raw in members if raw["Status"]["State"] == "ready")
    return ServiceTasks(service, tuple(map(read_task, raws)), nodes, ready, containers, runs)


def _read_node(raw: Raw) -> RunningNode:
    labels = raw["Spec"].get("Labels") or {}
    hostname = raw["Description"].get("Hostname") or raw["ID"]
    instance = labels.get(LABEL_INSTANCE) or raw["Spec"].get("Name", "")
    return RunningNode(instance, hostname, raw["Status"].get("Addr", ""), labels.get(LABEL_SLOT, ""))


def _named_service(api: EngineApi, name: str) -> SwarmService:
    # The engine's own lookup also accepts a prefix of an ID, so `db` could select an unrelated service.
    for filters in ({"name": [name]}, {}):
        services = [read_service(raw) for raw in api.get("/services", **filters)]
        if found := [service for service in services if name in {service.name, service.id}]:
            return found[0]
    raise service_not_found(name, sorted(service.name for service in services))


def service_not_found(name: str, names: Sequence[str]) -> ServiceNotFound:
    """Return the error for a name that is not among the swarm's `names`."""
    in_stacks = [other for other in names if other.endswith(f"_{name}")]
    similar = in_stacks or get_close_matches(name, names, n=1)
    hint = f" (did you mean {similar[0]!r}?)" if similar else ""
    return ServiceNotFound(f"service {name!r:.80} not found{hint}. List them with {suggest_services()}")


def choose_tasks(found: ServiceTasks, task: str | None, node: str | None) -> list[ServiceTask]:
    """Return the matching tasks that have a running container, best first, or raise a QuorateError.

    A task that has not passed its health check yet is included, because that is when users need to debug it.
    """
    name = found.service.name
    running = [
        other
        for other in found.tasks
        if other.state in {"starting", "running"}
        and found.containers[other.id]
        and found.on_ready_node(other)
    ]
    running.sort(key=_login_order)
    if not running:
        raise Failed(
            f"service {name} has no running task. See why with {suggest_services()} and "
            f"{suggest('cluster logs', name)}"
        )
    chosen = running
    if task is not None:
        chosen = [other for other in chosen if _is_named(other, task)]
    if node is not None:
        chosen = [other for other in chosen if node == other.node or node in found.nodes[other.node].names]
    if not chosen:
        given = " ".join(
            f"{option} {value!r:.80}"
            for option, value in (("--task", task), ("--node", node))
            if value is not None
        )
        listed = ", ".join(map(found.describe, running[:_LISTED_TASKS]))
        more = f" and {len(running) - _LISTED_TASKS} more" if len(running) > _LISTED_TASKS else ""
        raise UsageError(f"no running task of {name} matches {given}. Choose from {listed}{more}")
    return chosen


def _login_order(task: ServiceTask) -> tuple[bool, bool, int, str]:
    is_stopping = task.wanted != "running"
    is_starting = task.state != "running"
    return is_stopping, is_starting, task.slot, task.id


def _is_named(task: ServiceTask, selector: str) -> bool:
    """Match a slot number, a full or displayed task ID, or a task name that ends with either."""
    without_node = selector.partition("@")[0]
    suffix = without_node.rpartition(".")[2]
    is_slot = task.slot > 0 and suffix == str(task.slot)
    is_id = len(suffix) >= _SHORT_ID and task.id.startswith(suffix)
    return is_slot or is_id


@contextmanager
def task_login(
    table: RequestTable,
    service: str,
    task: str | None,
    node: str | None,
    approve: Callable[[list[SwarmService]], object] | None = None,
) -> Iterator[TaskLogin]:
    """Log in to the node of a running task. Raises like `leader_engine` and `choose_tasks`.

    `approve` first receives all of the swarm's services, and may raise.
    """
    login: TaskLogin | None = None
    with ExitStack() as stack:
        with ExitStack() as at_leader:
            leader = at_leader.enter_context(leader_engine(table))
            with closing(EngineApi(leader.docker_host)) as api:
                if approve:
                    approve([read_service(raw) for raw in api.get("/services")])
                found = find_service(api, service)
            chosen = choose_tasks(found, task, node)
            best = chosen[0]
            if found.nodes[best.node].name == leader.node:
                stack.push(at_leader.pop_all())  # Keep the leader's connection open for the caller.
                login = TaskLogin(leader, found.containers[best.id], found.name(best))
        yield login or _first_login(table, found, chosen, stack)


def _first_login(
    table: RequestTable, found: ServiceTasks, chosen: list[ServiceTask], stack: ExitStack
) -> TaskLogin:
    failures: dict[str, Unknown] = {}
    for task in chosen:
        node = found.nodes[task.node]
        if task.node in failures or len(failures) == _LOGIN_ATTEMPTS:
            continue
        try:
            if not node.instance:
                raise Unknown(f"{found.describe(task)}: the node is not an instance of this cluster")
            tunnel = stack.enter_context(engine_tunnel(table.session, node))
        except Unknown as error:
            failures[task.node] = error
        else:
            return TaskLogin(tunnel, found.containers[task.id], found.name(task))
    raise next(iter(failures.values()))
