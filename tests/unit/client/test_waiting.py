from types import SimpleNamespace

import pytest

from quorate.client import waiting


@pytest.mark.parametrize(("timeout", "expected"), [(5, [0, 2, 4, 5]), (4, [0, 2, 4]), (0, [0])])
def test_a_polling_loop_starts_at_once_and_ends_at_its_timeout(timeout, expected, monkeypatch):
    sleeps = []
    monkeypatch.setattr(
        waiting, "time", SimpleNamespace(monotonic=lambda: 100 + sum(sleeps), sleep=sleeps.append)
    )
    assert list(waiting.polls(2, timeout)) == expected
