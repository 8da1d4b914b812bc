"""Expand `${NAME}` and its variants in a value of an `--env-file`.

Unlike in Docker Compose, `$NAME`, `$$` and an invalid `${` stay as they are, because existing passwords
contain them, and a name may contain `-` and `.`. Each such difference gets a warning.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from quorate.deploy.read.variables.env_syntax import NAME
from quorate.deploy.read.variables.interpolation import IDENTIFIER, MAX_DEPTH, InvalidValue
from quorate.errors import Explanation

_DOLLAR = re.compile(
    rf"\$\$"  # $$
    rf"|\$(?P<bare>{IDENTIFIER})"  # or $NAME
    rf"|\$\{{"  # or ${, which is invalid without the next two parts
    rf"(?:(?P<name>{IDENTIFIER})"
    rf"(?P<operator>:?[-+?]|(?=\}})))?"  # an operator such as :-, or none before the closing brace
)
_WHOLE_NAME = re.compile(
    rf"\$\{{(?P<name>{NAME.pattern})"  # ${ and a name that may contain - and .
    rf"(?P<operator>:-|(?=\}}))"  # then :-, or no operator before the closing brace
)
_ESCAPES = re.compile(
    r"(?P<dollars>(?:\$\$)+)"  # one or more $$
    r"(?P<opening>\$?\{)?"  # and an optional { or ${
)
_BRACE = re.compile(r"[{}\n]")


@dataclass
class Expander:
    """Expands one value of at most `limit` bytes. `warnings` continue the variable's name."""

    variables: Mapping[str, str]
    limit: int
    warnings: list[Explanation] = field(default_factory=list)

    def expand(self, text: str) -> str:
        """Raises InvalidValue for a missing required variable or an oversized result."""
        parts = []
        size = 0
        for part in self._parts(text, 0):
            parts.append(part)
            size += len(part.encode(errors="replace"))
            if size > self.limit:
                raise InvalidValue(f"exceeds {self.limit} bytes")
        return "".join(parts)

    def _parts(self, text: str, depth: int) -> Iterator[str]:
        if depth > MAX_DEPTH:
            raise InvalidValue(f"nests more than {MAX_DEPTH} defaults")
        position = 0
        last_brace = text.rfind("}")
        unclosed_until = -1
        while dollar := _DOLLAR.search(text, position):
            yield text[position : dollar.start()]
            position = dollar.end()
            if escapes := _ESCAPES.match(text, dollar.start()):
                # Before a reference, `$$` is Compose's way to prevent expansion.
                if escapes["opening"] and escapes.end() <= last_brace:
                    position = escapes.start("opening")
                    yield escapes["dollars"].replace("$$", "$")
                else:
                    position = escapes.end()
                    yield escapes[0]
                    self._warn(
                        "keeps its $$, which Docker Compose reads as $", "To confirm, single-quote the value"
                    )
            elif bare := dollar["bare"]:
                yield dollar[0]
                # An unknown name is probably part of a password.
                if bare in self.variables:
                    self._warn(f"keeps ${bare} as text", f"Write ${{{bare}}}, or single-quote the value")
                else:
                    self._warn("keeps a $ that starts a variable in Docker Compose", "Single-quote the value")
            else:
                reference = self._reference(dollar)
                can_close = bool(reference["name"]) and position > unclosed_until
                end = _closing_brace(text, reference.end()) if can_close else None
                if end is not None:
                    name = reference["name"]
                    operator = reference["operator"]
                    yield from self._braced(name, operator, text[reference.end() : end], depth)
                    position = end + 1
                    continue
                if can_close:
                    # The rest of this line has no closing brace, so do not search it again.
                    line_end = text.find("\n", position)
                    unclosed_until = line_end if line_end >= 0 else len(text)
                yield dollar[0]
                self._warn(
                    "keeps an invalid ${ as text, which Docker Compose refuses", "Single-quote the value"
                )
        yield text[position:]

    def _reference(self, dollar: re.Match[str]) -> re.Match[str]:
        """Prefer a name with `-` or `.` if it is defined, or if the text has no other meaning."""
        whole = _WHOLE_NAME.match(dollar.string, dollar.start())
        if not whole or whole["name"] == dollar["name"]:
            return dollar
        if dollar["name"] and whole["name"] not in self.variables:
            return dollar
        self._warn(
            f"uses {whole['name']:.80}, which Docker Compose cannot refer to", "Replace - and . with _"
        )
        return whole

    def _braced(self, name: str, operator: str, argument: str, depth: int) -> Iterator[str]:
        value = self.variables.get(name)
        is_set = bool(value) if operator.startswith(":") else value is not None
        uses_alternative = operator.endswith("+") and is_set
        uses_default = operator.endswith("-") and not is_set
        if uses_alternative or uses_default:
            yield from self._parts(argument, depth + 1)
        elif operator.endswith("?") and not is_set:
            message = f" ({argument:.200})" if argument else ""
            raise InvalidValue(f"requires a value for {name:.80}{message}. Export it, or set it earlier")
        else:
            yield value or ""
            if not operator and value is None:
                self._warn(f"uses {name:.80}, which is not set", "It is replaced with an empty string")

    def _warn(self, cause: str, remedy: str) -> None:
        message = Explanation(cause, remedy)
        if message not in self.warnings:
            self.warnings.append(message)


def _closing_brace(text: str, start: int) -> int | None:
    """Return the index of the brace that balances the open one, or else of the last one on the line."""
    depth = 1
    last = None
    for brace in _BRACE.finditer(text, start):
        if brace[0] == "{":
            depth += 1
        elif brace[0] == "}":
            depth -= 1
            last = brace.start()
        if brace[0] == "\n" or depth == 0:
            break
    return last
