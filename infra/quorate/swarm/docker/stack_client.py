"""The calls to an engine that only a deploy makes: a stack's state, whole specs, and Swarm's configs."""

from __future__ import annotations

import base64
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any

from quorate.swarm.docker.client import Engine, EngineRefused
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK, StackState, read_stack


@dataclass(frozen=True)
class SwarmConfig:
    """A config of the swarm: bytes in Raft's log under a name of their own. Only labels change."""

    id: str
    version: int
    created: str
    name: str
    labels: Mapping[str, str]
    data: bytes


class StackEngine(Engine):
    """A client of a manager's engine. Every method raises Unknown (no answer) or EngineRefused."""

    def close(self) -> None:
        if self._api is not None:
            self._api.close()

    def stack(self, name: str) -> StackState:
        """Return the services of a stack with all tasks that Swarm still lists; none if there is no such."""
        own = {"label": f"{LABEL_STACK}={name}"}
        services = self._call("service list", lambda api: api.services(own))
        tasks = self._call("task list", lambda api: api.tasks(own))
        return read_stack(services, tasks, self._call("node list", lambda api: api.nodes()))

    def create_service(self, spec: Raw) -> None:
        self._post(f"service create {spec['Name']}", "/services/create", spec, self._timeout)

    def remove_service(self, service_id: str) -> None:
        """Remove a service; one that is gone already is fine."""
        self._remove(f"service remove {service_id}", lambda api: api.remove_service(service_id))

    def digest(self, image: str) -> str | None:
        """Return the digest that the image's registry has for it; None if it does not say without a login."""
        try:
            found = self._call(f"digest of {image}", lambda api: api.inspect_distribution(image, {}))
        except EngineRefused:
            return None
        return str(found["Descriptor"]["digest"])

    def configs(self, label: str, value: str) -> list[SwarmConfig]:
        """Return the configs that carry this label with this value."""
        return [
            SwarmConfig(
                id=raw["ID"],
                version=raw["Version"]["Index"],
                created=raw["CreatedAt"],
                name=raw["Spec"]["Name"],
                labels=raw["Spec"]["Labels"],
                data=base64.b64decode(raw["Spec"]["Data"]),
            )
            for raw in self._call("config list", lambda api: api.configs({"label": f"{label}={value}"}))
        ]

    def create_config(self, name: str, labels: Mapping[str, str], data: bytes) -> None:
        """Create a config; the engine refuses with 409 where the name is taken."""
        self._post(f"config create {name}", "/configs/create", _spec(name, labels, data), self._timeout)

    def label_config(self, config: SwarmConfig, labels: Mapping[str, str]) -> None:
        """Add labels to a config at the version that was looked at; a newer version is refused."""
        path = f"/configs/{config.id}/update?version={config.version}"
        spec = _spec(config.name, {**config.labels, **labels}, config.data)
        self._post(f"config update {config.name}", path, spec, self._timeout)

    def remove_config(self, config: SwarmConfig) -> None:
        """Remove this very config, and no later one of its name; one that is gone already is fine."""
        self._remove(f"config remove {config.name}", lambda api: api.remove_config(config.id))

    def _call(self, what: str, call: Callable[[Any], Any]) -> Any:
        """Ask by methods of the SDK that have no types."""
        return self._ask(what, call)

    def _remove(self, what: str, call: Callable[[Any], Any]) -> None:
        try:
            self._ask(what, call)
        except EngineRefused as refusal:
            if refusal.status != HTTPStatus.NOT_FOUND:
                raise


def _spec(name: str, labels: Mapping[str, str], data: bytes) -> Raw:
    return {"Name": name, "Labels": dict(labels), "Data": base64.b64encode(data).decode()}
