"""The cloud's clock and simulated delays."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass

Clock = Callable[[], float]
"""Returns seconds that only grow: `time.monotonic`, unless a test moves time by hand."""


@dataclass(frozen=True)
class BalancerTiming:
    """The seconds by which a load balancer lags behind its targets; by default far fewer than AWS's."""

    initial: float = 1.0
    """The time for which a new target is `initial` at least, however many checks it has passed."""
    after_deregistration: float = 2.0
    """The time for which a deregistered target still gets new connections, whatever the delay says."""
    after_unhealthy: float = 0.0
    """The time for which a target still gets new connections after its checks have made it unhealthy."""


AWS_BALANCER_TIMING = BalancerTiming(initial=180.0, after_deregistration=120.0, after_unhealthy=20.0)
"""Undocumented delays that AWS users have measured. See docs/reference/aws-assumptions.md for sources."""


@dataclass(frozen=True)
class Timing:
    """The cloud's waits in seconds, shorter than AWS's minutes, and its clock."""

    health_check: float = 0.5
    """The time until Auto Scaling notices that an instance of a group no longer runs."""
    vanish: float = 120.0
    """The time for which a terminated instance stays visible (AWS: about an hour)."""
    launch_backoff: float = 1.0
    """The wait after a launch that failed or was abandoned. It doubles with every further one."""
    launch_backoff_limit: float = 30.0
    pending: float = 0.0
    """The time for which a launched instance is Pending before a launch hook holds it in Pending:Wait."""
    early_answers: int = 0
    """How many answers to a hook are refused as if nothing waited, though its wait state has begun."""
    credentials: int = 6 * 3600
    """The lifetime of a role's temporary credentials."""
    balancer: BalancerTiming = BalancerTiming()
    clock: Clock = time.monotonic
