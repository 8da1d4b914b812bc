"""Read the vCPUs and memory of the instance types in autoscaled pools."""

from __future__ import annotations

import asyncio

from quorate.components.lookup.invokes import require_answer, wait_for_responses
from quorate.settings import Settings
from quorate.settings.problems import Problem, SettingsRefused

GET_TYPE = "aws:ec2/getInstanceType:getInstanceType"


def read_instance_sizes(settings: Settings, namespace: str) -> dict[str, tuple[int, int]]:
    """Return (vCPUs, bytes) by type. Raise `Unknown` on failure, or `SettingsRefused` for an unknown type."""
    names = sorted({name for pool in settings.workers if pool.autoscale for name in pool.instance_types})
    sizes = wait_for_responses(_read(names)) if names else {}
    problems = [
        Problem(
            f"workers[{position}].instanceTypes[{nth}]",
            name,
            "must be an instance type available in this region",
            "the autoscaler needs its vCPU count and memory size",
        )
        for position, pool in enumerate(settings.workers)
        for nth, name in enumerate(pool.instance_types)
        if pool.autoscale and name not in sizes
    ]
    SettingsRefused.raise_any(namespace, problems)
    return sizes


async def _read(names: list[str]) -> dict[str, tuple[int, int]]:
    found = await asyncio.gather(
        *(require_answer(f"the instance type {name}", GET_TYPE, instanceType=name) for name in names)
    )
    return {
        name: (int(entry["defaultVcpus"]), int(entry["memorySize"]) * 2**20)
        for name, entry in zip(names, found, strict=True)
        if entry
    }
