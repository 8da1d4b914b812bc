"""Describe what a command wants to release: the repository's files, or an earlier revision."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from quorate.app.database.identity import identities
from quorate.app.deployed.serving import StackHistory
from quorate.app.draft import Draft
from quorate.app.needed_services import needed_services
from quorate.app.prepare.task_defaults import WATCH_SECONDS, TaskDefaults, may_run_once
from quorate.app.release.rollback_target import without_one_shots
from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.planning import draft_routes
from quorate.app.storage.assets import with_asset_mounts
from quorate.app.storage.efs import creators
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.deploy.findings import Finding
from quorate.deploy.finished_services import finished_services
from quorate.deploy.plan.migrations import known_migrations
from quorate.deploy.read.files import ComposeFiles
from quorate.deploy.release_rules import ReleaseRules
from quorate.deploy.revisions.store import Revision
from quorate.deploy.write.single_runs import REPEATS_WARNING
from quorate.swarm.state.first_runs import clean_exit, is_done, is_undecided
from quorate.swarm.state.paused_services import any_paused, is_paused
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState

_STEWARD_SECONDS = 120.0
"""How long the steward may stop a new service that has exited. It covers a pull and the watch."""


@dataclass(frozen=True)
class Candidate:
    """A release that the pipeline has yet to check.

    `findings` are those of the application's own checks. `rerun` names the migrations to run again.
    """

    source: ComposeFiles | Revision
    rules: ReleaseRules
    routes: Sequence[Route]
    findings: Sequence[Finding] = ()
    rerun: Sequence[str] = ()


def from_files(
    draft: Draft,
    files: ComposeFiles,
    state: StackState,
    history: StackHistory,
    report: Callable[[str, str], None],
) -> Candidate:
    released = history.last_good.specs if history.last_good else {}
    existing = {}
    for service in state.services:
        has_yet_to_run = is_paused(service.spec) and is_undecided(service)
        if is_done(service) or has_yet_to_run:
            continue
        if service.name in released or not is_undecided(service) or _has_kept_running(service, state):
            existing[service.name] = service
    undeclared = may_run_once(draft)
    first_runs = frozenset(undeclared - existing.keys())
    repeating = {name for name in undeclared & existing.keys() if clean_exit(existing[name], state.tasks)}
    for name in sorted(repeating):
        report(name, REPEATS_WARNING)
    defaults = TaskDefaults(draft, first_runs, is_stopped=any_paused(state.services))
    unchecked = {name for name in first_runs if not defaults.has_check(name)}
    rules = ReleaseRules(
        add_defaults=partial(_with_assets_and_defaults, defaults),
        own_checks=defaults.own_checks,
        without_watcher=defaults.without_watcher,
        removed_last=needed_services(state.specs)
        | _paused_services(state)
        | finished_services(state)
        | known_migrations(state, history.revisions),
        verified=history.verified(state),
        watch_seconds=dict.fromkeys(defaults.unchecked_builds() | unchecked, WATCH_SECONDS),
        # Only a task's node knows whether a health check made it exit, so the steward cannot decide that.
        first_runs={name: _STEWARD_SECONDS if name in unchecked else 0 for name in first_runs},
        repeating=repeating,
        image_independent=creators(draft),
    )
    return Candidate(files, rules, draft_routes(draft))


def from_revision(target: Revision, state: StackState, history: StackHistory) -> Candidate:
    target, untouched = without_one_shots(target, state)
    rules = ReleaseRules(
        untouched=untouched,
        started_first=_arriving_databases(target, state),
        watch_seconds={} if target.converged else dict.fromkeys(target.specs, WATCH_SECONDS),
        removed_last=needed_services(state.specs) | _paused_services(state),
        verified=history.verified(state),
    )
    return Candidate(target, rules, routes_of(target.specs))


def _with_assets_and_defaults(
    defaults: TaskDefaults, specs: Mapping[str, Raw], current: Mapping[str, Raw], networks: Mapping[str, Raw]
) -> tuple[Mapping[str, Raw], Sequence[Finding]]:
    """The mount of a service's assets depends on its image's digest, which the stack file may lack."""
    draft = defaults.draft
    read_address = partial(draft.table.read_item, FILE_SYSTEM_ITEM, str)
    specs, refusals = with_asset_mounts(draft.application.stack, specs, read_address)
    specs, findings = defaults.add(specs, current, networks)
    return specs, [*refusals, *findings]


def _paused_services(state: StackState) -> set[str]:
    """Only these services record a stop, so they must outlast the creation of their successors."""
    return {service.name for service in state.services if is_paused(service.spec)}


def _arriving_databases(target: Revision, state: StackState) -> set[str]:
    """Name the databases that a switch has yet to start. Their clients would exit without them."""
    present = identities(state.specs)
    for service in state.services:
        # An unready container may be in a lost zone, and must not delay the other services.
        is_starting_relay = bool(present.get(service.name)) and not state.serving_tasks(service)
        if service.replicas == 0 or is_starting_relay:
            present.pop(service.name, None)
    return {name for name, identity in identities(target.specs).items() if present.get(name) != identity}


def _has_kept_running(service: SwarmService, state: StackState) -> bool:
    """An unfinished first release leaves a service undecided. One that has run for long since is a worker."""
    tasks = (task for task in state.tasks_of(service) if task.id not in state.outdated)
    ages = (time.time() - task.created for task in tasks if task.state in {"running", "complete"})
    return max(ages, default=0) > _STEWARD_SECONDS
