"""Compare a release with the running one: its commits, and later manual changes."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

from quorate.app.application import Application
from quorate.app.deployed.serving import StackHistory, find_serving
from quorate.client.programs import output_of
from quorate.deploy.findings import Finding
from quorate.deploy.revisions.lineage import good_releases
from quorate.deploy.revisions.store import Revision
from quorate.deploy.scaled_counts import as_released
from quorate.errors import QuorateError
from quorate.scaling.task_sizes import amount
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.first_runs import is_done
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.paused_services import is_paused
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState, by_path


def running_release(history: StackHistory) -> Revision | None:
    """Return the last good release as its files defined it, without later manual changes."""
    releases = good_releases(history.revisions)
    release = history.last_good
    while release and release.facts.is_manual and release.facts.previous in releases:
        release = releases.pop(release.facts.previous)
    return release


def older_checkout(
    application: Application, history: StackHistory, look: Callable[[], StackState]
) -> Iterator[Finding]:
    """Report a checkout that lacks the commit of the running files, or that of the running images.

    Only an ancestor is certainly older. A squash merge of the running branch also lacks its commit.
    """
    release = running_release(history)
    if history.log and history.log[-1].stage != Stage.CONVERGED:
        # The tasks of an unfinished release may have taken over without its command.
        release = find_serving(look(), history, time.time(), responds=True) or release
    if release is None:
        return
    facts = release.facts
    directory = application.files[0].parent
    _, _, user = facts.released_by.rpartition(":")
    diverged = []
    for commit in dict.fromkeys(known.removesuffix("-dirty") for known in (facts.checkout, facts.commit)):
        if not (head := head_without(directory, commit)):
            continue
        cause = f"this checkout, at {head:.8}, lacks the running commit {commit:.8}, which {user} released"
        if _is_ancestor(directory, head, commit):
            remedy = "Releasing it would undo that work. Deploy that commit or a later one"
            yield Finding("older-checkout", application.stack, cause, remedy)
            return
        remedy = "Releasing it can undo that work. To keep it, pull or merge that commit, and deploy again"
        diverged.append(Finding("diverged-checkout", application.stack, cause, remedy))
    yield from diverged[:1]


def reverted_settings(
    history: StackHistory, state: StackState, wanted: Mapping[str, Raw]
) -> Iterator[Finding]:
    """Report each setting whose present value comes from no release, and which `wanted` replaces."""
    release = running_release(history)
    if release is None:
        return
    later = (revision for revision in history.revisions if revision.number > release.number)
    written = [release, *(other for other in later if not other.is_observed and not other.converged)]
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


def head_without(directory: Path, commit: str) -> str:
    """Return the checkout's commit if it certainly lacks `commit`, or else an empty string."""
    if not re.fullmatch("[0-9a-f]{7,64}", commit):
        return ""
    if _is_ancestor(directory, commit, "HEAD"):
        return ""
    is_complete = _git(directory, "rev-parse", "--is-shallow-repository") == "false"
    if is_complete or _is_ancestor(directory, "HEAD", commit):
        return _git(directory, "rev-parse", "HEAD") or ""
    return ""


def _is_ancestor(directory: Path, earlier: str, later: str) -> bool:
    """Return whether the checkout's history shows that `later` contains `earlier`."""
    return _git(directory, "merge-base", "--is-ancestor", earlier, later) is not None


def _git(directory: Path, *arguments: str) -> str | None:
    """Return None if the command fails. A partial clone must not fetch a missing commit."""
    offline = {**os.environ, "GIT_ALLOW_PROTOCOL": ""}
    try:
        return output_of(["git", "-C", str(directory), *arguments], env=offline).strip()
    except QuorateError:
        return None
