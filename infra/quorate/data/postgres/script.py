"""Reduce the SQL that pg_dump writes to the statements that fill one empty database. No I/O happens here.

This protects against pg_dump's own options, such as --clean and --create. A dump is still code, and runs with
the application's login.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from quorate.data.postgres.failures import Failure
from quorate.errors import Failed

_TOKEN = re.compile(
    rb"""[;"'\\]|--|/\*"""
    rb"|\$(?<![\w$\x80-\xff]\$)(?:[A-Za-z_\x80-\xff][\w\x80-\xff]*)?\$"  # such as $body$, but not in a name
    rb"|begin(?<![\w$\x80-\xff]begin)(?![\w$\x80-\xff]|\s+(?i:atomic))"
)
_NOT_BLANK = re.compile(rb"\S")
_ESCAPE_PREFIX = re.compile(rb"\b[Ee]'")
_ESCAPE_OR_QUOTE = re.compile(rb"\\.|''|'", re.DOTALL)
_COPY = re.compile(rb"COPY\s.*\sFROM\s+stdin\b", re.IGNORECASE | re.DOTALL)
_END_OF_ROWS = b"\\.\n"
_IGNORED_COMMANDS = (b"\\connect", b"\\c", b"\\encoding", b"\\restrict", b"\\unrestrict")
_LEFT_OUT = re.compile(
    rb"(CREATE|ALTER|DROP|COMMENT\s+ON)\s+(DATABASE|SUBSCRIPTION|TABLESPACE)\b"
    rb"|(GRANT|REVOKE|SECURITY LABEL)\s[\w\s,]*\sON\s+DATABASE\b"
    rb"|(CREATE|ALTER|DROP)\s+(ROLE|SYSTEM|USER(?!\s+MAPPING))\b"
    rb"|UPDATE pg_catalog\.pg_database\b"
    rb"|(RE)?SET (SESSION AUTHORIZATION|ROLE|default_tablespace|transaction_timeout)\b"
    rb"|COMMENT ON EXTENSION\b"
    rb'|(CREATE|COMMENT ON) SCHEMA "?public"?[; ]',
    re.IGNORECASE,
)
_CLEANING = re.compile(rb"DROP |ALTER |CREATE OR REPLACE VIEW |SELECT pg_catalog\.lo_unlink")
_FILLING = re.compile(rb"(CREATE|COPY|INSERT)\s", re.IGNORECASE)
OWNER = re.compile(rb'(?P<change>ALTER .* OWNER TO )(?P<role>\w+|("[^"]*")+);', re.DOTALL)
_GRANTS = (b"GRANT ", b"REVOKE ", b"ALTER DEFAULT PRIVILEGES ")
_SETTING = re.compile(rb'ALTER (?:ROLE .+? IN )?DATABASE (?:\w+|(?:"[^"]*")+) SET "?([\w.]+)')
_ENCODING = re.compile(rb"SET client_encoding = '(\w+)'")
_LOCALE = re.compile(r" (ENCODING|LC_\w+|\w*LOCALE\w*) = '?([^' ;]+)")
HEADER = b"-- PostgreSQL database dump\n"
_TRAILER = b"-- PostgreSQL database dump complete"


class BadScript(Exception):
    """The message completes the sentence "The dump ..."."""


class Script:
    """One pass over a dump. `permissions` collects its owners and grants, whose roles may not exist."""

    def __init__(self) -> None:
        self.permissions: list[bytes] = []
        self.settings: set[str] = set()
        """The names of the database's settings, which are left out."""
        self.setting_values: dict[str, str] = {}
        """Their values as SQL, which may be secret."""
        self.locale: dict[str, str] = {}
        """The options of CREATE DATABASE, such as `icu_locale`, if the dump has that statement."""
        self.failures: list[Failure] = []
        """The objects that the server rejected during the load."""
        self.ambiguities: list[str] = []
        """The functions and views for which the wide search path may have chosen between several schemas."""
        self.doubts: list[str] = []
        """Why the computed values that the load has stored may differ from the source's."""
        self.encoding = "UTF8"
        self._statement: list[bytes] = []
        self._output: list[bytes] = []
        self._closing = b""
        self._has_escapes = False
        self._always_escapes = False
        self._is_in_rows = False
        self._has_objects = False
        self._has_data = False
        self._is_whole = False
        self._database = b""

    def filtered(self, blocks: Iterable[bytes]) -> Iterator[bytes]:
        """Each block must end with a newline. Raises BadScript."""
        for block in blocks:
            if b"\0" in block:  # psql would silently skip the rest of the line.
                raise BadScript("is damaged: it has a NUL byte")
            position = 0
            while position < len(block):
                position = self._advance(block, position)
            yield b"".join(self._output)
            self._output.clear()
        if not self._is_whole or self._statement or self._is_in_rows:
            raise BadScript("is truncated: it does not end with `PostgreSQL database dump complete`")

    def _advance(self, block: bytes, position: int) -> int:
        if self._is_in_rows:
            return self._read_rows(block, position)
        if self._closing:
            return self._read_quoted(block, position)
        if self._statement:
            return self._read_statement(block, position)
        found = _NOT_BLANK.search(block, position)
        if not found:
            return len(block)
        start = found.start()
        if not block.startswith((b"--", b"\\"), start):
            return self._read_statement(block, start)
        end = _line_end(block, start)
        self._note_line(block[start:end])
        return end

    def _note_line(self, line: bytes) -> None:
        if line == HEADER:
            self._is_whole = False
        elif line.startswith(_TRAILER):
            self._is_whole = True
        elif line.startswith(b"-- Name: "):
            self._has_objects = True
        elif line.startswith(b"-- Data for Name: "):
            self._has_objects = True
            self._has_data = True
        elif line.startswith(b"\\"):
            self._note_command(line)

    def _note_command(self, line: bytes) -> None:
        command = line.split()[0]
        if command not in _IGNORED_COMMANDS:
            name = command.decode(errors="replace")
            raise BadScript(f"has the psql command {name:.40}, which pg_dump does not write")
        if command == b"\\connect":
            if self._database not in (b"", line):
                raise BadScript("has more than one database")
            self._database = line

    def _read_rows(self, block: bytes, position: int) -> int:
        if block.startswith(_END_OF_ROWS, position):
            self._is_in_rows = False
            end = position + len(_END_OF_ROWS)
        else:
            last = block.find(b"\n" + _END_OF_ROWS, position)
            end = len(block) if last < 0 else last + 1
        self._output.append(block[position:end])
        return end

    def _read_quoted(self, block: bytes, position: int) -> int:
        if self._has_escapes:
            marks = _ESCAPE_OR_QUOTE.finditer(block, position)
            closing = next((mark.start() for mark in marks if mark[0] == b"'"), -1)
        else:
            closing = block.find(self._closing, position)
        end = len(block) if closing < 0 else closing + len(self._closing)
        self._statement.append(block[position:end])
        if closing >= 0:
            if self._statement[0] == b"/*":  # A leading comment must not hide the statement's kind.
                self._statement.clear()
            self._closing = b""
            self._has_escapes = False
        return end

    def _read_statement(self, block: bytes, position: int) -> int:
        token = _TOKEN.search(block, position)
        if not token:
            self._statement.append(block[position:])
            return len(block)
        self._statement.append(block[position : token.end()])
        match token[0]:
            case b";":
                self._finish_statement()
            case b"\\":
                raise BadScript("is damaged: a statement has a backslash outside its strings")
            case b"begin":
                self._quote_begin()
            case b"--":
                self._closing = b"\n"
            case b"/*":
                self._closing = b"*/"
            case b"'":
                self._closing = b"'"
                has_prefix = bool(_ESCAPE_PREFIX.match(block, token.start() - 1))
                self._has_escapes = self._always_escapes or has_prefix
            case quote:
                self._closing = quote
        return _line_end(block, token.end()) if self._is_in_rows else token.end()

    def _quote_begin(self) -> None:
        """psql takes this name in a function for the start of a block. pg_dump's keywords are uppercase."""
        if self._statement != [b"begin"]:  # Someone has added a transaction.
            self._statement[-1] = self._statement[-1].removesuffix(b"begin") + b'"begin"'

    def _finish_statement(self) -> None:
        statement = b"".join(self._statement)
        self._statement.clear()
        if setting := _SETTING.match(statement):
            key = setting[1].decode().lower()
            value = statement[setting.end() : -1].partition(b" TO ")[2]
            self.settings.add(key)
            self.setting_values[key] = value.decode(errors="replace")
        elif encoding := _ENCODING.match(statement):
            self.encoding = encoding[1].decode()
        elif statement.startswith(b"CREATE DATABASE "):
            options = _LOCALE.findall(statement.decode(errors="replace"))
            self.locale = {name.lower(): value for name, value in options}
        if _LEFT_OUT.match(statement) or (not self._has_objects and _CLEANING.match(statement)):
            return
        if statement.startswith(_GRANTS) or OWNER.fullmatch(statement):
            self.permissions.append(statement)
            return
        if statement.startswith(b"SET standard_conforming_strings"):
            self._always_escapes = b"off" in statement
        self._is_in_rows = bool(_COPY.match(statement))
        # A dump may have lost its comments.
        self._has_objects = self._has_objects or bool(_FILLING.match(statement))
        self._has_data = self._has_data or self._is_in_rows or statement.startswith(b"REFRESH ")
        for line in self._rewritten(statement):
            self._output += (line, b"\n")

    def _rewritten(self, statement: bytes) -> Iterator[bytes]:
        yield statement


def read_schema(schema: bytes) -> Script:
    """Read the SQL that pg_dump or pg_restore has printed in a task."""
    script = Script()
    try:
        list(script.filtered([schema + b"\n"]))
    except BadScript as error:
        raise Failed(f"the schema from the database's task {error}. Repeat the command") from error
    return script


def _line_end(block: bytes, position: int) -> int:
    return block.index(b"\n", position) + 1
