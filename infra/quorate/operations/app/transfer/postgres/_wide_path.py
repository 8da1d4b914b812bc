"""Decide whether a load needs the wide path of search_path.sql, and find what either path may have changed.

A dump is written for an empty search path, and only that path gives its statements their exact meaning.
But the body of a function is a string, whose names need the path that the application had.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence

from quorate.errors import Failed, QuorateError
from quorate.operations.app.transfer._comparison import abridged
from quorate.operations.app.transfer.postgres._failures import Failure
from quorate.operations.app.transfer.postgres.client import Client, packaged

_MISSING = {"42704", "42725", "42883", "42P01"}
"""The SQLSTATEs of a missing type, exact overload, function and table."""
_OUTSIDE_SCHEMAS = re.compile(r"get_(role|am_type|extension|foreign_\w+|language|publication)_oid")
"""These routines report their missing objects as they would a type."""
_OPERATOR_ROUTINE = "op_error"
_PATH_FUNCTIONS = """
SELECT tableoid, oid FROM pg_proc
WHERE probin IS NULL AND prosrc <> '' AND prorettype <> ALL ('{trigger, event_trigger}'::regtype[])
    AND pronamespace <> ALL ('{pg_catalog, information_schema}'::regnamespace[])
    AND NOT EXISTS (SELECT FROM unnest(proconfig) AS setting WHERE setting LIKE 'search_path=%')
"""
"""The functions that a load can call, and whose bodies depend on the session's search path."""
_RUNS_FUNCTIONS = re.compile(
    r"(COPY|INSERT|REFRESH|CREATE (UNIQUE |UNLOGGED )?(INDEX|TABLE)|ALTER (TABLE|DOMAIN) .* (CHECK|EXCLUDE)) "
)
# ANALYZE always has the wide path. The others only refer to an object, which may have failed.
_NEEDS_NO_PATH = re.compile(
    r"(ANALYZE|COMMENT|SECURITY LABEL|ALTER TABLE (ONLY )?\S+ (CLUSTER|REPLICA|ENABLE|DISABLE))\b"
)


class NeedsWidePath(Failed):
    """The load must be repeated with the wide search path."""

    def __init__(self, cause: Failure | str) -> None:
        super().__init__(f"the dump's own search path is not enough: {cause}")


def require_own_path(client: Client, database: str, failures: Sequence[Failure]) -> None:
    """A function that misses a name can catch the error or use another operator, and fail in any way."""
    cause = next(filter(misses_a_name, failures), None)
    suspect = next(filter(_may_come_from_a_function, failures), None)
    if suspect and not cause and client.sql(f"SELECT EXISTS ({_PATH_FUNCTIONS})", database) == "t":
        cause = suspect
    if cause:
        raise NeedsWidePath(cause)


def misses_a_name(failure: Failure) -> bool:
    """Return whether a search path could find the missing object. The error may be in any language."""
    if failure.sqlstate not in _MISSING or _OUTSIDE_SCHEMAS.fullmatch(failure.routine):
        return False
    if _NEEDS_NO_PATH.match(failure.statement):
        return False
    names_a_schema = "." in failure.error.partition("(")[0]
    return failure.routine == _OPERATOR_ROUTINE or not names_a_schema


def _may_come_from_a_function(failure: Failure) -> bool:
    has_other_cause = failure.sqlstate in _MISSING or failure.is_disk_full
    return not has_other_cause and bool(_RUNS_FUNCTIONS.match(failure.statement))


def require_same_values(client: Client, database: str, setup: str, say: Callable[[str], None]) -> None:
    """Raise NeedsWidePath if the live database's path computes other values than the load has stored."""
    try:
        output = client.sql(setup + packaged("recheck.sql"), database, path_functions=_PATH_FUNCTIONS)
    except QuorateError as error:
        say(f"warning: cannot check the generated columns and materialized views: {error}")
        return
    objects = defaultdict(list)
    for line in output.split("\n") if output else ():
        name, path = json.loads(line)
        objects[path].append(name)
    if names := objects["application"]:
        # A dump has neither these values nor the source's path, so only the user can confirm the choice.
        say(
            f"warning: the values of {abridged(names)} depend on the search path. "
            "Compare them with the source's"
        )
        raise NeedsWidePath(f"the live database's path gives other values for {abridged(names)}")
    if names := objects["other"]:
        say(
            f"warning: another search path gives other values for {abridged(names)}. If the source has "
            "those values, give its functions a `SET search_path`, and dump it again"
        )
    if names := objects["unknown"]:
        say(f"warning: cannot compute {abridged(names)} again. Compare the stored values with the source's")


def warn_of_overloads(client: Client, database: str, say: Callable[[str], None]) -> None:
    """Name the objects to which the wide path may have given another function or operator."""
    if objects := client.sql(packaged("overloads.sql"), database).splitlines():
        say(
            f"warning: {abridged(objects, '; ')}. If the source uses PostgreSQL's own function or "
            "operator there, define the object again with `pg_catalog.` before that name"
        )


def read_ambiguities(client: Client, database: str) -> list[str]:
    found = json.loads(client.sql(packaged("shared_names.sql"), database))
    return list(ambiguities(found["functions"] or (), found["names"] or ()))


def ambiguities(functions: Iterable[tuple[str, str]], shared_names: Sequence[str]) -> Iterator[str]:
    """Describe each function or view whose text has one of the names without a schema."""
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
