"""Begin or resume a pool roll's table item, of which a cluster has only one."""

from __future__ import annotations

import secrets
import time
from dataclasses import replace

from quorate.client.follow_request import Say
from quorate.client.request_table import RequestTable
from quorate.cluster.pools.group import PoolGroup
from quorate.contract.pool_rolls import abandonment_warning, describe_blocking, is_abandoned
from quorate.contract.requests import Request
from quorate.errors import Failed
from quorate.suggestions import command_line


def record_to_resume(table: RequestTable, pool: PoolGroup, *, resume: bool) -> Request | None:
    """Return the roll that a command continues, if any. Raises Failed if a roll in progress blocks it.

    Only `resume` continues a roll, even an abandoned one. Resuming removes the extra nodes, which another
    command's consent to delete data does not cover.
    """
    roll = table.roll()
    if roll is None:
        return None
    resumed = resume and roll.nodes == (pool.pool,)
    if not is_abandoned(roll, time.time()):
        if not resumed:
            raise Failed(describe_blocking(roll))
        return roll
    if not resumed:
        return None
    # The autoscaler or `pulumi up` may have resized the pool since.
    size = pool.size()
    if pool.autoscaled():
        return replace(roll, count=size.desired)
    within_limits = min(max(roll.count, size.smallest), size.largest)
    return replace(roll, count=within_limits)


def take_over(table: RequestTable, roll: Request) -> Request:
    """Give a resumed roll a new ID, so that its previous command can neither renew nor end it."""
    record = replace(roll, id=secrets.token_hex(8), renewed=time.time())
    if not table.renew_roll(record, roll):
        raise Failed(f"another command has just ended or resumed the {roll.subject}. Run this command again")
    return record


def begin_record(table: RequestTable, record: Request, say: Say) -> None:
    """Record a new roll in place of any abandoned one. Raises Failed if another roll is in progress."""
    other = table.roll()
    if other and is_abandoned(other, time.time()):
        pool = abandonment_warning(other).subject
        remedy = command_line("cluster scale", f"{pool}={other.count}")
        say(pool, f"discarding its abandoned roll. To restore the pool's size later, run `{remedy}`")
        table.end_roll(other)
    if not table.begin_roll(record):
        raise Failed(describe_blocking(table.roll() or record))
