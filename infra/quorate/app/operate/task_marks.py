"""Mark the start and the end of each task in an application's logs."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from contextlib import closing
from dataclasses import dataclass, field

from quorate.app.operate.task_facts import ENDED, describe_end, read_memory_kills, revision_of
from quorate.client.access.engine_api import RESPONSE_SECONDS
from quorate.client.access.find_tasks import ServiceTasks
from quorate.client.logs.lines import MARK, NANOSECONDS, LogLine
from quorate.client.logs.task_logs import has_started
from quorate.client.request_table import RequestTable
from quorate.deploy.revisions.store import Revision, read_revisions
from quorate.errors import QuorateError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import ServiceTask


def fetch_revisions(docker_host: str, stack: str, warn: Callable[[str], None]) -> list[Revision]:
    """A failure is a warning, so that the output is still shown."""
    try:
        with closing(StackEngine(docker_host, RESPONSE_SECONDS)) as engine:
            return read_revisions(engine, stack)
    except QuorateError as error:
        warn(f"cannot read the revisions: {error}")
        return []


@dataclass
class TaskMarks:
    """The marks of one service. `prefetched` serves only the first call, because releases can follow."""

    table: RequestTable
    stack: str
    warn: Callable[[str], None]
    prefetched: Future[list[Revision]] | None
    _started: set[str] = field(default_factory=set)
    _ended: set[str] = field(default_factory=set)

    def take(self, found: ServiceTasks, docker_host: str, since_ns: int) -> list[LogLine]:
        """Return the marks that are new since the last call, oldest first."""
        started = {task.id: task for task in found.tasks if has_started(task)}
        ended = {key: task for key, task in started.items() if task.state in ENDED}
        since = since_ns / NANOSECONDS
        starts = [task for key, task in started.items() if key not in self._started and task.created >= since]
        ends = [task for key, task in ended.items() if key not in self._ended and task.changed >= since]
        self._started = set(started)
        self._ended = set(ended)
        if self.prefetched:
            revisions = self.prefetched.result()
            self.prefetched = None
        elif starts or ends:
            revisions = fetch_revisions(docker_host, self.stack, self.warn)
        else:
            return []

        def mark(task: ServiceTask, at: float, event: str) -> LogLine:
            number = revision_of(task, found.service.name, revisions)
            subject = f"task of revision {number}" if number else "task"
            return LogLine(int(at * NANOSECONDS), task.id, f"--- {subject} {event}", MARK)

        hostnames = {key: found.nodes[key].name for key in found.ready}
        kills = read_memory_kills(self.table, ends, hostnames, self.warn)
        # Swarm keeps the time of a task's creation, but not that of its container's start.
        marks = [mark(task, task.created, "created") for task in starts]
        marks += [mark(task, task.changed, describe_end(task, kills)) for task in ends]
        return sorted(marks, key=lambda line: line.at_ns)
