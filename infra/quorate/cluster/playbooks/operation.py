"""The operation that a playbook task asks for."""

from __future__ import annotations

import secrets
from dataclasses import dataclass, field, replace

from quorate.client.follow_request import (
    now,
)
from quorate.client.request_table import RequestTable
from quorate.cluster.pools.roll import Pace
from quorate.contract.requests import Request


@dataclass(frozen=True)
class Operation:
    """A request to the steward, with the options that only the operator's side uses.

    `pool` applies to `scale` and `roll`, `size` and `hold_seconds` to `scale`, and `pace` to `roll`.
    """

    request: Request
    check: bool = False
    pool: str = ""
    size: int = 0
    hold_seconds: float | None = None
    pace: Pace = field(default_factory=Pace)

    def issued(self, table: RequestTable) -> Operation:
        """Return a copy whose request has a new ID, the caller and the current time."""
        request = replace(self.request, id=secrets.token_hex(8), by=table.caller(), at=now())
        return replace(self, request=request)
