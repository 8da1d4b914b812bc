"""Track a target's health from registration until draining completes.

    initial -> healthy <-> unhealthy        any of them -> draining -> no longer listed

Source: "Health checks for your target groups". Load balancer nodes lag behind the API by the delays in
`BalancerTiming`. All times are seconds on the cloud's clock.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

from quorate_lab.cloud.timing import BalancerTiming

INITIAL = "initial"
HEALTHY = "healthy"
UNHEALTHY = "unhealthy"
DRAINING = "draining"
UNUSED = "unused"


@dataclass
class TargetRegistration:
    """The registration and health of one target (an instance and port) in a target group."""

    initial_until: float
    verdict: str = INITIAL
    """The health state according to the checks so far."""
    passes: int = 0
    failures: int = 0
    trusted_until: float = -math.inf
    """Until this time, load balancer nodes still treat an unhealthy target as healthy."""
    draining_until: float | None = None
    """When draining ends, or None while the target is registered."""
    known_until: float = math.inf
    """Until this time, load balancer nodes still treat a deregistered target as registered."""

    @property
    def registered(self) -> bool:
        return self.draining_until is None

    def record_check(
        self, passed: bool, now: float, thresholds: tuple[int, int], timing: BalancerTiming
    ) -> None:
        """Record a health check result. `thresholds` is the healthy and the unhealthy threshold count."""
        if passed and not self.registered:
            # Nodes keep checking until they learn of the deregistration. A passing check does not undo it.
            self.failures = 0
            return
        self.passes, self.failures = (self.passes + 1, 0) if passed else (0, self.failures + 1)
        if self.passes >= thresholds[0]:
            self.verdict = HEALTHY
        elif self.failures >= thresholds[1]:
            if self.verdict == HEALTHY and now >= self.initial_until:
                self.trusted_until = now + timing.after_unhealthy
            self.verdict = UNHEALTHY

    def deregister(self, now: float, delay: float, timing: BalancerTiming) -> None:
        """Start draining the target. A second call does not restart the draining period."""
        if not self.registered:
            return
        self.verdict = self.state(now) or INITIAL
        self.draining_until, self.known_until = now + delay, now + timing.after_deregistration

    def state(self, now: float) -> str | None:
        """Return the target state that the API reports, or None once draining has finished."""
        if self.draining_until is not None:
            return DRAINING if now < self.draining_until else None
        return INITIAL if now < self.initial_until else self.verdict

    def trusted(self, now: float) -> bool:
        """Return whether load balancer nodes treat the target as healthy, which can differ from the API."""
        if now >= self.known_until:
            return False
        return now < self.trusted_until or (self.verdict == HEALTHY and now >= self.initial_until)
