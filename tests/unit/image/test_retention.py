from __future__ import annotations

from datetime import UTC, datetime, timedelta

from hypothesis import given
from hypothesis import strategies as st

from quorate.image.amis import Image
from quorate.image.retention import RetentionRule, judge

NOW = datetime(2026, 3, 1, tzinfo=UTC)


def image(number: int, *, role: str = "manager", days: float = 100, shared: tuple[str, ...] = ()) -> Image:
    created = NOW - timedelta(days=days)
    return Image(f"ami-{number:08x}", f"n{number}", role, created, "available", (f"snap-{number}",), shared)


def deleted_ids(
    images: list[Image],
    rule: RetentionRule,
    in_use: dict[str, str] | None = None,
    published: set[str] | None = None,
):
    verdicts = judge(images, rule, in_use=in_use or {}, published=published or set(), now=NOW)
    return {verdict.image.id for verdict in verdicts if verdict.stays is None}


def test_pruning_keeps_the_newest_images_of_each_role_and_deletes_older_ones() -> None:
    managers = [image(n, days=100 + n) for n in range(4)]
    workers = [image(10 + n, role="worker", days=100 + n) for n in range(4)]
    assert deleted_ids(managers + workers, RetentionRule(newest=2)) == {image(n).id for n in (2, 3, 12, 13)}


def test_pruning_keeps_a_recent_image_however_many_newer_ones_exist() -> None:
    assert deleted_ids([image(n, days=13) for n in range(6)], RetentionRule(newest=0, days=14)) == set()


def test_pruning_keeps_an_image_that_is_shared_with_other_accounts() -> None:
    assert deleted_ids([image(1, shared=("123456789012",))], RetentionRule(newest=0)) == set()


@given(
    ages=st.lists(st.integers(0, 400), min_size=1, max_size=12, unique=True),
    used=st.sets(st.integers(0, 11)),
    published=st.sets(st.integers(0, 11)),
    newest=st.integers(0, 5),
    days=st.integers(0, 100),
)
def test_an_image_that_is_in_use_or_published_is_never_deleted(
    ages: list[int], used: set[int], published: set[int], newest: int, days: int
) -> None:
    images = [image(n, days=age) for n, age in enumerate(ages)]
    in_use = {image(n).id: "instance i-1" for n in used}
    published_ids = {image(n).id for n in published}
    deleted = deleted_ids(images, RetentionRule(newest, days), in_use, published_ids)
    assert not deleted & (set(in_use) | published_ids)
    # Independent check: an image is deleted only if at least `newest` are younger and it is `days` old.
    for n, age in enumerate(ages):
        free = image(n).id not in in_use and image(n).id not in published_ids
        assert (image(n).id in deleted) == (free and sum(a < age for a in ages) >= newest and age >= days)
