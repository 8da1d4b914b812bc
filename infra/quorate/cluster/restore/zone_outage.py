"""Explain what a zone outage means for a restore."""

from __future__ import annotations

from quorate.contract.restore import RestoreCode, RestoreFailed
from quorate.suggestions import Target, suggest
from quorate.swarm.state.fencing import Survivors, describe_states

GUIDE = "`quorate docs backup restore-during-a-zone-outage`"


def describe_outage(survivors: Survivors) -> str:
    """Name the failed zones and the instances in them, as far as they are known."""
    if not survivors.unreachable:
        return "EC2 cannot list instances, as happens during a zone outage"
    zones = sorted({zone for zone in survivors.unreachable.values() if zone})
    instances = ", ".join(sorted(survivors.unreachable))
    message = f"EC2 cannot describe {instances:.300} because of a zone outage"
    if zones:
        message += f" in {' and '.join(zones)}"
    return message


def refusal_in_place(survivors: Survivors, bucket: str) -> RestoreFailed:
    """Refuse to restore into a stack whose own managers may return."""
    on_new_stack = Target().command_line("cluster restore latest --from", bucket, "--source-is-down")
    advice = (
        "Wait for the zone, or restore into a new stack: give it `zones` without the failed zone and "
        f"`backup.restoreFrom: {bucket}`, run `pulumi up`, then run `{on_new_stack}` on it"
    )
    if survivors.managers:
        advice = (
            f"These managers are outside the outage: {describe_states(survivors.managers)}. Run "
            f"{suggest('cluster status')}. If they have no quorum, wait for the zone, or give up their state "
            "and restore into a new stack with --source-is-down"
        )
    return RestoreFailed(
        RestoreCode.ZONE_OUTAGE,
        f"{describe_outage(survivors)}. An old manager could return and lead a second swarm, so this stack "
        f"cannot be restored now. {advice}. See {GUIDE}",
    )


def refusal_in_failed_zone(survivors: Survivors) -> RestoreFailed:
    """Refuse to restore into a new stack that has instances in the failed zone."""
    return RestoreFailed(
        RestoreCode.ZONE_OUTAGE,
        f"{describe_outage(survivors)}. Create the new stack with `zones` that exclude it. See {GUIDE}",
    )
