"""Write the input of the one psql session that loads a database.

An object that fails is reported, and the session continues. Any other error ends it: after a failed COPY,
psql would run the rows as statements. `archive_sql` in tools.sh follows the same steps as `PlainScript`.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence

from quorate.data.postgres.client import Client, packaged, with_values
from quorate.data.postgres.script import Script

_READ_LIVE = """
SELECT json_build_object(
    'quorate_live_path', current_setting('search_path'),
    'quorate_live_extensions',
    coalesce(json_agg(json_build_object('name', extname, 'schema', nspname) ORDER BY e.oid)::text, '[]'))
FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace
WHERE NOT :'omitted'::jsonb ? extname::text
"""
_WITHOUT_LIVE = {"quorate_live_path": '"$user", public', "quorate_live_extensions": "[]"}
# The server converts these values now, before the dump chooses its encoding.
_KEEP_LIVE = """
SET quorate.search_path = :'quorate_live_path';
SET quorate.extensions = :'quorate_live_extensions';
"""
_SET_PATH = b":quorate_load_path"
_ADD_EXTENSIONS = b":quorate_extensions"
_EMPTY_PATH = b"SELECT pg_catalog.set_config('search_path', '', false);"
_UP_TO_EXTENSIONS = re.compile(
    rb"SET |BEGIN;|COMMENT |SECURITY LABEL "
    rb"|CREATE (SCHEMA|EXTENSION|COLLATION|[A-Z ]*PROCEDURAL LANGUAGE) "
)
# `END` closes a function's body, and `)` the actions of a rule.
_OBJECT = re.compile(rb"(CREATE|ALTER|COMMENT|REFRESH|SECURITY|END)\b|\)", re.IGNORECASE)
_BEGIN = re.compile(rb"(BEGIN|START)\b", re.IGNORECASE)


def prelude(client: Client, omitted_extensions: Sequence[str], *, has_wide_path: bool) -> str:
    """Define the session's steps. Some depend on the live database, which may be dropped or unreadable."""
    query = with_values(_READ_LIVE, omitted=json.dumps(omitted_extensions))
    result = client.run("sql", stdin=query.encode())
    live = _WITHOUT_LIVE if result.status else json.loads(result.text)
    return with_values(
        _KEEP_LIVE,
        quorate_wide_path=packaged("search_path.sql"),
        quorate_load_path=packaged("search_path.sql") if has_wide_path else "",
        quorate_analyze=packaged("analyze.sql"),
        quorate_extensions=packaged("extensions.sql"),
        **live,
    )


class PlainScript(Script):
    """A filter that also inserts the session's steps. Its output depends only on the dump."""

    def __init__(self) -> None:
        super().__init__()
        self._has_qualified_names = False
        self._has_extensions = False
        self._has_rows = False
        self._is_in_transaction = False
        self._stops_on_error = True

    def _rewritten(self, statement: bytes) -> Iterator[bytes]:
        if statement == _EMPTY_PATH:
            self._has_qualified_names = True
            yield statement
            yield _SET_PATH
            return
        if statement.startswith(b"SET search_path"):
            self._has_qualified_names = False
        yield from self._preparations(statement)
        yield from self._error_mode(statement)
        yield statement

    def _preparations(self, statement: bytes) -> Iterator[bytes]:
        """A wide path is set again once the schemas exist, and once the functions do."""
        is_first_object = not self._has_extensions and not _UP_TO_EXTENSIONS.match(statement)
        is_first_row = self._has_data and not self._has_rows
        self._has_rows = self._has_data
        if is_first_object:
            self._has_extensions = True
            yield _ADD_EXTENSIONS
        if self._has_qualified_names and (is_first_object or is_first_row):
            yield _SET_PATH

    def _error_mode(self, statement: bytes) -> Iterator[bytes]:
        """In a transaction, a failed object would also undo the rows."""
        if _BEGIN.match(statement):
            self._is_in_transaction = True
        elif statement == b"COMMIT;":
            self._is_in_transaction = False
        must_stop = self._is_in_transaction or not _OBJECT.match(statement)
        if must_stop != self._stops_on_error:
            self._stops_on_error = must_stop
            yield b"\\set ON_ERROR_STOP %d" % must_stop
