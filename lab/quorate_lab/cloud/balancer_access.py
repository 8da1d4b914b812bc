"""Give the lab's traffic forwarding access to the simulated load balancers and their target health."""

from __future__ import annotations

from dataclasses import replace
from threading import RLock

from quorate_lab.cloud.balancer_views import BalancerView
from quorate_lab.cloud.timing import BalancerTiming


class BalancerAccess:
    """Thread-safe access to the load balancers of the simulated AWS."""

    def __init__(self, lock: RLock) -> None:
        self._lock = lock

    def views(self) -> tuple[BalancerView, ...]:
        """Return a snapshot of all load balancers."""
        from quorate_lab.cloud.elb.balancer_reader import read_balancers

        with self._lock:
            return read_balancers()

    def aliases(self) -> dict[str, str]:
        """Return the load balancer name behind each public Route 53 alias record."""
        from quorate_lab.cloud.hosted_zones import public_aliases

        with self._lock:
            return public_aliases()

    def record_check(self, target_group: str, instance_id: str, port: int, *, passed: bool) -> None:
        """Record a health check result for the target with traffic port `port`. `target_group` is an ARN."""
        from quorate_lab.cloud.elb.balancer_reader import backends_in_use

        with self._lock:
            for backend in backends_in_use():
                if target_group in backend.target_groups:
                    backend.target_group(target_group).record_check(instance_id, port, passed)

    @property
    def timing(self) -> BalancerTiming:
        """The simulated delays with which load balancers react to future changes in target state."""
        from quorate_lab.cloud.elb.instance_targets import InstanceTargetGroup

        return InstanceTargetGroup.timing.balancer

    @timing.setter
    def timing(self, timing: BalancerTiming) -> None:
        from quorate_lab.cloud.elb.instance_targets import InstanceTargetGroup

        with self._lock:
            InstanceTargetGroup.timing = replace(InstanceTargetGroup.timing, balancer=timing)
