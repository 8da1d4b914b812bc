"""Give loaded objects their owners and grants, so that every role of the application keeps its access.

The dump's statements run first, and then those of the live database. A statement about a role or an object
that does not exist is skipped.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence

from quorate.data.postgres.client import Client, first_error, with_values
from quorate.data.postgres.script import OWNER, Script, read_schema

_ERROR = re.compile(r": +(?P<state>[0-9A-Z]{5}): (?P<message>.*)")
_ABSENT = {"3F000", "42703", "42704", "42809", "42883", "42P01"}
"""The SQLSTATEs of a missing schema, column, role, function or table, and of an object of another type."""
_OF_SCHEMA = re.compile(rb"ALTER SCHEMA |(GRANT|REVOKE) [A-Z, ]+ ON SCHEMA ")
_DUMP_SCHEMA = ("pg_dump", "-w", "--schema-only", "--no-subscriptions", "--encoding=UTF8")
# The live database's dump would not grant this again, because it is the default.
_CLOSES_PUBLIC = re.compile(rb'REVOKE (ALL|USAGE) ON SCHEMA "?public"? FROM PUBLIC;')
# An archive's schema does not have their owners.
_GIVE_LARGE_OBJECTS = r"""
SELECT format('ALTER LARGE OBJECT %s OWNER TO %s', oid, :'owner')
FROM pg_largeobject_metadata WHERE :'owner' NOT IN ('', lomowner::regrole::text) \gexec
"""
_USUAL_OWNER = """
SELECT CASE count(DISTINCT relowner)
    WHEN 1 THEN min(relowner) ELSE (SELECT datdba FROM pg_database WHERE datname = current_database())
END::regrole
FROM pg_stat_user_tables JOIN pg_class ON oid = relid
WHERE relpersistence <> 't' AND relid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
"""
# A live table may have lost a default privilege, and a dump does not say so.
_UNDO_DEFAULTS = """
SET search_path = '';
SELECT DISTINCT format('REVOKE ALL ON %s FROM %s;',
    relid::regclass, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
FROM (SELECT oid AS relid FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
        AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
        AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')) AS own,
    pg_default_acl, aclexplode(defaclacl)
WHERE pg_get_userbyid(grantee) <> current_user
"""
# An object's new owner needs this privilege, unless a superuser assigns it.
_LEND_SCHEMA = rb"""
SELECT coalesce(NOT has_schema_privilege('public', to_regnamespace('public'), 'CREATE'), false) AS lent \gset
SELECT 'GRANT CREATE ON SCHEMA public TO PUBLIC' WHERE :'lent' \gexec
"""
_RETURN_SCHEMA = rb"SELECT 'REVOKE CREATE ON SCHEMA public FROM PUBLIC' WHERE :'lent' \gexec"


class Permissions:
    """The permissions of the database `new`."""

    def __init__(self, client: Client, new: str, say: Callable[[str], None]) -> None:
        self._client = client
        self._new = new
        self._say = say
        self._live: list[bytes] = []
        self._undo_defaults = b""
        self._usual_owner = b""

    def before_load(self) -> None:
        """Read the live database, and let its default privileges apply to the objects that will be loaded."""
        client = self._client
        schema = client.run(*_DUMP_SCHEMA, "--lock-wait-timeout=60000")
        if schema.status:
            self._say(f"warning: the present owners and grants are not carried over: {first_error(schema)}")
            return
        self._live = read_schema(schema.output).permissions
        self._usual_owner = client.sql(_USUAL_OWNER, client.live).encode()
        if defaults := [entry for entry in self._live if entry.startswith(b"ALTER DEFAULT")]:
            self._undo_defaults = client.sql(_UNDO_DEFAULTS, client.live).encode()
            self._attempt(defaults)

    def after_load(self, script: Script) -> None:
        dumped = [entry for entry in self._in_utf8(script) if not _CLOSES_PUBLIC.match(entry)]
        if not any(map(OWNER.fullmatch, dumped)):  # It was dumped with --no-owner.
            dumped += self._loaded_owners()
        statements = [*self._with_local_owners(dumped), *self._live]
        schemas = [entry for entry in statements if _OF_SCHEMA.match(entry)]
        others = [entry for entry in statements if not _OF_SCHEMA.match(entry)]
        owners = [entry for entry in others if OWNER.fullmatch(entry)]
        grants = [entry for entry in others if not OWNER.fullmatch(entry)]
        large_objects = with_values(_GIVE_LARGE_OBJECTS, owner=self._usual_owner.decode()).encode()
        self._attempt(
            [large_objects, self._undo_defaults, *schemas, _LEND_SCHEMA, *owners, _RETURN_SCHEMA, *grants]
        )

    def _in_utf8(self, script: Script) -> list[bytes]:
        if script.encoding == "UTF8":
            return script.permissions
        queries = (
            f"SELECT encode(convert('\\x{entry.hex()}', :'source', 'UTF8'), 'hex');"
            for entry in script.permissions
        )
        return list(map(bytes.fromhex, self._client.sql("\n".join(queries), source=script.encoding).split()))

    def _loaded_owners(self) -> list[bytes]:
        schema = self._client.require(self._client.run("using", self._new, *_DUMP_SCHEMA))
        return list(filter(OWNER.fullmatch, read_schema(schema.output).permissions))

    def _with_local_owners(self, dumped: Sequence[bytes]) -> Iterator[bytes]:
        """Replace each owner from another server with the owner of the live tables."""
        query = "SELECT oid::regrole FROM pg_roles WHERE pg_has_role(oid, 'MEMBER')"
        if not any(entry.endswith(b" TO %b;" % self._usual_owner) for entry in dumped):
            query += " AND rolname <> current_user"  # Unrelated servers share names such as `postgres`.
        local = {role.strip(b'"') for role in self._client.sql(query).encode().splitlines()}
        for statement in dumped:
            found = OWNER.fullmatch(statement)
            if not found or found["role"].strip(b'"') in local:
                yield statement
            elif self._usual_owner:
                yield found["change"] + self._usual_owner + b";"

    def _attempt(self, statements: Sequence[bytes]) -> None:
        rejected: list[str] = []

        def note(line: str) -> None:
            found = _ERROR.search(line)
            if found and found["state"] not in _ABSENT:
                rejected.append(found["message"])

        argv = self._client.argv(
            "using", self._new, "sql", "--set=ON_ERROR_STOP=0", "--set=VERBOSITY=verbose"
        )
        script = b"\n".join([b"SET client_min_messages = error;", *statements])
        self._client.require(self._client.shell.run(argv, stdin=[script], on_error_line=note))
        if rejected:
            self._say(f"warning: the server rejected {len(rejected)} of the owners and grants: {rejected[0]}")
