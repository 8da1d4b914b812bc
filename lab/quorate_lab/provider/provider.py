"""The lab's Pulumi provider, which manages resources in the simulated AWS through boto3.

The lab's engine calls it in process, and the Pulumi CLI through `pulumi-resource-aws`.
"""

from __future__ import annotations

import hashlib
import secrets
import threading
from dataclasses import dataclass

from quorate.errors import QuorateError, UsageError
from quorate_lab.provider import functions
from quorate_lab.provider.configuration import Configuration, verify
from quorate_lab.provider.drift import inputs_after_read, inputs_of_import
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait
from quorate_lab.provider.rows import ROWS
from quorate_lab.provider.schema import CheckFailure, Shape, changed, clean
from quorate_lab.provider.values import UNKNOWN, Values
from quorate_lab.provider.verified_clients import AwsClients

DEFAULTS = "__defaults"
"""The input key that lists the properties whose values the provider generated."""


@dataclass(frozen=True)
class Checked:
    """A Pulumi resource's inputs converted to their declared types, with any validation failures."""

    inputs: Values
    failures: tuple[CheckFailure, ...]


@dataclass(frozen=True)
class Diff:
    """A Pulumi resource's changed properties, and the subset that requires replacing it.

    If `delete_before_replace` is true, the old resource must be deleted before the new one is created.
    """

    changed: tuple[str, ...] = ()
    replaces: tuple[str, ...] = ()
    delete_before_replace: bool = False


@dataclass(frozen=True)
class LiveResource:
    """A resource that exists on AWS: its ID, its inputs except write-only ones, and its outputs."""

    id: str
    inputs: Values
    outputs: Values


class PartlyCreated(QuorateError):
    """The error raised when a resource exists, but a later step of its creation failed.

    `Provider.finish` completes the creation.
    """

    def __init__(self, resource: LiveResource, cause: QuorateError) -> None:
        super().__init__(str(cause))
        self.resource = resource
        self.cause = cause


class Provider:
    """The Pulumi provider that manages one lab's AWS resources in one region. Thread-safe."""

    def __init__(self, aws: AwsClients) -> None:
        self._aws = aws
        self._cancelled = threading.Event()

    @classmethod
    def configure(cls, configuration: Configuration, nonce: str) -> Provider:
        """Return a Pulumi provider for this lab's simulated AWS. Raises Refused for any other endpoint."""
        verify(configuration, nonce)
        return cls(AwsClients(configuration.endpoints, configuration.region))

    def cancel_waits(self) -> None:
        """Cancel all polling for AWS resources to become ready. The waiting operations raise Failed."""
        self._cancelled.set()

    def row(self, token: str) -> ResourceType:
        """Return a resource type's definition. Raises UsageError if the lab does not support the type."""
        if token not in ROWS:
            raise UsageError(
                f"the lab does not support the resource type {token}; remove it, or implement it in "
                "provider/rows"
            )
        return ROWS[token]

    def check(self, token: str, name: str, old: Values, new: Values, seed: bytes = b"") -> Checked:
        """Validate and convert a Pulumi resource's inputs, generating a name if the program gives none.

        The CLI passes a `seed`, so that the resource gets the same name as in the preview.
        """
        row = self.row(token)
        inputs, failures = clean(row.properties, new)
        name_property = row.name_property
        if name_property and name_property not in inputs:
            prefix = "alias/" if token.endswith(":Alias") else ""
            previous = old.get(name_property) if name_property in old.get(DEFAULTS, []) else None
            random = hashlib.sha256(seed).hexdigest() if seed else secrets.token_hex(4)
            inputs[name_property] = previous or f"{prefix}{name}-{random[:7]}"
            inputs[DEFAULTS] = [name_property]
        if not failures:
            failures = row.check(inputs)
        return Checked(inputs, tuple(failures))

    def diff(self, token: str, old: Values, new: Values) -> Diff:
        """Compare a Pulumi resource's current inputs with its new ones, and return what changed."""
        row = self.row(token)
        names = changed(row.properties, old, new)
        forced = row.forces_new(old, new, names)
        replaces = [name for name in names if row.properties[name].replaces or name in forced]
        return Diff(tuple(names), tuple(replaces), bool(replaces) and self._name_stays(row, old, new))

    @staticmethod
    def _name_stays(row: ResourceType, old: Values, new: Values) -> bool:
        # Two resources cannot share a name. A generated name is regenerated, so it never conflicts.
        name_property = row.name_property
        return (
            name_property is not None
            and name_property not in new.get(DEFAULTS, [])
            and old.get(name_property) == new.get(name_property)
        )

    def create(
        self, token: str, inputs: Values, client_token: str | None = None, seconds: float = 0
    ) -> LiveResource:
        """Create an AWS resource from its Pulumi inputs, and return its ID and outputs.

        Raises PartlyCreated if the resource was created but a later step failed.
        """
        row = self.row(token)
        made = row.make(self._aws, inputs, client_token)
        return self._finish_create(row, made, inputs, seconds)

    def _finish_create(
        self, row: ResourceType, made: Created, inputs: Values, seconds: float
    ) -> LiveResource:
        outputs = dict(made.outputs)
        try:
            if not made.finished:
                outputs |= row.finish_create(
                    self._aws, made.id, inputs, made.outputs, self._wait(seconds or row.create_seconds)
                )
        except QuorateError as error:
            raise PartlyCreated(self._live_resource(row, made.id, inputs, outputs), error) from error
        return self._live_resource(row, made.id, inputs, outputs)

    def find(self, token: str, inputs: Values, client_token: str) -> list[str]:
        """Return the IDs of AWS resources that an interrupted `create` with these inputs may have created."""
        return self.row(token).find(self._aws, inputs, client_token)

    def storable(self, token: str, inputs: Values) -> Values:
        """Return a resource's inputs without the write-only ones, which must not be saved in Pulumi state."""
        row = self.row(token)
        return {
            name: value
            for name, value in inputs.items()
            if not (name in row.properties and row.properties[name].write_only)
        }

    def write_only(self, token: str) -> set[str]:
        """Return a resource type's write-only property names. Only these properties may hold a secret."""
        return {name for name, spec in self.row(token).properties.items() if spec.write_only}

    def finish(self, token: str, id_: str, inputs: Values, seconds: float = 0) -> LiveResource | None:
        """Finish creating a partially created resource. Return None if it no longer exists."""
        row = self.row(token)
        if row.read(self._aws, id_, inputs) is None:
            return None
        created = self._finish_create(row, Created(id_), inputs, seconds)
        return self.read(token, id_, created.inputs)

    def read(self, token: str, id_: str, inputs: Values | None) -> LiveResource | None:
        """Read a resource from AWS. Return None if it no longer exists.

        Without `inputs`, as in an import, the result's inputs contain all properties that AWS reports.
        """
        row = self.row(token)
        actual = row.read(self._aws, id_, inputs or {})
        if actual is None:
            return None
        id_ = actual.pop("id", id_)
        known = (
            inputs_after_read(row.properties, inputs, actual)
            if inputs
            else inputs_of_import(row.properties, actual)
        )
        return self._live_resource(
            row, id_, known, {name: value for name, value in actual.items() if value is not None}
        )

    def update(
        self, token: str, id_: str, old: LiveResource, new: Values, seconds: float = 0
    ) -> LiveResource:
        """Update an AWS resource from its old Pulumi inputs to the new ones."""
        row = self.row(token)
        names = changed(row.properties, old.inputs, new)
        change = InputChange(old.inputs, new, names)
        outputs = row.update(self._aws, id_, change, self._wait(seconds or row.update_seconds))
        previous = {
            name: value for name, value in old.outputs.items() if name not in row.properties or name in new
        }
        return self._live_resource(row, outputs.pop("id", id_), new, previous | outputs)

    def delete(self, token: str, id_: str, inputs: Values, seconds: float = 0) -> None:
        """Delete an AWS resource and wait until the deletion completes."""
        row = self.row(token)
        row.delete(self._aws, id_, inputs, self._wait(seconds or row.delete_seconds))

    def preview_outputs(self, token: str, new: Values, old: LiveResource | None) -> Values:
        """Predict a resource's outputs for a Pulumi preview. Those that AWS assigns later are UNKNOWN."""
        row = self.row(token)
        if old is None:
            assigned = set(row.outputs) | {name for name, spec in row.properties.items() if spec.computed}
            return self._live_resource(row, "", new, dict.fromkeys(assigned - set(new), UNKNOWN)).outputs
        recomputed = row.fresh(new, changed(row.properties, old.inputs, new))
        return self._live_resource(row, old.id, new, old.outputs | dict.fromkeys(recomputed, UNKNOWN)).outputs

    def invoke(self, token: str, arguments: Values) -> Values:
        """Call a Pulumi data source (provider function) and return its result."""
        return functions.invoke(self._aws, token, arguments)

    def _wait(self, seconds: float) -> Wait:
        return Wait(seconds, self._cancelled)

    def _live_resource(self, row: ResourceType, id_: str, inputs: Values, outputs: Values) -> LiveResource:
        public = self.storable(row.token, inputs)
        outputs = {name: value for name, value in outputs.items() if not name.startswith("_")}
        outputs |= {name: value for name, value in public.items() if name != DEFAULTS}
        if "tags" in row.properties and row.properties["tags"].kind is Shape.TEXT_MAP:
            outputs["tagsAll"] = public.get("tags", {})
        if row.regional:
            outputs["region"] = self._aws.region
        return LiveResource(id_, public, outputs)
