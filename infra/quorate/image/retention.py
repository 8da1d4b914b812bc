"""Decide which old images to delete, without I/O."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta

from quorate.image.amis import Image
from quorate.plurals import counted


@dataclass(frozen=True)
class RetentionRule:
    """Keeps the `newest` images of each role, and all images younger than `days`."""

    newest: int = 3
    days: int = 14


@dataclass(frozen=True)
class Judged:
    """An image and the reason to keep it. Without a reason, it can be deleted."""

    image: Image
    stays: str | None


def judge(
    images: Iterable[Image],
    rule: RetentionRule,
    *,
    in_use: Mapping[str, str],
    published: Collection[str],
    now: datetime,
) -> tuple[Judged, ...]:
    """Apply the rule, newest first.

    Images that are in use, published, needed for rollback or shared are always kept.
    """
    ordered = sorted(images, key=lambda image: image.created, reverse=True)
    ranks: dict[str, int] = {}
    decisions = []
    for image in ordered:
        ranks[image.role] = ranks.get(image.role, 0) + 1
        reason = _tied(image, in_use, published) or _recent(image, ranks[image.role], rule, now)
        decisions.append(Judged(image, reason))
    return tuple(decisions)


def _tied(image: Image, in_use: Mapping[str, str], published: Collection[str]) -> str | None:
    if image.id in in_use:
        return f"in use: {in_use[image.id]}"
    if image.id in published:
        return "published, or kept for rollback"
    if image.shared_with:
        return f"shared with {', '.join(image.shared_with)}, whose usage cannot be checked"
    return None


def _recent(image: Image, rank: int, rule: RetentionRule, now: datetime) -> str | None:
    if rank <= rule.newest:
        return f"one of the {rule.newest} newest of its role"
    age = now - image.created
    if age < timedelta(days=rule.days):
        return f"{counted(age.days, 'day')} old, younger than {rule.days}"
    return None
