"""Read and follow the output of all tasks of a service, from their nodes and from CloudWatch Logs."""

from __future__ import annotations

import heapq
import math
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field
from itertools import islice

from quorate.client.access.engine_api import EngineApi, NotFound, Silent
from quorate.client.access.find_tasks import (
    ServiceNotFound,
    ServiceTasks,
    find_service,
    service_requests,
    task_name,
)
from quorate.client.access.leader_engine import leader_engine
from quorate.client.logs.cloudwatch import MILLISECOND_NS, shipped_lines
from quorate.client.logs.line_store import LineStore
from quorate.client.logs.lines import NANOSECONDS, IncompleteStream, LogLine, SeenLines
from quorate.client.logs.task_logs import OutputPoller, first_request, has_started, store_lines, store_tasks
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.errors import Unknown
from quorate.plurals import counted
from quorate.swarm.state.services import Raw, ServiceTask, unix_time

_SERVICE_SILENCE_SECONDS = 4.0
"""Giving up early loses nothing, because the tasks are then read again, on separate connections."""
_SEARCH_SECONDS = 20.0
_POLL_SECONDS = 2.0
_FOLLOW_SECONDS = 1.0
_SILENT_TASK_SECONDS = 30.0
"""How long a task that could not be read is left out, so that it does not delay the others."""
_FOLLOW_CONNECTIONS = 2
"""The followers of many services share the SSH sessions of one login."""
_SERVICE_NAME = re.compile(r"[a-zA-Z0-9][\w-]{0,62}", re.ASCII)
_READABLE_DRIVERS = frozenset({"json-file", "local", "journald"})


@dataclass(frozen=True)
class LineSource:
    """A task's display name, and its node's hostname if Swarm still knows it."""

    name: str
    node: str = ""


@dataclass(frozen=True)
class SharedReads:
    """A connection to the leader that several readers use in turn, and what it has read for one of them."""

    docker_host: str
    api: EngineApi
    info: Raw
    found: ServiceTasks


def request_logs(readers: Sequence[ServiceLogs], since: float | None, tail: int | None) -> None:
    """Send the requests of all readers that share a connection, so that all take one round trip."""
    if shares := [reader.shared for reader in readers if reader.shared]:
        since_ns, _ = _period(shares[0].info, since)
        paths = (path for share in shares for path in _task_paths(share.found))
        shares[0].api.send_ahead(*(first_request(path, tail, since_ns) for path in paths))


def _period(info: Raw, since: float | None) -> tuple[int, int]:
    """Return the start and the end in nanoseconds, by the cluster's clock, which wrote the timestamps."""
    now_ns = int(unix_time(info["SystemTime"]) * NANOSECONDS)
    if not since:
        return 0, now_ns
    return now_ns - int(since * NANOSECONDS), now_ns


def _is_within(shipped: LogLine, period: tuple[int, int]) -> bool:
    oldest_ns, newest_ns = period
    # CloudWatch's timestamps are whole milliseconds.
    start_ns = oldest_ns - oldest_ns % MILLISECOND_NS
    return start_ns <= shipped.at_ns <= newest_ns


def _task_paths(found: ServiceTasks) -> list[str]:
    """Return the API path of each task that can be read.

    A service's own stream waits for lost nodes, and often stalls if it has several tasks (moby#38640).
    """
    return [f"/tasks/{task.id}" for task in found.tasks if found.on_ready_node(task) and has_started(task)]


@dataclass
class ServiceLogs:
    """Reads one service's output through the leader. Use it with `contextlib.closing`.

    `warn` receives each reason why lines may be missing. Methods raise like `leader_engine`.
    """

    table: RequestTable
    service: str
    warn: Callable[[str], None]
    _connection: ExitStack = field(default_factory=ExitStack)
    _sources: dict[str, LineSource] = field(default_factory=dict)
    _seen: SeenLines = field(default_factory=SeenLines)
    _started_ns: int = 0
    _docker_host: str = ""
    _api: EngineApi = field(init=False)
    _found: ServiceTasks | None = None
    _is_closed: bool = field(default=False, init=False)
    shared: SharedReads | None = field(default=None, kw_only=True)
    """With this, reading needs no login, and following uses the same one until it fails."""
    take_marks: Callable[[ServiceTasks, str, int], list[LogLine]] | None = field(default=None, kw_only=True)
    """Takes the tasks, the leader's engine and the earliest time, and returns the new marks."""
    _since_ns: int = field(default=0, init=False)

    def close(self) -> None:
        self._is_closed = True  # This ends `follow` in another thread.
        self._connection.close()

    def read(self, since: float | None, tail: int | None) -> list[LogLine]:
        """Return the last `tail` lines of the last `since` seconds, oldest first. Raises ServiceNotFound."""
        with closing(LineStore()) as store:
            self.read_into(store, since, tail)
            return list(store.last(tail))

    def read_into(self, store: LineStore, since: float | None, tail: int | None) -> None:
        """Like `read`, but in constant memory. The result is `store.last(tail)`."""
        if self.shared:
            self._docker_host = self.shared.docker_host
            self._api = self.shared.api
            info = self.shared.info
        else:
            self._connect()
            self._api.send_ahead(("/info", {}), *service_requests(self.service))
            info = self._api.get("/info")
        since_ns, self._started_ns = _period(info, since)
        self._since_ns = since_ns
        is_shipped = info["LoggingDriver"] == "awslogs"
        patience = _SEARCH_SECONDS if since is None and tail is not None else math.inf
        try:
            found = self._remember(self.shared.found) if self.shared else self._find()
        except ServiceNotFound:
            if not is_shipped or not _SERVICE_NAME.fullmatch(self.service):
                raise
            self._add_shipped(store, since_ns, tail, patience)
            if not store.count():
                raise
            self.warn(f"service {self.service} no longer exists. These lines are from CloudWatch Logs")
            return
        self._warn_of_log_driver(found, info["LoggingDriver"])
        unread = self._read_nodes(found, store, since_ns, tail)
        self._seen.remember(store.newest())
        if is_shipped:
            self._add_shipped(store, since_ns, tail, patience)
        # CloudWatch has the output of a task that has exited, but may lack the end of a running one's.
        self._warn_of_unread(found, [task for task in unread if task.alive or not is_shipped])

    def marks(self, since_ns: int) -> list[LogLine]:
        """Return the starts and ends of tasks in the period of `read`, from `since_ns` on."""
        return self._new_marks(max(since_ns, self._since_ns))

    def follow(self) -> Iterator[LogLine]:
        """Yield the lines written since `read`, including those of new tasks, across leader changes."""
        if self.shared:
            self._api = self._connection.enter_context(closing(EngineApi(self._docker_host)))
        for _ in polls(_POLL_SECONDS):
            if self._found is None:
                return
            with suppress(Unknown):
                yield from self._poll()
            if self._is_closed:
                return
            self.warn("the log stream was interrupted; reconnecting")
            self._connect()
            with suppress(Unknown):
                self._find()

    def source(self, task_id: str) -> LineSource:
        """Return the name and node of the task that wrote a line."""
        if task_id not in self._sources:
            self._sources[task_id] = LineSource(task_name(self.service, slot=0, task_id=task_id))
            with suppress(Unknown):
                task = self._api.get(f"/tasks/{task_id}")
                node = self._api.get(f"/nodes/{task['NodeID']}")
                name = task_name(self.service, task.get("Slot", 0), task_id)
                self._sources[task_id] = LineSource(name, node["Description"].get("Hostname", ""))
        return self._sources[task_id]

    def _poll(self) -> Iterator[LogLine]:
        """Read each task, as `read` does. That also includes the runs of a job, which are new services."""
        poller = OutputPoller(self._seen, self._started_ns)
        retry_at: dict[str, float] = {}
        for elapsed in polls(_FOLLOW_SECONDS):
            if self._is_closed:
                return
            found = self._find()
            reachable = filter(found.on_ready_node, found.tasks)
            tasks = (task for task in reachable if elapsed >= retry_at.get(task.id, 0))
            logs = poller.read(self._api, tasks, _FOLLOW_CONNECTIONS)
            yield from heapq.merge(logs.lines, self._new_marks(0), key=lambda line: line.at_ns)
            unread = [task for task in logs.unread if task.stays]
            self._warn_of_unread(found, [task for task in unread if task.id not in retry_at])
            for task in logs.unread:
                retry_at[task.id] = elapsed + _SILENT_TASK_SECONDS

    def _new_marks(self, since_ns: int) -> list[LogLine]:
        if self.take_marks is None or self._found is None:
            return []
        return self.take_marks(self._found, self._docker_host, since_ns)

    def _connect(self) -> None:
        self._connection.close()
        self._docker_host = self._connection.enter_context(leader_engine(self.table)).docker_host
        self._api = self._connection.enter_context(closing(EngineApi(self._docker_host)))

    def _find(self) -> ServiceTasks:
        return self._remember(find_service(self._api, self.service))

    def _remember(self, found: ServiceTasks) -> ServiceTasks:
        self._found = found
        self.service = found.service.name
        for task in found.tasks:
            if task.node:
                hostname = found.nodes[task.node].name if task.node in found.nodes else ""
                self._sources[task.id] = LineSource(found.name(task), hostname)
        return found

    def _read_nodes(
        self, found: ServiceTasks, store: LineStore, since_ns: int, tail: int | None
    ) -> list[ServiceTask]:
        """Store the lines that the nodes have, and return the tasks that could not be read."""
        lost = [task for task in found.tasks if task.node and not found.on_ready_node(task)]
        paths = _task_paths(found)
        unread = list[ServiceTask]()
        self._api.send_ahead(*(first_request(path, tail, since_ns) for path in paths))
        try:
            for path in paths:
                store_lines(self._api, store, path, tail, since_ns, silence=_SERVICE_SILENCE_SECONDS)
        except (Silent, IncompleteStream, NotFound):
            self._api.discard_sent()
            store.clear()
            reachable = filter(found.on_ready_node, found.tasks)
            unread = store_tasks(self._api, store, reachable, tail=tail, since_ns=lambda _: since_ns)
        for task in filter(has_started, lost):
            ran_in_period = task.alive or task.changed * NANOSECONDS >= since_ns
            if ran_in_period:
                unread.append(task)
        return unread

    def _add_shipped(self, store: LineStore, since_ns: int, tail: int | None, patience: float) -> None:
        """Add the lines that only CloudWatch has: those outside the period that a task's node returned."""
        if tail == 0:
            return
        if tail is not None and store.count() >= tail:
            since_ns = next(store.last(tail)).at_ns
        if since_ns > self._started_ns:
            return
        periods = store.periods()
        with_runs = self._found is None or self._found.service.is_job

        def missing() -> Iterator[LogLine]:
            for line, name in shipped_lines(
                self.table, self.service, since_ns, self._started_ns, patience, with_runs=with_runs
            ):
                if line.task not in periods or not _is_within(line, periods[line.task]):
                    self._sources.setdefault(line.task, LineSource(name))
                    yield line

        try:
            store.add(islice(missing(), tail), newest_first=True)
        except Unknown as error:
            self.warn(f"lines of earlier tasks may be missing: {error}")

    def _warn_of_log_driver(self, found: ServiceTasks, default: str) -> None:
        """Swarm returns no lines, and no error, for a task whose driver cannot be read."""
        driver = found.service.template.get("LogDriver") or {}
        name = driver.get("Name") or default
        options = driver.get("Options") or {}
        is_cache_disabled = options.get("cache-disabled", "").lower() in {"1", "t", "true"}
        if name == "none":
            self.warn(f"{self.service} keeps no logs, because its logging driver is none. Remove `logging`")
        elif name not in _READABLE_DRIVERS and is_cache_disabled:
            self.warn(
                f"{self.service} keeps no logs on its nodes, because its logging driver {name:.80} has the "
                "option cache-disabled. Remove that option"
            )

    def _warn_of_unread(self, found: ServiceTasks, unread: list[ServiceTask]) -> None:
        by_place: dict[str, list[ServiceTask]] = {}
        for task in unread:
            node = found.nodes.get(task.node)
            state = "did not respond" if found.on_ready_node(task) else "is down"
            # The tasks of all removed nodes are grouped under the empty string.
            place = f"{node.name}, which {state}" if node else ""
            by_place.setdefault(place, []).append(task)
        for place, tasks in sorted(by_place.items()):
            removed = counted(len({task.node for task in tasks}), "removed node")
            subject = counted(len(tasks), "task") if len(tasks) > 1 else found.name(tasks[0])
            self.warn(f"cannot read the output of {subject} on {place or removed}")
