"""Run the setup script outside a rollout: to prepare a switch, to restore a login, or to test one."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from quorate.contract.labels import LABEL_JOB_NAME
from quorate.errors import Failed, QuorateError
from quorate.operations.app.database.login import Relay, relays, variables_of
from quorate.operations.app.database.setup_plan import (
    ALLOW_CHANGE,
    MANUAL_PASSWORD,
    SET_PASSWORD,
    SetupPlanner,
    as_next_run,
    has_login,
    uses_later_password,
)
from quorate.operations.cluster.logs.task_logs import last_lines
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.read.secret_sources import mask_secrets
from quorate.operations.deploy.revisions import Revision
from quorate.operations.deploy.stack_specs import StackSpecs, container_of
from quorate.operations.deploy.write.migration_runs import withdraw_stalled
from quorate.operations.deploy.write.single_runs import STALE_NETWORK
from quorate.operations.deploy.write.stack_writes import with_ids, write_objects
from quorate.operations.waiting import eager_polls
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.job_runs import run_spec
from quorate.swarm.state.migrations import LABEL_MIGRATION, LABEL_WITHDRAWN
from quorate.swarm.state.one_off import ONE_OFF_PREFIX
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState

_REFUSED = "non-zero exit (28)"
"""How the script reports that the server has rejected a password."""
_CHECK_SECONDS = 60.0
_START_ATTEMPTS = 3
_LOG_LINES = 20


@dataclass
class SetupRuns:
    """The runs of one command, which holds the stack's lock. `mask` hides values in their output."""

    planner: SetupPlanner
    leader: LeaderCalls
    say: Callable[[str, str], None]
    mask: Callable[[str], str]
    timeout: float

    def restore_logins(self, target: Revision, state: StackState, *, allow_change: bool = False) -> set[str]:
        """Give each of a revision's databases the login of its services. Return the setups that ran."""
        ran = set()
        for relay in relays(target.specs):
            name = relay.setup["Name"]
            if name in state.specs and has_login(relay, state) and not relay.changes_password(state.specs):
                continue
            sets_password = not uses_later_password(relay, state.specs)
            variables = {
                SET_PASSWORD: str(sets_password).lower(),
                MANUAL_PASSWORD: relay.manual_password,
                ALLOW_CHANGE: "true" if allow_change else "",
                "QUORATE_RECLAIM": "true",
            }
            self.run(name, self.planner.run_of(relay, variables))
            declared = variables_of(relay.setup).get("POSTGRES_PASSWORD")
            if sets_password and declared and relay.possible_passwords - {declared}:
                self.say(relay.name, "warning: it now has POSTGRES_PASSWORD, but a client's URL has another")
            for other in relay.setups_in(state.specs).keys() - target.specs.keys():
                self.leader.ask(partial(StackEngine.remove_service, service_id=other))
            ran.add(name)
        return ran

    def run(self, name: str, specs: StackSpecs) -> None:
        """Write a setup service, and wait for it. Raises Failed unless it completes."""
        self.say(name, "preparing the database and its login")
        spec = specs.services[name]
        labels = {LABEL_MIGRATION: "{}", **spec["Labels"]}
        labels.pop(LABEL_WITHDRAWN, None)
        spec = {**spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": 1}}}
        task = self._complete(spec, specs, self.timeout)
        if task and task.state == "complete":
            return
        for line in mask_secrets(self._output([task] if task else []), specs):
            self.say(name, line)
        self.leader.ask(partial(withdraw_stalled, stack=self.planner.stack, names=[name]))
        reason = self.mask(task.error or task.state) if task else f"timed out after {self.timeout:g} s"
        raise Failed(f"{name} did not complete: {reason}. See `quorate logs {name}`")

    def is_refused(self, relay: Relay, password: str) -> bool:
        """Return whether the server rejects a password. An unknown result is a warning."""
        try:
            task = self._log_in(relay, password)
        except QuorateError as error:
            self.say(relay.name, f"warning: the login of its clients was not checked: {error}")
            return False
        if task and _REFUSED in task.error:
            return True
        if task is None or task.state != "complete":
            self.say(relay.name, "warning: the login of its clients was not checked: no connection was made")
        return False

    def report_time_zone(self, relay: Relay) -> None:
        """Show the warnings of a completed run, which has compared TZ with the database's setting."""
        if not variables_of(relay.setup).get("TZ"):
            return
        tasks = self.leader.ask(partial(_current_tasks, name=relay.setup["Name"]))
        for line in self._output(tasks):
            if line.startswith("warning: TZ"):
                self.say(relay.name, line)

    def _log_in(self, relay: Relay, password: str) -> ServiceTask | None:
        variables = {"QUORATE_CHECK_LOGIN": "true", MANUAL_PASSWORD: password}
        specs = self.planner.run_of(relay, variables, as_master=False)
        setup = SwarmService(id="", version=0, spec=specs.services[relay.setup["Name"]])
        run = run_spec(setup, secrets.randbelow(10**8))
        # The steward removes a one-off service that an interrupted command has left.
        run = {**run, "Labels": {**run["Labels"], LABEL_JOB_NAME: ONE_OFF_PREFIX + setup.name}}
        try:
            return self._complete(run, specs, _CHECK_SECONDS)
        finally:
            with suppress(QuorateError):
                self.leader.ask_once(partial(StackEngine.remove_service, service_id=run["Name"]))

    def _complete(self, spec: Raw, specs: StackSpecs, timeout: float) -> ServiceTask | None:
        """Return the task once it has ended, or None after the timeout."""
        ask = self.leader.ask
        name = spec["Name"]
        ids = {kind: ask(partial(write_objects, kind=kind, specs=own)) for kind, own in specs.objects.items()}
        login = specs.logins.get(name) or self.planner.readers.registry.login(container_of(spec)["Image"])
        for _ in range(_START_ATTEMPTS):
            live = ask(partial(StackEngine.service, name=name))
            run = as_next_run(with_ids(spec, ids), live.spec if live else None)
            ask(partial(_start, spec=run, login=login))
            task = self._wait(name, timeout)
            if task is None or not STALE_NETWORK.search(task.error):
                break
        return task

    def _wait(self, name: str, timeout: float) -> ServiceTask | None:
        for _ in eager_polls(1.0, timeout):
            for task in self.leader.ask(partial(_current_tasks, name=name)):
                if task.state in {"complete", "failed", "rejected", "shutdown", "orphaned"}:
                    return task
        return None

    def _output(self, tasks: Sequence[ServiceTask]) -> list[str]:
        try:
            log = last_lines(self.leader.docker_host, tasks, _LOG_LINES)
        except QuorateError as error:
            self.say(self.planner.stack, f"warning: cannot read the setup's log: {error}")
            return []
        return [self.mask(line.text) for line in log.lines]


def _start(engine: StackEngine, spec: Raw, login: str) -> None:
    """A retry after a lost response finds the run already written."""
    live = engine.service(spec["Name"])
    if live is None or _run_number(live.template) != _run_number(spec["TaskTemplate"]):
        engine.write_service(live, spec, login)


def _current_tasks(engine: StackEngine, name: str) -> list[ServiceTask]:
    if (service := engine.service(name)) is None:
        raise Failed(f"{name} was removed while it was running. Run the command again")
    tasks = engine.task_history([service.id])
    return [task for task in tasks if _run_number(task.template) == _run_number(service.template)]


def _run_number(template: Raw) -> int:
    return int(template.get("ForceUpdate", 0))
