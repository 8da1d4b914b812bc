"""Serve the assets of two releases at the path that `quorate.assets` names. No I/O happens here.

Each image has a view: a directory on EFS that its tasks mount read-only over that path. `asset_runs.py`
fills it before the update, and adds the new files to the views of the running tasks. Every file comes from an
image, so a view is not data, and `volume_place` gives it no place.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Callable, Iterator, Mapping
from pathlib import PurePosixPath

from quorate.app.storage.efs import volume_options
from quorate.contract.labels import LABEL_ASSETS
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import container_of, driver_of, mounts_of, with_container
from quorate.suggestions import suggest
from quorate.swarm.state.services import Raw
from quorate.swarm.state.volumes import ASSETS_DIRECTORY, RUNTIME_DIRECTORIES, holds_assets

_MAX_PATH = 200
_PATH = re.compile(r"(/(?!\.\.?(/|$))[\w .@+~-]+)+/?")
"""An absolute path other than the root, without the segments . and .."""
_RESERVED = (*RUNTIME_DIRECTORIES, "/.quorate/")


def with_asset_mounts(
    stack: str, specs: Mapping[str, Raw], read_address: Callable[[], str | None]
) -> tuple[dict[str, Raw], list[Finding]]:
    """Mount each labelled service's view. `read_address` returns the address of the cluster's file system."""
    result = dict(specs)
    findings = []
    for name, spec in sorted(specs.items()):
        path = spec["Labels"].get(LABEL_ASSETS)
        if path is None:
            continue
        if refusal := next(_refusals(name, spec, path), None):
            findings.append(refusal)
        elif address := read_address():
            mount = _mount(stack, spec, str(PurePosixPath(path)), address)
            result[name] = with_container(spec, {"Mounts": [*mounts_of(spec), mount]})
        else:
            cause = f"{LABEL_ASSETS} of {name} needs EFS, which the cluster does not have"
            remedy = f"In its project, run `pulumi config set quorate:efs true`, then {suggest('up')}"
            findings.append(Finding("volumes-disabled", name, cause, remedy))
    return result, findings


def asset_mount(spec: Raw) -> Raw | None:
    return next((mount for mount in mounts_of(spec) if holds_assets(driver_of(mount)[1])), None)


def view_of(mount: Raw) -> str:
    _, options = driver_of(mount)
    return PurePosixPath(options["device"]).parent.name


def _mount(stack: str, spec: Raw, path: str, address: str) -> Raw:
    _, _, digest = container_of(spec).get("Image", "").rpartition("@")
    # A node keeps the options with which it has first seen a volume, so the name includes the address.
    view = hashlib.sha256(json.dumps([spec["Name"], digest, path, address]).encode()).hexdigest()[:16]
    options = volume_options(address, f"{ASSETS_DIRECTORY}/{stack}/views/{view}/files")
    return {
        "Type": "volume",
        "Source": f"quorate-assets-{view}",
        "Target": path,
        "ReadOnly": True,
        "VolumeOptions": {"NoCopy": True, "DriverConfig": {"Name": "local", "Options": options}},
    }


def _refusals(name: str, spec: Raw, path: str) -> Iterator[Finding]:
    if len(path) > _MAX_PATH or not _PATH.fullmatch(path) or f"{path}/".startswith(_RESERVED):
        cause = (
            f"invalid {LABEL_ASSETS} {path!r:.80} of {name}: expected the absolute path of one directory in "
            f"its image, with up to {_MAX_PATH} letters, digits, spaces and characters of ._@+~-"
        )
        yield Finding("unusable-mount", name, cause, "Write a path such as /app/dist/assets")
        return
    container = container_of(spec)
    files = [*(container.get("Configs") or ()), *(container.get("Secrets") or ())]
    targets = [mount["Target"] for mount in mounts_of(spec)]
    targets += [entry["File"]["Name"] for entry in files if entry.get("File")]
    for target in map(PurePosixPath, targets):
        encloses_assets = target.is_absolute() and PurePosixPath(path).is_relative_to(target)
        if target.is_relative_to(path) or encloses_assets:
            cause = f"{LABEL_ASSETS} of {name} is {path}, which overlaps its mount at {target!s:.200}"
            remedy = "Build the assets into the image, and remove that mount or the label"
            yield Finding("unusable-mount", name, cause, remedy)
