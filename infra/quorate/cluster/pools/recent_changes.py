"""Recognize a stale description of an Auto Scaling group."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

PROPAGATION_SECONDS = 10.0
"""How long a change may be missing from responses. After that, the response is believed."""


class RecentChanges:
    """The changes to one group that this process has made or seen.

    Each is remembered for PROPAGATION_SECONDS, because a stale response can follow a current one.
    """

    def __init__(self) -> None:
        self._desired = 0
        self._resized_at = float("-inf")
        self._terminated_at: dict[str, float] = {}
        self._launched_at: dict[str, float] = {}
        self._listed: set[str] | None = None

    def resized(self, desired: int) -> None:
        self._desired = desired
        self._resized_at = time.monotonic()

    def terminated(self, instance: str) -> None:
        self._terminated_at[instance] = time.monotonic()
        self._launched_at.pop(instance, None)

    def accept(self, group: Mapping[str, Any]) -> bool:
        """Return whether a description shows all recent changes. If so, record its new instances."""
        now = time.monotonic()
        listed = {instance["InstanceId"] for instance in group["Instances"]}
        staying = {
            instance["InstanceId"]
            for instance in group["Instances"]
            if "Terminat" not in instance["LifecycleState"]
        }
        missed = [at for instance, at in self._terminated_at.items() if instance in staying]
        missed += [at for instance, at in self._launched_at.items() if instance not in listed]
        if group["DesiredCapacity"] != self._desired:
            missed.append(self._resized_at)
        if any(now - at < PROPAGATION_SECONDS for at in missed):
            return False
        new = set() if self._listed is None else staying - self._listed
        self._launched_at = {
            instance: at for instance, at in self._launched_at.items() if instance in staying
        }
        self._launched_at |= dict.fromkeys(new, now)
        self._listed = listed
        return True
