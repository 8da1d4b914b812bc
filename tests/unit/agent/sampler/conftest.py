"""Provides a fake node that runs the real sampler."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from quorate.agent.sampler import take_samples
from quorate.agent.steward.autoscale import collect_samples

from .played_node import PlayedNode


@pytest.fixture(autouse=True)
def _long_timeouts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Raise the timeouts, so that a busy test machine does not look like a slow engine, task or node."""
    monkeypatch.setattr(take_samples, "POLL_SECONDS", 60.0)
    monkeypatch.setattr(take_samples, "METRIC_SECONDS", 60.0)
    monkeypatch.setattr(collect_samples, "RESPONSE_SECONDS", 60.0)


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as opened:
        yield opened


@pytest.fixture
def node(stack: ExitStack) -> PlayedNode:
    # A socket's path must be short.
    return PlayedNode(Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="qs-"))), stack)
