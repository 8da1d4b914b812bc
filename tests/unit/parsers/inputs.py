"""Malformed input for parsers. Random text rarely gets past the first check, so most of it is nearly valid.

The default Hypothesis profile in tests/conftest.py fixes the seed.
"""

import dataclasses
import enum
import json
import re
import types
import typing
from collections.abc import Mapping

from hypothesis import strategies as st

MALFORMED_TEXTS = (
    *("", " ", "\n", "\0", "²", "٣", "-1", "0", "1_0", "nan", "inf", "-inf", "1e999", "9" * 30, "9" * 400),
    *(
        "9" * 5000,
        "[" * 5000,
        "null",
        "[]",
        "{}",
        '"',
        "\\",
        ",",
        "*",
        "/",
        "..",
        "%",
        "{{ 6*7 }}",
        "\x1b[0m",
    ),
)
MALFORMED_VALUES = (
    None,
    True,
    -1,
    0.5,
    10**400,
    float("inf"),
    float("nan"),
    "",
    "x",
    "nan",
    [],
    [[]],
    {},
    {"": {}},
)


def example_of(kind):
    """Build a value with every field and collection filled in, so that new fields are covered too."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if dataclasses.is_dataclass(kind):
        hints = typing.get_type_hints(kind)
        return kind(**{one.name: example_of(hints[one.name]) for one in dataclasses.fields(kind)})
    if origin in (types.UnionType, typing.Union):
        return example_of(arguments[0])
    if origin in (Mapping, dict):
        return {"a": example_of(arguments[1])}
    if origin is typing.Literal or isinstance(kind, enum.EnumMeta):
        return next(iter(arguments or kind))
    if origin is not None:
        return tuple(example_of(one) for one in arguments if one is not ...)
    return {str: "a", int: 1, float: 1.0, bool: True}[getattr(kind, "__supertype__", kind)]


def _changed(value):
    yield from MALFORMED_VALUES
    if isinstance(value, dict):
        for key, inner in value.items():
            yield {other: kept for other, kept in value.items() if other != key}
            yield from ({**value, key: one} for one in _changed(inner))
    elif isinstance(value, list) and value:
        yield from ([one, *value[1:]] for one in _changed(value[0]))


def single_faults(valid):
    """Yield copies of the text in which one JSON value is malformed, or one word if it is not JSON."""
    yield from MALFORMED_TEXTS
    if valid.startswith("{"):
        yield from map(json.dumps, _changed(json.loads(valid)))
    else:
        for word in re.finditer(r"\w+", valid):
            yield from (valid[: word.start()] + fault + valid[word.end() :] for fault in MALFORMED_TEXTS)


@st.composite
def random_edits(draw, text):
    """Draw a copy of the text in which up to three substrings, or the entire text, are replaced."""
    for _ in range(draw(st.integers(1, 3))):
        start = draw(st.integers(0, len(text)))
        end = start + draw(st.sampled_from([0, 1, 3, len(text)]))
        text = text[:start] + draw(st.text() | st.sampled_from(MALFORMED_TEXTS)) + text[end:]
    return text
