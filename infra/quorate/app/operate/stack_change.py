"""Stop, start or remove an application's services, with the lock and the checks of a deployment."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial

from quorate.app.application import Application
from quorate.app.deployed.removed_stack import remember_databases
from quorate.app.former_owners import remember_owner
from quorate.app.ownership import require_owner
from quorate.app.prepare.task_defaults import WATCH_SECONDS
from quorate.app.routes.publishing import delete_route_record
from quorate.app.variables.released import released_mask
from quorate.contract.labels import LABEL_PORT
from quorate.deploy.adjust.specs import volume_findings
from quorate.deploy.adjust.stack_adjustment import DATA_LOSS, StackAdjustment
from quorate.deploy.findings import Finding
from quorate.deploy.follow.convergence import (
    STABLE_SECONDS,
    Convergence,
    ServiceProgress,
    progress_text,
    ready_text,
    with_masked_error,
)
from quorate.deploy.follow.stopping import has_stopping_tasks
from quorate.deploy.follow.task_containers import HealthStops
from quorate.deploy.progress_events import ServiceEvent
from quorate.deploy.release_rules import ReleaseRules
from quorate.deploy.stack_access import POLLS
from quorate.deploy.stack_specs import mounts_of
from quorate.deploy.write.single_runs import SingleRuns
from quorate.errors import Failed
from quorate.swarm.data.record import DataRecord, data_of
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.first_runs import is_undecided
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.paused_services import paused_spec
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK, StackState
from quorate.swarm.state.volumes import volume_place


class StackChange(StackAdjustment):
    """The changes that only an application has: `stop`, `start` and `remove`."""

    def check_stop(self, services: Sequence[SwarmService]) -> list[Finding]:
        """Return the findings about the data of services that are to be stopped and started again."""
        live = {service.name: service.spec for service in services if not service.is_job}
        if not live:
            return []
        specs = {name: paused_spec(spec) for name, spec in live.items()}
        prepared = self._plan(adjustment=lambda _state, _migrations: specs, before=self._look())
        codes = {*DATA_LOSS, "volume-bypassed"}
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
