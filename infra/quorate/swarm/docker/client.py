"""A Docker Engine client built on the Docker SDK's low-level API.

Swarm init, join and leave are posted directly through the SDK's transport. They need longer timeouts than
other calls, and the SDK's init and join lack `Availability`, which keeps a node drained until it is labelled.
The Docker CLI is not used because it takes secrets as arguments, which any user on the host can read.
"""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any, TypeVar

import requests
from docker.api.client import APIClient
from docker.errors import APIError, DockerException, create_api_error_from_http_exception

from quorate.contract.port_numbers import MANAGER_PORT
from quorate.contract.volume_options import DRIVER
from quorate.errors import Failed, Unknown
from quorate.placement.inputs import Occupancy
from quorate.swarm.docker.json_stream import iter_objects
from quorate.swarm.state.demand import Demand, PendingTask, TaskSummary, read_pending
from quorate.swarm.state.lingering import read_task_at
from quorate.swarm.state.occupancy import Raw
from quorate.swarm.state.proof import PROOF_CONFIG, PROOF_SPEC, Proof
from quorate.swarm.state.registry_login import RegistryLogin
from quorate.swarm.state.services import UPDATING, ServiceTask, SwarmService, read_service, read_task
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.swarm_spec import SwarmSpec

T = TypeVar("T")

OVERLAY_SUBNET_BITS = 24
CHUNK_BYTES = 256 * 1024


class EngineRefused(Failed):
    """The engine rejected a request. `status` is the HTTP status."""

    def __init__(self, asked: str, status: int, said: str) -> None:
        super().__init__(f"{asked}: the engine returned {status}: {said}")
        self.status = status
        self.said = said

    @property
    def collided(self) -> bool:
        """Whether another client created, changed or removed the object first."""
        return (
            self.status in {requests.codes.conflict, requests.codes.not_found}
            or "out of sequence" in self.said
        )


@contextmanager
def ignore_missing() -> Iterator[None]:
    """Leave the block without an error if the engine does not have the object."""
    try:
        yield
    except EngineRefused as refusal:
        if refusal.status != requests.codes.not_found:
            raise


@dataclass(frozen=True)
class Membership:
    """An engine's own view of its membership. `state` is inactive, pending, active, error or locked."""

    state: str
    node_id: str = ""
    manages: bool = False
    cluster_id: str | None = None
    error: str = ""

    @property
    def active(self) -> bool:
        return self.state == "active"


class _Client(APIClient):
    def iter_tasks(self, filters: Mapping[str, list[str]]) -> Iterator[Raw]:
        """Stream the task list. Each task repeats its service's spec, so 20,000 take 200 MB once decoded."""
        url = f"{self.base_url}/v{self.api_version}/tasks"
        query = {"filters": json.dumps(filters)}
        with self.get(url, params=query, timeout=self.timeout, stream=True) as response:
            if not response.ok:
                create_api_error_from_http_exception(requests.HTTPError(response=response))
            try:
                yield from iter_objects(response.iter_content(CHUNK_BYTES))
            except ValueError as error:
                raise Unknown(f"task list: the engine sent an {error}") from error


class Engine:
    """A client for one engine. Methods raise Unknown (no response) or EngineRefused (an error response)."""

    _client_type = _Client

    def __init__(self, docker_host: str, timeout: float = 5.0) -> None:
        self._timeout = timeout
        self._docker_host = docker_host
        self._api: _Client | None = None

    def _client(self) -> _Client:
        if self._api is None:
            self._api = self._client_type(self._docker_host, version="auto", timeout=int(self._timeout))
            # Searching for proxies and .netrc on every call is slow, and neither applies to a Unix socket.
            self._api.trust_env = not self._docker_host.startswith("unix://")
        return self._api

    def _ask(self, action: str, call: Callable[[_Client], T]) -> T:
        try:
            return call(self._client())
        except APIError as error:
            status = error.response.status_code if error.response is not None else 0
            raise EngineRefused(action, status, str(error.explanation or error).strip()) from error
        except (DockerException, requests.RequestException, OSError) as error:
            raise Unknown(f"{action}: the engine did not respond ({type(error).__name__})") from error

    def _call(self, action: str, call: Callable[[Any], Any]) -> Any:
        """Call an SDK method that has no type annotations."""
        return self._ask(action, call)

    def _post(
        self,
        action: str,
        path: str,
        body: Mapping[str, Any] | None,
        timeout: float,
        headers: Mapping[str, str] | None = None,
    ) -> Any:
        def call(api: APIClient) -> Any:
            url = f"{api.base_url}/v{api.api_version}{path}"
            response = api.post(url, json=body, headers=headers, timeout=timeout)
            if response.status_code >= requests.codes.bad_request:
                create_api_error_from_http_exception(requests.HTTPError(response=response))
            return response.json() if response.content else None

        return self._ask(action, call)

    def membership(self) -> Membership:
        """Return this engine's swarm membership."""
        swarm = self._ask("engine info", lambda api: api.info()).get("Swarm", {})
        return Membership(
            state=swarm.get("LocalNodeState", "inactive"),
            node_id=swarm.get("NodeID", ""),
            manages=bool(swarm.get("ControlAvailable")),
            cluster_id=(swarm.get("Cluster") or {}).get("ID") or None,
            error=swarm.get("Error", ""),
        )

    def raft_peers(self) -> dict[str, str]:
        """Return the Raft members' `ip:port` by node ID, as the leader last sent them to this engine."""
        swarm = self._ask("engine info", lambda api: api.info()).get("Swarm", {})
        return {peer["NodeID"]: peer["Addr"] for peer in swarm.get("RemoteManagers") or () if peer["NodeID"]}

    def init(self, address: str, overlay_cidr: str, timeout: float = 30.0) -> str:
        """Create a swarm with this node as its drained manager; return the node's id."""
        body = {
            **node_addresses(address),
            "DefaultAddrPool": [overlay_cidr],
            "SubnetSize": OVERLAY_SUBNET_BITS,
            "Availability": "drain",
        }
        return str(self._post("swarm init", "/swarm/init", body, timeout))

    def join(self, address: str, managers: tuple[str, ...], token: str, timeout: float = 30.0) -> None:
        """Join as a drained node through `managers` (`ip:2377`). The engine times out after 20 s."""
        body = {
            **node_addresses(address),
            "RemoteAddrs": list(managers),
            "JoinToken": token,
            "Availability": "drain",
        }
        self._post("swarm join", "/swarm/join", body, timeout)

    def leave(self, timeout: float = 30.0) -> None:
        """Force this node to leave the swarm, and wait until its swarm component has stopped."""
        self._post("swarm leave", "/swarm/leave?force=1", None, timeout)

    def pull(self, image: str, meanwhile: Callable[[], None]) -> None:
        """Pull an image anonymously, calling `meanwhile` on each progress event."""
        action = f"pull of {image}"

        def call(api: APIClient) -> str:
            for progress in api.pull(image, stream=True, decode=True):
                if "error" in progress:
                    return str(progress["error"])
                meanwhile()
            return ""

        if problem := self._ask(action, call):
            raise EngineRefused(action, requests.codes.ok, problem)

    def swarm(self) -> tuple[str, str]:
        """Return the cluster ID and the worker token. Requires a manager."""
        return self.inspect_swarm()[:2]

    def inspect_swarm(self) -> tuple[str, str, SwarmSpec]:
        """Return the cluster ID, the worker token and the swarm's settings. Requires a manager."""
        found = self._ask("swarm inspect", lambda api: api.inspect_swarm())
        spec = SwarmSpec(found.get("Version", {}).get("Index", 0), found.get("Spec", {}))
        return str(found["ID"]), str(found["JoinTokens"]["Worker"]), spec

    def update_swarm(self, spec: SwarmSpec) -> None:
        """Replace the swarm's settings. Fails if they have changed since they were read."""
        self._post("swarm update", f"/swarm/update?version={spec.version}", spec.raw, self._timeout)

    def nodes(self) -> tuple[Node, ...]:
        """Return all nodes. Requires a manager in a swarm that has a leader."""
        return read_nodes(self._ask("node list", lambda api: api.nodes()))

    def update_node(
        self,
        node: Node,
        *,
        role: str | None = None,
        availability: str | None = None,
        labels: Mapping[str, str] | None = None,
        name: str | None = None,
        without_labels: Iterable[str] = (),
    ) -> None:
        """Update a node's spec. Fails if the node has changed since it was read."""
        former = {key: value for key, value in node.labels.items() if key not in set(without_labels)}
        spec: Any = {
            "Name": name or node.name,
            "Role": role or node.role,
            "Availability": availability or node.availability,
            "Labels": {**former, **(labels or {})},
        }
        self._ask(f"node update {node.id}", lambda api: api.update_node(node.id, node.version, spec))

    def prove_leadership(self, node_id: str) -> None:
        """Commit a write of the proof's config through Raft, which fails without a quorum.

        A follower forwards writes to the leader, so the write alone would succeed on any manager.
        """
        node = read_node(self._ask("node inspect", lambda api: api.inspect_node(node_id)))
        if not node.leader:
            raise Failed(f"node {node_id} is not the leader")
        if raw := self._inspect_proof():
            path = f"/configs/{raw['ID']}/update?version={raw['Version']['Index']}"
            self._post("proof of leadership", path, raw["Spec"], self._timeout)
        else:
            self._post("proof of leadership", "/configs/create", PROOF_SPEC, self._timeout)

    def last_proof(self) -> Proof | None:
        """Return the last proof of any leader, or None if its config does not exist."""
        raw = self._inspect_proof()
        return Proof(raw["ID"], raw["Version"]["Index"]) if raw else None

    def _inspect_proof(self) -> Raw | None:
        with ignore_missing():
            return dict(self._call("config inspect", lambda api: api.inspect_config(PROOF_CONFIG)))
        return None

    def remove_node(self, node_id: str) -> None:
        """Remove a worker node if it exists."""
        with ignore_missing():
            self._ask(f"node remove {node_id}", lambda api: api.remove_node(node_id, force=True))

    def services(self, label: str | None = None) -> list[SwarmService]:
        """Return every service, or those that carry this label."""
        filters = {"label": label} if label else None
        return [read_service(raw) for raw in self._call("service list", lambda api: api.services(filters))]

    def config_data(self, config_id: str) -> bytes:
        raw = self._call("config inspect", lambda api: api.inspect_config(config_id))
        return base64.b64decode(raw["Spec"].get("Data") or "")

    def tasks(
        self, *, nodes: Iterable[str] = (), services: Iterable[str] = (), wanted: str = ""
    ) -> list[ServiceTask]:
        """Return the tasks on these nodes or of these services, including finished tasks.

        `wanted` filters by desired state. Nodes and services are given by ID; removed ones have no tasks.
        """
        filters = {"node": sorted(nodes), "service": sorted(services), "desired-state": wanted.split()}
        given = {key: values for key, values in filters.items() if values}
        return [read_task_at(raw, time.time()) for raw in self._list_tasks(given)]

    def task(self, task_id: str) -> ServiceTask | None:
        """Return one task, or None if Swarm has deleted it."""
        with ignore_missing():
            raw = self._call("task inspect", lambda api: api.inspect_task(task_id))
            return read_task_at(raw, time.time())
        return None

    def _list_tasks(self, filters: Mapping[str, list[str]]) -> list[Raw]:
        """List tasks. The engine rejects the whole request if a filter names a removed node or service."""
        try:
            return list(self._call("task list", lambda api: api.tasks(filters=filters)))
        except EngineRefused as refusal:
            if refusal.status != requests.codes.not_found:
                raise
            existing = {node.id for node in self.nodes()} | {service.id for service in self.services()}
            remaining = {
                key: [value for value in values if value in existing]
                if key in {"node", "service"}
                else values
                for key, values in filters.items()
            }
            if remaining == filters:
                raise
        return self._list_tasks(remaining) if all(remaining.values()) else []

    def update_service(
        self, service: SwarmService, spec: Mapping[str, Any], login: RegistryLogin | None = None
    ) -> None:
        """Replace a service's spec. Fails if the service has changed since it was read.

        Bypasses the SDK, which would drop unknown fields and so restart every task. Without `login`, the
        service keeps its registry credentials.
        """
        path = f"/services/{service.id}/update?version={service.version}"
        headers = {"X-Registry-Auth": login.header} if login else None
        self._post(f"service update {service.name}", path, spec, self._timeout, headers)

    def occupancy(self) -> Occupancy:
        """Return every node with its resources, every service, and the active tasks."""
        nodes = self._ask("node list", lambda api: api.nodes())
        services = self._call("service list", lambda api: api.services())
        return self._summarize_tasks("running").occupancy(nodes, services)

    def demand(self) -> Demand:
        """Return the occupancy with the services' specs and the pending tasks."""
        # List tasks first, so that the node list includes any node that has just joined for a pending task.
        services = self._call("service list", lambda api: api.services())
        tasks = self._summarize_tasks("running", "ready")
        return tasks.demand(self._ask("node list", lambda api: api.nodes()), services)

    def task_history(
        self, services: Collection[str], *, among: Mapping[str, list[str]] | None = None
    ) -> list[ServiceTask]:
        """Return all tasks of the services with these IDs. Unlike `tasks`, it holds each spec only once.

        With `among`, they are taken from the list with those filters, which a snapshot may already hold.
        """

        def read(api: _Client) -> list[ServiceTask]:
            tasks = []
            templates = dict[str, Raw]()
            for raw in api.iter_tasks({"service": sorted(services)} if among is None else among):
                template = raw.get("Spec") or {}
                tasks.append(read_task({**raw, "Spec": templates.setdefault(repr(template), template)}))
            return tasks if among is None else [task for task in tasks if task.service in services]

        with ignore_missing():
            return self._ask("task list", read) if services else []
        return self.tasks(services=services)  # It skips services that have just been removed.

    def health_log(self, task_id: str) -> list[Raw]:
        """Return the last health probes of a task's container on this engine, oldest first."""

        def read(api: APIClient) -> list[Raw]:
            found = api.containers(all=True, filters={"label": f"com.docker.swarm.task.id={task_id}"})
            state = api.inspect_container(found[0]["Id"])["State"] if found else {}
            return list((state.get("Health") or {}).get("Log") or ())

        return self._ask("container inspect", read)

    def _summarize_tasks(self, *desired: str) -> TaskSummary:
        return self._ask("task list", lambda api: TaskSummary(api.iter_tasks({"desired-state": [*desired]})))

    def pending_tasks(self) -> tuple[PendingTask, ...]:
        """Return the pending tasks, without listing the tasks of converged services."""
        services = self._call("service list", lambda api: api.services(status=True))
        unsure = [
            raw["ID"]
            for raw in services
            if (status := raw.get("ServiceStatus") or {}).get("RunningTasks", 0)
            < status.get("DesiredTasks", 1)
            or read_service(raw).update in UPDATING
        ]
        wanted = {"desired-state": ["running"], "service": unsure}
        return read_pending(self._list_tasks(wanted) if unsure else ())

    def tasks_alive(self, node_id: str) -> int:
        """Count the node's tasks that a drain has to stop."""
        return sum(task.occupies for task in self.tasks(nodes=[node_id]))


def node_addresses(address: str) -> dict[str, str]:
    """Return the fields that give a node's IP address to `swarm init` and `swarm join`."""
    listen = f"{address}:{MANAGER_PORT}"
    return {"ListenAddr": listen, "AdvertiseAddr": listen, "DataPathAddr": address}


def read_nodes(raws: Sequence[Mapping[str, Any]]) -> tuple[Node, ...]:
    """Parse the node list. If managers share an address, treat only the newest as reachable.

    An engine that was forced to leave and then rejoined appears as two members. Raft dials both at the same
    address, so Swarm reports the old one as reachable (observed on 20.10) although it never votes again.
    """
    newest: dict[str, str] = {}
    for raw in sorted(raws, key=lambda raw: str(raw.get("CreatedAt", ""))):
        newest[(raw.get("ManagerStatus") or {}).get("Addr") or raw["ID"]] = raw["ID"]
    live = set(newest.values())
    nodes = (read_node(raw) for raw in raws)
    return tuple(
        replace(node, reachability="unreachable") if node.reachable and node.id not in live else node
        for node in nodes
    )


def read_node(raw: Mapping[str, Any]) -> Node:
    """Read one entry of the engine's node list."""
    spec = raw.get("Spec", {})
    status = raw.get("Status", {})
    manager = raw.get("ManagerStatus") or None
    engine = raw.get("Description", {}).get("Engine", {})
    return Node(
        id=raw["ID"],
        address=status.get("Addr", ""),
        role=spec.get("Role", "worker"),
        state=status.get("State", "unknown"),
        availability=spec.get("Availability", "active"),
        labels=spec.get("Labels") or {},
        reachability=manager.get("Reachability", "unknown") if manager else None,
        leader=bool(manager and manager.get("Leader")),
        version=raw.get("Version", {}).get("Index", 0),
        name=spec.get("Name", ""),
        hostname=raw.get("Description", {}).get("Hostname", ""),
        engine=engine.get("EngineVersion", ""),
        has_volume_plugin={"Type": "Volume", "Name": DRIVER} in (engine.get("Plugins") or ()),
    )
