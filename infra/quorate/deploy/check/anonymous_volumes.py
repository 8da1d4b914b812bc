"""Keep a deployment from deleting the data in anonymous volumes, which Swarm deletes with their task."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator, Sequence
from pathlib import PurePosixPath

from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_PINNED, LABEL_POOL
from quorate.contract.plan import Plan
from quorate.deploy.check.context import Context
from quorate.deploy.check.local_data import CONSTRAIN_IT, why_it_moves
from quorate.deploy.findings import Finding
from quorate.deploy.read.anonymous_volumes import has_named_volume
from quorate.deploy.stack_specs import container_of, mounts_of, with_container
from quorate.placement.filters import suits
from quorate.placement.inputs import NodeInfo
from quorate.suggestions import suggest
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.volume_marks import MountClass, classify_mount, marked_class, matches
from quorate.swarm.state.volumes import VolumePlace, volume_place


def check_anonymous_volumes(context: Context) -> Iterator[Finding]:
    """Refuse to stop a task whose data has bypassed its volume. Any other anonymous volume is a hazard."""
    for name, paths in context.anonymous.paths.items():
        live = context.anonymous.specs[name]
        specs = [context.plan.current[name], context.specs.services.get(name, live)]
        for path in data_paths(specs, paths, context.now.nodes, context.facts.plan):
            volume = f"{name}:{path}"
            if matches(volume, context.delete_volumes):
                cause = f"anonymous volume {volume} will be deleted, as requested"
                yield Finding("volume-deleted", name, cause)
            elif bypassed := _bypassed_mount(live, path):
                cause = f"{_describe_bypass(name, path, bypassed)}. This deployment would delete that data"
                remedy = (
                    f"Copy the data out with {suggest('cluster exec', name)}, mount the volume at exactly "
                    f"{path}, and pass `--delete-volumes {volume}`. If it is not data, list {path} in "
                    f"{LABEL_DISPOSABLE} under `deploy.labels`"
                )
                yield Finding("volume-bypassed", name, cause, remedy)
            else:
                yield anonymous_volume(
                    live, path, is_application=context.is_application, pins_volumes=context.pins_volumes
                )
    for name, error in context.anonymous.errors.items():
        cause = f"the anonymous volumes of {name} are not checked: {error:.200}"
        if has_named_volume(context.anonymous.specs[name]):
            yield Finding("volumes-unchecked", name, cause, "Deploy again when the node responds")
        else:
            yield Finding("check-skipped", name, cause)


def anonymous_volume(spec: Raw, path: str, *, is_application: bool, pins_volumes: bool | None) -> Finding:
    """Describe a running task's anonymous volume."""
    name = spec["Name"]
    if bypassed := _bypassed_mount(spec, path):
        subject = _describe_bypass(name, path, bypassed)
    else:
        subject = f"{name} stores {path} in an anonymous volume"
    steps = ["mount a named volume at exactly that path"]
    if not is_application:  # An application chooses the volume's storage instead.
        steps.append(f"list that volume in {LABEL_PINNED}")
        named = with_container(spec, {"Mounts": [{"Type": "volume", "Source": "data", "Target": path}]})
        marked = {**named, "Labels": {**(spec.get("Labels") or {}), LABEL_PINNED: "data"}}
        if why_it_moves(SwarmService(id="", version=0, spec=marked), pins_volumes=pins_volumes):
            steps.append(CONSTRAIN_IT)
    remedy = (
        f"If it is not data, list {path} in {LABEL_DISPOSABLE} under `deploy.labels`. Otherwise, copy the "
        f"data out with {suggest('cluster exec', name)}, {', '.join(steps)}, and pass `--delete-volumes "
        f"{shlex.quote(f'{name}:{path}')}`"
    )
    return Finding("anonymous-volume", name, f"{subject}. Every update or restart deletes it", remedy)


def data_paths(
    specs: Sequence[Raw], paths: Iterable[str], nodes: Sequence[NodeInfo], plan: Plan | None
) -> Iterator[str]:
    """Leave out the paths that any of a service's `specs` marks as disposable, or that all its pools do.

    Replicated data is not safe to lose: a deployment stops every replica.
    """
    service = SwarmService(id="", version=0, spec=specs[0])
    demands = read_service({"ID": service.name, "Spec": service.spec})
    pools = {node.labels.get(LABEL_POOL, "") for node in nodes if suits(node, demands)}
    patterns = {pool.pool: pool.disposable for pool in plan.pool_volumes} if plan else {}
    for path in paths:
        mount = LocalMount(MountKind.ANONYMOUS, f"{service.name}:{path}")
        if pools and all(matches(mount.name, patterns.get(pool, ())) for pool in pools):
            continue
        if all(marked_class(mount, spec) is not MountClass.DISPOSABLE for spec in specs):
            yield path


def _bypassed_mount(spec: Raw, path: str) -> Raw | None:
    """Return the mount that was meant to hold the data at the path of an image's `VOLUME`."""
    anonymous = PurePosixPath(path)
    if any(PurePosixPath(mount["Target"]) == anonymous for mount in mounts_of(spec)):
        return None  # The file itself asks for this anonymous volume.
    for mount in mounts_of(spec):
        place = volume_place(mount)
        kind = classify_mount(mount, spec)
        if mount.get("ReadOnly") or not mount.get("Source") or kind is MountClass.DISPOSABLE:
            continue
        target = PurePosixPath(mount["Target"])
        stores_data = place is not None or kind is not MountClass.NOT_DATA
        hidden = anonymous.is_relative_to(target) and stores_data
        # PostgreSQL 18 writes next to the usual mount point. Shared storage there holds uploads.
        missed = target.is_relative_to(anonymous) and place in {VolumePlace.NODE, VolumePlace.ATTACHED}
        if hidden or missed:
            return None if _pgdata_is_in(target, anonymous, spec) else mount
    return None


def _pgdata_is_in(target: PurePosixPath, anonymous: PurePosixPath, spec: Raw) -> bool:
    """Return whether PostgreSQL is told to write to the mount at `target`, instead of to its `VOLUME`."""
    assignments = (entry.partition("=") for entry in container_of(spec).get("Env") or ())
    variables = {name: value for name, _, value in assignments}
    directory = PurePosixPath(variables.get("PGDATA", ""))
    innermost = next((path for path in (directory, *directory.parents) if path in {target, anonymous}), None)
    return innermost == target


def _describe_bypass(name: str, path: str, mount: Raw) -> str:
    return (
        f"the image of {name} declares `VOLUME {path}`, so data there goes to an anonymous volume instead of "
        f"{mount['Source']}, which is mounted at {mount['Target']}"
    )
