"""A drill starts only once every client has received a response from every task."""

from __future__ import annotations

import time
from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any

import pytest

from quorate_lab.drill import service

CLIENTS: Any = [SimpleNamespace(name=name, docker_host=name) for name in ("first", "second")]


def lines(*ends: str) -> list[tuple[float, str]]:
    """Return requests with these outcomes, evenly spread over the last ten seconds."""
    now = time.time()
    return [(now - 10 + 10 * nth / len(ends), end) for nth, end in enumerate(ends)]


@pytest.mark.parametrize(
    ("second", "begins"),
    [
        (["ok a", "ok b", "ok c"] * 5, True),
        (["ok a", "ok b"] * 8, False),
        (["failed c", *["ok a", "ok b", "ok c"] * 5], True),
        ([*["ok a", "ok b", "ok c"] * 5, "failed c"], False),
        (["ok a", "ok b", "ok c"], False),
        ([], False),
    ],
    ids=[
        "all answer",
        "one was never asked",
        "one failed at first",
        "one fails now",
        "none ends now",
        "no request",
    ],
)
def test_a_lab_outage_drill_is_ready_once_each_client_has_reached_every_task(
    monkeypatch: pytest.MonkeyPatch, second: list[str], begins: bool
) -> None:
    printed = {"first": lines(*["ok a", "ok b", "ok c"] * 5), "second": lines(*second)}

    def engine(docker_host: str) -> Any:
        def logs(_: str, since: float, until: float, **_more: Any) -> bytes:
            within = [(at, end) for at, end in printed[docker_host] if since <= at <= until]
            return "".join(
                f"{datetime.fromtimestamp(at, UTC).isoformat()} {end}\n" for at, end in within
            ).encode()

        return SimpleNamespace(containers=lambda **_: [{"Id": "client"}], logs=logs)

    monkeypatch.setattr(service, "client", engine)

    assert service.answered(CLIENTS, time.time() - 60, 3) is begins
