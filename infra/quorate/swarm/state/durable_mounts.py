"""Finds the `quorate-ebs` mounts in a service's spec."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import count, islice
from typing import Any

from quorate.contract.volume_options import DRIVER
from quorate.swarm.state.services import ServiceTask, SwarmService

_MAX_SLOTS = 1000  # more than a cluster can have volumes
_SLOT = re.compile(r"\{\{\s*\.Task\.Slot\s*\}\}")
_SERVICE_NAME = re.compile(r"\{\{\s*\.Service\.Name\s*\}\}")


@dataclass(frozen=True)
class DurableMount:
    """A mount as written: `source` may contain templates, and `options` are not validated."""

    source: str
    options: Mapping[str, str]

    @property
    def per_slot(self) -> bool:
        """Whether each replica has its own volume."""
        return bool(_SLOT.search(self.source))

    def volume_name(self, service: str, slot: int) -> str:
        """Expand the supported templates. With any other, the result does not match `VOLUME_NAME`."""
        return _SERVICE_NAME.sub(lambda _: service, _SLOT.sub(str(slot), self.source))


def durable_mounts(template: Mapping[str, Any]) -> list[DurableMount]:
    """Return the mounts of a `TaskTemplate` that name the driver."""
    found = []
    for mount in (template.get("ContainerSpec") or {}).get("Mounts") or ():
        driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
        if mount.get("Type") == "volume" and driver.get("Name") == DRIVER:
            found.append(DurableMount(mount.get("Source") or "", driver.get("Options") or {}))
    return found


def other_volume_mounts(template: Mapping[str, Any]) -> list[DurableMount]:
    """Return the named volumes of a `TaskTemplate` that have another driver, or none. Options are omitted."""
    return [
        DurableMount(mount["Source"], {})
        for mount in (template.get("ContainerSpec") or {}).get("Mounts") or ()
        if mount.get("Type") == "volume"
        and mount.get("Source")
        and ((mount.get("VolumeOptions") or {}).get("DriverConfig") or {}).get("Name") != DRIVER
    ]


def volume_names(
    service: SwarmService, mounts: Iterable[DurableMount], tasks: Iterable[ServiceTask] = ()
) -> dict[str, DurableMount]:
    """Expand the service's `mounts` for each of its slots. A stopped service counts as one replica.

    Scaling in can leave gaps, so the slots of its `tasks` come first. Swarm fills the lowest free slots.
    """
    wanted = min(service.replicas or 1, _MAX_SLOTS)
    slots = {
        task.slot for task in tasks if task.service == service.id and task.wanted in {"ready", "running"}
    }
    free = (slot for slot in count(1) if slot not in slots)
    expanded = sorted([*slots, *islice(free, max(0, wanted - len(slots)))])
    return {mount.volume_name(service.name, slot): mount for mount in mounts for slot in expanded}
