"""Convert a durable volume's `size`, such as 20GiB, to the number that nodes of every release expect.

The Docker SDK's `parse_bytes` accepts neither `GiB` nor terabytes.
"""

from __future__ import annotations

import re
from dataclasses import replace

from quorate.contract.volume_options import DRIVER
from quorate.deploy.stack_specs import StackSpecs, container_of, with_container
from quorate.swarm.state.services import Raw

# For example, 20g, 20 GB or 1TiB.
_SIZE = re.compile(r"(?P<number>[0-9]{1,9}) ?(?P<unit>[gt])i?b?", re.IGNORECASE | re.ASCII)
"""Units are binary, as for every other size in a Compose file."""
_GIB_PER_UNIT = {"g": 1, "t": 1024}


def with_plain_sizes(specs: StackSpecs) -> StackSpecs:
    """Remove the unit from each size. Any other text is left for the checks to refuse."""
    converted = {}
    for name, spec in specs.services.items():
        if mounts := container_of(spec).get("Mounts"):
            converted[name] = with_container(spec, {"Mounts": [_with_plain_size(mount) for mount in mounts]})
    return replace(specs, services={**specs.services, **converted})


def _with_plain_size(mount: Raw) -> Raw:
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    options = driver.get("Options") or {}
    if driver.get("Name") != DRIVER:
        return mount
    size = _SIZE.fullmatch(options.get("size", ""))
    if not size:
        return mount
    gib = int(size["number"]) * _GIB_PER_UNIT[size["unit"].lower()]
    driver = {**driver, "Options": {**options, "size": str(gib)}}
    return {**mount, "VolumeOptions": {**mount["VolumeOptions"], "DriverConfig": driver}}
