"""Decode the request with which a Pulumi program declares a resource."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import UsageError
from quorate_lab.provider.durations import seconds
from quorate_lab.provider.values import Values
from quorate_lab.provider.wire import Decoder
from quorate_lab.pulumi_engine.state import Resource


@dataclass(frozen=True)
class Registration:
    """One resource as the Pulumi program declares it, with its inputs and options."""

    urn: str
    type: str
    name: str
    custom: bool
    parent: str
    inputs: Values
    secrets: frozenset[str]
    """The names of the top-level inputs that contain a secret."""
    dependencies: tuple[str, ...]
    property_dependencies: Mapping[str, tuple[str, ...]]
    provider: str
    protect: bool
    retain: bool
    delete_before_replace: bool | None
    ignore_changes: tuple[str, ...]
    replace_on_changes: tuple[str, ...]
    seconds: Mapping[str, float] = field(default_factory=dict)
    """Custom timeouts in seconds for create, update and delete. Omitted ones use the type's default."""

    @classmethod
    def of(cls, request: Any, urn: str) -> Registration:
        """Decode a RegisterResourceRequest. Raises UsageError for options that the lab does not support."""
        _refuse_unknown_options(request)
        decoder = Decoder()
        inputs = decoder.struct(request.object)
        by_property = {
            name: tuple(dependencies.urns) for name, dependencies in request.propertyDependencies.items()
        }
        is_set = request.deleteBeforeReplaceDefined
        return cls(
            urn=urn,
            type=request.type,
            name=request.name,
            custom=request.custom,
            parent=request.parent,
            inputs=inputs,
            secrets=frozenset(decoder.secrets),
            dependencies=tuple(request.dependencies),
            property_dependencies=by_property,
            provider=request.provider,
            protect=request.protect,
            retain=request.retainOnDelete,
            delete_before_replace=request.deleteBeforeReplace if is_set else None,
            ignore_changes=tuple(request.ignoreChanges),
            replace_on_changes=tuple(request.replaceOnChanges),
            seconds=_timeouts(request),
        )

    def resource(self, inputs: Values, id_: str = "", outputs: Values | None = None) -> Resource:
        """Return the Pulumi state entry for this declared resource.

        `inputs` must have no write-only values.
        """
        return Resource(
            urn=self.urn,
            type=self.type,
            custom=self.custom,
            id=id_,
            parent=self.parent,
            inputs=inputs,
            outputs=outputs or {},
            dependencies=self.dependencies,
            property_dependencies=self.property_dependencies,
            provider=self.provider,
            protect=self.protect,
            retain=self.retain,
            delete_seconds=self.seconds.get("delete", 0.0),
        )


def _refuse_unknown_options(request: Any) -> None:
    options = {
        "import_": request.importId,
        "transforms": request.transforms,
        "hooks": request.HasField("hooks") and request.hooks.ByteSize(),
        "replacement_trigger": request.HasField("replacement_trigger"),
        "replace_with": request.replace_with,
        "remote components": request.remote,
    }
    for name, given in options.items():
        if given:
            raise UsageError(
                f"{request.type} {request.name}: the lab does not support the option {name}; remove it"
            )


def _timeouts(request: Any) -> dict[str, float]:
    timeouts = {}
    for action in ("create", "update", "delete"):
        text = getattr(request.customTimeouts, action)
        if text:
            length = seconds(text)
            if length is None:
                where = f"{request.type} {request.name}"
                raise UsageError(f'{where}: custom timeout {action} is "{text}", not a duration such as 30m')
            timeouts[action] = length
    return timeouts
