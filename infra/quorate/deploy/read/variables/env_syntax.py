"""Split an env file into statements, and give each the value that Docker Compose gives it."""

from __future__ import annotations

import codecs
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from quorate.deploy.read.variables.interpolation import MAX_CHARACTERS, InvalidValue, OnUnset, compose_value

NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*")
_COMPOSE_NAME = re.compile(r"[\w.\[\]-]+")
# For example, `export NAME = "value" # comment`. The groups are:
#   key         the name, after an optional `export`
#   separator   = or :, unless the name stands alone
#   quoted      the text up to the matching `quote`, in which a backslash escapes the next character
#   plain       or else the rest of the line, unless it starts with a quote
#   unexpected  any remaining text that is not a comment, which makes the statement invalid
# `[^\S\n]` is any blank but a line feed. `*+` and `++` never backtrack, which keeps the time linear.
# Nor does `(?>...)`. Python 3.11.2, which Debian 12 has, mismatches `*+` after a group with a lookahead.
_STATEMENT = re.compile(
    r"""
    (?=\S) (?:export[^\S\n]++)? (?P<key>[^=:\#\s]*+) [^\S\n]*+
    (?:
        (?P<separator>[=:])
        (?:
            [^\S\n]*+ (?P<quote>['"]) (?P<quoted>(?>(?:[^\\'"]++|\\.|(?!(?P=quote))['"])*)) (?P=quote)
            | (?![^\S\n]*+['"]) (?P<plain>[^\n]*+)
        )
    )?
    [^\S\n]*+ (?:\#[^\n]*+)? (?P<unexpected>[^\n]*+)
    """,
    re.VERBOSE | re.DOTALL,
)
_ESCAPE = re.compile(
    r"\\(?:0(?P<octal>[0-3][0-7]{2})"  # a byte in octal, such as \0101
    r"|0(?P<digits>[0-9]{0,3})"  # or \0 with digits that are not one
    r"|(?P<character>.))",  # or any other escape, such as \n
    re.DOTALL,
)
_BLANKS = "\t\v\f\r \x85\xa0"


@dataclass(frozen=True)
class Statement:
    """One assignment, as it was written. `text` is the part inside the quotes, or the rest of the line.

    `separator` is empty for a name without a value. If it is not `is_valid`, `key` may be part of a value.
    """

    line: int
    key: str
    separator: str
    quote: str
    text: str
    is_valid: bool

    def compose_value(self, variables: Mapping[str, str], on_unset: OnUnset = lambda *_: None) -> str | None:
        """Return None if the variable stays as it is. Raises InvalidValue if Compose refuses the value."""
        if not self.separator:
            return variables.get(self.key)
        if self.quote == "'":
            return re.sub(r"(?s)\\.", _unescape_single_quote, self.text)
        if self.quote:
            return compose_value(_ESCAPE.sub(_unescape, self.text), variables, on_unset)
        without_comment, _, _ = self.text.lstrip(_BLANKS).partition(" #")
        return compose_value(without_comment.rstrip(), variables, on_unset)


def statements(text: str) -> Iterator[Statement]:
    """Yield all but the blank lines and comments, in linear time."""
    line = 1
    position = 0
    for match in _STATEMENT.finditer(text):
        line += text.count("\n", position, match.start())
        position = match.start()
        if match["key"] or match["separator"] or match["unexpected"]:
            is_valid = bool(match["key"]) and not match["unexpected"] and "\0" not in match[0]
            value = match["quoted"] or match["plain"] or ""
            yield Statement(
                line, match["key"], match["separator"] or "", match["quote"] or "", value, is_valid
            )


def compose_assignments(text: str, variables: Mapping[str, str]) -> Iterator[tuple[Statement, str | None]]:
    """Yield each statement that sets a variable, with its value, or with None if Compose refuses it.

    The caller adds each value to `variables` before it takes the next.
    """
    size = 0
    for statement in statements(text):
        is_valid = statement.is_valid and bool(_COMPOSE_NAME.fullmatch(statement.key))
        try:
            value = statement.compose_value(variables) if is_valid else None
        except InvalidValue:
            is_valid = False
            value = None
        size += len(value or "")
        if size > MAX_CHARACTERS:
            yield statement, None
            return
        if value is not None or not is_valid:
            yield statement, value


def _unescape_single_quote(escape: re.Match[str]) -> str:
    return "'" if escape[0] == r"\'" else escape[0]


def _unescape(escape: re.Match[str]) -> str:
    if escape["octal"]:
        return chr(int(escape["octal"], base=8))
    if escape["digits"] is not None:  # The group may match an empty string.
        return f"\\{escape['digits']}"
    if escape["character"] == "$":
        return "$$"
    if escape["character"] in 'abfnrtv"\\':
        return codecs.decode(escape[0], "unicode-escape")
    return escape[0]
