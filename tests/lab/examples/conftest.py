"""Gives each example test its own cluster."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from .three_hosts import ThreeHosts, three_hosts


@pytest.fixture
def hosts() -> Iterator[ThreeHosts]:
    with three_hosts() as started:
        yield started
