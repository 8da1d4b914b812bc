"""Choose the release to restore, and find the data that restoring it could damage. No I/O happens here."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.revisions import Revision
from quorate.operations.deploy.stack_specs import container_of, mounts_of
from quorate.swarm.state.deployments import LogEntry, Stage
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volumes import is_runtime_path, volume_place


def is_running(revision: Revision, state: StackState) -> bool:
    """Return whether restoring a revision would change no service's spec. A rollback skips migrations."""
    migrations = {service.name for service in state.services if is_migration(service)}
    return revision.has(state.specs, ignoring={*migrations, *revision.migrations})


def previous_release(
    revisions: Sequence[Revision], log: Sequence[LogEntry], state: StackState
) -> Revision | None:
    """Return the good release before the running one, and never one that a rollback has left."""
    good = [revision for revision in revisions if revision.converged]
    if log and log[-1].restores and log[-1].stage != Stage.CONVERGED:
        return next((revision for revision in revisions if revision.number == log[-1].restores), None)
    # A rollback stores its target again under a new number, so continue from the original.
    origins = {e.revision: e.restores for e in log if e.stage == Stage.CONVERGED and e.restores}
    while good and is_running(good[-1], state):
        current = good.pop().number
        good = [revision for revision in good if revision.number <= origins.get(current, current)]
    return good[-1] if good else None


def downgrades(target: Revision, state: StackState) -> Iterator[Finding]:
    """Report each service whose data another image than the target's may have opened."""
    removed = target.specs.keys() - state.specs.keys() - target.migrations
    for service in (service for service in state.services if not is_migration(service)):
        # A new service may be a removed one under another name.
        specs = [target.specs[name] for name in {service.name} & target.specs.keys() or removed]
        images = {_image(spec) for spec in specs if _data(spec) & _data(service.spec)} - {
            _image(service.spec)
        }
        if any(_may_have_started(service, image, state) for image in images):
            cause = f"{service.name} has started on a new image, which may have converted its data"
            remedy = f"Deploy a fix, or check that the image of revision {target.number} can read the data"
            yield Finding("data-downgrade", service.name, cause, remedy)


def _may_have_started(service: SwarmService, earlier: str, state: StackState) -> bool:
    """Only a complete history proves otherwise: the earlier image's task, followed by rejected ones."""
    tasks = state.tasks_of(service)
    others = [task for task in tasks if _image({"TaskTemplate": task.template}) != earlier]
    if any(task.state not in {"rejected", "pending"} and task.wanted != "ready" for task in others):
        return True
    return len(others) == len(tasks)


def _image(spec: Raw) -> str:
    return str(container_of(spec).get("Image", "")).rpartition("@")[2]


def _data(spec: Raw) -> set[str]:
    """Return the volumes and directories that a service writes, and that outlive its tasks."""
    return {
        mount["Source"]
        for mount in mounts_of(spec)
        if mount.get("Source") and not mount.get("ReadOnly")
        if volume_place(mount) or (mount.get("Type") == "bind" and not is_runtime_path(mount["Source"]))
    }
