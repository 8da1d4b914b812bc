"""A login to a registry, as ECR gives it and as an engine takes it."""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import Unknown

SHORTEST_SECONDS = 10.0
"""The least life that a token is taken to have, so that a wrong clock does not ask for one without pause."""


@dataclass(frozen=True)
class RegistryLogin:
    """User and password for one registry's host; `seconds`: for how long they were good when they came."""

    registry: str
    user: str
    password: str = field(repr=False)
    seconds: float

    @property
    def header(self) -> str:
        """The value of `X-Registry-Auth` (Docker Engine API, "Authentication"). It is a secret."""
        document = {"username": self.user, "password": self.password, "serveraddress": self.registry}
        return base64.urlsafe_b64encode(json.dumps(document).encode()).decode()


def read_login(registry: str, answer: Mapping[str, Any], now: float) -> RegistryLogin:
    """Read the answer of GetAuthorizationToken at `now`, in seconds since 1970; Unknown without a token."""
    try:
        data = answer["authorizationData"][0]
        user, password = base64.b64decode(data["authorizationToken"]).decode().split(":", 1)
        seconds = data["expiresAt"].timestamp() - now
    except (LookupError, TypeError, ValueError):
        # The cause is left out: it may quote the token.
        raise Unknown("ecr get_authorization_token: incomplete response from AWS: no token") from None
    return RegistryLogin(registry, user, password, max(seconds, SHORTEST_SECONDS))
