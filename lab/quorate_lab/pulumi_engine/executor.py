"""Create, update and delete Pulumi resources in AWS, or simulate that in memory for a preview."""

from __future__ import annotations

import threading
import uuid
from dataclasses import replace
from typing import Protocol

from quorate.errors import QuorateError
from quorate_lab.provider.provider import LiveResource, PartlyCreated
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsOutcomeUnknown
from quorate_lab.pulumi_engine.providers import PREFIX, Providers
from quorate_lab.pulumi_engine.registration import Registration
from quorate_lab.pulumi_engine.state import PendingCreate, Resource
from quorate_lab.pulumi_engine.state_store import StateStore


class StepExecutor(Protocol):
    """The interface for creating, updating and deleting a deployment's resources. Must be thread-safe."""

    def recover(self, pending: PendingCreate) -> Resource | None:
        """Find the AWS resource from an interrupted create, and add it to the Pulumi state as unfinished.

        Returns None if the interrupted call created nothing.
        """

    def finish(self, resource: Resource) -> Resource | None:
        """Finish creating a partially created resource. Return None if it no longer exists."""

    def create(self, registration: Registration, inputs: Values) -> Resource:
        """Create a Pulumi resource. Any previous resource with the same URN is marked for deletion."""

    def update(self, registration: Registration, old: Resource, inputs: Values) -> Resource:
        """Update an existing Pulumi resource to match new inputs."""

    def delete(self, resource: Resource) -> None:
        """Delete a resource and remove it from the Pulumi state."""


def live_resource(resource: Resource) -> LiveResource:
    """Convert a resource in the Pulumi state to the ID, inputs and outputs that the provider takes."""
    return LiveResource(resource.id, resource.inputs, resource.outputs)


class LiveExecutor:
    """Creates, updates and deletes resources in AWS, and records the results in the Pulumi state."""

    def __init__(self, store: StateStore, providers: Providers) -> None:
        self._store = store
        self._providers = providers
        self._recovering = threading.Lock()

    def recover(self, pending: PendingCreate) -> Resource | None:
        planned = pending.resource
        provider = self._providers.of(planned.provider)
        with self._recovering:
            ids = [
                id_
                for id_ in provider.find(planned.type, planned.inputs, pending.token)
                if not self._store.holds(planned.type, id_)
            ]
            if not ids:
                self._store.drop_pending(pending)
                return None
            resource = replace(planned, id=ids[0], unfinished=True)
            self._store.commit_create(pending, resource)
            return resource

    def finish(self, resource: Resource) -> Resource | None:
        provider = self._providers.of(resource.provider)
        live = provider.finish(resource.type, resource.id, resource.inputs)
        if live is None:
            self._store.forget(resource)
            return None
        finished = replace(resource, id=live.id, inputs=live.inputs, outputs=live.outputs, unfinished=False)
        self._store.put(finished)
        self._store.save()
        return finished

    def create(self, registration: Registration, inputs: Values) -> Resource:
        provider = self._providers.of(registration.provider)
        planned = registration.resource(provider.storable(registration.type, inputs))
        pending = PendingCreate(uuid.uuid4().hex, planned)
        self._store.record_pending(pending)
        try:
            live = provider.create(
                registration.type, inputs, pending.token, registration.seconds.get("create", 0)
            )
        except PartlyCreated as error:
            created = replace(planned, id=error.resource.id, outputs=error.resource.outputs, unfinished=True)
            self._store.commit_create(pending, created)
            raise error.cause from error
        except AwsOutcomeUnknown:
            # The resource may exist. Keep the pending create, so that the next run searches for it.
            raise
        except QuorateError:
            self._store.drop_pending(pending)
            raise
        created = registration.resource(live.inputs, live.id, live.outputs)
        self._store.commit_create(pending, created)
        return created

    def update(self, registration: Registration, old: Resource, inputs: Values) -> Resource:
        provider = self._providers.of(registration.provider)
        live = provider.update(
            registration.type, old.id, live_resource(old), inputs, registration.seconds.get("update", 0)
        )
        updated = registration.resource(live.inputs, live.id, live.outputs)
        self._store.put(updated)
        self._store.save()
        return updated

    def delete(self, resource: Resource) -> None:
        if resource.custom and not resource.retain and not resource.type.startswith(PREFIX):
            provider = self._providers.of(resource.provider)
            provider.delete(resource.type, resource.id, resource.inputs, resource.delete_seconds)
        self._store.forget(resource)
        self._store.save()


class PreviewExecutor:
    """Simulates resource changes for a Pulumi preview. Neither AWS nor the state file is changed."""

    def __init__(self, store: StateStore, providers: Providers) -> None:
        self._store = store
        self._providers = providers

    def recover(self, pending: PendingCreate) -> Resource | None:
        planned = pending.resource
        provider = self._providers.of(planned.provider)
        for id_ in provider.find(planned.type, planned.inputs, pending.token):
            if not self._store.holds(planned.type, id_):
                resource = replace(planned, id=id_, unfinished=True)
                self._store.commit_create(pending, resource)
                return resource
        self._store.drop_pending(pending)
        return None

    def finish(self, resource: Resource) -> Resource | None:
        live = self._providers.of(resource.provider).read(resource.type, resource.id, resource.inputs)
        if live is None:
            self._store.forget(resource)
            return None
        # `up` would finish it, so the preview shows the program's inputs as its outputs.
        finished = replace(resource, outputs=live.outputs | resource.inputs, unfinished=False)
        self._store.put(finished)
        return finished

    def create(self, registration: Registration, inputs: Values) -> Resource:
        provider = self._providers.of(registration.provider)
        outputs = provider.preview_outputs(registration.type, inputs, None)
        planned = registration.resource(inputs, "", outputs)
        old = self._store.current(registration.urn)
        if old is not None:
            self._store.mark_pending_delete(old)
        self._store.put(planned)
        return planned

    def update(self, registration: Registration, old: Resource, inputs: Values) -> Resource:
        provider = self._providers.of(registration.provider)
        outputs = provider.preview_outputs(registration.type, inputs, live_resource(old))
        updated = registration.resource(inputs, old.id, outputs)
        self._store.put(updated)
        return updated

    def delete(self, resource: Resource) -> None:
        self._store.forget(resource)
