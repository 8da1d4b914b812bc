"""The releases that can share a cluster: this one and the previous one.

Stored data opens from every release. Only running agents must be recent.
"""

from __future__ import annotations

import re
import time

from quorate.contract.reports import OLD_SECONDS, Report
from quorate.errors import Refused
from quorate.plurals import counted

PREVIOUS_RELEASE = "0.8.0"
PREVIOUS_COMMIT = "f9d91d18"
"""The last commit of PREVIOUS_RELEASE, which upgrades a cluster of any earlier release."""
_MAX_NAMED_NODES = 10


def require_supported_agents(report: Report | None) -> None:
    """Refuse to change a cluster that runs an agent older than the previous release.

    Call this before the first change, and never for a read, a removal, a rollback or a restore. A cluster
    without a current report passes, because it is new or needs a repair.
    """
    if report is None or report.age(time.time()) > OLD_SECONDS:
        return
    nodes = _unsupported_nodes(report)
    if not nodes:
        return
    named = ", ".join(nodes[:_MAX_NAMED_NODES])
    if len(nodes) > _MAX_NAMED_NODES:
        named += f" and {len(nodes) - _MAX_NAMED_NODES} more"
    raise Refused(
        f"the agent is too old on {counted(len(nodes), 'node')}",
        named,
        f"this Quorate changes only clusters whose agents are {PREVIOUS_RELEASE} or later",
        f"Install Quorate {PREVIOUS_RELEASE} from commit {PREVIOUS_COMMIT}, and upgrade the cluster as its "
        "`quorate docs upgrades` describes. Then repeat this command",
    )


def _unsupported_nodes(report: Report) -> list[str]:
    """Return the name and version of each node with an old agent. One that has not responded is omitted."""
    names = {manager.instance: manager.name for manager in report.managers if manager.instance}
    agents = {
        names.get(instance, instance): versions.agent
        for versions in report.versions
        for instance in versions.instances
        if versions.agent is not None
    }
    agents[report.leader] = report.agent
    return [
        f"{node} ({agent or 'unknown version'})"
        for node, agent in sorted(agents.items())
        if _release(agent) < _release(PREVIOUS_RELEASE)
    ]


def _release(version: str) -> tuple[int, ...]:
    """Return the major and minor number. The first agents reported no version, which sorts lowest."""
    found = re.match(r"(\d+)\.(\d+)\.", version)
    return tuple(map(int, found.groups())) if found else ()
