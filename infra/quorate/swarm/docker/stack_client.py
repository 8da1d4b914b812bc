"""Engine API calls used only by deploys: stack state, service specs, networks, configs and secrets."""

from __future__ import annotations

import base64
import json
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from functools import cached_property
from typing import Any, cast

from quorate.errors import Failed
from quorate.placement.addresses import NetworkUse
from quorate.placement.inputs import NodeInfo
from quorate.suggestions import suggest
from quorate.swarm.docker.batching import BatchingClient, listing, raise_refusal
from quorate.swarm.docker.client import Engine, EngineRefused, _Client, ignore_missing
from quorate.swarm.docker.networks import Networks
from quorate.swarm.docker.pipelining import Request
from quorate.swarm.state.occupancy import read_node
from quorate.swarm.state.one_off import LABEL_ATTACHED
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, read_service, read_task, unix_time
from quorate.swarm.state.stacks import LABEL_STACK, StackState, read_stack

REGISTRY_SECONDS = 300.0
_GOROUTINES = "/debug/pprof/goroutine?debug=2"
PORT_IN_USE = "is already in use by service"
DRY_RUN_SECRET = "quorate:dry-run"  # noqa: S105
"""Neither a valid name nor a valid ID, so no such secret can exist."""


@dataclass(frozen=True)
class SwarmConfig:
    """A Swarm config: named data stored in the Raft log. Only its labels can change."""

    id: str
    version: int
    created: str
    name: str
    labels: Mapping[str, str]
    data: bytes
    updated: float = 0.0
    """The Unix time of its last change, according to the leader."""


class StackEngine(Engine):
    """A client for a manager's engine. Methods raise Unknown (no response) or EngineRefused."""

    _client_type = BatchingClient
    renewals: Sequence[Callable[[StackEngine], None]] = ()

    def renew_locks(self) -> None:
        """Raises Failed if a lock is lost. Service writes call it, since a laptop can sleep after a read."""
        for renew in self.renewals:
            renew(self)

    def close(self) -> None:
        if self._api is not None:
            self._api.close()

    @contextmanager
    def snapshot(self, *listings: Request) -> Iterator[None]:
        """Read these lists in one round trip, in this order. The block does not see later changes."""
        with ExitStack() as held:
            self._call("list", lambda api: held.enter_context(api.snapshot(listings)))
            yield

    @contextmanager
    def owning_configs(self, label: str, value: str) -> Iterator[None]:
        """Read these configs again only after changing one. No other client may write them meanwhile."""
        self._owned_configs[label, value] = None
        try:
            yield
        finally:
            self._owned_configs.pop((label, value), None)

    def api_version(self) -> str:
        return str(self._call("engine version", lambda api: api.api_version))

    def architecture(self) -> str:
        """Return the node's architecture as images spell it, such as amd64."""
        return str(self._call("engine version", lambda api: api.version())["Arch"])

    def image_config(self, image: str) -> Raw:
        """Return the container defaults of an image that this node has."""
        return dict(self._call("image inspect", lambda api: api.inspect_image(image)).get("Config") or {})

    def forward(self, url: str, login: str) -> tuple[int, Any]:
        """Send a GET request for the Docker CLI, and return the status and body. Registries can be slow."""

        def call(api: Any) -> tuple[int, Any]:
            headers = {"X-Registry-Auth": login} if login else {}
            response = api.get(api.base_url + url, headers=headers, timeout=REGISTRY_SECONDS)
            return response.status_code, response.json()

        return self._ask(f"GET {url:.80}", call)

    def objects(self, kind: str, **filters: list[str]) -> dict[str, Raw]:
        """Return all services, networks, configs or secrets by name. Swarm networks hide local ones."""
        found = self._call(f"{kind} list", lambda api: getattr(api, f"{kind}s")(filters=filters)) or ()
        ordered = sorted(found, key=lambda raw: bool(raw.get("Scope") == "swarm"))
        return {raw.get("Spec", raw)["Name"]: raw for raw in ordered}

    def create_object(self, kind: str, spec: Raw) -> str:
        """Create a network, config or secret, and return its ID."""
        created = self._post(f"{kind} create {spec['Name']}", f"/{kind}s/create", spec, self._timeout)
        return str(created.get("ID") or created["Id"])

    def update_object(self, kind: str, raw: Raw, spec: Raw) -> None:
        """Update the labels of a config or secret. The engine rejects different content."""
        path = f"/{kind}s/{raw['ID']}/update?version={raw['Version']['Index']}"
        self._post(f"{kind} update {spec['Name']}", path, spec, self._timeout)

    def remove_object(self, kind: str, raw: Raw) -> None:
        """Remove a config or secret if it exists. The engine refuses if a service uses it."""
        self._remove(f"{kind} remove {raw['ID']}", lambda api: getattr(api, f"remove_{kind}")(raw["ID"]))

    def has_content(self, kind: str, raw: Raw, data: str) -> bool:
        """Return whether a config or secret has this base64 content, without changing it.

        The engine never returns a secret, but an update compares the content before it checks the version.
        """
        if kind == "config":
            return bool(raw["Spec"].get("Data") == data)
        try:
            self.update_object(kind, {**raw, "Version": {"Index": 0}}, {**raw["Spec"], "Data": data})
        except EngineRefused as refusal:
            if "only updates to Labels" in refusal.said:
                return False
            if "out of sequence" not in refusal.said:
                raise
        return True

    def invalid_services(self, specs: Sequence[Raw]) -> Iterator[tuple[str, EngineRefused]]:
        """Yield each invalid spec's name and error. Ignores networks, missing objects and port conflicts.

        The API has no dry run. This creates each service with a secret that cannot exist, which SwarmKit
        checks after it has validated the spec and before it stores anything.
        """
        batch = [Request("/services/create", _dry_run(spec)) for spec in specs]
        created = []
        with closing(self._call("service create", lambda api: api.batch(batch))) as responses:
            for name in (spec["Name"] for spec in specs):
                try:
                    self._call(f"service create {name}", lambda _: raise_refusal(next(responses)))
                    created.append(name)
                except EngineRefused as refusal:
                    if DRY_RUN_SECRET not in refusal.said and PORT_IN_USE not in refusal.said:
                        yield name, refusal
            next(responses, None)  # A finished batch keeps its connection.
        for name in created:
            self.remove_service(name)
        if created:
            raise Failed(
                f"this engine cannot validate services. Use {suggest('cluster docker -- stack deploy')}"
            )

    def service(self, name: str) -> SwarmService | None:
        found = self._call("service list", lambda api: api.services({"name": name}))
        return next((read_service(raw) for raw in found if raw["Spec"]["Name"] == name), None)

    def write_service(self, service: SwarmService | None, spec: Raw, login: str) -> list[str]:
        """Update `service`, or create one if it is None. Return the engine's warnings."""
        self.renew_locks()
        path = f"/services/{service.id}/update?version={service.version}" if service else "/services/create"
        action = f"service {'update' if service else 'create'} {spec['Name']}"
        result = self._post(action, path, spec, self._timeout, {"X-Registry-Auth": login} if login else None)
        return list((result or {}).get("Warnings") or ())

    def mark_attached(self, name: str) -> bool:
        """Mark a one-off service as attached, and return whether it still exists."""
        if service := self.service(name):
            labels = {**service.labels, LABEL_ATTACHED: "true"}
            self.write_service(service, {**service.spec, "Labels": labels}, login="")
        return service is not None

    def swarm_network(self, name: str) -> Raw | None:
        """Find a network by name or ID, including the predefined ones that the network list omits."""
        with ignore_missing():
            return dict(self._call("network inspect", lambda api: api.inspect_network(name, scope="swarm")))
        return None

    def count_addresses(self) -> tuple[NetworkUse, ...]:
        return Networks(self).count()

    def has_plugin(self, name: str) -> bool:
        plugins = self._call("plugin list", lambda api: api.plugins()) or ()
        return any(plugin["Enabled"] and plugin["Name"] in {name, f"{name}:latest"} for plugin in plugins)

    def node_infos(self) -> list[NodeInfo]:
        """Return the nodes as `occupancy` does, without listing services and tasks."""
        return [*map(read_node, self._call("node list", lambda api: api.nodes()))]

    def volume_drivers(self) -> set[str]:
        """Return the volume drivers that at least one node reports."""
        engines = (
            raw.get("Description", {}).get("Engine", {})
            for raw in self._call("node list", lambda api: api.nodes())
        )
        plugins = (plugin for engine in engines for plugin in engine.get("Plugins") or ())
        return {plugin["Name"] for plugin in plugins if plugin["Type"] == "Volume"}

    def task_container(self, task_id: str) -> Raw:
        """Inspect a task's container on this engine. The result is empty if there is none."""
        own = {"label": f"com.docker.swarm.task.id={task_id}"}
        found = self._call("container list", lambda api: api.containers(all=True, filters=own))
        if not found:
            return {}
        return dict(self._call("container inspect", lambda api: api.inspect_container(found[0]["Id"])))

    def stack(self, name: str) -> StackState:
        """Return a stack's services and all their tasks. The result is empty for an unknown stack."""
        own = {"label": f"{LABEL_STACK}={name}"}
        with self.snapshot(*stack_listings(name)):
            services = self._call("service list", lambda api: api.services(own))
            tasks = self._call("task list", lambda api: api.tasks(own))
            return read_stack(services, tasks, self._call("node list", lambda api: api.nodes()))

    def part_of_stack(self, service_ids: Sequence[str]) -> StackState:
        """Return these services and their tasks, without hostnames. It is empty if one has been removed."""
        ids = list(service_ids)
        with ignore_missing(), self.snapshot(listing("services", id=ids), listing("tasks", service=ids)):
            services = self._call("service list", lambda api: api.services({"id": ids}))
            return read_stack(services, self._list_tasks({"service": ids}), ())
        return StackState()

    def tasks_of_stopped_services(self, service_ids: Collection[str]) -> dict[ServiceTask, float]:
        """Return the tasks of those services that are not all running, with the time of their last update."""
        stopped = [
            raw["ID"]
            for raw in self._call("service list", lambda api: api.services(status=True))
            if raw["ID"] in service_ids
            # The desired count of a global service includes only the tasks that should be running.
            and raw["ServiceStatus"]["RunningTasks"] < max(raw["ServiceStatus"]["DesiredTasks"], 1)
        ]
        tasks = self._list_tasks({"service": stopped}) if stopped else []
        return {read_task(raw): unix_time(raw["UpdatedAt"]) for raw in tasks}

    def count_job_orchestrators(self) -> int:
        """Count the engine's job orchestrators in a dump of its goroutines, which pauses it briefly.

        An engine starts one whenever it is elected, and does not stop it when it loses the leadership
        (moby#53632). A follower's cannot write. After a second election, each of them creates a job's tasks.
        """
        dump = self._call("goroutines", lambda api: api.get(api.base_url + _GOROUTINES, timeout=api.timeout))
        return int(dump.text.count("/manager/orchestrator/jobs.(*Orchestrator).run("))

    def create_service(self, spec: Raw) -> None:
        self.write_service(None, spec, login="")

    def remove_service(self, service_id: str) -> None:
        """Remove a service if it exists."""
        self._remove(f"service remove {service_id}", lambda api: api.remove_service(service_id))

    def digest(self, image: str) -> str | None:
        """Return the image's digest, or None if the registry rejects an anonymous lookup."""
        try:
            found = self._call(f"digest of {image}", lambda api: api.inspect_distribution(image, {}))
        except EngineRefused:
            return None
        return str(found["Descriptor"]["digest"])

    def configs(self, label: str, value: str) -> list[SwarmConfig]:
        """Return the configs that carry this label with this value."""
        if (known := self._owned_configs.get((label, value))) is not None:
            return list(known)
        found = [
            SwarmConfig(
                id=raw["ID"],
                version=raw["Version"]["Index"],
                created=raw["CreatedAt"],
                name=raw["Spec"]["Name"],
                labels=raw["Spec"]["Labels"],
                data=base64.b64decode(raw["Spec"]["Data"]),
                updated=unix_time(raw.get("UpdatedAt")),
            )
            for raw in self._call("config list", lambda api: api.configs({"label": f"{label}={value}"}))
        ]
        if (label, value) in self._owned_configs:
            self._owned_configs[label, value] = tuple(found)
        return found

    def create_config(self, name: str, labels: Mapping[str, str], data: bytes) -> None:
        """Create a config. The engine returns 409 if the name is taken."""
        self._forget_configs(labels)
        self._post(f"config create {name}", "/configs/create", _spec(name, labels, data), self._timeout)

    def label_config(self, config: SwarmConfig, labels: Mapping[str, str]) -> None:
        """Add labels to a config. Fails if the config has changed since it was read."""
        self._forget_configs(config.labels)
        path = f"/configs/{config.id}/update?version={config.version}"
        spec = _spec(config.name, {**config.labels, **labels}, config.data)
        self._post(f"config update {config.name}", path, spec, self._timeout)

    def remove_config(self, config: SwarmConfig) -> None:
        """Remove a config by ID if it exists, leaving any newer config with the same name."""
        self._forget_configs(config.labels)
        self._remove(f"config remove {config.name}", lambda api: api.remove_config(config.id))

    @cached_property
    def _owned_configs(self) -> dict[tuple[str, str], tuple[SwarmConfig, ...] | None]:
        return {}

    def _forget_configs(self, labels: Mapping[str, str]) -> None:
        self._owned_configs.update(dict.fromkeys(self._owned_configs.keys() & labels.items()))

    def _client(self) -> _Client:
        if self._api is None:
            cast(BatchingClient, super()._client()).share_connections()
        return super()._client()

    def _remove(self, action: str, call: Callable[[Any], Any]) -> None:
        with ignore_missing():
            self._ask(action, call)


def _spec(name: str, labels: Mapping[str, str], data: bytes) -> Raw:
    return {"Name": name, "Labels": dict(labels), "Data": base64.b64encode(data).decode()}


def stack_listings(name: str) -> list[Request]:
    """Return the lists that `StackEngine.stack` reads."""
    own = [f"{LABEL_STACK}={name}"]
    return [listing("services", label=own), listing("tasks", label=own), listing("nodes")]


def _dry_run(spec: Raw) -> bytes:
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    missing = {"SecretID": DRY_RUN_SECRET, "SecretName": DRY_RUN_SECRET, "File": {"Name": DRY_RUN_SECRET}}
    container = {**container, "Secrets": [*(container.get("Secrets") or ()), missing]}
    template = {**spec["TaskTemplate"], "ContainerSpec": container, "Networks": None}
    return json.dumps({**spec, "TaskTemplate": template, "Networks": None}).encode()
