"""Engine API calls for the swarm's overlay networks."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, cast

from quorate.placement.addresses import NetworkUse
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.networks import count_addresses, is_attached, read_network
from quorate.swarm.state.services import Raw

_WANTED = ["ready", "running", "complete"]  # the desired state of a job's task is `complete` from the start
_CREATE_SECONDS = 30.0


@dataclass(frozen=True)
class Networks:
    """The networks of a manager's engine. Methods raise Unknown (no response) or EngineRefused."""

    engine: Engine

    def count(self) -> tuple[NetworkUse, ...]:
        """Count the addresses of every overlay network. Tasks are listed only if a service is on one."""
        networks = self._list()
        overlays = list(filter(None, map(read_network, networks)))
        nodes = self.engine._ask("node list", lambda api: api.nodes())
        services = self.engine._ask("service list", lambda api: cast(Any, api).services())
        if not any(is_attached(raw["Spec"], network) for raw in services for network in overlays):
            return count_addresses(networks, nodes, services, ())
        stranded = self._stranded_tasks(nodes)

        def tasks(api: Any) -> Iterator[Raw]:
            yield from api.iter_tasks({"desired-state": _WANTED})
            yield from stranded

        return self.engine._ask(
            "task list", lambda api: count_addresses(networks, nodes, services, tasks(api))
        )

    def ingress(self) -> NetworkUse | None:
        """Return the ingress network, without counting its addresses."""
        return next(filter(None, (read_network(raw) for raw in self._list() if raw.get("Ingress"))), None)

    def peers(self, network_id: str) -> frozenset[str]:
        """Return the addresses of the nodes on a network. It is empty unless this node is one of them."""
        raw = self.engine._ask("network inspect", lambda api: api.inspect_network(network_id))
        return frozenset(peer["IP"] for peer in raw.get("Peers") or ())

    def create_ingress(self, subnet: str) -> None:
        ipam = {"Driver": "default", "Config": [{"Subnet": subnet}]}
        spec = {"Name": "ingress", "Driver": "overlay", "Ingress": True, "IPAM": ipam, "CheckDuplicate": True}
        self.engine._post("network create ingress", "/networks/create", spec, _CREATE_SECONDS)

    def remove(self, network_id: str) -> None:
        self.engine._ask(f"network remove {network_id}", lambda api: api.remove_network(network_id))

    def _list(self) -> list[Raw]:
        return list(self.engine._ask("network list", lambda api: cast(Any, api).networks()) or ())

    def _stranded_tasks(self, nodes: Sequence[Raw]) -> list[Raw]:
        """Return the replaced tasks of down nodes, which keep their addresses until the node is removed."""
        down = [raw["ID"] for raw in nodes if (raw.get("Status") or {}).get("State") == "down"]
        tasks = self.engine._list_tasks({"node": down}) if down else []
        return [task for task in tasks if task.get("DesiredState") not in _WANTED]
