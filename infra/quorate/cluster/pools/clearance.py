"""The calls by which an operator's command lets Auto Scaling delete a disk.

Each one requires a fresh `Clearance` from the termination check, or a named `Exemption`.
"""

from __future__ import annotations

import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import StrEnum

from quorate.cluster.pools.group import PoolGroup
from quorate.errors import Failed
from quorate.swarm.state.pool_size import PoolSize

FRESH_SECONDS = 30.0


class Exemption(StrEnum):
    """Why an instance needs no clearance."""

    NEVER_JOINED = "this command launched the instance, and it never became schedulable"


@dataclass(frozen=True)
class Clearance:
    """The instances that the termination check has just allowed to be terminated."""

    instances: frozenset[str]
    # The wall clock, because the monotonic clock stops while a laptop sleeps.
    at: float = field(default_factory=time.time)

    @property
    def expired(self) -> bool:
        return abs(time.time() - self.at) > FRESH_SECONDS

    def require(self, instances: Iterable[str]) -> None:
        """Raise Failed unless this clearance is fresh and covers the instances."""
        missing = sorted(instance for instance in instances if self.expired or instance not in self.instances)
        if missing:
            raise Failed(
                f"{', '.join(missing)} may hold data: not checked for volumes within the last "
                f"{FRESH_SECONDS:.0f} s. Run the command again"
            )


def terminate(pool: PoolGroup, instance: str, clearance: Clearance | Exemption, **options: bool) -> None:
    """Terminate an instance with the options of `PoolGroup.end`. Raises Failed if it is not cleared."""
    if isinstance(clearance, Clearance):
        clearance.require([instance])
    pool.end(instance, **options)


def resize(pool: PoolGroup, found: PoolSize, count: int, clearance: Clearance | None = None) -> None:
    """Set the desired capacity of a pool whose size was just `found`.

    Lowering it lets Auto Scaling terminate any unprotected instance, so all of them must be cleared.
    """
    if count < found.desired:
        if clearance is None:
            clearance = Clearance(frozenset())
        clearance.require(found.unprotected)
    pool.set_desired(count)
