"""Track a target's health from registration until draining completes.

    initial -> healthy <-> unhealthy        any of them -> draining -> no longer listed

Source: "Health checks for your target groups". Load balancer nodes lag behind the API by the delays in
`BalancerTiming`. All times are seconds on the cloud's clock.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

from quorate_lab.cloud.timing import BalancerTiming

INITIAL, HEALTHY, UNHEALTHY, DRAINING, UNUSED = "initial", "healthy", "unhealthy", "draining", "unused"


@dataclass
class TargetRegistration:
    """One instance and port in a target group."""

    initial_until: float
    verdict: str = INITIAL
    """The state that the checks so far have come to."""
    passes: int = 0
    failures: int = 0
    trusted_until: float = -math.inf
    """Until then nodes still take an unhealthy target for healthy."""
    draining_until: float | None = None
    """None as long as it is registered."""
    known_until: float = math.inf
    """Until then nodes still take a deregistered target for registered."""

    @property
    def registered(self) -> bool:
        return self.draining_until is None

    def record_check(
        self, passed: bool, now: float, thresholds: tuple[int, int], timing: BalancerTiming
    ) -> None:
        """Counts one health check; `thresholds` are those to become healthy and unhealthy."""
        if passed and not self.registered:
            # Nodes go on to check a target until they learn of its deregistration, which nothing undoes.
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
        """Begins the draining; a second call does not begin it again."""
        if not self.registered:
            return
        self.verdict = self.state(now) or INITIAL
        self.draining_until, self.known_until = now + delay, now + timing.after_deregistration

    def state(self, now: float) -> str | None:
        """Returns the state that the API tells; None once the draining is over."""
        if self.draining_until is not None:
            return DRAINING if now < self.draining_until else None
        return INITIAL if now < self.initial_until else self.verdict

    def trusted(self, now: float) -> bool:
        """Says whether nodes take it for healthy, whatever the API tells."""
        if now >= self.known_until:
            return False
        return now < self.trusted_until or (self.verdict == HEALTHY and now >= self.initial_until)
