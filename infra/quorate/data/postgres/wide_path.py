"""Decide whether a load needs the wide path of search_path.sql, and find what either path may have changed.

A dump is written for an empty search path, and only that path gives its statements their exact meaning.
But the body of a function is a string, whose names need the path that the application had.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.data.comparison import abridged
from quorate.data.postgres.client import Client, packaged
from quorate.data.postgres.failures import Failure
from quorate.errors import Failed, QuorateError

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
_DIGEST = """
SET search_path = ''; SET row_security = off; SET TimeZone = 'UTC';
SELECT count(*), sum(hashtextextended(ROW(v.*)::text COLLATE "C", 0)) FROM ONLY {relation} v
"""
_RUNS_FUNCTIONS = re.compile(
    r"(COPY|INSERT|REFRESH|CREATE (UNIQUE |UNLOGGED )?(INDEX|TABLE)|ALTER (TABLE|DOMAIN) .* (CHECK|EXCLUDE)) "
)
# ANALYZE always has the wide path. The others only refer to an object, which may have failed.
_NEEDS_NO_PATH = re.compile(
    r"(ANALYZE|COMMENT|SECURITY LABEL|ALTER TABLE (ONLY )?\S+ (CLUSTER|REPLICA|ENABLE|DISABLE))\b"
)


@dataclass(frozen=True)
class Doubt:
    """Why a load may have stored other values than the source has. `relation` is a quoted name, if known."""

    reason: str
    relation: str = ""


class NeedsWidePath(Failed):
    """The load must be repeated with the wide search path. `doubts` also apply to that load."""

    def __init__(self, cause: Failure | str, doubts: Sequence[Doubt] = ()) -> None:
        super().__init__(f"the dump's own search path is not enough: {cause}")
        self.doubts = doubts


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


def recheck_values(client: Client, database: str, setup: str) -> list[Doubt]:
    """Compute the stored values again with other paths, because a dump lacks the source's path.

    Raises NeedsWidePath if the live database's path computes other values than the load has stored.
    """
    try:
        output = client.sql(setup + packaged("recheck.sql"), database, path_functions=_PATH_FUNCTIONS)
    except QuorateError as error:
        return [Doubt(f"the generated columns and materialized views cannot be checked ({error})")]
    doubts = []
    changed = []
    for line in output.split("\n") if output else ():
        name, relation, path = json.loads(line)
        if path == "unknown":
            doubts.append(Doubt(f"{name} cannot be computed again", relation))
        elif path != "same":
            doubts.append(Doubt(f"the values of {name} depend on the search path", relation))
        if path == "application":
            changed.append(name)
    if changed:
        raise NeedsWidePath(f"the live database's path gives other values for {abridged(changed)}", doubts)
    return doubts


def digest_query(relation: str) -> str:
    """Return a query whose result is equal in two databases if the relation has the same rows in both."""
    return _DIGEST.format(relation=relation)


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
