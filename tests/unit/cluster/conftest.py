"""Makes moto's DynamoDB table thread-safe, like the real one."""

from __future__ import annotations

from threading import Lock
from typing import Any

import pytest
from moto.dynamodb.responses import DynamoHandler


@pytest.fixture(autouse=True)
def _one_call_at_a_time(monkeypatch: pytest.MonkeyPatch) -> None:
    """Moto checks a write's condition and writes a moment later, so two threads could both succeed."""
    lock, call_action = Lock(), DynamoHandler.call_action

    def call_action_locked(handler: DynamoHandler) -> Any:
        with lock:
            return call_action(handler)

    monkeypatch.setattr(DynamoHandler, "call_action", call_action_locked)
