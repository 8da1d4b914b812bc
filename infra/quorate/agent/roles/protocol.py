"""The exchange between a node and a manager's issuer, over mutual TLS with their Swarm certificates.

The node sends a task's ID on one line. The issuer sends an `Outcome` as JSON, and closes the connection.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field

TASK_ID = re.compile(r"[a-z0-9]{25}")
MAX_REQUEST_BYTES = 64
MAX_OUTCOME_BYTES = 32 * 1024


@dataclass(frozen=True)
class Credentials:
    """A role session. `issued` and `expires` are Unix times."""

    access_key: str = field(repr=False)
    secret_key: str = field(repr=False)
    token: str = field(repr=False)
    issued: float
    expires: float


@dataclass(frozen=True)
class Outcome:
    """Credentials, or the reason why there are none. Unless it is `refused`, another manager may succeed."""

    credentials: Credentials | None = None
    reason: str = ""
    refused: bool = False

    @property
    def final(self) -> bool:
        return self.refused or self.credentials is not None
