"""The time that each step of `quorate up` has taken."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any


class Timings(list[dict[str, Any]]):
    """The steps that have ended, as JSON. The time at a question between steps belongs to none."""

    @contextmanager
    def step(self, name: str) -> Iterator[None]:
        began = time.monotonic()
        status = "failed"
        try:
            yield
            status = "ok"
        except KeyboardInterrupt:
            status = "interrupted"
            raise
        finally:
            self.append({"step": name, "status": status, "seconds": round(time.monotonic() - began)})
