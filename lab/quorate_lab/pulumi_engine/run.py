"""Run a stack as the Pulumi CLI does: up, preview, refresh, destroy.

    run = Run(directory, "lab", state_path=path, endpoint="http://127.0.0.1:4615", nonce=nonce, on_event=show)
    outputs = run.up()
    changes = run.preview()     # nothing is changed
    run.destroy()

Every failure is a QuorateError with one line. The state stays on disk, and the next run continues from it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.errors import QuorateError, Refused, Unknown, UsageError
from quorate_lab.provider.configuration import Configuration
from quorate_lab.provider.provider import Provider
from quorate_lab.provider.schema import changed
from quorate_lab.provider.values import Values, holds_unknown
from quorate_lab.pulumi_engine.deployment import Deployment
from quorate_lab.pulumi_engine.events import Action, Listener, ResourceChange, ignore_event
from quorate_lab.pulumi_engine.executor import LiveExecutor, PreviewExecutor
from quorate_lab.pulumi_engine.lock import locked
from quorate_lab.pulumi_engine.project import Project
from quorate_lab.pulumi_engine.providers import PREFIX, Providers
from quorate_lab.pulumi_engine.run_record import RunRecord
from quorate_lab.pulumi_engine.state import Resource, State, load
from quorate_lab.pulumi_engine.state_store import StateStore

SECRET = "[secret]"


@dataclass(frozen=True)
class _Work:
    """The objects that one Pulumi operation uses: its state, providers, event log and deployment."""

    store: StateStore
    providers: Providers
    record: RunRecord
    deployment: Deployment


class Run:
    """Runs Pulumi operations (up, preview, refresh, destroy) on one stack in one lab.

    `config` overrides the stack's configuration file in memory. `changes` holds the last run's changes.
    """

    def __init__(
        self,
        project_directory: Path,
        stack: str,
        config: Mapping[str, str] | None = None,
        *,
        state_path: Path,
        endpoint: str,
        nonce: str,
        on_event: Listener = ignore_event,
    ) -> None:
        self._directory = project_directory.resolve()
        self._stack = stack
        self._overrides = dict(config or {})
        self._state_path = state_path.resolve()
        self._endpoint = endpoint
        self._nonce = nonce
        self._on_event = on_event
        self.changes: list[ResourceChange] = []

    def up(self) -> Values:
        """Make the simulated AWS match the Pulumi program.

        Return the stack's outputs, with secrets masked.
        """
        with locked(self._state_path), self._working(dry=False) as work:
            outputs = self._run_program(work, preview=False)
            work.deployment.sweep()
            work.record.raise_failure()
            work.store.note_outputs(outputs)
            return outputs

    def preview(self, *, destroy: bool = False, refresh: bool = False) -> list[ResourceChange]:
        """Return the resource changes that `up` or `destroy` would make, optionally after a refresh."""
        with self._working(dry=True) as work:
            if refresh:
                self._refresh_all(work)
                self.changes.clear()  # The drift is not a change that would be made.
            if destroy:
                work.deployment.delete(work.store.state.resources)
            else:
                self._run_program(work, preview=True)
                work.deployment.sweep()
            work.record.raise_failure()
        return self.changes

    def destroy(self) -> None:
        """Delete every resource in the Pulumi stack, dependents first."""
        with locked(self._state_path), self._working(dry=False) as work:
            executor = LiveExecutor(work.store, work.providers)
            for pending in work.store.state.pending_creates:
                executor.recover(pending)
            work.deployment.delete(work.store.state.resources)
            work.record.raise_failure()
            work.store.note_outputs({})

    def refresh(self) -> list[ResourceChange]:
        """Update the Pulumi state with every resource's current values from AWS.

        Returns the drift: a delete for each missing resource, and an update for each changed one.
        """
        with locked(self._state_path), self._working(dry=False) as work:
            self._refresh_all(work)
        return [change for change in self.changes if change.action is not Action.SAME]

    @property
    def outputs(self) -> Values:
        """The Pulumi stack's outputs from its last deployment."""
        project = Project.read(self._directory)
        return load(self._state_path, project.name, self._stack).outputs

    @contextmanager
    def _working(self, *, dry: bool) -> Iterator[_Work]:
        project = Project.read(self._directory)
        state = self._load(project.name)
        region = project.configuration(self._stack, self._overrides).get("aws:region", "")
        if not region:
            raise UsageError(f"aws:region is not set; set it in Pulumi.{self._stack}.yaml")
        default = Provider.configure(Configuration.everywhere(self._endpoint, region), self._nonce)
        store = StateStore(state, None if dry else self._state_path)
        providers = Providers(default, self._nonce, store)
        record = RunRecord(self._on_event)
        executor = (PreviewExecutor if dry else LiveExecutor)(store, providers)
        self.changes = record.changes
        try:
            with record.interruptible(providers.cancel_waits):
                yield _Work(store, providers, record, Deployment(store, executor, providers, record))
        finally:
            store.save()

    def _load(self, project: str) -> State:
        state = load(self._state_path, project, self._stack)
        if (state.resources or state.pending_creates) and state.nonce != self._nonce:
            raise Refused(
                f"{self._state_path}",
                "it belongs to a cloud that no longer exists",
                f"the cloud at {self._endpoint} was started later and has none of its resources",
                "Take the lab down and start it again",
            )
        return replace(state, nonce=self._nonce)

    def _run_program(self, work: _Work, *, preview: bool) -> Values:
        # Import lazily: destroy and refresh do not need Pulumi's runtime, which takes half a second.
        from quorate_lab.pulumi_engine.monitor import Monitor, ProgramLog
        from quorate_lab.pulumi_engine.program import Program

        project = Project.read(self._directory)
        config = project.configuration(self._stack, self._overrides)
        monitor = Monitor(
            project.name,
            self._stack,
            work.deployment,
            work.providers,
            work.record,
            last_outputs=work.store.state.outputs,
        )
        program = Program(project.program, project.name, self._stack, config)
        try:
            program.run(monitor, ProgramLog(work.record), preview=preview)
        except QuorateError as error:
            # Pulumi rewords the lab's errors on their way through the program. The record has the original.
            work.record.raise_failure()
            if any(str(failure) in str(error) for failure in monitor.silences):
                raise Unknown(str(error)) from error
            raise
        work.record.raise_failure()
        return {
            name: SECRET if name in monitor.secret_outputs else value
            for name, value in monitor.outputs.items()
            if not holds_unknown(value)
        }

    def _refresh_all(self, work: _Work) -> None:
        resources = [resource for resource in work.store.state.resources if _on_aws(resource)]
        with ThreadPoolExecutor(8, thread_name_prefix="refresh") as pool:
            list(pool.map(lambda resource: self._refresh_one(work, resource), resources))
        work.record.raise_failure()

    def _refresh_one(self, work: _Work, resource: Resource) -> None:
        if work.record.halted:
            return
        try:
            with work.record.working(Action.READ, resource, counted=False):
                provider = work.providers.of(resource.provider)
                live = provider.read(resource.type, resource.id, resource.inputs)
            if live is None:
                work.store.forget(resource)
                work.record.did(Action.DELETE, resource)
                return
            row = provider.row(resource.type)
            names = tuple(changed(row.properties, resource.inputs, live.inputs))
            refreshed = replace(
                resource, id=live.id, inputs=live.inputs, outputs=resource.outputs | live.outputs
            )
            if not resource.pending_delete:
                work.store.put(refreshed)
            work.record.did(Action.UPDATE if names else Action.SAME, resource, names)
        except QuorateError as error:
            work.record.failed(resource, error)


def _on_aws(resource: Resource) -> bool:
    return resource.custom and not resource.type.startswith(PREFIX)
