"""Restart or scale a stack's services, with the lock and the checks of a deployment."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Self

from quorate.client.masking import SecretMask
from quorate.client.request_table import RequestTable
from quorate.deploy.adjust.specs import Adjustment, named_services, volume_findings
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.check.updates import interruptions
from quorate.deploy.deploy_stack import StackDeploy
from quorate.deploy.findings import Level
from quorate.deploy.follow.stopping import shrinking_services
from quorate.deploy.follow.task_containers import HealthStops
from quorate.deploy.plan.migrations import known_migrations
from quorate.deploy.plan.preview import DeployPreview
from quorate.deploy.read.cluster import cluster_readers
from quorate.deploy.read.dependencies import Condition, Dependency
from quorate.deploy.revisions.store import UNSTORED, Revision, read_revisions
from quorate.deploy.stack_access import POLLS, StackAccess
from quorate.deploy.write.rollout import Rollout
from quorate.errors import Failed
from quorate.suggestions import suggest_services
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.migrations import is_migration, is_under_way, is_withdrawn, withdrawn_spec
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volumes import zonal_volumes

DATA_LOSS = frozenset({"anonymous-volume", "volume-deleted", "volumes-unchecked"})


class StackAdjustment(StackDeploy):
    """A change that is not a release, and so leaves the revisions and the deployment log as they are."""

    @classmethod
    def of(
        cls,
        access: StackAccess,
        table: RequestTable,
        delete_volumes: Sequence[str] = (),
        *,
        prune: bool = False,
    ) -> Self:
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
        mask_of: Callable[[Mapping[str, Raw]], SecretMask],
        find_fault: Callable[[Mapping[str, Raw]], str],
    ) -> None:
        """Write the specs unless `approve` raises, and wait until none is converging.

        `mask_of` and `find_fault` get the stack's specs. The latter may return a reason to fail.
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
                mask=mask_of(before.specs),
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

    def stop_migrations(
        self, names: Sequence[str], validate: Callable[[StackState], None], *, check: bool
    ) -> bool:
        """Stop these services if all are unfinished migrations, and return whether they are.

        This takes no lock, because the release that waits for them may hold it. `validate` may raise.
        """

        def find(engine: StackEngine) -> tuple[StackState, list[SwarmService]]:
            state = engine.stack(self.stack)
            validate(state)
            return state, named_services(state, names)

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
        raise Failed(
            f"{', '.join(names)} did not stop in {self.deadline.seconds:g} s. See {suggest_services()}"
        )

    def _plan(self, adjustment: Adjustment, before: StackState) -> Prepared:
        migrations = known_migrations(before, self._ask(partial(read_revisions, stack=self.stack)))
        specs = adjustment(before, migrations)
        with self._snapshot():
            prepared = self._prepare(Revision(UNSTORED, specs, fingerprints={}, converged=True), before)
        # The other hazards were accepted when the services were deployed.
        findings = [
            finding
            for finding in prepared.preview.findings
            if finding.level is Level.PROBLEM or finding.code in DATA_LOSS
        ]
        findings += volume_findings(prepared.specs.services)
        for name in sorted(prepared.replaced):
            findings += interruptions(
                SwarmService(name, version=0, spec=prepared.specs.services[name]), before
            )
        changes = tuple(change for change in prepared.preview.changes if change.service in specs)
        self.outcome.preview = replace(prepared.preview, changes=changes, findings=findings)
        return replace(prepared, preview=self.outcome.preview)


def _is_unfinished_migration(service: SwarmService, state: StackState) -> bool:
    is_unfinished = is_under_way(service, state.tasks) or is_withdrawn(service)
    return is_unfinished and is_migration(service) and not service.is_global
