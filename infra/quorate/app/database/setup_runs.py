"""Run the setup script outside a rollout: to prepare a switch, to restore a login, or to test one."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from quorate.app.database.login import Relay, Specs, relays
from quorate.app.database.setup_plan import (
    ALLOW_CHANGE,
    SET_PASSWORD,
    SetupPlanner,
    as_next_run,
    candidate_lines,
    has_login,
)
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.logs.task_logs import last_lines
from quorate.client.waiting import eager_polls
from quorate.contract.labels import LABEL_JOB_NAME
from quorate.deploy.progress_events import Detail
from quorate.deploy.read.secret_sources import mask_secrets
from quorate.deploy.revisions.store import Revision
from quorate.deploy.stack_specs import StackSpecs, container_of
from quorate.deploy.write.migration_runs import withdraw_stalled
from quorate.deploy.write.single_runs import STALE_NETWORK
from quorate.deploy.write.stack_writes import with_ids, write_objects
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.job_runs import run_spec
from quorate.swarm.state.migrations import LABEL_MIGRATION, LABEL_WITHDRAWN
from quorate.swarm.state.one_off import ONE_OFF_PREFIX
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState

_ALL_REJECTED = 28
_FIRST_CANDIDATE = 32
_MOST_CANDIDATES = 90
"""The script reports the accepted candidate in its exit code. Codes from 125 on have other meanings."""
_CHECK_SECONDS = 60.0
_START_ATTEMPTS = 3
_LOG_LINES = 20
ONE_PASSWORD = "Use one password in POSTGRES_PASSWORD and in every service"  # noqa: S105 - a remedy


@dataclass(frozen=True)
class Lockout:
    """The services that cannot log in, and whether a rerun of the setup would set their password."""

    services: Sequence[str] = ()
    needs_rerun: bool = False


@dataclass
class SetupRuns:
    """The runs of one command, which holds the stack's lock. `mask` hides values in their output."""

    planner: SetupPlanner
    leader: LeaderCalls
    say: Callable[[str, str], None]
    mask: Callable[[str], str]
    timeout: float

    def restore_logins(
        self, target: Revision, state: StackState, changed: Collection[str], *, allow_change: bool = False
    ) -> set[str]:
        """Give a revision's databases their logins. `changed` names the relays with another password.

        Return the setups that ran.
        """
        ran = set()
        for relay in logins_to_restore(target, state, changed):
            name = relay.setup["Name"]
            self.run(name, self._restoring(relay, state.specs, allow_change=allow_change))
            self.report_warnings(relay)
            for other in relay.setups_in(state.specs).keys() - target.specs.keys():
                self.leader.ask(partial(StackEngine.remove_service, service_id=other))
            ran.add(name)
        return ran

    def run(self, name: str, specs: StackSpecs) -> None:
        """Write a setup service, and wait for it. Raises Failed unless it completes."""
        self.say(name, Detail("preparing the database and its login"))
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
        raise Failed(f"{name} did not complete: {reason}. See {suggest('logs', name)}")

    def copy_login(self, relay: Relay, running: Specs) -> None:
        """Give a prepared database a further user, and leave its setup service as it is."""
        task = self._run_once(self._restoring(relay, running, allow_change=False))
        if task is None or task.state != "complete":
            self.say(relay.name, "warning: the serving tasks may be unable to log in until they are replaced")

    def accepted(self, relay: Relay, candidates: set[str]) -> set[str] | None:
        """Ask the server which of these and POSTGRES_PASSWORD works. If unknown, warn and return None."""
        if is_held(relay.specs[relay.name]):  # It leads to a database that the stack has left.
            self.say(relay.name, "warning: the login of its clients was not checked: it is held")
            return None
        lines = candidate_lines(relay, candidates)
        tried = lines[:_MOST_CANDIDATES]
        variables = {"QUORATE_CHECK_LOGIN": "true"}
        try:
            task = self._run_once(self.planner.run_of(relay, variables, tried, as_master=False))
        except QuorateError as error:
            self.say(relay.name, f"warning: the login of its clients was not checked: {error}")
            return None
        if task and task.state == "complete":
            return {relay.password}
        results = {code: {password} for code, password in enumerate(tried, _FIRST_CANDIDATE)}
        if tried == lines:
            results[_ALL_REJECTED] = set()
        for code, result in results.items():
            if task and f"non-zero exit ({code})" in task.error:
                return result
        self.say(relay.name, "warning: the login of its clients was not checked: no connection was made")
        return None

    def keeps_password(self, relay: Relay, running: Specs) -> bool:
        """Return whether the server confirms that a rollback takes no working password from the clients."""
        serving = relay.predecessor(running)
        if serving is None or relay.declares_other_password(running):
            return False
        dropped = serving.logins - relay.logins
        accepted = self.accepted(serving, dropped)
        return accepted is not None and not accepted & dropped

    def locked_out(self, relay: Relay, good: Specs) -> Lockout:
        """Name the proven lockouts, and warn of other rejected logins. `good` is the last good release."""
        if not relay.logins:
            return Lockout()
        earlier = relay.predecessor(good) or relay
        accepted = self.accepted(relay, relay.candidates | earlier.candidates)
        if accepted is None:
            return Lockout()
        if accepted - {relay.password} and relay.password:
            self.say(relay.name, "warning: its password is not POSTGRES_PASSWORD. Give both the same value")
        real = {*accepted, relay.password, earlier.password}
        names = []
        for name, client in relay.active_clients.items():
            if not client.logins or client.logins & accepted:
                continue
            former = earlier.clients.get(name) if name in good else None
            if not any(map(client.has, accepted)) and client.depends_on_logins(former, real):
                names.append(name)
            else:
                self.say(
                    name, f"warning: {relay.name} rejects a password in its settings. Check if it is used"
                )
        clients = relay.active_clients
        is_in_use = any(client.candidates & accepted for client in clients.values())
        have_declared = all(relay.password in clients[name].logins for name in names)
        return Lockout(names, needs_rerun=have_declared and not is_in_use)

    def report_warnings(self, relay: Relay) -> None:
        """Show what a completed run has found out about the password and the time zone."""
        tasks = self.leader.ask(partial(_current_tasks, name=relay.setup["Name"]))
        for line in self._output(tasks):
            if line.startswith(("warning: TZ", "warning: POSTGRES_PASSWORD")):
                self.say(relay.name, line)

    def _restoring(self, relay: Relay, running: Specs, *, allow_change: bool) -> StackSpecs:
        variables = {
            SET_PASSWORD: "restore",
            ALLOW_CHANGE: "true" if allow_change else "",
            "QUORATE_RECLAIM": "true",
        }
        return self.planner.login_run(relay, running, variables, earlier=running)

    def _run_once(self, specs: StackSpecs) -> ServiceTask | None:
        (spec,) = specs.services.values()
        setup = SwarmService(id="", version=0, spec=spec)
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


def logins_to_restore(target: Revision, state: StackState, changed: Collection[str]) -> list[Relay]:
    return [
        relay
        for relay in relays(target.specs)
        if relay.setup["Name"] not in state.specs or not has_login(relay, state) or relay.name in changed
    ]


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
