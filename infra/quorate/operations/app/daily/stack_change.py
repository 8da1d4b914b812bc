"""Restart, scale or remove a stack's services, with the lock and the checks of a deployment."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial

from quorate.contract.labels import LABEL_PORT
from quorate.errors import Failed
from quorate.operations.app.application import Application
from quorate.operations.app.daily.adjustments import volume_findings
from quorate.operations.app.daily.services import select_services
from quorate.operations.app.deployed.removed_stack import remember_databases
from quorate.operations.app.ownership import remember_owner, require_owner
from quorate.operations.app.routes.publishing import delete_route_record
from quorate.operations.app.stack_file.task_defaults import WATCH_SECONDS
from quorate.operations.app.variables.usage import released_mask
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.deploy._events import ServiceEvent
from quorate.operations.deploy._stack_access import POLLS, StackAccess
from quorate.operations.deploy.check.prepare import Prepared
from quorate.operations.deploy.deploy_stack import StackDeploy
from quorate.operations.deploy.findings import Finding, Level
from quorate.operations.deploy.follow.convergence import (
    STABLE_SECONDS,
    Convergence,
    ServiceProgress,
    progress_text,
    ready_text,
    with_masked_error,
)
from quorate.operations.deploy.follow.stopping import has_stopping_tasks, shrinking_services
from quorate.operations.deploy.follow.task_containers import HealthStops
from quorate.operations.deploy.plan.migrations import known_migrations
from quorate.operations.deploy.plan.preview import DeployPreview
from quorate.operations.deploy.read.cluster import cluster_readers
from quorate.operations.deploy.read.dependencies import Condition, Dependency
from quorate.operations.deploy.release_rules import ReleaseRules
from quorate.operations.deploy.revisions import UNSTORED, Revision, read_revisions
from quorate.operations.deploy.stack_specs import mounts_of
from quorate.operations.deploy.write.rollout import Rollout
from quorate.operations.deploy.write.single_runs import SingleRuns
from quorate.swarm.data.record import DataRecord, data_of
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.first_runs import is_undecided
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.migrations import is_migration, is_under_way, is_withdrawn, withdrawn_spec
from quorate.swarm.state.paused_services import paused_spec
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK, StackState
from quorate.swarm.state.volumes import volume_place, zonal_volumes

Adjustment = Callable[[StackState, Collection[str]], Mapping[str, Raw]]
"""Takes the stack and the names of its migrations, and returns the specs to write."""
_DATA_LOSS = {"anonymous-volume", "volume-deleted", "volumes-unchecked"}


class StackChange(StackDeploy):
    """A change that is not a release, and so leaves the revisions and the deployment log as they are."""

    @classmethod
    def of(
        cls,
        access: StackAccess,
        table: RequestTable,
        delete_volumes: Sequence[str] = (),
        *,
        prune: bool = False,
    ) -> StackChange:
        """A change has no source, because each method plans from the running specs."""
        return cls(
            access.leader,
            access.stack,
            UNSTORED,
            prune,
            access.deadline,
            access.say,
            readers=cluster_readers(table),
            delete_volumes=delete_volumes,
        )

    def adjust(
        self,
        adjustment: Adjustment,
        approve: Callable[[DeployPreview], None],
        *,
        check: bool,
        find_fault: Callable[[Mapping[str, Raw]], str] = lambda _specs: "",
    ) -> None:
        """Write the specs unless `approve` raises, and wait until none is converging.

        `find_fault` then gets the stack's specs, and may return a reason to fail.
        """
        if check:
            approve(self._plan(adjustment, self._look()).preview)
            return
        with self.locked():
            before = self.wait_until_idle()
            prepared = self._plan(adjustment, before)
            approve(prepared.preview)
            # A new task may exit if its database is restarting.
            stateful = {
                name: Dependency(Condition.HEALTHY)
                for name in prepared.replaced
                if zonal_volumes(before.specs[name]["TaskTemplate"])
            }
            rollout = Rollout(
                self._ask,
                self.say,
                stack=self.stack,
                prepared=prepared,
                dependencies={name: stateful for name in prepared.order if name not in stateful},
                before=before,
                rollback=True,  # It skips unchanged services.
                explain=HealthStops(self._request).review,
                mask=released_mask(before.specs),
            )
            self.outcome.written = True
            rollout.start()
            for _ in POLLS.rounds(self.deadline):
                if not rollout.waiting or not rollout.advance():
                    break
            for _ in POLLS.rounds(self.deadline):
                if not rollout.poll():
                    break
            self.outcome.services = rollout.services
            self.outcome.not_updated = rollout.waiting
            fault = find_fault({**before.specs, **prepared.specs.services})
        if all(progress.state == "converged" for progress in rollout.services):
            self._await_surplus_tasks({change.service for change in prepared.preview.changes})
        if fault:
            raise Failed(f"the change was submitted, but {fault}")

    def _await_surplus_tasks(self, names: set[str]) -> None:
        """A task can write until it exits, and the next command may take a dump or mount its volume."""
        reported: set[str] = set()
        for _ in POLLS.rounds(self.deadline):
            names = names & self._ask(partial(shrinking_services, stack=self.stack))
            if not names:
                return
            for name in sorted(names - reported):
                self.say(name, "waiting for the removed tasks to exit")
            reported |= names
        raise Failed(
            f"tasks of {', '.join(sorted(names))} are still stopping after {self.deadline.seconds:g} s. "
            "Run the command again to wait for them"
        )

    def stop_migrations(self, application: Application, names: Sequence[str], *, check: bool) -> bool:
        """Stop these services if all are unfinished migrations, and return whether they are.

        This takes no lock, because the release that waits for them may hold it.
        """

        def find(engine: StackEngine) -> tuple[StackState, list[SwarmService]]:
            state = engine.stack(self.stack)
            return state, select_services(application, state.services, names)

        def withdraw(engine: StackEngine) -> bool:
            state, services = find(engine)
            if not all(_is_unfinished_migration(service, state) for service in services):
                return False
            if check:
                return True
            for service in services:
                self.outcome.written = True
                engine.write_service(service, withdrawn_spec(service), login="")
            return True

        if not self._ask(withdraw):
            return False
        if check:
            return True
        for _ in POLLS.rounds(self.deadline):
            state, services = self._ask(find)
            if not any(task.alive for service in services for task in state.tasks_of(service)):
                return True
        raise Failed(f"{', '.join(names)} did not stop in {self.deadline.seconds:g} s. See `quorate ps`")

    def check_stop(self, services: Sequence[SwarmService]) -> list[Finding]:
        """Return the findings about the data of services that are to be stopped and started again."""
        live = {service.name: service.spec for service in services if not service.is_job}
        if not live:
            return []
        specs = {name: paused_spec(spec) for name, spec in live.items()}
        prepared = self._plan(adjustment=lambda _state, _migrations: specs, before=self._look())
        codes = {*_DATA_LOSS, "volume-bypassed"}
        findings = [finding for finding in prepared.preview.findings if finding.code in codes]
        return findings + [finding for finding in volume_findings(live) if finding.code == "not-pinned"]

    def follow_start(self, names: Sequence[str], before: StackState) -> list[ServiceProgress]:
        """Wait until none of these services, which were stopped `before`, is converging."""
        # An autoscaled pool may have shrunk while they were stopped.
        convergence = Convergence(names, before, self._look(), awaiting_nodes=names)
        first_runs = {service.name: 0.0 for service in before.services if is_undecided(service)}
        for name in names:
            convergence.watch(name, WATCH_SECONDS if name in first_runs else STABLE_SECONDS)
        explain = HealthStops(self._request).review
        may_repeat = {name for name, spec in before.specs.items() if _may_repeat(spec)} - first_runs.keys()
        single_runs = SingleRuns(
            self._ask, ReleaseRules(first_runs=first_runs, may_repeat=may_repeat), explain
        )
        mask = released_mask(before.specs)
        shown: dict[str, str] = {}

        def review(progress: ServiceProgress, state: StackState) -> ServiceProgress:
            name = progress.service
            progress = explain(progress)
            live = state.service(name)
            if live:
                progress = single_runs.review(
                    progress, live, state, restarted=lambda: convergence.add([name], self._look())
                )
            progress = with_masked_error(progress, mask)
            if progress.wanted and shown.get(name) != progress_text(progress):
                shown[name] = progress_text(progress)
                summary = ready_text(progress)
                if progress.task and progress.state == "converging":
                    summary += f"; {progress.task.error}"
                self.say(name, ServiceEvent(shown[name], progress, summary=summary))
            return progress

        for _ in POLLS.rounds(self.deadline):
            state = self._look()
            services = [review(progress, state) for progress in convergence.look(state, time.monotonic())]
            if all(progress.state != "converging" for progress in services):
                break
        if all(progress.state == "converged" for progress in services):
            single_runs.conclude(self.stack)
        return services

    def check_removal(self, application: Application) -> tuple[StackState, Sequence[Finding]]:
        """Return the stack, and the findings about data that would be deleted with it. Requires `prune`."""
        state = self._look()
        require_owner(application, state.specs.values())
        without_services = self._plan(adjustment=lambda _state, _migrations: {}, before=state)
        return state, without_services.preview.findings

    def remove(
        self,
        application: Application,
        accepted: Collection[Finding],
        unroute: Callable[[], object],
        record_data: Callable[[Mapping[str, Raw]], None] | None = None,
    ) -> None:
        """Remove everything but volumes. Raises Failed if more would be lost than the user has `accepted`."""
        with self.locked():
            self.wait_until_idle()
            state, findings = self.check_removal(application)
            for finding in findings:
                if finding not in accepted:
                    raise Failed(f"nothing was removed: {finding.cause}. Run the command again to review it")
            if record_data:
                record_data(state.specs)
            self.outcome.written = True
            self._ask(partial(remember_owner, application=application))
            self._ask(self._remove_services)
            self._ask(partial(delete_route_record, stack=self.stack))
            unroute()
            for _ in POLLS.rounds(self.deadline):
                if not (left := self._ask(self._remove_objects)):
                    break
        if left:
            raise Failed(f"the services are removed, but {left}. Run the command again to finish")

    def _plan(self, adjustment: Adjustment, before: StackState) -> Prepared:
        migrations = known_migrations(before, self._ask(partial(read_revisions, stack=self.stack)))
        specs = adjustment(before, migrations)
        with self._snapshot():
            prepared = self._prepare(Revision(UNSTORED, specs, fingerprints={}, converged=True), before)
        # The other hazards were accepted when the services were deployed.
        findings = [
            finding
            for finding in prepared.preview.findings
            if finding.level is Level.PROBLEM or finding.code in _DATA_LOSS
        ]
        findings += volume_findings(prepared.specs.services)
        changes = tuple(change for change in prepared.preview.changes if change.service in specs)
        self.outcome.preview = replace(prepared.preview, changes=changes, findings=findings)
        return replace(prepared, preview=self.outcome.preview)

    def _remove_services(self, engine: StackEngine) -> None:
        services = engine.services(f"{LABEL_STACK}={self.stack}")
        specs = {service.name: service.spec for service in services if not is_held(service.spec)}
        running = DataRecord(data_of(specs))
        remember_databases(engine, self.stack, running.identities)
        for service in services:
            engine.renew_locks()
            engine.remove_service(service.id)
            self.say(service.name, "removed")

    def _remove_objects(self, engine: StackEngine) -> str:
        """Return what is left to wait for. A stopping task still needs its network, and holds its volume."""
        if has_stopping_tasks(engine, self.stack):
            return "their tasks are still stopping"
        left = ""
        for kind in ("secret", "config", "network"):
            for name, raw in engine.objects(kind).items():
                spec = raw.get("Spec", raw)  # A network has its labels at the top level.
                labels = spec.get("Labels") or {}
                if labels.get(LABEL_STACK) == self.stack:
                    try:
                        engine.remove_object(kind, {"ID": raw.get("ID") or raw["Id"]})
                    except EngineRefused as refusal:
                        if "in use by service" in refusal.said or "in use by the following" in refusal.said:
                            self.say(name, f"keeping this {kind}, because another stack uses it")
                        else:
                            left = f"{kind} {name} is not: {refusal.said}"
        return left


def named_volumes(state: StackState) -> list[str]:
    """Return the volumes that outlive a stack's services."""
    mounts = (mount for spec in state.specs.values() for mount in mounts_of(spec))
    return sorted({mount["Source"] for mount in mounts if mount.get("Source") and volume_place(mount)})


def _may_repeat(spec: Raw) -> bool:
    """A release can have accepted that such a service exits with 0 and restarts."""
    service = SwarmService(id="", version=0, spec=spec)
    is_server = LABEL_PORT in service.labels or (spec.get("EndpointSpec") or {}).get("Ports")
    return service.replicas == 1 and service.restart_condition == "any" and not is_server


def _is_unfinished_migration(service: SwarmService, state: StackState) -> bool:
    is_unfinished = is_under_way(service, state.tasks) or is_withdrawn(service)
    return is_unfinished and is_migration(service) and not service.is_global
