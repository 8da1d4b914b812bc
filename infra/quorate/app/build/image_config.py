"""Read an image's own health check, which Swarm does not report."""

from __future__ import annotations

from contextlib import closing

from quorate.app.build.plan import UNBUILT_TAG
from quorate.app.build.repositories import Repositories
from quorate.app.draft import Draft
from quorate.client.access.engine_tunnel import engine_tunnel
from quorate.client.access.find_nodes import named_node, running_nodes
from quorate.cluster.verify.probe_engine import ProbeEngine
from quorate.cluster.verify.registry_check import exact_reference
from quorate.errors import QuorateError
from quorate.swarm.docker.stack_client import REGISTRY_SECONDS, StackEngine
from quorate.swarm.state.services import Raw


def has_health_check(draft: Draft, name: str) -> bool | None:
    """Return None if the service's image is not built yet, or cannot be read."""
    if (config := image_config(draft, name)) is None:
        return None
    test: list[str] = (config.get("Healthcheck") or {}).get("Test") or ["NONE"]
    return test[0] != "NONE"


def image_config(draft: Draft, name: str) -> Raw | None:
    """Return the container defaults of a service's image, or None if it is not built or cannot be read."""
    image = draft.services[name]["image"]
    if image.endswith(UNBUILT_TAG):
        return None
    try:
        in_ecr = Repositories(draft).configuration(image)
        return in_ecr["config"] if in_ecr else _pulled_config(draft, exact_reference(image))
    except QuorateError:
        return None


def _pulled_config(draft: Draft, image: str) -> Raw:
    """Pull on a node that runs tasks: it has the cluster's mirror and proxy, and may have the layers."""
    nodes = draft.ask(StackEngine.nodes)
    ready = [node for node in nodes if node.state == "ready"] or nodes
    active = [node for node in ready if node.availability == "active"] or ready
    hostname = min(node.hostname for node in active)
    with (
        engine_tunnel(draft.table.session, named_node(hostname, running_nodes(draft.table))) as tunnel,
        closing(ProbeEngine(tunnel.docker_host, REGISTRY_SECONDS)) as engine,
    ):
        engine.pull_image(image, draft.readers.registry.login(image), REGISTRY_SECONDS)
        return engine.image_config(image)
