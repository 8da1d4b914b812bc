"""Explain how to restore a durable volume whose zone is down."""

from __future__ import annotations

from typing import TYPE_CHECKING

from quorate.cli.cluster.render.phrases import rough_duration
from quorate.suggestions import Target

if TYPE_CHECKING:
    from quorate.contract.reports import ReportedVolume


def restore_advice(volume: ReportedVolume, now: float, cluster: str, region: str = "") -> str:
    """The zone's only node may merely be restarting, so the advice states what a restore would cost."""
    name = volume.name
    state = f"volume {name} is in {volume.zone}, where no node responds. Waiting for the zone loses no data"
    target = Target(cluster, region)
    restore = target.command_line("cluster volume restore", volume.name, "--zone", volume.restore_zone)
    if not volume.last_snapshot:
        snapshots = target.command_line("cluster volume snapshots", volume.name)
        return (
            f"{state}. No snapshot of this disk is known to the leader, whose list can be minutes old. "
            f"If `{snapshots}` lists one, `{restore}` continues from it"
        )
    age = rough_duration(max(0.0, now - volume.last_snapshot))
    return f"{state}. To continue from its snapshot of {age} ago, without the later writes, run `{restore}`"
