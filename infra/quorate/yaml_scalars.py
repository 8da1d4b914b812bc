"""Tell whether an unquoted YAML scalar arrives as it is written.

Docker and Pulumi parse YAML with Go's library, which reads `24.10` as the number 24.1, and `0545` as 357.
Unlike PyYAML, it also reads `1e3` and `089` as numbers, and keeps `12:30` as text.
"""

from __future__ import annotations

import math
import re
from contextlib import suppress
from datetime import date
from decimal import Decimal
from typing import TypeGuard

from yaml import Node, ScalarNode

_INTEGER = re.compile(
    r"[-+]?(?:(?P<octal>0[0-7]+)|0[xX][0-9a-fA-F]+|0[oO][0-7]+|0[bB][01]+|0|[1-9][0-9]{0,19})"
)
_FLOAT = re.compile(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?")
_TIMESTAMP = re.compile(
    r"([0-9]{4})-([0-9]{1,2})-([0-9]{1,2})"
    r"(?:[Tt][0-9:.]+(?:Z|[-+][0-9:]{5})| [0-9:.]+)?"  # a time with a zone, or after a blank without one
)
_INTEGERS = range(-(2**63), 2**64)
_WITHOUT_EXPONENT = range(-4, 6)
"""The powers of ten at which Go prints a float as a plain decimal."""


def is_plain(node: Node | None) -> TypeGuard[ScalarNode]:
    """Return whether a node is a scalar without quotes."""
    return isinstance(node, ScalarNode) and not node.style


def is_retyped(text: str) -> bool:
    """Return whether an unquoted scalar is a timestamp, or a number that is printed in another way.

    `True` is not retyped, although it arrives as `true`, because it keeps its meaning.
    """
    number = parse_number(text)
    return _is_timestamp(text) if number is None else format_number(number) != text


def parse_number(text: str) -> int | float | None:
    """Return the number that an unquoted scalar stands for, or None if it is no finite number."""
    if text.startswith("_"):
        return None
    digits = text.replace("_", "")
    if match := _INTEGER.fullmatch(digits):
        integer = int(digits, base=8 if match["octal"] else 0)
        if integer in _INTEGERS:
            return integer
    if _FLOAT.fullmatch(digits) and math.isfinite(float(digits)):
        return float(digits)
    return None


def format_number(number: float) -> str:
    """Return the text that Docker gives a variable or a label for a number."""
    if isinstance(number, int):
        return str(number)
    shortest = Decimal(repr(number)).normalize()
    if shortest.adjusted() in _WITHOUT_EXPONENT:
        return f"{shortest:f}"
    return f"{shortest.scaleb(-shortest.adjusted()):f}e{shortest.adjusted():+03}"


def _is_timestamp(text: str) -> bool:
    if match := _TIMESTAMP.fullmatch(text):
        with suppress(ValueError):
            return bool(date(*map(int, match.groups())))
    return False
