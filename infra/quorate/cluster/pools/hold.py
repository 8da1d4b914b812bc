"""Pause a pool's autoscaling while an operator changes the pool."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from quorate.client.follow_request import Say
from quorate.client.request_table import RequestTable
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.scale import require_size
from quorate.contract.pool_scaling import PoolHold
from quorate.contract.requests import Request
from quorate.errors import Failed, Unknown
from quorate.plurals import counted


def require_hold(pool: PoolGroup, size: int, seconds: float | None) -> None:
    """Raise Failed if a hold is missing for an autoscaled pool, or is given for any other pool."""
    current = require_size(pool, size)
    autoscaled = pool.autoscaled()
    if autoscaled and seconds is None:
        key = "max" if size < current.desired else "min"
        raise Failed(
            f"pool {pool.pool} autoscales between {current.smallest} and {counted(current.largest, 'node')}. "
            f"Pass --hold 1h to keep {counted(size, 'node')} for an hour, or set the pool's `{key}` "
            f"to {size} in the stack's configuration and run `pulumi up`"
        )
    if not autoscaled and seconds is not None:
        raise Failed(f"pool {pool.pool} does not use autoscaling, so there is nothing to pause. Omit --hold")


@contextmanager
def holding(
    table: RequestTable, pool: PoolGroup, request: Request, seconds: float | None, say: Say
) -> Iterator[Say]:
    """Pause autoscaling while the block runs, and for `seconds` after it succeeds.

    Without `seconds`, or after a failure, the previous hold is restored. The yielded progress callback renews
    the hold for the duration of one step, so the hold expires if the command is killed.
    """
    if not pool.autoscaled():
        yield say
        return
    before = PoolHold(request.by, 0.0)
    with suppress(Unknown):  # A malformed item is overwritten.
        before = table.hold(pool.pool) or before

    def renew() -> None:
        until = time.time() + request.seconds + (seconds or 0.0)
        table.write_hold(pool.pool, PoolHold(request.by, max(until, before.until)))

    def report_and_renew(about: str, text: str) -> None:
        say(about, text)
        renew()

    renew()
    try:
        yield report_and_renew
    except Failed:
        table.write_hold(pool.pool, before)
        raise
    after = before if seconds is None else PoolHold(request.by, time.time() + seconds)
    table.write_hold(pool.pool, after)
    held = after.until > time.time()
    say(pool.pool, f"autoscaling is paused until {after.end}" if held else "autoscaling resumed")
