"""Compare two revisions of a stack. This module performs no I/O."""

from __future__ import annotations

from quorate.deploy.plan.preview import ServiceChange, change_by_spec, differing, with_reference_changes
from quorate.deploy.revisions.store import Revision
from quorate.deploy.scaled_counts import as_released

_WITH_VALUES = ("image ", "replicas ")


def revision_changes(earlier: Revision | None, later: Revision) -> list[ServiceChange]:
    """Return the services that differ. Without an `earlier` revision, all of them count as created."""
    before = earlier.specs if earlier else {}
    changes = []
    for name in sorted({*before, *later.specs}):
        if name not in later.specs:
            changes.append(ServiceChange(name, "remove"))
        elif earlier is None or name not in before:
            changes.append(change_by_spec(later.specs[name], None))
        else:
            changes.append(_update(name, earlier, later))
    return [change for change in changes if change.action != "unchanged"]


def _update(name: str, earlier: Revision, later: Revision) -> ServiceChange:
    """Name the settings as in the Compose file if both revisions came from one."""
    old, new = as_released(earlier.specs[name]), as_released(later.specs[name])
    by_spec = change_by_spec(new, old)
    if by_spec.action == "unchanged" or not all(name in side.fingerprints for side in (earlier, later)):
        return by_spec
    details = [detail for detail in by_spec.details if detail.startswith(_WITH_VALUES)]
    details += differing(earlier.fingerprints[name], later.fingerprints[name], ("image", "deploy.replicas"))
    by_file = with_reference_changes(ServiceChange(name, "update", tuple(details)), new, old)
    return by_file if by_file.details else by_spec
