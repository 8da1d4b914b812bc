"""Validate the `quorate.drain*` labels that users set on services."""

from __future__ import annotations

import re
from collections.abc import Mapping

from quorate.contract.labels import LABEL_DRAIN_ORDER, LABEL_DRAIN_PARALLEL, LABEL_DRAIN_RULE

_VALUES = {
    LABEL_DRAIN_RULE: ("hold|ignore", "hold or ignore"),
    LABEL_DRAIN_ORDER: ("start-first|stop-first", "start-first or stop-first"),
    LABEL_DRAIN_PARALLEL: ("[0-9]{1,9}", "a number of tasks, or 0 for all"),
}


def label_error(labels: Mapping[str, str], key: str) -> str:
    """Return why one drain label is invalid, or an empty string if it is valid or not set."""
    if key not in labels:
        return ""
    if key not in _VALUES:
        return f"invalid label {key!r:.60}: expected one of {', '.join(_VALUES)}"
    pattern, expected = _VALUES[key]
    if re.fullmatch(pattern, labels[key]):
        return ""
    return f"invalid label {key}={labels[key]!r:.40}: expected {expected}"


def invalid_labels(labels: Mapping[str, str]) -> list[str]:
    """Return one message for each drain label with an unknown key or an invalid value."""
    keys = sorted(key for key in labels if key.startswith(LABEL_DRAIN_RULE))
    return [error for key in keys if (error := label_error(labels, key))]


def parallelism(labels: Mapping[str, str]) -> int | None:
    """Return how many tasks may move at a time, or None if the label is invalid or not set."""
    if LABEL_DRAIN_PARALLEL not in labels or label_error(labels, LABEL_DRAIN_PARALLEL):
        return None
    return int(labels[LABEL_DRAIN_PARALLEL])
