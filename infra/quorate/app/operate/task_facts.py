"""Find the revision of a task, and how it ended. `logs` and `ps` show both."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from copy import copy
from typing import TYPE_CHECKING, cast

from quorate.client.access.node_engine import node_engine
from quorate.client.background import SharedSession, for_each
from quorate.client.request_table import RequestTable
from quorate.contract.labels import LABEL_JOB_NAME
from quorate.deploy.revisions.store import Revision
from quorate.deploy.scaled_counts import released_settings
from quorate.errors import QuorateError
from quorate.swarm.state.health_checks import UNHEALTHY
from quorate.swarm.state.services import Raw, ServiceTask, image_of, unix_time

if TYPE_CHECKING:
    from boto3 import Session

ENDED = frozenset({"complete", "failed", "shutdown", "orphaned"})
_SIGKILL_CODE = 137


def revision_of(task: ServiceTask, service: str, revisions: Sequence[Revision]) -> int | None:
    """Return the revision that a task was created from, or None if none has its settings."""
    earlier = [revision for revision in revisions if unix_time(revision.created) <= task.created]
    # A release stores its revision after it has written the services, so its first tasks are older.
    later = revisions[len(earlier) :]
    for revision in (*earlier[-1:], *later, *reversed(earlier)):
        spec = revision.specs.get(service)
        if spec and _was_created_from(task, spec["TaskTemplate"]):
            return revision.number
    return None


def memory_limit(task: ServiceTask) -> int | None:
    limits = (task.template.get("Resources") or {}).get("Limits") or {}
    return limits.get("MemoryBytes") or None


def read_memory_kills(
    table: RequestTable,
    tasks: Iterable[ServiceTask],
    ready_hostnames: Mapping[str, str],
    warn: Callable[[str], None],
) -> set[str]:
    """Return the IDs of the tasks that ran out of memory. Only a task's node knows why it was killed."""
    killed = defaultdict(list)
    for task in tasks:
        was_killed = task.state == "failed" and task.exit_code == _SIGKILL_CODE
        if was_killed and UNHEALTHY not in task.error and task.node in ready_hostnames:
            killed[ready_hostnames[task.node]].append(task.id)
    shared = copy(table)
    shared.session = cast("Session", SharedSession(table.session))

    def inspect(hostname: str) -> list[str]:
        try:
            with node_engine(shared, hostname) as engine:
                states = {key: engine.task_container(key).get("State") or {} for key in killed[hostname]}
        except QuorateError as error:
            warn(f"cannot tell whether tasks on {hostname} ran out of memory: {error}")
            return []
        return [key for key, state in states.items() if state.get("OOMKilled")]

    return {key for found in for_each(inspect, killed) for key in found}


def describe_end(task: ServiceTask, memory_kills: Collection[str]) -> str:
    """Swarm's own error is left out, because it can quote a secret of an earlier release."""
    if task.id in memory_kills:
        limit = memory_limit(task)
        return f"killed: out of memory ({f'limit {limit / 2**20:.0f} MiB' if limit else 'no limit'})"
    code = f" (exit code {task.exit_code})" if task.exit_code else ""
    if UNHEALTHY in task.error:
        return f"stopped by its health check{code}"
    if task.state == "shutdown":
        return f"stopped by Swarm{code}"
    if task.state == "orphaned":
        return "lost with its node"
    if task.exit_code or task.state == "complete":
        return f"exited with code {task.exit_code}"
    return "failed without an exit code"


def _was_created_from(task: ServiceTask, template: Raw) -> bool:
    labels = (task.template.get("ContainerSpec") or {}).get("Labels") or {}
    if LABEL_JOB_NAME in labels:  # A run adapts its job's settings, so they never match.
        return image_of(template) == image_of(task.template)
    return released_settings(template) == released_settings(task.template)
