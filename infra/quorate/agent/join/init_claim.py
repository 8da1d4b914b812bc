"""The protocol by which exactly one manager may call `docker swarm init`, as a pure decision on one item.

    absent -> CREATING{owner, nonce, expiry} -> READY{cluster id, addresses}

An owner goes on with its own claim after any crash. Another manager takes a claim over only if it has
expired and EC2 says that its owner is gone: an owner that is merely slow would make a second swarm. Expired
is what the item says, or what a watcher saw unchanged for as long by its own monotonic clock, so that a
clock an hour off delays nothing; and as the owner must be gone besides, a clock that runs ahead does no harm.
"""

from __future__ import annotations

import secrets
from dataclasses import dataclass
from enum import Enum

from quorate.swarm.state.snapshot import Claim

CLAIM_SECONDS = 120.0  # until a claim expires; less than join's deadline, and that less than the hook's


class OwnerState(Enum):
    """A claim's owner, as EC2 describes it."""

    PRESENT = "present"
    GONE = "gone"
    UNKNOWN = "unknown"


class ClaimAction(Enum):
    """A manager's next action on a claim that is there. ASK: ask EC2 about its owner, then decide again."""

    CREATE_SWARM = "create the swarm"
    ASK = "ask"
    TAKE_OVER = "take over"
    WAIT = "wait"
    JOIN = "join"


@dataclass
class ClaimWatch:
    """Measures for how long one claim has been seen unchanged, by the watcher's own monotonic clock."""

    nonce: str | None = None
    since: float = 0.0

    def seconds(self, claim: Claim, now: float) -> float:
        """Return the seconds for which this very claim has been seen."""
        if claim.nonce != self.nonce:
            self.nonce, self.since = claim.nonce, now
        return now - self.since


def next_action(
    claim: Claim, me: str, wall: float, watched: float, owner: OwnerState | None = None
) -> ClaimAction:
    """Decide what manager `me` (an instance id) does about a claim; an absent claim is there to be created.

    `wall` is the wall clock in epoch seconds, `watched` for how many seconds this claim has been seen
    unchanged, `owner` what EC2 said of its owner: None if it was not asked, and then the answer may be ASK.
    """
    if claim.ready:
        return ClaimAction.JOIN
    if claim.owner == me:
        # An earlier run of this boot made it, and was killed.
        return ClaimAction.CREATE_SWARM
    if wall < claim.expiry and watched < CLAIM_SECONDS:
        # Its owner is most likely at work.
        return ClaimAction.WAIT
    if owner is None:
        return ClaimAction.ASK
    # An owner that is merely slow, or that nobody knows about, could still make its swarm.
    return ClaimAction.TAKE_OVER if owner is OwnerState.GONE else ClaimAction.WAIT


def new_claim(me: str, wall: float) -> Claim:
    """Return a claim by `me` from now on, with a nonce of its own."""
    return Claim(state="CREATING", owner=me, nonce=secrets.token_hex(8), expiry=wall + CLAIM_SECONDS)
