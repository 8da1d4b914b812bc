"""A host follows the state of its instance."""

from __future__ import annotations

from typing import Any

import pytest

from quorate.errors import Failed
from quorate_lab.hosts import power
from quorate_lab.hosts.power import HostPower, PowerState, power_of


@pytest.mark.parametrize(
    ("state", "power"),
    [
        ("pending", PowerState.ON),
        ("running", PowerState.ON),
        ("stopping", PowerState.OFF),
        ("stopped", PowerState.OFF),
        ("shutting-down", PowerState.GONE),
        ("terminated", PowerState.GONE),
    ],
)
def test_a_lab_hosts_power_state_follows_its_instance_state(state, power):
    assert power_of(state) is power


class Boot:
    """A boot that fails once for each remaining reason."""

    def __init__(self, reasons: list[str]) -> None:
        self._reasons = reasons

    def start(self) -> None:
        if self._reasons:
            raise Failed(self._reasons.pop())


class SwitchedOff:
    """A host without power."""

    is_on = False


@pytest.mark.parametrize(("failures", "fault"), [(2, ""), (3, "3 of 3")])
def test_a_failed_lab_host_boot_is_retried_twice(monkeypatch, failures, fault):
    monkeypatch.setattr(power, "PAUSE_SECONDS", 0.0)
    reasons = [f"{number} of {failures}" for number in range(failures, 0, -1)]
    host: Any = SwitchedOff()
    switch: Any = HostPower(host, lambda: Boot(reasons))  # type: ignore[arg-type, return-value]
    if fault:
        with pytest.raises(Failed, match=fault):
            switch.apply()
    else:
        switch.apply()
    assert switch.fault == fault
