"""List the current task of each replica, with its usage and the replica's last exit."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.app.application import Application
from quorate.app.operate.overview import Overview
from quorate.app.operate.task_facts import ENDED, describe_end, memory_limit, read_memory_kills, revision_of
from quorate.app.operate.usage import ServiceUsage
from quorate.client.access.find_tasks import task_name
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.contract.labels import LABEL_ZONE
from quorate.deploy.revisions.store import read_revisions
from quorate.swarm.state.services import ServiceTask


@dataclass(frozen=True)
class TaskExit:
    """The end of a task, at the Unix time `at`."""

    at: float
    revision: int | None
    description: str
    out_of_memory: bool


@dataclass(frozen=True)
class TaskRow:
    """A task. None means unknown, no limit, or no exit."""

    service: str
    name: str
    id: str
    state: str
    revision: int | None
    zone: str | None
    created: float
    cpu_cores: float | None
    memory_bytes: int | None
    memory_limit_bytes: int | None
    last_exit: TaskExit | None


def read_task_rows(
    application: Application,
    table: RequestTable,
    leader: LeaderCalls,
    overview: Overview,
    usage: Mapping[str, ServiceUsage],
    *,
    warn: Callable[[str], None],
) -> list[TaskRow]:
    """`usage` is by task ID."""
    revisions = leader.ask(lambda engine: read_revisions(engine, application.stack))
    listed = [(name, *pair) for name, tasks in overview.tasks.items() for pair in _with_last_exits(tasks)]
    hostnames = {node.id: node.hostname for node in overview.nodes if node.ready}
    zones = {node.id: node.labels.get(LABEL_ZONE) for node in overview.nodes}
    kills = read_memory_kills(table, [ended for _, _, ended in listed if ended], hostnames, warn)

    def row(service: str, task: ServiceTask, ended: ServiceTask | None) -> TaskRow:
        last_exit = None
        if ended:
            revision = revision_of(ended, service, revisions)
            last_exit = TaskExit(ended.changed, revision, describe_end(ended, kills), ended.id in kills)
        short_name = application.short_name(service)
        used = usage.get(task.id, ServiceUsage())
        # Swarm keeps the last state that a lost node has reported.
        is_lost = task.alive and task.node not in hostnames
        return TaskRow(
            service=short_name,
            name=task_name(short_name, task.slot, task.id),
            id=task.id,
            state="node-down" if is_lost else task.state,
            revision=revision_of(task, service, revisions),
            zone=zones.get(task.node),
            created=task.created,
            cpu_cores=used.cpu_cores,
            memory_bytes=used.memory_bytes,
            memory_limit_bytes=memory_limit(task),
            last_exit=last_exit,
        )

    return [row(service, task, ended) for service, task, ended in listed]


def _with_last_exits(tasks: Sequence[ServiceTask]) -> Iterator[tuple[ServiceTask, ServiceTask | None]]:
    """Yield each replica's live tasks, or else its newest, with its task that ended last."""
    replicas = defaultdict(list)
    for task in sorted(tasks, key=lambda task: (task.slot, task.created)):
        replicas[task.slot or task.node].append(task)
    for history in replicas.values():
        *earlier, newest = history
        # A node reports its ended tasks again when it rejoins, but they ended before the newest one began.
        dated = [replace(task, changed=min(task.changed, newest.created)) for task in earlier]
        ended = [task for task in (*dated, newest) if task.state in ENDED]
        last_exit = max(ended, key=lambda task: (task.changed, task.created), default=None)
        live = [task for task in history if task.alive or task.stays]
        for task in live or history[-1:]:
            yield task, last_exit
