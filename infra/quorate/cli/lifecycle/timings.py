"""The time that each step of `quorate up` has taken."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from quorate.cli.output import table
from quorate.durations import format_duration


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

    def lines(self) -> list[str]:
        rows = [
            (format_duration(entry["seconds"]), entry["step"], entry["status"].removeprefix("ok"))
            for entry in self
        ]
        rows.append((format_duration(sum(entry["seconds"] for entry in self)), "total", ""))
        return ["Time taken:", *(f"  {line}" for line in table(rows, right=[0]))]
