"""Convert a PostgreSQL URL to libpq's variables, which keeps it out of command lines.

`urlsplit` and `parse_qsl` read a password differently from libpq: they end it at `#`, refuse `[`, and turn
`+` in a parameter into a space.
"""

from __future__ import annotations

import re
from urllib.parse import unquote_to_bytes

from quorate.errors import UsageError

_SCHEME = re.compile(r"(?:jdbc:)?(?:postgres|postgresql|postgis|pgsql|psql|ecto)(?:\+\w+)?://", re.IGNORECASE)
_URL = re.compile(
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
_CLIENT_SETTINGS = {
    *("schema", "connection_limit", "pool_timeout", "socket_timeout", "pgbouncer", "statement_cache_size"),
    *("pool", "encoding", "timeout", "checkout_timeout", "prepared_statements", "schema_search_path"),
    *("serverVersion", "charset", "pool_size", "currentSchema", "conn_max_age"),
}
"""Frameworks' own parameters, which affect neither the choice of a database nor the connection's security."""
_SSL_MODES = {"ssl=true": "require", "ssl=false": "prefer"}
_EXPECTED = "invalid URL: expected postgres://USER:PASSWORD@HOST:PORT/DATABASE"
_INVALID = f"{_EXPECTED}. Percent-encode special characters in the password"


def login_of(url: str) -> bytes:
    """Return the input of `elsewhere` in tools.sh. Raises UsageError, which quotes no part of the URL."""
    url = url.strip()
    if url.startswith(("'", '"')) and url.endswith(url[0]):
        url = url[1:-1]
    scheme = _SCHEME.match(url)
    if not scheme:
        raise UsageError(f"{_EXPECTED}. Check the text before the user name")
    found = _URL.fullmatch(url, scheme.end())
    if not found or "%00" in url or "\0" in url:
        raise UsageError(_INVALID)
    values = {key: found[key] for key in ("user", "password", "port", "dbname")}
    values["host"] = found["address"] or found["host"]
    for parameter in filter(None, (found["query"] or "").split("&")):
        key, _, value = parameter.partition("=")
        if key in _VARIABLES:
            values[key] = value
        elif parameter in _SSL_MODES:
            values.setdefault("sslmode", _SSL_MODES[parameter])
        elif key not in _CLIENT_SETTINGS:
            raise UsageError(
                f"the URL has an unsupported parameter. Keep only these: {', '.join(_VARIABLES)}"
            )
    if not values["host"]:
        raise UsageError(_INVALID)
    return b"".join(
        unquote_to_bytes(f"{_VARIABLES[key]}={value}\0") for key, value in values.items() if value
    )
