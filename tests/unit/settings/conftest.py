"""A valid configuration, and fixtures that vary it."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest

from quorate.settings import Settings
from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused

ACCEPTED: dict[str, Any] = {
    "managers": "5",
    "zones": ["use1-az1", "use1-az2", "use1-az4"],
    "image": "ami-0123456789abcdef0",
    "workers": [{"name": "general", "min": 1, "max": 6, "desired": 3, "instanceTypes": ["t3.small"]}],
}


def as_pulumi_config(keys: dict[str, Any]) -> dict[str, str]:
    """Return the map that Pulumi passes to a program: strings, JSON for structures, and no None values."""
    given = {key: value for key, value in keys.items() if value is not None}
    texts = {key: value if isinstance(value, str) else json.dumps(value) for key, value in given.items()}
    return {"aws:region": "us-east-1", **{f"quorate:{key}": value for key, value in texts.items()}}


@pytest.fixture
def settings() -> Callable[..., Settings]:
    """Parse the valid configuration with these keys changed."""
    return lambda **keys: parse(as_pulumi_config({**ACCEPTED, **keys}), project="quorate", stack="lab")


@pytest.fixture
def lines() -> Callable[..., list[str]]:
    """Return the error lines for the valid configuration with these keys changed."""

    def refused(stack: str = "lab", **keys: Any) -> list[str]:
        with pytest.raises(SettingsRefused) as caught:
            parse(as_pulumi_config({**ACCEPTED, **keys}), project="quorate", stack=stack)
        assert caught.value.exit_code == 2
        return str(caught.value).splitlines()

    return refused
