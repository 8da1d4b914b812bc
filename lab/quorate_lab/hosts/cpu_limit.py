"""Apply a shared CPU limit to a host's containers, to simulate a small instance."""

from __future__ import annotations

from quorate_lab.hosts.names import Names
from quorate_lab.hosts.sweep import CGROUPS

PERIOD_MICROSECONDS = 20_000
"""A fifth of Linux's default, so that a host which has used its share stands still for moments only."""


def limit_cpu(names: Names, instance_id: str, cores: float | None) -> None:
    """Limits the containers of a host, present and future, to so many cores; None takes the limit away.

    The engine and the agent are outside of it. Source: the kernel's "CFS Bandwidth Control" for control
    groups of version 1, and "Control Group v2".
    """
    quota = None if cores is None else round(cores * PERIOD_MICROSECONDS)
    below = names.cgroup(instance_id).lstrip("/")
    if (CGROUPS / "cgroup.controllers").exists():
        group = CGROUPS / below
        group.mkdir(parents=True, exist_ok=True)
        for parent in (CGROUPS, group.parent):
            (parent / "cgroup.subtree_control").write_text("+cpu")
        (group / "cpu.max").write_text(f"{quota or 'max'} {PERIOD_MICROSECONDS}")
    else:
        group = CGROUPS / "cpu" / below
        group.mkdir(parents=True, exist_ok=True)
        (group / "cpu.cfs_period_us").write_text(str(PERIOD_MICROSECONDS))
        (group / "cpu.cfs_quota_us").write_text(str(quota or -1))
