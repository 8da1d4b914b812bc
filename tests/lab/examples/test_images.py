"""The images of the examples stay small enough for every node to pull."""

from __future__ import annotations

import pytest

from quorate_lab.hosts.example_images import example_rootfs


@pytest.mark.parametrize(
    ("name", "megabytes"), [("web", 100), pytest.param("all", 500, marks=pytest.mark.part("stacks"))]
)
def test_an_example_image_stays_below_its_size_limit_and_is_built_only_once(name: str, megabytes: int):
    built = example_rootfs(name).stat()

    assert built.st_size <= megabytes * 10**6
    assert example_rootfs(name).stat().st_mtime_ns == built.st_mtime_ns
