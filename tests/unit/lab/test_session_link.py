import io
from types import SimpleNamespace

import pytest

from quorate_lab import session_plugin
from quorate_lab.session_plugin import DELAY_VARIABLE, RATE_VARIABLE


def test_data_arrives_after_its_transmission_and_half_a_round_trip(monkeypatch):
    arrivals, data = [], bytes(range(250)) * 280
    monkeypatch.setenv(DELAY_VARIABLE, "80")
    monkeypatch.setenv(RATE_VARIABLE, "700000")
    monkeypatch.setattr(session_plugin, "time", SimpleNamespace(monotonic=lambda: 1.0, sleep=arrivals.append))
    assert b"".join(session_plugin._over_link(io.BytesIO(data).read)) == data
    assert arrivals[-1] == pytest.approx(0.1 + 0.04)


@pytest.mark.parametrize("value", ["80ms", "-1", "9" * 5000])
def test_an_invalid_link_setting_is_reported(monkeypatch, value):
    monkeypatch.setenv(DELAY_VARIABLE, value)
    error = session_plugin.main(['{"StreamUrl": "tcp://127.0.0.1:1"}', "", "StartSession", "", "", ""])
    assert error.startswith(f"invalid {DELAY_VARIABLE}")
