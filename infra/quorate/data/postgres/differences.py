"""Compare a copy with the live database, and with the dump that it was loaded from. No I/O happens here."""

from __future__ import annotations

import math
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping

from quorate.data.comparison import EMPTY_SOURCE, abridged, changes
from quorate.data.postgres.inventory import Inventory, Table
from quorate.data.postgres.script import Script
from quorate.deploy.findings import Finding
from quorate.plurals import counted

_KINDS = ("views", "columns", "constraints", "indexes", "policies", "extensions", "settings")
_LOCALE_OPTIONS = ("encoding", "lc_collate", "lc_ctype", "icu_locale", "builtin_locale")
_ESTIMATE_TOLERANCE = 0.1
_NAME = r'(\w+|(?:"[^"]*")+)'
_TABLE_OWNER = re.compile(rf"ALTER TABLE {_NAME}\.{_NAME} OWNER TO {_NAME};")


def from_live(live: Inventory, copy: Inventory) -> Iterator[str]:
    """The parts of a table that only one side has are not listed."""
    shared = live.tables.keys() & copy.tables.keys()
    yield from changes("tables", _only_in(live, copy), _only_in(copy, live))
    yield from _row_changes(live, copy)
    for kind in _KINDS:
        yield from changes(kind, live.of_kind(kind, shared), copy.of_kind(kind, shared))
    yield from _owner_changes("owners", {name: table.owner for name, table in live.tables.items()}, copy)
    yield from _locale_changes("locale", live.of_kind("locale"), copy)


def from_source(source: Script, copy: Inventory) -> Iterator[str]:
    yield from _owner_changes("the source's owners are not applied", _owners(source), copy)
    locale = dict(source.locale)
    if both := locale.get("locale"):
        locale |= {"lc_collate": both, "lc_ctype": both}
    yield from _locale_changes("the source's locale is not applied", locale, copy)
    if settings := sorted(_unapplied_settings(source, copy)):
        yield f"the source's settings are not applied: {', '.join(settings)}"
    for failure in source.failures:
        yield f"failed to load: {failure}"


def hazards(name: str, source: Script, live: Inventory | None, copy: Inventory) -> Iterator[Finding]:
    """`live` is None if that database is unreadable."""
    if source.failures:
        yield Finding("failed-objects", name, f"{counted(len(source.failures), 'object')} failed to load")
    reasons = [abridged(source.doubts, "; ")] if source.doubts else []
    if source.ambiguities:
        reasons.append(f"several schemas have these names: {abridged(source.ambiguities, '; ')}")
    if reasons:
        yield Finding(
            "ambiguous-name",
            name,
            f"the load may have stored other values than the source has, because {', and '.join(reasons)}",
        )
    if not copy.tables and (live is None or any(table.rows for table in live.tables.values())):
        yield Finding(EMPTY_SOURCE, name, "the source has no tables, so the site would lose all of its rows")
    if exposed := sorted(_exposed_tables(source, live or Inventory(), copy)):
        yield Finding("row-security", name, f"row security would no longer apply to {abridged(exposed)}")


def _exposed_tables(source: Script, live: Inventory, copy: Inventory) -> Iterator[str]:
    """A table's owner is exempt from its policies, unless they are forced."""
    source_owners = _owners(source)
    for name, table in copy.tables.items():
        before = live.tables.get(name)
        if before and not before.has_row_security:
            before = None
        if not table.has_row_security:
            if before:
                yield f"{name} (it is disabled)"
        elif not table.forces_row_security:
            former_owner = source_owners.get(name, table.owner)
            # An empty live table, as after a first release, does not show that its owner is accepted.
            if before and (before.rows or before.owner != table.owner):
                former_owner = before.owner
            if former_owner != table.owner:
                yield f"{name} ({table.owner} owns it instead of {former_owner})"
            elif before and before.forces_row_security:
                yield f"{name} (it is not forced on {table.owner})"


def _only_in(inventory: Inventory, other: Inventory) -> dict[str, Table]:
    return {
        f"{name} ({_count(table)} {'row' if table.rows == 1 else 'rows'})": table
        for name, table in inventory.tables.items()
        if name not in other.tables
    }


def _row_changes(live: Inventory, copy: Inventory) -> Iterator[str]:
    """The greatest loss comes first, because the list is abridged."""
    changed = []
    for name in live.tables.keys() & copy.tables.keys():
        old, new = live.tables[name], copy.tables[name]
        tolerance = 0 if old.is_counted and new.is_counted else _ESTIMATE_TOLERANCE
        if not math.isclose(old.rows, new.rows, rel_tol=tolerance):
            changed.append((new.rows - old.rows, f"{name} {_count(old)} -> {_count(new)}"))
    if changed:
        yield f"rows: {abridged([text for _, text in sorted(changed)])}"


def _count(table: Table) -> str:
    return f"{table.rows:,}" if table.is_counted else f"about {table.rows:,}"


def _owner_changes(subject: str, owners: Mapping[str, str], copy: Inventory) -> Iterator[str]:
    tables = defaultdict(list)
    for name, table in sorted(copy.tables.items()):
        if owners.get(name, table.owner) != table.owner:
            tables[f"{owners[name]} -> {table.owner}"].append(name)
    if parts := [f"{change} for {abridged(names)}" for change, names in tables.items()]:
        yield f"{subject}: {abridged(parts, '; ')}"


def _owners(source: Script) -> dict[str, str]:
    owners = {}
    for statement in source.permissions:
        if found := _TABLE_OWNER.fullmatch(statement.decode(errors="replace")):
            schema, table, role = map(_unquoted, found.groups())
            owners[table if schema == "public" else f"{schema}.{table}"] = role
    return owners


def _unquoted(name: str) -> str:
    return name[1:-1].replace('""', '"') if name.startswith('"') else name


def _locale_changes(subject: str, locale: Mapping[str, str], copy: Inventory) -> Iterator[str]:
    """An empty `locale` is unknown."""
    parts = []
    for option in _LOCALE_OPTIONS if locale else ():
        old, new = locale.get(option, "none"), copy.of_kind("locale").get(option, "none")
        if old.lower().replace("utf-8", "utf8") != new.lower().replace("utf-8", "utf8"):
            parts.append(f"{option} {old} -> {new}")
    if parts:
        yield f"{subject}: {', '.join(parts)}"


def _unapplied_settings(source: Script, copy: Inventory) -> Iterator[str]:
    without_quotes = str.maketrans("", "", "'\"; ")  # A dump quotes a value differently from the catalog.
    settings = copy.of_kind("settings")
    for name in source.settings - {"tcp_user_timeout"}:  # On RDS, setup.sh sets it.
        applied = {value.translate(without_quotes) for value in settings.get(name, ())}
        if source.setting_values[name].translate(without_quotes) not in applied:
            yield name
