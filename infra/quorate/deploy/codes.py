"""The codes of each level of finding. To add one, write its entry in `catalogue`."""

from quorate.deploy.catalogue import ENTRIES
from quorate.deploy.catalogue.entry import Severity


def _codes(severity: Severity) -> frozenset[str]:
    return frozenset(entry.code for entry in ENTRIES if entry.severity is severity)


NOTES = _codes(Severity.NOTE)
"""These change nothing."""

ADVICE = _codes(Severity.ADVICE)
"""These are warnings of an application's release, which no command refuses."""

WARNINGS = _codes(Severity.WARNING)
"""The user probably did not mean these, but nothing is lost. Only a strict policy refuses them."""

HAZARDS = _codes(Severity.HAZARD) | WARNINGS | ADVICE
"""These can run. Except for the two sets above, they lose data, change a value or drop a protection."""

FORCEABLE_PROBLEMS = _codes(Severity.FORCEABLE_PROBLEM)
"""These cannot run on the present nodes and networks. `--force` overrides them."""

PROBLEMS = _codes(Severity.PROBLEM) | FORCEABLE_PROBLEMS
"""These cannot run, or would delete data."""

ALLOWABLE = HAZARDS | {"leader-outdated", "readiness-unchecked"}
"""The values of `--allow`. Nothing raises the last two any more, but workflows still pass them."""
