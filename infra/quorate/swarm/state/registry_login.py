"""Convert ECR authorization tokens into Docker registry credentials."""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import Unknown

SHORTEST_SECONDS = 10.0
"""The minimum assumed token lifetime, so that clock skew cannot cause a tight renewal loop."""


@dataclass(frozen=True)
class RegistryLogin:
    """Credentials for a registry host. `seconds` is their remaining lifetime when received."""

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
    """Parse a GetAuthorizationToken response at Unix time `now`. Raise Unknown if it has no token."""
    try:
        data = answer["authorizationData"][0]
        user, password = base64.b64decode(data["authorizationToken"]).decode().split(":", 1)
        seconds = data["expiresAt"].timestamp() - now
    except (LookupError, TypeError, ValueError):
        # Suppress the cause, because it may contain the token.
        raise Unknown("ecr get_authorization_token: incomplete response from AWS: no token") from None
    return RegistryLogin(registry, user, password, max(seconds, SHORTEST_SECONDS))
