"""The scenarios. Except for `init`, each starts its own lab, and takes a few minutes."""

from quorate_transcripts.scenarios import application, cluster, data, operations, outage, projects, release
from quorate_transcripts.steps import Scenario

SCENARIOS: dict[str, Scenario] = {
    "cluster": cluster.CLUSTER,
    "init": release.INIT,
    "release": release.RELEASE,
    "data": data.DATA,
    "outage": outage.OUTAGE,
    "projects": projects.PROJECTS,
    "application": application.APPLICATION,
    "maintenance": operations.MAINTENANCE,
    "checks": operations.CHECKS,
    "recovery": operations.RECOVERY,
}
