"""Explain a task whose node could not pull its image. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Iterable

from quorate.suggestions import with_target
from quorate.swarm.state.services import ServiceTask, image_of

_PULL_FAILED = "No such image: "
"""Before Engine 29.7, a node only logs why a pull has failed, and then fails to create the container."""
_STARTED = frozenset({"starting", "running", "complete"})


def has_failed_to_pull(task: ServiceTask) -> bool:
    return task.error.startswith(_PULL_FAILED)


def explained_error(task: ServiceTask, others: Iterable[ServiceTask] = (), node: str = "") -> str:
    """Return the task's error or, for a failed pull, its likely causes.

    `others` show whether another node has the image. `node` replaces the default subject, which has the
    node's ID for commands to translate.
    """
    if not has_failed_to_pull(task):
        return with_target(task.error)  # It can come from the node's volume driver.
    image = image_of(task.template) or task.error.removeprefix(_PULL_FAILED)
    failure = f"{node or f'node {task.node}'} could not pull {image}"
    started = (other for other in others if other.state in _STARTED and other.node != task.node)
    if any(image_of(other.template) == image for other in started):
        return f"{failure}, which another node has. Check its free disk space and its access to the registry"
    return (
        f"{failure}. Check that the image exists, that the service has credentials for it, "
        "and that the node has free disk space and access to the registry"
    )
