"""Decide whether a load needs the wide path of search_path.sql, and find what either path may have changed.

A dump is written for an empty search path, and only that path gives its statements their exact meaning.
But the body of a function is a string, whose names need the path that the application had.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Sequence

from quorate.errors import Failed
from quorate.operations.app.transfer._comparison import abridged
from quorate.operations.app.transfer.postgres._failures import Failure
from quorate.operations.app.transfer.postgres.client import Client, packaged

_MISSING = {"42704", "42725", "42883", "42P01"}
"""The SQLSTATEs of a missing type, exact overload, function and table."""
_OUTSIDE_SCHEMAS = re.compile(r"get_(role|am_type|extension|foreign_\w+|language|publication)_oid")
"""These routines report their missing objects as they would a type."""
_OPERATOR_ROUTINE = "op_error"
_CHECK_VIOLATION = "23514"
_HAS_CHECK_WITH_BODY = """
SELECT EXISTS (
    SELECT FROM pg_depend JOIN pg_proc ON (refclassid, refobjid) = (pg_proc.tableoid, pg_proc.oid)
    WHERE classid = 'pg_constraint'::regclass AND probin IS NULL AND prosrc <> ''
)
"""


class NeedsWidePath(Failed):
    """The load must be repeated with the wide search path."""

    def __init__(self, failure: Failure) -> None:
        super().__init__(f"the dump's own search path is not enough: {failure}")


def require_own_path(client: Client, database: str, failures: Iterable[Failure]) -> None:
    for failure in failures:
        if failure.sqlstate == _CHECK_VIOLATION:
            # A function that misses an operator, such as citext's, silently uses the one for text.
            needs_wide_path = client.sql(_HAS_CHECK_WITH_BODY, database) == "t"
        else:
            needs_wide_path = misses_a_name(failure)
        if needs_wide_path:
            raise NeedsWidePath(failure)


def misses_a_name(failure: Failure) -> bool:
    """Return whether a search path could find the missing object. The error may be in any language."""
    if failure.sqlstate not in _MISSING or _OUTSIDE_SCHEMAS.fullmatch(failure.routine):
        return False
    if failure.statement == "ANALYZE":  # It stores no rows, so it always has the wide path.
        return False
    names_a_schema = "." in failure.error.partition("(")[0]
    return failure.routine == _OPERATOR_ROUTINE or not names_a_schema


def path_warning(client: Client, database: str, *, is_wide: bool) -> str:
    """Name the objects to which the load's path may have given another function or operator."""
    if is_wide:
        query = "overloads.sql"
        advice = (
            "If the source uses PostgreSQL's own function or operator there, define the object again with "
            "`pg_catalog.` before that name"
        )
    else:
        query = "hidden_operators.sql"
        advice = (
            "During the load, such a function could not see the operators of its argument's type. If it "
            "needs them, give it a `SET search_path` in the source, and dump it again"
        )
    objects = client.sql(packaged(query), database).splitlines()
    return f"{abridged(objects, '; ')}. {advice}" if objects else ""


def read_ambiguities(client: Client, database: str) -> list[str]:
    found = json.loads(client.sql(packaged("shared_names.sql"), database))
    return list(ambiguities(found["functions"] or (), found["names"] or ()))


def ambiguities(functions: Iterable[tuple[str, str]], shared_names: Sequence[str]) -> Iterator[str]:
    """Describe each function whose body has one of the names without a schema."""
    if not shared_names:
        return
    mention = re.compile("|".join(map(_unqualified, shared_names)), re.IGNORECASE)
    for function, body in functions:
        if names := sorted({name.lower() for name in mention.findall(body)}):
            yield f"{function} mentions {', '.join(names)}"


def _unqualified(name: str) -> str:
    if re.search(r"\w", name):
        return rf'(?<![\w.])(?<!\."){re.escape(name)}(?!\w)'
    return rf"(?<!\.){re.escape(name)}"  # An operator needs no spaces around it.
