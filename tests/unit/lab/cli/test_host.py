"""`quorate lab host` passes its options to the lab, or refuses them before any change."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from quorate.errors import UsageError
from quorate_lab.cli import host as command


def run(*arguments: str) -> tuple[str, dict[str, Any]]:
    """Return the host and the options that the command passes to the lab's Spot interruption."""
    calls: list[tuple[str, dict[str, Any]]] = []
    switches = SimpleNamespace(host_interrupt=lambda host, **options: calls.append((host, options)) or "said")
    lab: Any = SimpleNamespace(switches=switches)
    assert command.host(lab, command.parser().parse_args(arguments)) == 0
    (only,) = calls
    return only


def test_lab_host_interrupt_passes_its_options_to_the_simulated_spot_interruption() -> None:
    assert run("interrupt", "w1") == ("w1", {"marked": False, "seconds": None})
    assert run("interrupt", "w1", "--marked", "--seconds", "0") == ("w1", {"marked": True, "seconds": 0.0})


def test_a_lab_hosts_clock_offset_is_a_signed_duration() -> None:
    for text, seconds in {"-3600": -3600, "-1h30m": -5400, "10m": 600, "0": 0}.items():
        assert command.parser().parse_args(["clock", "w1", f"--seconds={text}"]).seconds == seconds


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        (("interrupt", "w1", "--seconds", "-1"), "cannot be negative"),
        (("kill", "w1", "--marked"), "--marked applies only to"),
        (("stop", "w1", "--seconds", "5"), "--seconds applies only to"),
        (("clock", "w1"), "needs --seconds"),
    ],
)
def test_an_invalid_or_inapplicable_lab_host_option_is_refused(
    arguments: tuple[str, ...], reason: str
) -> None:
    with pytest.raises(UsageError, match=reason):
        run(*arguments)
