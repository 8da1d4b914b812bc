"""Start a deployment's migrations, and make sure that none starts after the deployment has given it up."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from quorate.client.access.leader_calls import Ask
from quorate.client.logs.lines import LogLine
from quorate.client.logs.task_logs import last_lines
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.follow.convergence import ServiceProgress
from quorate.deploy.plan.migration_volumes import VolumeCopy, volume_change, volume_record, with_volume_record
from quorate.deploy.read.secret_sources import mask_secrets
from quorate.deploy.stack_specs import with_force_update
from quorate.deploy.write.single_runs import STALE_NETWORK, StartRetries
from quorate.errors import QuorateError
from quorate.plurals import counted
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.migrations import is_stalled, is_under_way, is_withdrawn, withdrawn_spec
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState

WITHDRAWN = "it was withdrawn, so only another deployment starts it"
_LOG_LINES = 20
_SERVER_LOG_LINES = 100
"""A server's supervisor, such as Gunicorn, often prints a long traceback of its own after the cause."""
_LOG_WINDOW = 1000
_ERROR_START = re.compile(
    r"(?!\s).{0,200}?(error|exception|fatal|panic|traceback)\b(?![./]\w)", re.IGNORECASE
)
"""An unindented line that names an error, and not only a file such as error.rb."""


def withdraw_stalled(engine: StackEngine, stack: str, names: Collection[str]) -> list[str]:
    """Withdraw those of these migrations that Swarm could start later, and return their names."""
    state = engine.stack(stack) if names else StackState()
    stalled = [
        service for service in state.services if service.name in names and is_stalled(service, state.tasks)
    ]
    for service in stalled:
        engine.write_service(service, withdrawn_spec(service), login="")
    return [service.name for service in stalled]


@dataclass
class MigrationRuns:
    """The migrations of one deployment. `volumes` returns a migration's volumes in a state of the stack."""

    ask: Ask
    say: Callable[[str, str], None]
    stack: str
    prepared: Prepared
    volumes: Callable[[str, StackState], dict[str, VolumeCopy]] = lambda _name, _state: {}
    docker_host: Callable[[], str] = lambda: ""
    mask: Callable[[str], str] = str
    _failed: dict[str, ServiceProgress] = field(default_factory=dict)
    _logs: dict[str, list[str] | None] = field(default_factory=dict)
    _retries: Counter[str] = field(default_factory=Counter)
    _retry_at: dict[str, float] = field(default_factory=dict)
    _started: set[str] = field(default_factory=set)

    def spec_to_run(self, name: str, spec: Raw, state: StackState) -> Raw | None:
        """Return the spec that starts a migration whose dependencies are ready, or None to skip it."""
        volumes = self.volumes(name, state)
        live = state.service(name)
        if not self.is_run(name):
            # The preview cannot know where Swarm places a database that the deployment replaces.
            record = volume_record(live) if live else None
            if record is None:
                return None
            reason = volume_change(name, record, volumes, state)
            if not reason:
                return None
            self.say(name, f"running it again, because {reason}")
        is_retry = self._retries[name] > 0
        if live and (is_retry or not live.is_job):
            # Swarm replaces only a task whose template differs, and the old one must not count as the result.
            spec = with_force_update(spec, live.template.get("ForceUpdate", 0) + 1)
        self._started.add(name)
        return with_volume_record(spec, volumes)

    def is_run(self, name: str) -> bool:
        """Return whether this deployment runs the migration, as planned or for a reason found later."""
        return self.prepared.preview.migrations[name] == "run" or name in self._started

    def review(
        self, progress: ServiceProgress, state: StackState, restart: Callable[[], None]
    ) -> ServiceProgress:
        """Return a migration's progress. A failure is final: the migration can then no longer start."""
        name = progress.service
        live = state.service(progress.service)
        if name in self._failed:
            return self._failed[name]
        if live and is_withdrawn(live):
            progress = replace(progress, state="failed", reason=WITHDRAWN)
        if progress.state != "failed":
            return progress
        if live and is_under_way(live, state.tasks):
            return replace(progress, state="converging", reason="")
        if self._retries_start(progress, restart):
            return replace(progress, state="converging", reason="trying again")
        if docker_host := self.docker_host():
            self.read_log(docker_host, progress, state)  # A withdrawal can delete it.
        self.ask(partial(withdraw_stalled, stack=self.stack, names=[name]))
        # New credentials may have started it just before the withdrawal.
        now = self.ask(partial(StackEngine.stack, name=self.stack))
        live = now.service(name)
        if live and not is_withdrawn(live) and is_under_way(live, now.tasks):
            self._logs.pop(name, None)
            return replace(progress, state="converging", reason="")
        self._failed[name] = progress
        return progress

    def read_log(self, docker_host: str, progress: ServiceProgress, state: StackState) -> list[str] | None:
        """Return the last output of a failed task, or else of the service's running ones."""
        name = progress.service
        if name not in self._logs:
            self._logs[name] = None  # If the read fails, it is not repeated.
            live = state.service(name)
            tasks = state.tasks_of(live) if live else []
            failed = [task for task in tasks if progress.task and task.id == progress.task.id]
            running = [task for task in tasks if task.alive]
            try:
                log = last_lines(docker_host, failed or running, _LOG_WINDOW)
            except QuorateError as error:
                self.say(name, f"cannot read its log: {error}")
                return None
            if log.unread and not log.lines:
                self.say(name, "cannot read its log from its node")
            else:
                limit = _LOG_LINES if name in self.prepared.preview.migrations else _SERVER_LOG_LINES
                lines = map(self.mask, _excerpt(log.lines, limit))
                self._logs[name] = mask_secrets(lines, self.prepared.specs)
        return self._logs[name]

    def _retries_start(self, progress: ServiceProgress, restart: Callable[[], None]) -> bool:
        """Start a migration again if a stale network stopped it. Swarm does that only for other services."""
        if not progress.task or not STALE_NETWORK.search(progress.task.error):
            return False
        if progress.service not in self._started or progress.wanted != 1:
            return False
        return StartRetries(self._retries, self._retry_at).retry(progress.service, restart)


def _excerpt(lines: Sequence[LogLine], limit: int) -> list[str]:
    """Return the last lines of each stream, and the start of an error that precedes them.

    Node.js and Ruby print the message before its stack. Buffered standard output can follow either.
    """
    kept: dict[int, str] = {}
    for stream in {line.stream for line in lines}:
        own = [(index, line.text) for index, line in enumerate(lines) if line.stream == stream]
        earlier = own[:-limit]
        starts = (position for position, (_, text) in enumerate(earlier) if _ERROR_START.match(text))
        start = max(starts, default=0)
        kept.update(earlier[start : start + _LOG_LINES])
        if omitted := earlier[start + _LOG_LINES :]:
            kept[omitted[0][0]] = f"[{counted(len(omitted), 'line')} omitted]"
        kept.update(own[-limit:])
    return [kept[index] for index in sorted(kept)]
