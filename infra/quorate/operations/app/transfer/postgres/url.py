"""Convert a PostgreSQL URL to libpq's variables, which keeps it out of command lines."""

from __future__ import annotations

import re
from urllib.parse import unquote_to_bytes

from quorate.errors import UsageError

_URL = re.compile(
    r"postgres(?:ql)?(?:\+\w+)?://"
    r"(?:(?P<user>[^:/?]*)(?::(?P<password>[^/]*))?@)?"
    r"(?:\[(?P<address>[\w:.]+)\]|(?P<host>[\w.%-]*))(?::(?P<port>\d+))?"
    r"(?:/(?P<dbname>[^?@]*))?"
    r"(?:\?(?P<query>[^@]*))?"
)
_VARIABLES = {
    "host": "PGHOST",
    "port": "PGPORT",
    "user": "PGUSER",
    "password": "PGPASSWORD",
    "dbname": "PGDATABASE",
    "options": "PGOPTIONS",
    "sslmode": "PGSSLMODE",
    "sslrootcert": "PGSSLROOTCERT",
    "sslnegotiation": "PGSSLNEGOTIATION",
    "channel_binding": "PGCHANNELBINDING",
    "connect_timeout": "PGCONNECT_TIMEOUT",
    "application_name": "PGAPPNAME",
    "target_session_attrs": "PGTARGETSESSIONATTRS",
}
_INVALID = (
    "invalid URL: expected postgres://USER:PASSWORD@HOST:PORT/DATABASE. "
    "Percent-encode special characters in the password"
)


def login_of(url: str) -> bytes:
    """Return the input of `elsewhere` in tools.sh. Raises UsageError, which quotes no part of the URL."""
    found = _URL.fullmatch(url.strip())
    if not found or "%00" in url or "\0" in url:
        raise UsageError(_INVALID)
    values = {key: found[key] for key in ("user", "password", "port", "dbname")}
    values["host"] = found["address"] or found["host"]
    for parameter in filter(None, (found["query"] or "").split("&")):
        key, _, value = parameter.partition("=")
        if key not in _VARIABLES:
            raise UsageError(
                f"the URL has an unsupported parameter. Keep only these: {', '.join(_VARIABLES)}"
            )
        values[key] = value
    if not values["host"]:
        raise UsageError(_INVALID)
    return b"".join(
        unquote_to_bytes(f"{_VARIABLES[key]}={value}\0") for key, value in values.items() if value
    )
