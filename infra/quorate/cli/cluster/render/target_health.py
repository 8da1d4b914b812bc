"""Describe the unhealthy load balancer targets, and the commands that leave an impaired zone."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from quorate.cli.cluster.render.phrases import some
from quorate.suggestions import Target, suggest

if TYPE_CHECKING:
    from quorate.cli.cluster.render.cluster_state import ClusterState

RUNBOOK = "quorate docs troubleshooting partial-zone-failure"


def target_warnings(state: ClusterState) -> Iterator[tuple[str, str, str]]:
    """Yield the code, the subject and the message of each warning."""
    targets = state.targets
    step = f"Run {suggest('cluster ingress')}"
    if targets.error:
        found = f"cannot read the load balancer's state: {targets.error.rstrip('. ')}"
        yield "targets-unknown", state.cluster, f"{found}. {step}"
    for listener in targets.down:
        yield "listener-down", listener, f"listener {listener} has no healthy target. {step}"
    if not targets.is_serving:
        return  # The zones would only repeat it.
    for zone, names in (targets.unhealthy or {}).items():
        found = f"the load balancer reports {some(names)} in {zone} as unhealthy"
        if zone == targets.impaired_zone:
            yield "zone-impaired", zone, f"{found}, so that zone may be impaired. See `{RUNBOOK}`"
        else:
            yield "target-unhealthy", zone, f"{found}. {step}"


def leave_zone_steps(state: ClusterState) -> list[str]:
    """Return shell lines: each command, or a comment that says why it cannot be used."""
    if not (zone := state.targets.impaired_zone):
        return []
    if state.request:
        return ["# Wait for the active request, which can make a target fail its check."]
    shifts = [
        f"aws arc-zonal-shift start-zonal-shift --region {state.region} --resource-identifier {arn} "
        f"--away-from {zone} --expires-in 12h --comment 'Partial zone failure'"
        for arn in state.targets.shiftable
    ]
    if not (shifts or state.targets.error):
        shifts = ["# No zonal shift can start: one is active, or no listener has zonalShift."]
    return [*shifts, _drain_step(state)]


def _drain_step(state: ClusterState) -> str:
    active = [node for node in state.targets.nodes if node.state == "ready" and node.availability == "active"]
    names = sorted(node.hostname for node in active if node.zone == state.targets.impaired_zone)
    if state.unknown or (state.report and state.report.writable is False):
        return "# A drain needs a leader that can commit writes."
    if not names:
        return "# No drain is needed: the zone has no ready node, so Swarm moves its tasks."
    if len(names) == len(active):
        return "# A drain needs a ready, active node in another zone."
    return Target(state.cluster, state.region).command_line("cluster drain", *names)
