"""Substitute variables in a string, as Docker Compose does and as the Docker CLI does.

The Docker CLI's result is deployed, and Compose's is what most authors expect. Both are compared with the
real programs by tests/lab/cluster/test_variables_like_compose.py.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping

MAX_DEPTH = 20
MAX_CHARACTERS = 4_000_000
IDENTIFIER = r"[A-Za-z_][A-Za-z0-9_]*+"
_COMPOSE = re.compile(
    rf"\$(?:\$"  # $$
    rf"|(?P<bare>{IDENTIFIER})"  # or $NAME
    rf"|\{{"  # or ${, which is invalid without the next two parts
    rf"(?:(?P<name>{IDENTIFIER})"
    rf"(?P<operator>:?[-+?]|\}}))?)"  # an operator such as :-, or the closing brace
)
_COMPOSE_BRACE = re.compile(r"\{.?|[}\n]")
"""Compose does not look at the character after an opening brace."""
# NAME, or a form such as NAME:-default or NAME?message, up to the next closing brace.
_DOCKER_BODY = rf"{IDENTIFIER}(?::?[-?][^}}]*+)?"
_DOCKER = re.compile(
    rf"\$(?:\$"  # $$
    rf"|(?P<bare>{_DOCKER_BODY})"  # or $BODY
    rf"|\{{(?P<braced>{_DOCKER_BODY})\}})?"  # or ${BODY}, or else a lone $, which is invalid
)
_DOCKER_OPERATORS = (":-", "-", ":?", "?")
"""The Docker CLI uses the first of these that occurs anywhere in the expression, even in its message."""

OnUnset = Callable[[str, bool], None]
"""Receives the name of a variable that is replaced with nothing, and whether it was written in braces."""


class InvalidValue(ValueError):
    """A value cannot be expanded. The message continues the variable's name, and never quotes a value."""


class MissingVariable(InvalidValue):
    """A variable that `${NAME:?message}` requires has no value."""


def compose_value(text: str, variables: Mapping[str, str], on_unset: OnUnset = lambda *_: None) -> str:
    """Return Docker Compose's result. Raises InvalidValue if Compose refuses the text."""
    return _joined(_compose_parts(text, variables, on_unset, depth=0))


def docker_value(text: str, variables: Mapping[str, str]) -> str:
    """Return the Docker CLI's result.

    Raises InvalidValue for an error. The CLI itself forgets the error if another variable follows it.
    """
    return _joined(_docker_parts(text, variables))


def _joined(parts: Iterable[str]) -> str:
    kept = []
    size = 0
    for part in parts:
        kept.append(part)
        size += len(part)
        if size > MAX_CHARACTERS:
            raise InvalidValue(f"exceeds {MAX_CHARACTERS:,} characters")
    return "".join(kept)


def _compose_parts(text: str, variables: Mapping[str, str], on_unset: OnUnset, depth: int) -> Iterator[str]:
    if depth > MAX_DEPTH:
        raise InvalidValue(f"nests more than {MAX_DEPTH} defaults")
    position = 0
    while match := _COMPOSE.search(text, position):
        yield text[position : match.start()]
        position = match.end()
        name = match["bare"] or match["name"]
        operator = match["operator"]
        if match[0] == "$$":
            yield "$"
        elif not name:
            raise _invalid()
        elif match["bare"] or operator == "}":  # $NAME or ${NAME}
            if name not in variables:
                is_braced = operator == "}"
                on_unset(name, is_braced)
            yield variables.get(name, "")
        else:
            end = _closing_brace(text, position)
            is_set = _is_set(variables, name, operator)
            uses_alternative = operator.endswith("+") and is_set
            uses_default = operator.endswith("-") and not is_set
            if uses_alternative or uses_default:
                yield from _compose_parts(text[position:end], variables, on_unset, depth + 1)
            elif operator.endswith("?") and not is_set:
                raise _required(name)
            else:
                yield variables.get(name, "")
            position = end + 1
    yield text[position:]


def _closing_brace(text: str, start: int) -> int:
    """Return the index of the brace that balances the open one, or else of the last one on the line."""
    depth = 1
    end = len(text)
    for brace in _COMPOSE_BRACE.finditer(text, start):
        if brace[0] == "\n":
            end = brace.start()
            break
        if brace[0] == "}":
            depth -= 1
        else:
            depth += 1
        if depth == 0:
            return brace.start()
    last = text.rfind("}", start, end)
    if last < 0:
        raise _invalid()
    return last


def _docker_parts(text: str, variables: Mapping[str, str]) -> Iterator[str]:
    position = 0
    for match in _DOCKER.finditer(text):
        yield text[position : match.start()]
        position = match.end()
        if match[0] == "$$":
            yield "$"
            continue
        body = match["bare"] or match["braced"]
        if not body:
            raise _invalid()
        operator = next((other for other in _DOCKER_OPERATORS if other in body), "")
        if not operator:
            yield variables.get(body, "")
            continue
        name, _, argument = body.partition(operator)
        if _is_set(variables, name, operator):
            yield variables.get(name, "")
        elif operator.endswith("-"):
            yield argument
        else:
            raise _required(name)
    yield text[position:]


def _is_set(variables: Mapping[str, str], name: str, operator: str) -> bool:
    return bool(variables.get(name)) if operator.startswith(":") else name in variables


def _invalid() -> InvalidValue:
    return InvalidValue("has an invalid ${...}: expected a form such as ${NAME} or ${NAME:-default}")


def _required(name: str) -> InvalidValue:
    return MissingVariable(f"requires a value for {name:.80}")
