"""`quorate lab host` hands its options to the lab, or refuses them before anything happens."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from quorate.errors import UsageError
from quorate_lab.cli import host as command


def run(*words: str) -> tuple[str, dict[str, Any]]:
    """Returns the host and the options with which the lab is asked for an interruption."""
    asked: list[tuple[str, dict[str, Any]]] = []
    switches = SimpleNamespace(host_interrupt=lambda host, **options: asked.append((host, options)) or "said")
    lab: Any = SimpleNamespace(switches=switches)
    assert command.host(lab, command.parser().parse_args(words)) == 0
    (only,) = asked
    return only


def test_an_interruption_has_two_forms_and_a_time_of_its_own() -> None:
    assert run("interrupt", "w1") == ("w1", {"marked": False, "seconds": None})
    assert run("interrupt", "w1", "--marked", "--seconds", "0") == ("w1", {"marked": True, "seconds": 0.0})


def test_a_clock_offset_is_a_duration_with_a_sign() -> None:
    for text, seconds in {"-3600": -3600, "-1h30m": -5400, "10m": 600, "0": 0}.items():
        assert command.parser().parse_args(["clock", "w1", f"--seconds={text}"]).seconds == seconds


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        (("interrupt", "w1", "--seconds", "-1"), "cannot be negative"),
        (("kill", "w1", "--marked"), "--marked applies only to"),
        (("stop", "w1", "--seconds", "5"), "--seconds applies only to"),
        (("clock", "w1"), "needs --seconds"),
    ],
)
def test_an_option_that_would_change_nothing_is_refused(words: tuple[str, ...], reason: str) -> None:
    with pytest.raises(UsageError, match=reason):
        run(*words)
