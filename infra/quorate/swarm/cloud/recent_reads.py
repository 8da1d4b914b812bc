"""Reuse recent responses, so that frequent polls do not exhaust the account's API rate limits."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

_SERVICES = frozenset({"autoscaling", "ec2", "elbv2"})


class RecentReads:
    """Caches the Describe calls of EC2, Auto Scaling and ELB until the next write to any of them."""

    def __init__(self) -> None:
        self._responses: dict[str, Any] = {}
        self._since = 0.0

    def call(
        self,
        service: str,
        operation: str,
        arguments: Mapping[str, Any],
        send: Callable[..., Any],
        seconds: float,
    ) -> Any:
        """Return a response that is less than `seconds` old. All responses expire together."""
        if service not in _SERVICES:
            return send(**arguments)
        now = time.monotonic()
        reusable = seconds > 0 and operation.startswith("describe_")
        if not reusable or now - self._since >= seconds:
            self._responses = {}
            self._since = now
        if not reusable:
            return send(**arguments)
        key = f"{operation} {arguments!r}"
        if key not in self._responses:
            self._responses[key] = send(**arguments)
        return self._responses[key]
