"""Find the data that a service's image can change."""

from __future__ import annotations

from quorate.deploy.stack_specs import mounts_of
from quorate.swarm.state.services import Raw
from quorate.swarm.state.volumes import is_runtime_path, volume_place


def written_data(spec: Raw | None) -> set[str]:
    """Return the volumes and directories that a service writes, and that outlive its tasks."""
    if not spec:
        return set()
    sources = set()
    for mount in mounts_of(spec):
        if not mount.get("Source") or mount.get("ReadOnly"):
            continue
        is_data_directory = mount.get("Type") == "bind" and not is_runtime_path(mount["Source"])
        if volume_place(mount) or is_data_directory:
            sources.add(mount["Source"])
    return sources
