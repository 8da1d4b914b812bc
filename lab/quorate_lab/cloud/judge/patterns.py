"""Match IAM wildcards: `*` for any string and `?` for one character. Compiled patterns are cached.

Source: "IAM JSON policy elements: Resource". Wildcards match within an ARN segment, but a `*` at the end of a
segment can match past the colon.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import lru_cache

VARIABLE = "${"
"""The beginning of a policy variable."""
_VARIABLE = re.compile(r"\$\{([^}]+)\}")


def filled(text: str, values: Callable[[str], tuple[str, ...]]) -> str:
    """Replace each IAM policy variable with the request's value for that condition key.

    A variable is left unchanged unless the request has exactly one value for its key.
    Source: "IAM policy elements: Variables and tags".
    """

    def value(match: re.Match[str]) -> str:
        given = values(match[1])
        return given[0] if len(given) == 1 else match[0]

    return _VARIABLE.sub(value, text)


@lru_cache(maxsize=4096)
def _text(pattern: str, ignore_case: bool) -> re.Pattern[str]:
    parts = ({"*": ".*", "?": "."}.get(character) or re.escape(character) for character in pattern)
    return re.compile("".join(parts), re.DOTALL | (re.IGNORECASE if ignore_case else 0))


@lru_cache(maxsize=4096)
def _arn(pattern: str) -> re.Pattern[str]:
    last = len(pattern) - 1
    parts = []
    for position, character in enumerate(pattern):
        if character == "*":
            ends_segment = position == last or pattern[position + 1] == ":"
            parts.append(".*" if ends_segment else "[^:]*")
        else:
            parts.append("[^:]" if character == "?" else re.escape(character))
    return re.compile("".join(parts), re.DOTALL)


def like(pattern: str, text: str) -> bool:
    """Match a string as IAM's StringLike operator does, case-sensitively."""
    return _text(pattern, False).fullmatch(text) is not None


def action_matches(pattern: str, action: str) -> bool:
    """Return whether an IAM action pattern matches an action name, ignoring case."""
    return _text(pattern, True).fullmatch(action) is not None


def resource_matches(pattern: str, resource: str) -> bool:
    """Return whether an IAM resource pattern matches an ARN. Missing segments are wildcards, as on AWS."""
    if pattern == "*":
        return True
    missing = 5 - pattern.count(":")
    return _arn(pattern + ":*" * missing).fullmatch(resource) is not None


def arn_like(pattern: str, arn: str) -> bool:
    """Match an ARN as IAM's ArnLike operator does, comparing the six segments separately."""
    pattern_parts = pattern.split(":", 5)
    arn_parts = arn.split(":", 5)
    return len(pattern_parts) == len(arn_parts) == 6 and all(map(like, pattern_parts, arn_parts))
