"""The scenarios. Each starts its own lab, and takes a few minutes."""

from quorate_transcripts.scenarios import application, operations, release, tutorials
from quorate_transcripts.steps import Scenario

SCENARIOS: dict[str, Scenario] = {
    "release": release.RELEASE,
    "outage": tutorials.OUTAGE,
    "application": application.APPLICATION,
    "maintenance": operations.MAINTENANCE,
    "checks": operations.CHECKS,
    "recovery": operations.RECOVERY,
}
