"""Compare a Pulumi program's resources with the stack's state, and create, update or replace them.

Resources are processed in program order. Removed and replaced resources are deleted last, and only if the
program succeeds.
"""

from __future__ import annotations

import threading
from collections.abc import Iterable
from dataclasses import replace

from quorate.errors import QuorateError, Refused, UsageError
from quorate_lab.provider.provider import Diff, Provider
from quorate_lab.provider.values import UNKNOWN, Values
from quorate_lab.pulumi_engine.events import Action
from quorate_lab.pulumi_engine.executor import StepExecutor
from quorate_lab.pulumi_engine.order import delete_all, dependents
from quorate_lab.pulumi_engine.property_paths import ignoring, touches
from quorate_lab.pulumi_engine.providers import PREFIX, Providers
from quorate_lab.pulumi_engine.registration import Registration
from quorate_lab.pulumi_engine.run_record import RunRecord
from quorate_lab.pulumi_engine.state import Resource
from quorate_lab.pulumi_engine.state_store import StateStore

CREDENTIALS = ("accessKey", "secretKey", "token")


class Deployment:
    """Makes AWS match the resources that one run of a Pulumi program declares. Thread-safe."""

    def __init__(
        self, store: StateStore, executor: StepExecutor, providers: Providers, record: RunRecord
    ) -> None:
        self._store = store
        self._executor = executor
        self._providers = providers
        self._record = record
        self._lock = threading.Lock()
        self._registered: set[str] = set()
        self._replaced: set[str] = set()

    def register(self, registration: Registration) -> Resource | None:
        """Create, update or replace a resource that the Pulumi program declares, and return its new state.



        Returns None if the operation failed, or if an earlier error or an interrupt stopped the deployment.
        """
        if self._record.halted:
            return None
        try:
            self._register_once(registration.urn)
            if registration.type.startswith(PREFIX):
                return self._provider(registration)
            if not registration.custom:
                return self._component(registration)
            return self._custom(registration)
        except QuorateError as error:
            self._record.failed(registration, error)
            return None

    def _register_once(self, urn: str) -> None:
        with self._lock:
            if urn in self._registered:
                raise UsageError("is registered twice; give each its own name")
            self._registered.add(urn)

    def _provider(self, registration: Registration) -> Resource:
        self._providers.make(registration.urn, registration.type, registration.inputs)
        public = {name: value for name, value in registration.inputs.items() if name not in CREDENTIALS}
        return self._plain(registration, registration.resource(public, "lab", public))

    def _component(self, registration: Registration) -> Resource:
        return self._plain(registration, registration.resource({}))

    def _plain(self, registration: Registration, resource: Resource) -> Resource:
        known = self._store.current(registration.urn)
        self._store.put(resource)
        self._record.did(Action.SAME if known else Action.CREATE, registration)
        return resource

    def _custom(self, registration: Registration) -> Resource:
        provider = self._providers.of(registration.provider)
        self._refuse_secrets(provider, registration)
        old, recovered = self._recovered(registration.urn)
        inputs = self._checked(provider, registration, old)
        if old is None:
            return self._create(registration, inputs)
        diff = self._diff(provider, registration, old, inputs)
        if diff.replaces:
            return self._replace(registration, old, inputs, diff)
        if diff.changed:
            with self._record.working(Action.UPDATE, registration, diff.changed):
                return self._executor.update(registration, old, inputs)
        same = registration.resource(provider.storable(registration.type, inputs), old.id, old.outputs)
        self._store.put(same)
        self._record.did(Action.ADOPT if recovered else Action.SAME, registration)
        return same

    @staticmethod
    def _refuse_secrets(provider: Provider, registration: Registration) -> None:
        exposed = sorted(registration.secrets - provider.write_only(registration.type))
        if exposed:
            raise UsageError(
                f"{exposed[0]} is a secret, which the lab's state cannot store; pass it as a write-only "
                "property"
            )

    def _recovered(self, urn: str) -> tuple[Resource | None, bool]:
        """Return a resource's state, and whether it was recovered from an interrupted deployment."""
        pending = self._store.pending_create(urn)
        if pending is not None:
            self._executor.recover(pending)
        old = self._store.current(urn)
        if old is not None and old.unfinished:
            return self._executor.finish(old), True
        return old, False

    @staticmethod
    def _checked(provider: Provider, registration: Registration, old: Resource | None) -> Values:
        before = old.inputs if old else {}
        requested = (
            ignoring(registration.inputs, before, registration.ignore_changes) if old else registration.inputs
        )
        checked = provider.check(registration.type, registration.name, before, requested)
        if checked.failures:
            raise UsageError(
                "; ".join(f"{failure.property} {failure.reason}" for failure in checked.failures)
            )
        return checked.inputs

    @staticmethod
    def _diff(provider: Provider, registration: Registration, old: Resource, inputs: Values) -> Diff:
        diff = provider.diff(registration.type, old.inputs, inputs)
        forced = touches(registration.replace_on_changes, diff.changed)
        replaces = tuple(name for name in diff.changed if name in diff.replaces or name in forced)
        override = registration.delete_before_replace
        return replace(
            diff,
            replaces=replaces,
            delete_before_replace=diff.delete_before_replace if override is None else override,
        )

    def _create(self, registration: Registration, inputs: Values) -> Resource:
        action = Action.REPLACE if registration.urn in self._replaced else Action.CREATE
        with self._record.working(action, registration):
            return self._executor.create(registration, inputs)

    def _replace(self, registration: Registration, old: Resource, inputs: Values, diff: Diff) -> Resource:
        if old.protect:
            raise _protected(old, f"replacing it for {', '.join(diff.replaces)}")
        with self._record.working(Action.REPLACE, registration, diff.changed):
            if diff.delete_before_replace:
                self._delete_first(old)
            return self._executor.create(registration, inputs)

    def _delete_first(self, old: Resource) -> None:
        doomed = self._replaced_with(old)
        for target in doomed:
            if target.protect:
                raise _protected(target, f"deleting it to replace {old.name}")
        with self._lock:
            self._replaced |= {resource.urn for resource in doomed}
        failures: list[QuorateError] = []

        def delete(resource: Resource) -> bool:
            try:
                with self._record.working(Action.DELETE, resource, counted=False):
                    self._executor.delete(resource)
            except QuorateError as error:
                failures.append(error)
            return not failures

        delete_all([*doomed, old], delete, lambda: bool(failures))
        if failures:
            raise failures[0]

    def _replaced_with(self, old: Resource) -> list[Resource]:
        """Return the resources that must be replaced with this one, because an input of theirs changes."""
        replaced_urns = {old.urn}
        doomed = []
        for resource in dependents(self._store.state.resources, old.urn):
            if (
                not resource.custom
                or resource.type.startswith(PREFIX)
                or resource.pending_delete
                or resource.urn in self._registered
            ):
                continue
            affected = [
                name for name, urns in resource.property_dependencies.items() if replaced_urns & set(urns)
            ]
            unknown = {**resource.inputs, **{name: UNKNOWN for name in affected if name in resource.inputs}}
            if (
                affected
                and self._providers.of(resource.provider)
                .diff(resource.type, resource.inputs, unknown)
                .replaces
            ):
                replaced_urns.add(resource.urn)
                doomed.append(resource)
        return doomed

    def sweep(self) -> None:
        """Delete the resources that the Pulumi program no longer declares, and those that were replaced."""
        for pending in self._store.state.pending_creates:
            if pending.resource.urn not in self._registered:
                self._executor.recover(pending)
        self.delete(
            resource
            for resource in self._store.state.resources
            if resource.pending_delete or resource.urn not in self._registered
        )

    def delete(self, resources: Iterable[Resource]) -> None:
        """Delete resources, each as soon as nothing depends on it. Failures are collected, not raised."""
        doomed = list(resources)
        for target in doomed:
            if target.protect and not target.pending_delete:
                raise _protected(target, "deleting it")
        delete_all(doomed, self._delete_one, lambda: self._record.halted)

    def _delete_one(self, resource: Resource) -> bool:
        try:
            with self._record.working(Action.DELETE, resource, counted=not resource.pending_delete):
                self._executor.delete(resource)
        except QuorateError as error:
            self._record.failed(resource, error)
            return False
        return True


def _protected(resource: Resource, operation: str) -> Refused:
    return Refused(
        f"{resource.type} {resource.name}",
        "it is protected",
        operation + " is not allowed",
        "Remove `protect` from the program and apply that change first",
    )
