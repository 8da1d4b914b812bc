"""Find the live extensions that have taken the name of a dump's own object."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from quorate.data.postgres.client import Client
from quorate.data.postgres.failures import Failure
from quorate.errors import Failed

_DUPLICATE = {"42710", "42723", "42P07"}
"""The SQLSTATEs of a duplicate type, function and table."""
_CREATED_NAME = re.compile(r"CREATE [A-Z ]+ ([^ (]+)")
_EXTENSIONS_WITH_NAMES = """
SELECT DISTINCT extname
FROM pg_extension JOIN pg_depend ON refobjid = pg_extension.oid, pg_identify_object(classid, objid, 0)
WHERE deptype = 'e'
    AND ARRAY[replace(split_part(identity, '(', 1), '"', ''), name] && string_to_array(:'names', ' ')
"""


class ExtensionConflict(Failed):
    """The load must be repeated without these extensions."""

    def __init__(self, extensions: Sequence[str]) -> None:
        super().__init__(f"the source defines a name of these live extensions: {', '.join(extensions)}")
        self.extensions = extensions


def require_no_conflict(client: Client, failures: Iterable[Failure]) -> None:
    duplicates = (_CREATED_NAME.match(entry.statement) for entry in failures if entry.sqlstate in _DUPLICATE)
    names = " ".join(found[1].replace('"', "") for found in duplicates if found)
    if names and (extensions := client.sql(_EXTENSIONS_WITH_NAMES, client.live, names=names)):
        raise ExtensionConflict(extensions.splitlines())
