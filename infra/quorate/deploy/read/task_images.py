"""Ask the nodes which images their tasks run. The spec of a service with a bare tag does not say."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress

from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import container_of
from quorate.errors import QuorateError, Unknown
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState


def latest_tasks(service: SwarmService, state: StackState) -> list[ServiceTask]:
    """Return the running tasks, or else the one that completed last."""
    completed = [task for task in state.tasks_of(service) if task.state == "complete"]
    return state.serving_tasks(service) or sorted(completed, key=lambda task: task.changed)[-1:]


def common_digests(request: DeployRequest, tasks: Sequence[ServiceTask], state: StackState) -> set[str]:
    """Return the digests that the images of all these tasks have. Raises if any image cannot be read."""
    if not tasks:
        raise Unknown("no task is left to compare")
    digests: dict[str, Collection[str]] = {}
    for node in sorted({task.node for task in tasks}):
        task_ids = [task.id for task in tasks if task.node == node]
        request.ask(StackEngine.renew_locks)
        digests |= request.readers.image_digests(state.hostnames.get(node, node), task_ids)
    if any(task.id not in digests for task in tasks):
        raise Unknown("the container of its task is gone")
    return set.intersection(*(set(digests[task.id]) for task in tasks))


def replaced_digests(request: DeployRequest, specs: Mapping[str, Raw], before: StackState) -> dict[str, str]:
    """Return the digest of each service that loses its bare tag, if its nodes agree on exactly one."""
    replaced = {}
    for service in before.services:
        if "@" in service.image or service.name not in specs:
            continue
        image = container_of(specs[service.name]).get("Image", "")
        gains_digest = image.startswith(f"{service.image}@")
        # Any other image may exist only on its nodes, where no rollback could pull it by its digest.
        if gains_digest or (image != service.image and request.readers.registry.is_own(service.image)):
            with suppress(QuorateError):  # A rollback reports a missing digest.
                digests = common_digests(request, latest_tasks(service, before), before)
                if len(digests) == 1:
                    replaced[service.name] = digests.pop()
    return replaced
