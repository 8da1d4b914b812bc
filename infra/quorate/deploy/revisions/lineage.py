"""Relate a stack's revisions to its releases, and choose the ones to keep. No I/O happens here."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from quorate.deploy.revisions.revision import Revision, RevisionFacts
from quorate.swarm.state.deployments import LogEntry, Stage

KEPT_RELEASES = 5


def good_releases(revisions: Sequence[Revision]) -> dict[int, Revision]:
    """Map each good release to its latest good revision, in the order of those revisions."""
    releases: dict[int, Revision] = {}
    for revision in revisions:
        if revision.is_good:
            releases.pop(revision.facts.release, None)
            releases[revision.facts.release] = revision
    return releases


def placed_after(earlier: Sequence[Revision], new: Revision, serving: int = 0) -> RevisionFacts:
    """Return the facts of a revision that replaces the one numbered `serving`, or else the last good one."""
    good = [revision for revision in earlier if revision.is_good]
    if not good:
        return replace(new.facts, release=new.number)
    replaced = next((revision for revision in good if revision.number == serving), good[-1])
    if _is_same_release(replaced, new):
        return replace(new.facts, release=replaced.facts.release, previous=replaced.facts.previous)
    return replace(new.facts, release=new.number, previous=replaced.facts.release)


def needed_revisions(revisions: Sequence[Revision], in_use: Collection[int]) -> set[int]:
    """Return the numbers of the revisions that must outlive any number of failed deployments."""
    releases = good_releases(revisions)
    latest_first = list(reversed(releases.values()))
    # A setting that is turned on and off gives many releases, of which only two are distinct.
    distinct: list[Revision] = []
    for revision in latest_first:
        if not any(_is_same_release(revision, later) for later in distinct):
            distinct.append(revision)
    converged = [revision for revision in revisions if revision.converged]
    needed = [*latest_first[:KEPT_RELEASES], *distinct[:KEPT_RELEASES], *converged[-1:]]
    if replaced := releases.get(revisions[-1].facts.previous):
        needed.append(replaced)
    unfinished = revisions[revisions.index(converged[-1]) + 1 :] if converged else revisions
    targets = (revision.facts.restores for revision in unfinished)
    return {*in_use, *targets, *(revision.number for revision in needed)}


def attributed(observed: Revision, revisions: Sequence[Revision], log: Sequence[LogEntry]) -> Revision:
    """Give specs that were found running the origin and the facts of the deployment that wrote them."""
    one_shots = observed.migrations | observed.finished
    candidates = _possibly_running(revisions, log)
    same = [revision for revision in candidates if revision.has(observed.specs, ignoring=one_shots)]
    if same:
        source = max(same, key=lambda revision: (revision.converged, revision.number))
        return replace(observed, origin=source.origin, facts=replace(source.facts, result="", restores=0))
    last = log[-1] if log else None
    # A deployment that was killed, or that stopped while it was writing, has logged no revision.
    if last and (not last.revision or last.stage == Stage.INTERRUPTED):
        result = "" if last.stage == Stage.STARTED else last.stage
        facts = RevisionFacts(
            result=result, released_by=last.deployed_by, commit=last.commit, checkout=last.checkout
        )
        origin = replace(observed.origin, deployed_by=last.deployed_by, commit=last.commit)
        return replace(observed, origin=origin, facts=facts)
    if not revisions:
        return replace(observed, facts=RevisionFacts(is_manual=True))
    source = max(revisions, key=lambda revision: (revision.converged, revision.number))
    return replace(observed, origin=source.origin, facts=_changed_manually(source.facts))


def _possibly_running(revisions: Sequence[Revision], log: Sequence[LogEntry]) -> Sequence[Revision]:
    """Only a rollback returns to a revision before the last good one. The same files are a new release."""
    last = log[-1] if log else None
    if last and last.restores:
        return revisions
    last_good = max((revision.number for revision in revisions if revision.converged), default=0)
    replaced = last.serving if last and last.stage != Stage.CONVERGED else 0
    return [revision for revision in revisions if revision.number >= last_good or revision.number == replaced]


def with_logged_facts(revisions: Sequence[Revision], log: Sequence[LogEntry]) -> list[Revision]:
    """Infer the facts of the revisions that versions up to 0.7.0 have stored, as far as the log has them."""
    completed: list[Revision] = []
    for revision in revisions:
        entries = [entry for entry in log if entry.revision == revision.number]
        facts = revision.facts
        if not facts.release:
            facts = _inferred_facts(revision, entries, completed)
        if entries and not revision.converged and not facts.result:
            facts = replace(facts, result=entries[-1].stage)
        completed.append(replace(revision, facts=facts))
    return completed


def _inferred_facts(
    revision: Revision, entries: Sequence[LogEntry], earlier: Sequence[Revision]
) -> RevisionFacts:
    origin = revision.origin
    source = RevisionFacts(released_by=origin.deployed_by, commit=origin.commit, checkout=origin.commit)
    restores = entries[0].restores if entries else 0
    if 0 < restores < revision.number:
        older = [other for other in earlier if other.number <= restores]
        if older and older[-1].number == restores:
            return replace(older[-1].facts, result="", restores=restores)
        pruned = replace(revision, number=restores, facts=replace(source, restores=restores))
        return placed_after(older, pruned)
    # A commit that changes no service adds no revision.
    if deployed := [entry for entry in entries if entry.stage == Stage.CONVERGED and not entry.restores]:
        last = deployed[-1]
        source = RevisionFacts(released_by=last.deployed_by, commit=last.commit, checkout=last.commit)
    elif revision.is_observed:
        if same := [other for other in earlier if other.converged and _is_same_release(other, revision)]:
            return replace(same[-1].facts, result="", restores=0)
        changed = next((other.facts for other in reversed(earlier) if other.converged), source)
        source = _changed_manually(changed)
    return placed_after(earlier, replace(revision, facts=source))


def _changed_manually(facts: RevisionFacts) -> RevisionFacts:
    """Return the facts of a new release with the same source."""
    return replace(facts, result="", restores=0, release=0, previous=0, is_manual=True)


def _is_same_release(first: Revision, second: Revision) -> bool:
    """A rollback runs no migration, so it would change nothing if only they differ."""
    return first.has(second.specs, ignoring=first.migrations | second.migrations)
