"""Optionally simulate eventual consistency: stale reads, unlisted instances, short pages and throttling."""

from __future__ import annotations

import random
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from quorate.errors import UsageError
from quorate_lab.cloud import calls
from quorate_lab.cloud.calls import Answer, Call

if TYPE_CHECKING:
    from quorate_lab.cloud.short_pages import ShortPages

MAX_AGE_SECONDS = 10.0
"""No stale response is older than this."""
_STALE_READS = (
    "autoscaling:Describe",
    "dynamodb:BatchGetItem",
    "dynamodb:GetItem",
    "ec2:DescribeInstances",
    "ec2:DescribeSnapshots",
    "ec2:DescribeVolumes",
    "elasticloadbalancing:DescribeTargetHealth",
    "ssm:GetParameter",
)


@dataclass(frozen=True)
class Mode:
    """The settings for simulated eventual consistency: stale reads, short pages and throttling."""

    seconds: float = 2.0
    """How long reads can be stale after a write, and how long EC2 does not list a new instance."""
    short_pages: bool = True
    throttle: float = 0.03
    """The probability that a call is throttled."""

    def __post_init__(self) -> None:
        if not 0 <= self.seconds <= MAX_AGE_SECONDS or not 0 <= self.throttle <= 1:
            raise UsageError(f"invalid {self}: expected seconds from 0 to 10 and throttle from 0 to 1")


@dataclass
class _Read:
    """A cached AWS response to serve as a stale read, and when a write may first have outdated it."""

    answer: Answer
    at: float
    outdated_at: float | None = None
    repeats: int = 0


class Consistency:
    """Makes AWS responses eventually consistent. `serve` must be called under the cloud's lock."""

    def __init__(self) -> None:
        self._mode: Mode | None = None
        self._pages: ShortPages | None = None
        self._reads: dict[tuple[str, str, str, bytes], _Read] = {}
        self._random = random.Random(0)  # noqa: S311

    def set(self, mode: Mode | None) -> None:
        """Set how eventually consistent the simulated AWS is. None makes it fully consistent again."""
        from quorate_lab.cloud.ec2 import ComputeBackend
        from quorate_lab.cloud.short_pages import ShortPages

        ComputeBackend.unlisted_seconds = mode.seconds if mode else 0.0
        self._pages = self._pages or ShortPages()
        self._mode = mode
        self._reads = {}

    def serve(self, call: Call, execute: Callable[[], Answer]) -> Answer:
        """Return a possibly stale or throttled response to an AWS call. `execute` gets the current one."""
        mode = self._mode
        pages = self._pages
        if mode and self._random.random() < mode.throttle:
            return calls.throttled(call)
        if pages and (page := pages.continuation(call)):
            return page
        if mode is None or pages is None:
            return execute()
        response = self._possibly_stale(call, execute, mode.seconds)
        return pages.split(call, response) if mode.short_pages else response

    def _possibly_stale(self, call: Call, execute: Callable[[], Answer], seconds: float) -> Answer:
        """After a write, alternate between an earlier response and the current one, like two replicas."""
        now = time.monotonic()
        self._reads = {key: read for key, read in self._reads.items() if now - read.at < MAX_AGE_SECONDS}
        if not call.reads:
            for (service, *_), read in self._reads.items():
                if service == call.service and read.outdated_at is None:
                    read.outdated_at = now
        if not call.name.startswith(_STALE_READS) or _is_consistent(call):
            return execute()
        key = (call.service, call.region, call.action, call.body)
        earlier = self._reads.get(key)
        if earlier and earlier.outdated_at is not None and now - earlier.outdated_at < seconds:
            earlier.repeats += 1
            return earlier.answer if earlier.repeats % 2 else execute()
        response = execute()
        self._reads[key] = _Read(response, now)
        return response


def _is_consistent(call: Call) -> bool:
    parts = [call.parameters, *call.parameters.get("RequestItems", {}).values()]
    return any(part.get("ConsistentRead") for part in parts)
