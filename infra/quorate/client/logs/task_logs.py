"""Read the output of tasks through a manager's engine, in bounded time.

Swarm ends a log stream only when every node with a matching task has responded, and the leader does not
notice that a terminated node's connection is dead (SwarmKit's manager/logbroker). So tasks are read
separately, and a read is abandoned when it stays silent.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, field

from quorate.client.access.engine_api import EngineApi, NotFound, Silent
from quorate.client.logs.line_store import LineStore
from quorate.client.logs.lines import NANOSECONDS, IncompleteStream, LogLine, SeenLines, last, parse_stream
from quorate.swarm.state.services import ServiceTask

SILENCE_SECONDS = 10.0
_CONNECTIONS = 8
_POLLED_LINES = 1000
_NOT_STARTED = frozenset(
    {"new", "allocated", "pending", "assigned", "accepted", "preparing", "ready", "rejected"}
)
_OVERLAP_NS = NANOSECONDS
"""A task's two streams are timestamped separately, so its newest line may not be the last one written."""


@dataclass(frozen=True)
class TaskLogs:
    """Lines in chronological order, and the tasks that could not be read completely."""

    lines: list[LogLine] = field(default_factory=list)
    unread: list[ServiceTask] = field(default_factory=list)


def last_lines(docker_host: str, tasks: Iterable[ServiceTask], count: int) -> TaskLogs:
    """Return the last `count` lines of all `tasks` together. Raises Unknown if the engine fails."""
    with closing(EngineApi(docker_host)) as api:
        logs = read_tasks(api, tasks, tail=count)
    return TaskLogs(last(logs.lines, count), logs.unread)


class OutputPoller:
    """Returns each line of some tasks once. Poll while they run, and once more after they have exited.

    Unlike a followed stream, which never ends, this shows when the output is complete. A poller outlives a
    connection, so it can continue through a new leader.
    """

    def __init__(self, seen: SeenLines | None = None, since_ns: int = 0) -> None:
        self._seen = seen or SeenLines()
        self._since_ns = since_ns
        self._complete: set[str] = set()

    def poll(self, docker_host: str, tasks: Iterable[ServiceTask]) -> TaskLogs:
        """Return the new lines. Raises Unknown if the engine fails; polling again loses nothing."""
        with closing(EngineApi(docker_host)) as api:
            return self.read(api, tasks)

    def read(self, api: EngineApi, tasks: Iterable[ServiceTask], connections: int = _CONNECTIONS) -> TaskLogs:
        """Like `poll`, over connections that stay open."""
        wanted = [task for task in tasks if task.id not in self._complete and has_started(task)]
        # Without a tail, a node reads a task's whole log to find the start time.
        logs = read_tasks(api, wanted, tail=_POLLED_LINES, since_ns=self._resume_ns, connections=connections)
        line_counts = Counter(line.task for line in logs.lines)
        may_be_truncated = any(count >= _POLLED_LINES for count in line_counts.values())
        if may_be_truncated:
            logs = read_tasks(api, wanted, since_ns=self._resume_ns, connections=connections)
        self._complete |= {task.id for task in wanted if not task.alive and task not in logs.unread}
        return TaskLogs(list(self._seen.unseen(logs.lines)), logs.unread)

    def _resume_ns(self, task: ServiceTask) -> int:
        return max(self._since_ns, self._seen.newest_ns(task.id) - _OVERLAP_NS)


def has_started(task: ServiceTask) -> bool:
    """Return whether a task can have written output."""
    return bool(task.node) and task.state not in _NOT_STARTED


def read_tasks(
    api: EngineApi,
    tasks: Iterable[ServiceTask],
    *,
    tail: int | None = None,
    since_ns: Callable[[ServiceTask], int] = lambda _: 0,
    connections: int = _CONNECTIONS,
) -> TaskLogs:
    """Read up to `tail` lines of each task. Raises Unknown if the manager's engine fails."""
    with closing(LineStore()) as store:
        unread = store_tasks(api, store, tasks, tail=tail, since_ns=since_ns, connections=connections)
        return TaskLogs(list(store.last()), unread)


def store_tasks(
    api: EngineApi,
    store: LineStore,
    tasks: Iterable[ServiceTask],
    *,
    tail: int | None,
    since_ns: Callable[[ServiceTask], int],
    connections: int = _CONNECTIONS,
) -> list[ServiceTask]:
    """Like `read_tasks`, but add the lines to `store`, and return the tasks that were not read completely."""
    unread = list[ServiceTask]()
    silent_nodes = set[str]()

    def read(task: ServiceTask) -> None:
        if task.node in silent_nodes:
            unread.append(task)
            return
        try:
            store_lines(api, store, f"/tasks/{task.id}", tail, since_ns(task), silence=SILENCE_SECONDS)
        except Silent:
            silent_nodes.add(task.node)
            unread.append(task)
        except (IncompleteStream, NotFound):
            unread.append(task)

    pool = ThreadPoolExecutor(connections)
    try:
        list(pool.map(read, filter(has_started, tasks)))
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
    return unread


def store_lines(
    api: EngineApi, store: LineStore, path: str, tail: int | None, since_ns: int, *, silence: float
) -> None:
    """Store up to `tail` whole lines of each task of the task or service at `path`.

    The engine's own `tail` counts messages, and a long line has several. The oldest line that it returns is
    therefore known to be whole only if the task has no earlier messages.
    """
    if not tail:
        store.add(stream_lines(api, path, tail, since_ns, silence))
        return
    lines = Counter[str]()
    messages = Counter[str]()
    requested = tail + 1

    def counted(stream: Iterable[LogLine]) -> Iterator[LogLine]:
        for line in stream:
            lines[line.task] += 1
            messages[line.task] += line.messages
            yield line

    while True:
        try:
            store.add(counted(stream_lines(api, path, requested, since_ns, silence)))
        finally:
            for task, count in lines.items():
                if count > tail:
                    store.trim(task, tail)
        if all(lines[task] > tail or messages[task] < requested for task in lines):
            return
        # Long lines have used up the requested messages, so start again with more.
        for task in lines:
            store.trim(task, keep=0)
        lines.clear()
        messages.clear()
        requested *= 4


def stream_lines(
    api: EngineApi, path: str, tail: int | None, since_ns: int, silence: float | None
) -> Iterator[LogLine]:
    """Yield the lines of the task or service at `path`. Without a limit on `silence`, follow it."""
    query = _query(tail, since_ns)
    if silence is None:
        query["follow"] = "1"
    with api.stream(f"{path}/logs", query, silence) as response:
        yield from parse_stream(response)


def first_request(path: str, tail: int | None, since_ns: int) -> tuple[str, dict[str, str]]:
    """Return the path and the query with which `store_lines` starts."""
    # One extra message shows whether the oldest line is whole. None (all lines) and 0 need none.
    requested = tail + 1 if tail else tail
    return f"{path}/logs", _query(requested, since_ns)


def _query(tail: int | None, since_ns: int) -> dict[str, str]:
    query = dict.fromkeys(["stdout", "stderr", "timestamps", "details"], "1")
    query["tail"] = "all" if tail is None else str(tail)
    if since_ns > 0:
        seconds, nanoseconds = divmod(since_ns, NANOSECONDS)
        query["since"] = f"{seconds}.{nanoseconds:09d}"
    return query
