"""Expand `${NAME}` and its variants in a value, as Docker Compose does (compose-go's template package).

Unlike in Compose, `$NAME` and `$$` stay as they are, because existing passwords contain them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

MAX_DEPTH = 20
_NAME = r"[A-Za-z_][A-Za-z0-9_]*"
_DOLLAR = re.compile(rf"\$\$|\$(?P<bare>{_NAME})|\$\{{(?:(?P<name>{_NAME})(?P<operator>:?[-+?]|(?=\}})))?")
_ESCAPES = re.compile(r"(?:\$\$)+(\$?\{)?")
_BRACE = re.compile(r"[{}\n]")


class InvalidValue(ValueError):
    """A value cannot be expanded. The message continues the variable's name, and never quotes a value."""


@dataclass
class Expander:
    """Expands one value of at most `limit` bytes. `warnings` continue the variable's name."""

    variables: Mapping[str, str]
    limit: int
    warnings: list[str] = field(default_factory=list)

    def expand(self, text: str) -> str:
        """Raises InvalidValue for invalid syntax, a missing required variable or an oversized result."""
        parts, size = [], 0
        for part in self._parts(text, 0):
            parts.append(part)
            size += len(part.encode(errors="replace"))
            if size > self.limit:
                raise InvalidValue(f"exceeds {self.limit} bytes")
        return "".join(parts)

    def _parts(self, text: str, depth: int) -> Iterator[str]:
        if depth > MAX_DEPTH:
            raise InvalidValue(f"nests more than {MAX_DEPTH} defaults")
        position, last_brace = 0, text.rfind("}")
        while found := _DOLLAR.search(text, position):
            yield text[position : found.start()]
            position = found.end()
            if escapes := _ESCAPES.match(text, found.start()):
                # Before a reference, `$$` is Compose's way to prevent expansion.
                prevents = escapes[1] and escapes.end() <= last_brace
                position = escapes.start(1) if prevents else escapes.end()
                yield "$" * ((position - found.start()) // 2) if prevents else escapes[0]
                if not prevents:
                    self._warn(
                        "keeps its $$, which Docker Compose reads as $. To confirm, single-quote the value"
                    )
            elif bare := found["bare"]:
                yield found[0]
                if bare in self.variables:
                    self._warn(f"keeps ${bare} as text. Write ${{{bare}}}, or single-quote the value")
            else:
                end = _closing_brace(text, position) if found["name"] else None
                if end is None:
                    raise InvalidValue(
                        "has an invalid ${...}: expected a form such as ${NAME}, ${NAME:-default} or "
                        "${NAME:?message}. To keep the text, single-quote the value"
                    )
                yield from self._braced(found["name"], found["operator"], text[position:end], depth)
                position = end + 1
        yield text[position:]

    def _braced(self, name: str, operator: str, argument: str, depth: int) -> Iterator[str]:
        value = self.variables.get(name)
        is_set = bool(value) if operator.startswith(":") else value is not None
        if operator.endswith("+" if is_set else "-"):
            yield from self._parts(argument, depth + 1)
        elif operator.endswith("?") and not is_set:
            message = f" ({argument:.200})" if argument else ""
            raise InvalidValue(f"requires a value for {name:.80}{message}. Export it, or set it earlier")
        else:
            yield value or ""
            if not operator and value is None:
                self._warn(f"uses {name:.80}, which is not set. It is replaced with an empty string")

    def _warn(self, message: str) -> None:
        if message not in self.warnings:
            self.warnings.append(message)


def _closing_brace(text: str, start: int) -> int | None:
    """Return the index of the brace that balances the open one, or else of the last one on the line."""
    depth, last = 1, None
    for brace in _BRACE.finditer(text, start):
        if brace[0] == "{":
            depth += 1
        elif brace[0] == "}":
            depth, last = depth - 1, brace.start()
        if brace[0] == "\n" or depth == 0:
            break
    return last
