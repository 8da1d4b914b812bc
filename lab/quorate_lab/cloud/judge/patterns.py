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
    """Puts the request's value of a condition key in the place of the variable that names it.

    A variable of a key that the request does not have, or has several values of, stays as it is.
    Source: "IAM policy elements: Variables and tags".
    """

    def value(found: re.Match[str]) -> str:
        given = values(found[1])
        return given[0] if len(given) == 1 else found[0]

    return _VARIABLE.sub(value, text)


@lru_cache(maxsize=4096)
def _text(pattern: str, ignore_case: bool) -> re.Pattern[str]:
    parts = ({"*": ".*", "?": "."}.get(letter) or re.escape(letter) for letter in pattern)
    return re.compile("".join(parts), re.DOTALL | (re.IGNORECASE if ignore_case else 0))


@lru_cache(maxsize=4096)
def _arn(pattern: str) -> re.Pattern[str]:
    last = len(pattern) - 1
    parts = []
    for position, letter in enumerate(pattern):
        if letter == "*":
            ends_segment = position == last or pattern[position + 1] == ":"
            parts.append(".*" if ends_segment else "[^:]*")
        else:
            parts.append("[^:]" if letter == "?" else re.escape(letter))
    return re.compile("".join(parts), re.DOTALL)


def like(pattern: str, text: str) -> bool:
    """Matches as StringLike does, with regard to case."""
    return _text(pattern, False).fullmatch(text) is not None


def action_matches(pattern: str, action: str) -> bool:
    """Matches the name of an action, without regard to case."""
    return _text(pattern, True).fullmatch(action) is not None


def resource_matches(pattern: str, resource: str) -> bool:
    """Matches an ARN. A pattern of fewer than six segments is completed with wildcards, as AWS does."""
    if pattern == "*":
        return True
    missing = 5 - pattern.count(":")
    return _arn(pattern + ":*" * missing).fullmatch(resource) is not None


def arn_like(pattern: str, arn: str) -> bool:
    """Matches as ArnLike does, each of the six segments by itself."""
    wanted, given = pattern.split(":", 5), arn.split(":", 5)
    return len(wanted) == len(given) == 6 and all(map(like, wanted, given))
