"""Find the password with which Quorate's own requests pass a route's login."""

from __future__ import annotations

import base64
import hmac
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field

from quorate.app.routes.labels import Route
from quorate.app.variables.store import stored_values
from quorate.client.request_table import RequestTable
from quorate.errors import Unknown

UNKNOWN_LOGIN = "its password is in no stored variable that this command can read"


def login_hash(stack: str, credentials: str) -> str:
    """Return the hash as the router computes it for each request. A slow one would stall all its sites."""
    return hmac.new(stack.encode(), credentials.encode(), "sha256").hexdigest().upper()


@dataclass
class StoredLogins:
    """Finds a route's password by its hash. It reads no variable for a public route."""

    table: RequestTable | None
    _values: dict[str, Mapping[str, str]] = field(default_factory=dict, repr=False)

    def authorization(self, route: Route) -> str:
        """Return the value of the Authorization header, or an empty string if it is unknown or needless."""
        for value in self._stored(route.stack).values() if route.login else ():
            if login_hash(route.stack, value) == route.login:
                return f"Basic {base64.b64encode(value.encode()).decode()}"
        return ""

    def can_request(self, route: Route) -> bool:
        return not route.login or bool(self.authorization(route))

    def _stored(self, stack: str) -> Mapping[str, str]:
        if stack not in self._values:
            self._values[stack] = {}
            with suppress(Unknown):  # The caller reports that it cannot verify the route.
                self._values[stack] = stored_values(self.table, stack) if self.table else {}
        return self._values[stack]
