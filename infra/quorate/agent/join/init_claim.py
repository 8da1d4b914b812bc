"""Elect exactly one manager to run `docker swarm init`, using a single table item. Performs no I/O.

    absent -> OPEN{nonce} -> CREATING{owner, nonce, expiry} -> READY{cluster id, addresses}

A manager checks for an existing swarm while the item is OPEN, and then replaces that very item. Absence could
not prove that the check is still valid, because a claim can be written and deleted in between. An OPEN item
binds nobody: any manager may replace it, and so does the leader of an existing swarm.

An owner resumes its claim after a crash. Another manager takes over only if the claim has expired and EC2
reports that the owner is terminated, because a slow owner could still create a second swarm.

A claim expires at its stored time, or once a manager has seen it unchanged for its full lifetime on the
monotonic clock. A slow wall clock therefore causes no delay. A fast one is harmless, because the owner must
also be terminated.
"""

from __future__ import annotations

import secrets
from dataclasses import dataclass
from enum import Enum

from quorate.swarm.state.snapshot import Claim

CLAIM_SECONDS = 120.0  # claim lifetime; shorter than the join deadline and the launch hook's timeout


class OwnerState(Enum):
    """A claim's owner, as EC2 describes it."""

    PRESENT = "present"
    GONE = "gone"
    UNKNOWN = "unknown"


class ClaimAction(Enum):
    """A manager's next action on an existing claim. ASK means query EC2 for the owner and decide again."""

    CREATE_SWARM = "create the swarm"
    ASK = "ask"
    TAKE_OVER = "take over"
    WAIT = "wait"
    JOIN = "join"


@dataclass
class ClaimWatch:
    """Measures how long a claim has been unchanged, on the local monotonic clock."""

    nonce: str | None = None
    since: float = 0.0

    def seconds(self, claim: Claim, now: float) -> float:
        """Return the seconds since this claim was first seen."""
        if claim.nonce != self.nonce:
            self.nonce = claim.nonce
            self.since = now
        return now - self.since


def next_action(
    claim: Claim, me: str, wall: float, watched: float, owner: OwnerState | None = None
) -> ClaimAction:
    """Choose the action of manager `me` (an instance ID) on an existing claim.

    `wall` is Unix time, and `watched` is how many seconds the claim has been unchanged. `owner` is the
    owner's state in EC2. If it is None (not queried yet), the result may be ASK.
    """
    if claim.ready:
        return ClaimAction.JOIN
    if claim.owner == me:
        # An earlier run created the claim and was killed.
        return ClaimAction.CREATE_SWARM
    if wall < claim.expiry and watched < CLAIM_SECONDS:
        # The owner is probably still creating the swarm.
        return ClaimAction.WAIT
    if owner is None:
        return ClaimAction.ASK
    # An owner that is slow, or whose state is unknown, could still create a swarm.
    return ClaimAction.TAKE_OVER if owner is OwnerState.GONE else ClaimAction.WAIT


def new_nonce() -> str:
    return secrets.token_hex(8)


def new_claim(me: str, wall: float) -> Claim:
    """Return a new claim owned by `me`, with a random nonce."""
    return Claim(state="CREATING", owner=me, nonce=new_nonce(), expiry=wall + CLAIM_SECONDS)
