"""Lifecycle hook timeouts. The program configures them, and nodes report the remaining time."""

from __future__ import annotations

LAUNCH_SECONDS = 600
TERMINATION_SECONDS = 900
DRAIN_SECONDS = 900
"""The default time for which a termination hook is extended during a drain."""


def longest_wait(timeout: float) -> float:
    """Return how many seconds heartbeats can extend a hook with this timeout.

    The limit is 48 hours or 100 timeouts, whichever is shorter:
    https://docs.aws.amazon.com/autoscaling/ec2/userguide/lifecycle-hooks-overview.html
    """
    return min(100 * timeout, 48 * 3600)
