"""The codes of each level of finding. To add one, write its entry in `catalogue`."""

from quorate.operations.deploy.catalogue import ENTRIES
from quorate.operations.deploy.catalogue.entry import Severity


def _codes(severity: Severity) -> frozenset[str]:
    return frozenset(entry.code for entry in ENTRIES if entry.severity is severity)


NOTES = _codes(Severity.NOTE)
"""These change nothing."""

LATEST_RULES = 2
"""The value of `x-quorate.rules` that `init` writes. An application without the key has rules 1."""

RULES_2_HAZARDS = _codes(Severity.RULES_2_HAZARD)
"""Version 0.4.0 did not have these, so they are only warnings unless the application sets `rules: 2`."""

WARNINGS = _codes(Severity.WARNING)
"""These hazards are never refused, because earlier versions released them under the same rules."""

HAZARDS = _codes(Severity.HAZARD) | RULES_2_HAZARDS | WARNINGS
"""These can run, but probably not as the user meant."""

FORCEABLE_PROBLEMS = _codes(Severity.FORCEABLE_PROBLEM)
"""These cannot run on the present nodes and networks. `--force` overrides them."""

PROBLEMS = _codes(Severity.PROBLEM) | FORCEABLE_PROBLEMS
"""These cannot run, or would delete data."""
