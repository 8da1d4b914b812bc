"""Engine API calls used only by deploys: stack state, service specs and Swarm configs."""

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
    """A Swarm config: named data stored in the Raft log. Only its labels can change."""

    id: str
    version: int
    created: str
    name: str
    labels: Mapping[str, str]
    data: bytes


class StackEngine(Engine):
    """A client for a manager's engine. Methods raise Unknown (no response) or EngineRefused."""

    def close(self) -> None:
        if self._api is not None:
            self._api.close()

    def stack(self, name: str) -> StackState:
        """Return a stack's services and all their tasks. The result is empty for an unknown stack."""
        own = {"label": f"{LABEL_STACK}={name}"}
        services = self._call("service list", lambda api: api.services(own))
        tasks = self._call("task list", lambda api: api.tasks(own))
        return read_stack(services, tasks, self._call("node list", lambda api: api.nodes()))

    def create_service(self, spec: Raw) -> None:
        self._post(f"service create {spec['Name']}", "/services/create", spec, self._timeout)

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
        """Create a config. The engine returns 409 if the name is taken."""
        self._post(f"config create {name}", "/configs/create", _spec(name, labels, data), self._timeout)

    def label_config(self, config: SwarmConfig, labels: Mapping[str, str]) -> None:
        """Add labels to a config. Fails if the config has changed since it was read."""
        path = f"/configs/{config.id}/update?version={config.version}"
        spec = _spec(config.name, {**config.labels, **labels}, config.data)
        self._post(f"config update {config.name}", path, spec, self._timeout)

    def remove_config(self, config: SwarmConfig) -> None:
        """Remove a config by ID if it exists, leaving any newer config with the same name."""
        self._remove(f"config remove {config.name}", lambda api: api.remove_config(config.id))

    def _call(self, what: str, call: Callable[[Any], Any]) -> Any:
        """Call an SDK method that has no type annotations."""
        return self._ask(what, call)

    def _remove(self, what: str, call: Callable[[Any], Any]) -> None:
        try:
            self._ask(what, call)
        except EngineRefused as refusal:
            if refusal.status != HTTPStatus.NOT_FOUND:
                raise


def _spec(name: str, labels: Mapping[str, str], data: bytes) -> Raw:
    return {"Name": name, "Labels": dict(labels), "Data": base64.b64encode(data).decode()}
