"""Fixtures for every unit test."""

from unittest import mock

import pytest

from quorate.project.github import vendoring


@pytest.fixture(autouse=True)
def placeholder_wheel():
    """Keep each `quorate init` from writing megabytes. Tests of the copy restore `build_wheel`."""
    with mock.patch.object(vendoring, "build_wheel", lambda: b"wheel"):
        yield
