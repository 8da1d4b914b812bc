"""Finds the `quorate-ebs` mounts in a service's spec."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from quorate.contract.volume_options import DRIVER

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
