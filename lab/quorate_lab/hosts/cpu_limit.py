"""Apply a shared CPU limit to a host's containers, to simulate a small instance."""

from __future__ import annotations

from quorate_lab.hosts.names import Names
from quorate_lab.hosts.sweep import CGROUPS

PERIOD_MICROSECONDS = 20_000
"""A fifth of Linux's default period, so that a throttled host pauses only briefly."""


def limit_cpu(names: Names, instance_id: str, cores: float | None) -> None:
    """Limit all of a host's current and future containers to `cores` in total. None removes the limit.

    The engine and the agent are not limited. Sources: the kernel's "CFS Bandwidth Control" for cgroup v1, and
    "Control Group v2".
    """
    quota = None if cores is None else round(cores * PERIOD_MICROSECONDS)
    relative = names.cgroup(instance_id).lstrip("/")
    if (CGROUPS / "cgroup.controllers").exists():
        group = CGROUPS / relative
        group.mkdir(parents=True, exist_ok=True)
        for parent in (CGROUPS, group.parent):
            (parent / "cgroup.subtree_control").write_text("+cpu")
        (group / "cpu.max").write_text(f"{quota or 'max'} {PERIOD_MICROSECONDS}")
    else:
        group = CGROUPS / "cpu" / relative
        group.mkdir(parents=True, exist_ok=True)
        (group / "cpu.cfs_period_us").write_text(str(PERIOD_MICROSECONDS))
        (group / "cpu.cfs_quota_us").write_text(str(quota or -1))
