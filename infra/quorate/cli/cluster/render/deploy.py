"""The preview and the findings of a deployment, as lines of text."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.deploy.findings import Finding, Level, RefusalPolicy, in_groups
from quorate.plurals import counted

if TYPE_CHECKING:
    from quorate.deploy.plan.preview import DeployPreview

ACTIONS = {
    "create": "will be created",
    "update": "will be updated",
    "unchanged": "is unchanged",
    "remove": "will be removed",
    "leave": "is no longer defined and will be kept; --prune removes it",
}
_VALUE_CODES = frozenset(
    {"env-file", "secret-label", "variable-misread", "variable-unread", "variable-unset"}
)
_STORED_VALUE_ADVICE = (
    "If this is the password of a running database, change it in the database first: it keeps the value "
    "with which it was created"
)


def unchanged_services(preview: DeployPreview) -> list[str]:
    """Return the services about which there is nothing more to say."""
    return [
        change.service for change in preview.changes if change.action == "unchanged" and not change.details
    ]


def preview_lines(preview: DeployPreview, *, rollback: bool, joins_unchanged: bool = False) -> list[str]:
    from quorate.deploy.check.capacity import describe

    joined = unchanged_services(preview) if joins_unchanged else []
    lines = [
        f"{change.service} {ACTIONS[change.action]}"
        + (f": {'; '.join(change.details)}" if change.details else "")
        for change in preview.changes
        if change.service not in joined
    ]
    if joined:
        lines.append(f"{', '.join(joined)} {'are' if len(joined) > 1 else 'is'} unchanged")
    lines += [f"{name} {_migration_text(name, preview, rollback=rollback)}" for name in preview.migrations]
    lines += [
        f"{name} is pinned to its data on {instance}" for name, instance in sorted(preview.pins.items())
    ]
    lines += [
        f"{name} runs in {zone}, with its volumes" for name, zone in sorted(preview.volume_zones.items())
    ]
    lines += [
        f"{new.service} creates the empty {'durable' if new.durable else 'local'} volume {new.name}"
        + ("" if new.certain else ", unless it already exists")
        for new in preview.new_volumes
    ]
    lines += [f"Pool {pool} will grow by {counted(nodes, 'node')}" for pool, nodes in preview.growth.items()]
    lines += [
        f"An outage of {zone} would stop {describe(progress)}"
        for zone, short in preview.zone_loss.items()
        for progress in short
    ]
    return lines


def schedule_lines(preview: DeployPreview) -> list[str]:
    """Describe the scheduled jobs. This is true only of a deployment that is not refused."""
    return [f"{name} is scheduled; its next run is at {due}" for name, due in preview.next_runs.items()]


def finding_lines(findings: Iterable[Finding], policy: RefusalPolicy) -> Iterator[str]:
    """Yield one line for each finding, and the remedy once for each group."""
    for group in in_groups(findings):
        first = group[0]
        label = "error" if policy.refuses(first) else "note" if first.level is Level.NOTE else "warning"
        yield from (f"{label}: {_describe(finding)}" for finding in group)
        if first.remedy:
            yield f"  {first.remedy}"


def with_password_advice(findings: Iterable[Finding]) -> list[Finding]:
    """Extend each remedy that changes a value which a running service may already have stored."""
    return [
        replace(finding, remedy=". ".join(filter(None, (finding.remedy, _STORED_VALUE_ADVICE))))
        if finding.code in _VALUE_CODES
        else finding
        for finding in findings
    ]


def refusal_text(stack: str, refused: Sequence[Finding]) -> str:
    """Return the error for the `refused` findings, which quotes the most serious one."""
    first = min(refused, key=lambda finding: (finding.level is Level.HAZARD, finding.forceable))
    count = f" ({len(refused)} errors)" if len(refused) > 1 else ""
    parts = [f"{stack} cannot be deployed{count}; nothing was changed: {_describe(first)}", first.remedy]
    if all(finding.forceable or finding.level is Level.HAZARD for finding in refused):
        options = {"--force" if finding.forceable else f"--allow {finding.code}" for finding in refused}
        parts.append(f"To deploy anyway, pass {' '.join(sorted(options))}")
    return ". ".join(filter(None, parts))


def _describe(finding: Finding) -> str:
    place = f"{finding.file}:{finding.line}" if finding.line else finding.file
    return f"{finding.cause} [{', '.join(filter(None, (finding.code, place)))}]"


def _migration_text(name: str, preview: DeployPreview, *, rollback: bool) -> str:
    if preview.migrations[name] == "skip":
        return f"{'is a migration' if rollback else 'has already completed'}, and will not run again"
    dependents = ", ".join(other for other, awaited in preview.dependencies.items() if name in awaited)
    order = {"after": ", ".join(preview.dependencies.get(name, ())), "before": dependents}
    when = " and".join(f" {word} {names}" for word, names in order.items() if names)
    reason = preview.migration_reasons.get(name)
    return f"will run to completion{when}{f', because {reason}' if reason else ''}"
