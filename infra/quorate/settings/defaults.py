"""Turn on each protection that the settings omit, wherever it is valid and useful.

A default never counts as a key that is set. It is therefore chosen again when another key changes, and
when the deployed cluster is known.
"""

from __future__ import annotations

from collections.abc import Mapping
from ipaddress import IPv4Network
from typing import Any, TypeVar

from pydantic import BaseModel

from quorate.settings.changes.stack import DeployedStack
from quorate.settings.network.load_balancers import Scheme, has_zonal_shift, scheme_for, scheme_of
from quorate.settings.schema.backup import BackupKeys
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.durable_volumes import DurableVolumesKeys
from quorate.settings.schema.fields import Derived
from quorate.settings.validation.durable_volumes import durable_volume_obstacles

_Model = TypeVar("_Model", bound=BaseModel)


def with_defaults(settings: Settings, deployed: DeployedStack) -> Settings:
    """Return the settings with a value for each omitted `Derived` key."""
    settings = without_defaults(settings)
    udp = _udp_balancers(settings, deployed)
    has_zones = len(settings.zones) > 1
    # AWS cannot shift UDP traffic that crosses zones, so each of the two defaults yields to the other key.
    shifts_udp = any(has_zonal_shift(settings, scheme) for scheme in udp)
    # A new pool may have no node yet in a zone that relies on the others.
    wants_cross_zone = deployed.cross_zone or not settings.workers
    settings = _filled(
        settings,
        {
            "backup": BackupKeys(),
            "pin_volumes": True,
            "auto_rebalance": True,
            "durable_volumes": DurableVolumesKeys() if _wants_durable_volumes(settings, deployed) else None,
            "efs_backups": settings.efs,
            "efs_retain": settings.efs,
            "manager_reserve": settings.managers_schedulable,
            "cross_zone": has_zones and wants_cross_zone and not shifts_udp,
            "attach_managers": _attaches_managers(settings, deployed),
        },
    )
    chosen = {scheme_of(entry) for entry in settings.ingress if "zonal_shift" in entry.model_fields_set}
    excluded = chosen | udp if settings.cross_zone else chosen
    listeners = (
        _filled(
            listener,
            {
                "strict_checks": listener.suits_packaged_proxy,
                "zonal_shift": has_zones and scheme_of(listener) not in excluded,
            },
        )
        for listener in settings.ingress
    )
    return _replaced(settings, {"ingress": tuple(listeners)})


def without_defaults(settings: Settings) -> Settings:
    """Return the settings with only the protections that they name."""
    return _replaced(_reset(settings), {"ingress": tuple(map(_reset, settings.ingress))})


def _wants_durable_volumes(settings: Settings, deployed: DeployedStack) -> bool:
    """Once deployed, the feature stays on, so that an error names the key that conflicts with it."""
    return deployed.durable_volumes or not any(durable_volume_obstacles(settings))


def _attaches_managers(settings: Settings, deployed: DeployedStack) -> bool:
    # Detaching managers would take a running site offline for minutes.
    if deployed.attach_managers is not None:
        return deployed.attach_managers
    return sum(settings.layout or (settings.managers,)) > 1 or bool(settings.workers)


def _udp_balancers(settings: Settings, deployed: DeployedStack) -> set[Scheme]:
    """Include a listener that this update removes, because Pulumi deletes it last."""
    wanted = {scheme_of(listener) for listener in settings.ingress if listener.protocol == "udp"}
    existing = (listener for listener in deployed.ingress.listeners if listener.protocol == "udp")
    return wanted | {scheme_for(map(IPv4Network, listener.sources)) for listener in existing}


def _reset(model: _Model) -> _Model:
    fields = type(model).model_fields.items()
    derived = {name: field for name, field in fields if any(isinstance(it, Derived) for it in field.metadata)}
    return _filled(model, {name: field.default for name, field in derived.items()})


def _filled(model: _Model, defaults: Mapping[str, Any]) -> _Model:
    omitted = {name: value for name, value in defaults.items() if name not in model.model_fields_set}
    return _replaced(model, omitted)


def _replaced(model: _Model, values: Mapping[str, Any]) -> _Model:
    """Unlike `model_copy`, this does not mark the fields as set."""
    return model.model_construct(set(model.model_fields_set), **{**dict(model), **values})
