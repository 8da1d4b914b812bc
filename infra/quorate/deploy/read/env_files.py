"""Read `--env-file` files, whose variables are substituted in Compose files.

A value that Docker Compose reads differently gets a warning, but is kept: it may be a password in use.
"""

from __future__ import annotations

import codecs
import os
import re
from collections import ChainMap
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from quorate.deploy.read.env_values import Expander
from quorate.deploy.read.variables.env_syntax import NAME, Statement, statements
from quorate.deploy.read.variables.interpolation import InvalidValue
from quorate.errors import Explanation, UsageError
from quorate.text_files import decode_text

MAX_BYTES = 100_000
"""Keeps the variables within the operating system's limit for a process's environment."""
_MAX_TOTAL_BYTES = 1_000_000
_ESCAPED = {"'": "\\'", '"': "\\'\"abfnrtv"}
"""The characters that a backslash escapes within each kind of quotes."""

OnDifference = Callable[[str, int, Explanation], None]
"""Receives a file, a line and a message about a value that Docker Compose would read differently."""


def read_variables(names: Sequence[str], on_difference: OnDifference) -> dict[str, str]:
    """Return the variables. Later files override earlier ones. Messages omit values, which may be secret."""
    variables: dict[str, str] = {}
    known = ChainMap(os.environ, variables)
    size = 0
    for name in names:
        for statement in _assignments(name, on_difference):
            key = statement.key
            place = _place(name, statement.line)
            try:
                value, warnings = _evaluate(statement, known)
            except InvalidValue as invalid:
                raise UsageError(f"invalid {place}: {key:.80} {invalid}") from None
            size -= len(variables.get(key, "").encode(errors="replace"))
            size += len(value.encode(errors="replace"))
            if size > _MAX_TOTAL_BYTES:
                raise UsageError(
                    f"invalid {place}: the variables exceed {_MAX_TOTAL_BYTES} bytes in total. Move large "
                    "values to configs or secrets"
                )
            variables[key] = value
            for warning in warnings:
                on_difference(name, statement.line, Explanation(f"{key:.80} {warning.cause}", warning.remedy))
    return variables


def _place(name: str, line: int) -> str:
    return f"--env-file {name!r:.200}, line {line}"


def _assignments(name: str, on_difference: OnDifference) -> Iterator[Statement]:
    text, lone_returns = re.subn(r"\r(?!\n)", "\n", read_env_text(name))
    if lone_returns:
        on_difference(
            name, 1, Explanation("a carriage return ends a line, unlike in Docker Compose", "Use line feeds")
        )
    for statement in statements(text):
        key = re.sub("^'(.+)'$", r"\1", statement.key)  # 'NAME' becomes NAME.
        if not statement.is_valid or statement.separator == ":" or not NAME.fullmatch(key):
            raise UsageError(
                f"invalid {_place(name, statement.line)}: expected NAME=VALUE, with matching quotes if the "
                "value is quoted"
            )
        if statement.separator:
            yield replace(statement, key=key)


def _evaluate(statement: Statement, known: Mapping[str, str]) -> tuple[str, list[Explanation]]:
    """Return a value and its warnings."""
    expander = Expander(known, MAX_BYTES)
    value = _expand(statement, expander)
    if expander.warnings:
        return value, expander.warnings
    with suppress(InvalidValue):
        if value == statement.compose_value(known):
            return value, []
    reasons = "a comment, backslash, brace or Windows line ending"
    remedy = "Put the value in single quotes, with no comment on its line"
    return value, [Explanation(f"gets another value in Docker Compose, because of {reasons}", remedy)]


def _expand(statement: Statement, expander: Expander) -> str:
    quote = statement.quote
    if not quote:
        without_comment = re.split(r"\s#", statement.text, maxsplit=1)[0]
        return expander.expand(without_comment.strip())

    def unescape(escape: re.Match[str]) -> str:
        character = escape[1]
        if quote == '"' and character == "$":
            return "\0"  # NUL cannot occur in the file, so it can stand in for the escape.
        if character in _ESCAPED[quote]:
            return codecs.decode(escape[0], "unicode-escape")
        return escape[0]

    value = re.sub(r"(?s)\\(.)", unescape, statement.text.replace("\r\n", "\n"))
    if quote == "'":
        return value
    last_brace = value.rfind("}")

    def restore_backslash(escape: re.Match[str]) -> str:
        # `\$` escapes only a reference. Elsewhere, existing passwords contain the backslash.
        if escape["brace"] and escape.end() <= last_brace:
            return escape[0]
        return f"\\{escape[0]}"

    # Each NUL stands for an escaped dollar sign, which a brace may follow.
    kept = re.sub("\0(?P<brace>{?)", restore_backslash, value)
    if kept != value:
        cause = r"keeps the backslash of \$, which Docker Compose drops"
        expander.warnings.append(Explanation(cause, "To confirm, single-quote the value"))
    return expander.expand(kept).replace("\0", "$")


def read_env_text(name: str, kind: str = "--env-file") -> str:
    """Return the text of an env file. Raises UsageError, which calls the file `kind`."""
    try:
        with Path(name).open("rb") as file:
            data = file.read(MAX_BYTES + 1)
    except OSError as error:
        raise UsageError(f"cannot read {kind} {name!r:.200}: {error.strerror}") from error
    if len(data) > MAX_BYTES:
        raise UsageError(
            f"invalid {kind} {name!r:.200}: it exceeds {MAX_BYTES} bytes. Move large values to "
            "configs or secrets"
        )
    return decode_text(data, f"{kind} {name!r}")
