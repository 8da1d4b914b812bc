"""Explain a task whose node could not pull its image. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Iterable

from quorate.swarm.state.services import ServiceTask, image_of

_PULL_FAILED = "No such image: "
"""Before Engine 29.7, a node only logs why a pull has failed, and then fails to create the container."""
_STARTED = frozenset({"starting", "running", "complete"})


def failed_pull(task: ServiceTask, others: Iterable[ServiceTask] = (), node: str = "the node") -> str:
    """Return the likely causes of a failed pull, or an empty string if the task has another error."""
    if not task.error.startswith(_PULL_FAILED):
        return ""
    image = image_of(task.template)
    failure = f"{node} could not pull {image}"
    started = (other for other in others if other.state in _STARTED and other.node != task.node)
    if any(image_of(other.template) == image for other in started):
        return f"{failure}, which another node has. Check its free disk space and its access to the registry"
    return (
        f"{failure}. Check that the image exists, that the service has credentials for it, "
        "and that the node has free disk space and access to the registry"
    )
