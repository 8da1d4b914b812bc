"""Choose the release to restore, and find the data that restoring it could damage. No I/O happens here."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.app.database.login import password_risks
from quorate.app.deployed.serving import StackHistory
from quorate.app.needed_services import needed_services
from quorate.contract.labels import LABEL_PORT
from quorate.deploy.findings import Finding
from quorate.deploy.finished_services import finished_services
from quorate.deploy.revisions.lineage import good_releases, with_logged_facts
from quorate.deploy.revisions.store import Revision
from quorate.deploy.scaled_counts import as_released
from quorate.deploy.stack_specs import container_of, image_digest
from quorate.deploy.written_data import written_data
from quorate.swarm.state.deployments import LogEntry, Stage
from quorate.swarm.state.first_runs import is_undecided
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, by_path


def is_running(revision: Revision, state: StackState) -> bool:
    """Return whether the stack runs a revision, apart from the services that have run once."""
    if former_one_shots(revision, state):
        return False
    migrations = {service.name for service in state.services if is_migration(service)}
    target, untouched = without_one_shots(revision, state)
    return target.has(state.specs, ignoring={*migrations, *revision.migrations, *untouched})


def without_one_shots(target: Revision, state: StackState) -> tuple[Revision, frozenset[str]]:
    """Return a revision without the services that it would run again, and those to leave alone."""
    live = {service.name: service for service in state.services}
    finished = finished_services(state)
    one_shots = set(target.finished)
    for name, spec in target.specs.items():
        service = SwarmService(name, version=0, spec=spec)
        tasks = state.tasks_of(live[name]) if name in live else []
        # Older revisions do not say which of their services have finished.
        has_finished = _has_finished(service, tasks)
        if not schedule_of(service) and (service.is_job or has_finished):
            one_shots.add(name)
    specs = {name: spec for name, spec in target.specs.items() if name not in one_shots - target.migrations}
    # One that would now keep restarting is removed, but only if it was certainly meant to run once.
    once = {
        name
        for name, spec in target.specs.items()
        if SwarmService(name, version=0, spec=spec).restart_condition == "none"
    }
    once -= needed_services(target.specs)
    stopped = set()
    for name in one_shots & live.keys():
        keeps_restarting = name in once and live[name].restart_condition == "any"
        if not is_undecided(live[name]) and not keeps_restarting:
            stopped.add(name)
    # A finished service stays even if the target lacks it, or the next release would run it again.
    return replace(target, specs=specs), frozenset((finished | stopped) - specs.keys())


def _has_finished(service: SwarmService, tasks: Sequence[ServiceTask]) -> bool:
    """Return whether the last task of this spec has completed, and none is running or was shut down."""
    if service.restart_condition == "any" or LABEL_PORT in service.labels:
        return False
    container = container_of(as_released(service.spec))
    states = [
        task.state
        for task in tasks
        if container_of(as_released({"TaskTemplate": task.template})) == container
    ]
    if not states or "running" in states or "shutdown" in states:
        return False
    return states[-1] == "complete"


def _keeps_running(service: SwarmService) -> bool:
    return not service.is_job and bool(service.replicas) and service.restart_condition == "any"


def former_one_shots(target: Revision, state: StackState) -> list[str]:
    """Name a revision's one-shot services that have become servers. Restoring one would run it again."""
    restored, _ = without_one_shots(target, state)
    spared = target.specs.keys() - restored.specs.keys()
    return [service.name for service in state.services if service.name in spared and _keeps_running(service)]


def to_restore(serving: Revision, state: StackState) -> set[str]:
    """Name the services that a failed release has added, changed or removed."""
    target, untouched = without_one_shots(serving, state)
    untouched |= serving.migrations
    untouched |= {service.name for service in state.services if is_migration(service)}
    wanted = {name: by_path(as_released(spec)) for name, spec in target.specs.items()}
    present = {name: by_path(as_released(spec)) for name, spec in state.specs.items()}
    return {name for name in {*wanted, *present} - untouched if wanted.get(name) != present.get(name)}


def own_servers(specs: Mapping[str, Raw], is_built: Callable[[str], bool]) -> set[str]:
    """Name the routed services that the repository builds. As with a migration, what they wrote stays."""
    routed = (name for name, spec in specs.items() if LABEL_PORT in (spec.get("Labels") or {}))
    return {name for name in routed if is_built(container_of(specs[name]).get("Image", ""))}


def previous_release(
    revisions: Sequence[Revision], log: Sequence[LogEntry], state: StackState
) -> Revision | None:
    """Return the good release before the running one, and never one that a rollback has left."""
    # A repeated command completes an unfinished rollback.
    if log and log[-1].restores and log[-1].stage != Stage.CONVERGED:
        return next((revision for revision in revisions if revision.number == log[-1].restores), None)
    releases = good_releases(with_logged_facts(revisions, log))
    target = releases.popitem()[1] if releases else None
    while target and is_running(target, state):
        target = releases.pop(target.facts.previous, None)
    return target


def before_password_change(state: StackState, history: StackHistory) -> Revision | None:
    """Return the last good release if an unfinished one has replaced its password, perhaps nothing else."""
    good = history.last_good
    if not good or not history.log or history.log[-1].restores or history.log[-1].stage == Stage.CONVERGED:
        return None
    return good if any(password_risks(state.specs, good.specs)) else None


def downgrades(
    target: Revision, state: StackState, revisions: Sequence[Revision] = (), *, exempt: Collection[str] = ()
) -> Iterator[Finding]:
    """Report each service that may have opened the data of one of the target's with another image."""
    live = {service.name: service for service in state.services if not is_migration(service)}
    live_specs = {name: service.spec for name, service in live.items()}
    releases = [live_specs]
    for revision in sorted(revisions, key=lambda revision: revision.number, reverse=True):
        if revision.number > target.number:
            servers = {name: spec for name, spec in revision.specs.items() if name not in revision.migrations}
            releases.append(servers)
    restored, _ = without_one_shots(target, state)
    upgraded = set()
    for name in restored.specs.keys() - target.migrations - set(exempt):
        image = image_digest(restored.specs[name])
        for volume in written_data(restored.specs[name]):
            for specs in releases:
                successors = _successors(name, volume, specs, target)
                changed = {other for other in successors if image_digest(specs[other]) != image}
                if specs is live_specs:
                    changed = {other for other in changed if _may_have_started(live[other], image, state)}
                upgraded |= changed
                if successors:
                    break  # Only the latest release that wrote to the volume counts.
    for name in sorted(upgraded):
        cause = f"{name} has started on a new image, which may have converted its data"
        remedy = f"Deploy a fix, or check that the image of revision {target.number} can read the data"
        yield Finding("data-downgrade", name, cause, remedy)


def _successors(name: str, volume: str, specs: Mapping[str, Raw], target: Revision) -> set[str]:
    """Name the services in `specs` that write to a volume in place of the target's service `name`."""
    writers = {other for other, spec in specs.items() if volume in written_data(spec)}
    if name in writers:
        return {name}
    # A new writer may be the service under another name.
    return {other for other in writers if volume not in written_data(target.specs.get(other))}


def _may_have_started(service: SwarmService, earlier: str, state: StackState) -> bool:
    """Only a complete history proves otherwise: the earlier image's task, followed by rejected ones."""
    tasks = state.tasks_of(service)
    others = [task for task in tasks if image_digest({"TaskTemplate": task.template}) != earlier]
    if any(task.state not in {"rejected", "pending"} and task.wanted != "ready" for task in others):
        return True
    return len(others) == len(tasks)
