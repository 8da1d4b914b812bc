"""Recognize the ways in which other schedulers write times, and translate them to five cron fields."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import NamedTuple

_MACROS = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
}
_WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
_CRON_FIELD = re.compile(r"[*?0-9].*|(sun|mon|tue|wed|thu|fri|sat)([-,/#].*)?", re.IGNORECASE)
_INTERVAL = re.compile(r"(?:@every |rate\()([0-9]{1,4}) ?(m|h|d|minutes?|hours?|days?)\)?", re.IGNORECASE)


class Dialect(NamedTuple):
    """Why a spelling is not accepted. `fields` has the same times as five fields and any zone, if known."""

    reason: str
    fields: Sequence[str] = ()


def expand_macro(words: Sequence[str]) -> list[str]:
    """Replace a leading macro such as `@daily` with its five fields."""
    macro = _MACROS.get(words[0].lower()) if words else None
    return [*macro.split(), *words[1:]] if macro else list(words)


def find_dialect(words: Sequence[str]) -> Dialect | None:
    """Return how these words differ from five fields and a zone, if another scheduler writes them so."""
    text = " ".join(words)
    if prefix := re.fullmatch(r"(CRON_TZ|TZ)=(\S+) (.+)", text):
        reason = f"the time zone goes after the cron fields, without {prefix[1]}="
        return Dialect(reason, [*expand_macro(prefix[3].split()), prefix[2]])
    if text.lower().startswith(("@every", "rate(")):
        return Dialect("an interval is not supported", _from_interval(text))
    if text.startswith("@"):
        return Dialect(f"{words[0]!r:.40} is not one of {', '.join(_MACROS)}")
    if wrapped := re.fullmatch(r"cron\((.*)\)( \S+)?", text):
        inner = [*wrapped[1].split(), *(wrapped[2] or "").split()]
        return Dialect("EventBridge's cron(...) is not supported", _from_eventbridge(inner))
    return _find_field_dialect(words)


def _find_field_dialect(words: Sequence[str]) -> Dialect | None:
    if len(words) < 6 or not _CRON_FIELD.fullmatch(words[5]):
        plain = ["*" if word == "?" else word for word in words]
        return Dialect("'?' is not supported", plain) if "?" in words else None
    if "?" in {words[2], words[4]}:
        return Dialect("EventBridge's year field and '?' are not supported", _from_eventbridge(words))
    # The sixth field may also be a year, so the reason says which field the advice omits.
    if fields := _without_seconds(words):
        return Dialect("a leading field for seconds is not supported", fields)
    return Dialect("a sixth field for seconds or years is not supported")


def _from_interval(text: str) -> list[str]:
    if not (found := _INTERVAL.fullmatch(text)):
        return []
    minutes = int(found[1]) * {"m": 1, "h": 60, "d": 1440}[found[2][0].lower()]
    if 0 < minutes < 60 and 60 % minutes == 0:
        return f"*/{minutes} * * * *".split()
    if minutes and minutes % 60 == 0 and 1440 % minutes == 0:
        return f"0 {'0' if minutes == 1440 else f'*/{minutes // 60}'} * * *".split()
    return []


def _from_eventbridge(words: Sequence[str]) -> list[str]:
    if len(words) < 6 or words[5] != "*":
        return []
    # EventBridge counts weekdays from Sunday as 1.
    weekday = re.sub(r"(?<![/0-9])[1-7](?![0-9])", lambda day: _WEEKDAYS[int(day[0]) - 1], words[4])
    return ["*" if word == "?" else word for word in (*words[:4], weekday, *words[6:])]


def _without_seconds(words: Sequence[str]) -> list[str]:
    # Quartz and Spring both have '?', and number the weekdays differently.
    if words[0] != "0" or re.search("[0-9]" if "?" in words else "[0-9]{4}", words[5]):
        return []
    zone = [word for word in words[6:] if word != "*"]
    return ["*" if word == "?" else word for word in (*words[1:6], *zone)]
