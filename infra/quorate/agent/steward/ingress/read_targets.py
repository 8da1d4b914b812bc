"""Read the ingress state for a snapshot, with one AWS call per listener."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.agent.steward.ingress.backends import find_backends
from quorate.contract.labels import LABEL_INGRESS
from quorate.contract.plan import Plan
from quorate.contract.requests import PORTS
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import Absent
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.ingress import IngressState, published_ports, serves_on_its_node
from quorate.swarm.state.snapshot import Node, Requests

REUSE_SECONDS = 2.0  # ELB allows an account 10 reads per second, and a pass follows each action after 0.3 s


@dataclass
class RecentTargets:
    """Reuses each target group's last response or error, unless this client has changed the group since."""

    aws: Aws
    clock: Callable[[], float]
    _responses: dict[str, tuple[float, Mapping[str, str] | Unknown]] = field(default_factory=dict)

    def target_states(self, target_group: str) -> Mapping[str, str]:
        """Return target states by instance ID. Raises what `Aws.target_states` raises."""
        now = self.clock()
        changed = self.aws.changed_target_groups
        self._responses = {
            key: (read_at, response)
            for key, (read_at, response) in self._responses.items()
            if now - read_at < REUSE_SECONDS and key not in changed
        }
        self.aws.changed_target_groups = frozenset()
        if target_group not in self._responses:
            try:
                self._responses[target_group] = now, self.aws.target_states(target_group)
            except Unknown as error:
                self._responses[target_group] = now, error
        _, response = self._responses[target_group]
        if isinstance(response, Exception):
            raise response
        return response


def read_ingress(
    aws: Aws | RecentTargets,
    engine: Engine,
    plan: Plan | None,
    nodes: Sequence[Node],
    *,
    requests: Requests | None,
    complain: Callable[[str], None],
) -> IngressState:
    """Return targets and published ports, passing each AWS error message to `complain`.

    Raises Unknown if the engine does not respond.
    """
    ports_requested = requests is not None and requests.check is not None and requests.check.kind == PORTS
    if plan is None or not (plan.listeners or ports_requested):
        return IngressState()
    targets = {}
    deleted = set()
    for listener in plan.listeners:
        try:
            targets[listener.target_group] = aws.target_states(listener.target_group)
        except Absent:
            deleted.add(listener.target_group)
            complain(f"targets of {listener.name}: its target group does not exist. Run pulumi up --refresh")
        except Unknown as error:
            complain(f"targets of {listener.name}: {error}")
    services = engine.services()
    serving = [service.id for service in services if serves_on_its_node(service, plan.listeners)]
    outside = {
        node.id for node in nodes if node.availability == "active" and LABEL_INGRESS not in node.labels
    }
    tasks = engine.tasks(nodes=outside, services=serving) if outside and serving else []
    return IngressState(
        targets,
        frozenset(deleted),
        published=tuple(port for service in services for port in published_ports(service)),
        starting=frozenset(
            task.node for task in tasks if task.wanted in {"ready", "running"} and task.state != "running"
        ),
        backends=tuple(find_backends(services, engine.config_data)) if ports_requested else (),
    )
