"""Compare a release with the running one: its commit, its images and later manual changes."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from quorate.errors import Failed
from quorate.operations.app.application import Application
from quorate.operations.app.build.plan import image_sources
from quorate.operations.app.deployed.serving import StackHistory
from quorate.operations.app.draft import Draft
from quorate.operations.app.release._checkout import head_without
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.revisions import Origin, Revision
from quorate.operations.deploy.scaled_counts import as_released
from quorate.operations.deploy.stack_specs import container_of
from quorate.scaling.task_sizes import amount
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.first_runs import is_done
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.paused_services import is_paused
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState, by_path


def running_release(history: StackHistory) -> Revision | None:
    """Return the last good release as its files defined it.

    A rollback's own revision would not do: it has the abandoned release's migrations, and manual changes.
    """
    entries = {entry.revision: entry for entry in history.log if entry.stage == Stage.CONVERGED}
    rollback = None
    target = 0
    for revision in reversed(history.revisions):
        if not revision.converged or 0 < target < revision.number:
            continue
        entry = entries.get(revision.number)
        if entry and entry.restores:
            rollback = revision
            target = entry.restores
        elif entry:  # A commit that changes no service adds no revision.
            return replace(revision, origin=Origin(entry.deployed_by, entry.commit))
        elif revision.origin.deployed_by:
            return revision
    return rollback or history.last_good


def older_checkout(application: Application, history: StackHistory) -> Iterator[Finding]:
    release = running_release(history)
    if release is None:
        return
    commit = release.origin.commit.removesuffix("-dirty")
    if head := head_without(application.files[0].parent, commit):
        _, _, user = release.origin.deployed_by.rpartition(":")
        cause = f"this checkout, at {head:.8}, lacks the running commit {commit:.8}, which {user} released"
        remedy = "Releasing it can undo that work. To keep it, pull or merge that commit, and deploy again"
        yield Finding("older-checkout", application.stack, cause, remedy)


def released_images(
    draft: Draft, release: Revision | None, is_built: Callable[[str], bool]
) -> dict[str, str]:
    """Return the image of each service with a build. Raises Failed unless the running release has all."""
    images = {}
    for name in sorted(image_sources(draft)):
        service = draft.application.service(name)
        spec = release.specs.get(service) if release else None
        image = container_of(spec)["Image"] if spec else ""
        if release is None or not is_built(image):
            raise Failed(f"{name} has no released image for --no-build. Run `quorate deploy` to build it")
        live = draft.running.get(name)
        runs_once = service in release.migrations | release.finished
        if live and not runs_once and container_of(live)["Image"] != image:
            raise Failed(
                f"--no-build cannot choose an image for {name}, which no longer has that of revision "
                f"{release.number}. Run `quorate deploy` or `quorate rollback {release.number}` first"
            )
        images[name] = image
    return images


def reverted_settings(
    history: StackHistory, state: StackState, wanted: Mapping[str, Raw]
) -> Iterator[Finding]:
    """Report each setting whose present value comes from no release, and which `wanted` replaces."""
    release = running_release(history)
    if release is None:
        return
    later = (revision for revision in history.revisions if revision.number > release.number)
    written = [release, *(other for other in later if other.origin.deployed_by and not other.converged)]
    specs = state.specs
    names = (release.specs.keys() & wanted.keys()) - release.migrations - release.finished
    for service in state.services:
        name = service.name
        if name not in names or is_paused(service.spec) or is_held(service.spec) or is_done(service):
            continue
        if is_paused(release.specs[name]):
            continue
        live = by_path(as_released(specs[name]))
        new = by_path(as_released(wanted[name]))
        known = [by_path(as_released(other.specs[name])) for other in written if name in other.specs]
        changes = [
            _describe(path, live, new)
            for path in sorted(live.keys() | new.keys())
            if all(live.get(path) != settings.get(path) for settings in (new, *known))
        ]
        if changes:
            cause = f"{name} loses what was changed after revision {release.number}: {'; '.join(changes)}"
            yield Finding("setting-reverted", name, cause, "To keep a setting, put it in the Compose files")


def _describe(path: str, live: Raw, new: Raw) -> str:
    """Show values only for sizes, because others may be secret."""
    name = path.removeprefix("TaskTemplate.")
    for key, resource, unit in (("MemoryBytes", "memory", 1), ("NanoCPUs", "cpu", 1e9)):
        if name.startswith("Resources.") and name.endswith(key):
            sizes = (
                amount(resource, spec[path] / unit) if spec.get(path) else "none" for spec in (live, new)
            )
            kind = "limit" if "Limits" in name else "reservation"
            return f"{resource} {kind} {' -> '.join(sizes)}"
    return name
