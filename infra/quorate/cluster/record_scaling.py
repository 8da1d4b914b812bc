"""Record the leader's autoscaling reports as JSON Lines, for replay."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from quorate.contract.scaling_reports import MAX_BYTES, ScalingReport
from quorate.errors import Unknown, UsageError
from quorate.swarm.retry import Backoff, Deadline

POLL_SECONDS = 5.0  # a third of the time between two reports, so that none is missed
_STALE_POLLS = 4


@dataclass
class ScalingRecorder:
    """Appends each new report to the file at `path`. `count` is the number appended so far."""

    read: Callable[[], ScalingReport | None]
    path: Path
    say: Callable[[str], None]
    clock: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep
    count: int = 0

    def record(self, seconds: float) -> None:
        """Record reports. Raises Unknown if the first poll fails; later failures leave a gap."""
        deadline = Deadline(seconds, self.clock)
        problem = ""
        last = self.read()
        self._begin()
        # The existing report may be stale.
        if last is None or time.time() - last.at > _STALE_POLLS * POLL_SECONDS:
            self.say("waiting for a report: the leader writes one only while autoscaling is in use")
        else:
            self._add(last)
        # Equal limits and `draw=max` give a fixed interval without jitter.
        rounds = Backoff(POLL_SECONDS, POLL_SECONDS, sleep=self.sleep, draw=max).rounds(deadline)
        for number in rounds:
            if number == 0:
                continue  # Round 0 was the read above.
            try:
                report = self.read()
                problem = ""
            except Unknown as error:
                if problem != str(error):
                    self.say(f"the recording will have a gap until this error is resolved: {error}")
                problem = str(error)
                continue
            if report is not None and report != last:
                self._add(report, since=last)
                last = report

    def _begin(self) -> None:
        """Reject a file that is not a recording, and terminate a partial line from a killed recorder."""
        try:
            with self.path.open("a+b") as file:
                if file.tell() == 0:
                    return
                file.seek(0)
                # Raises Unknown unless the first line is a report.
                ScalingReport.from_json(file.readline(2 * MAX_BYTES).decode(errors="replace"))
                file.seek(-1, os.SEEK_END)
                if file.read(1) != b"\n":
                    file.write(b"\n")
        except Unknown:
            raise UsageError(
                f"{str(self.path)!r:.80} exists and is not a recording. Choose another file"
            ) from None
        except OSError as error:
            raise UsageError(f"{str(self.path)!r:.80} cannot be written: {error.strerror or error}") from None

    def _add(self, report: ScalingReport, since: ScalingReport | None = None) -> None:
        try:
            with self.path.open("a") as file:
                file.write(f"{report.to_json()}\n")
        except OSError as error:
            raise Unknown(f"{str(self.path)!r:.80} cannot be written: {error.strerror}") from None
        self.count += 1
        if since is None:
            return
        for decision in report.decisions:
            if decision not in since.decisions:
                self.say(f"{decision.about}: {decision.text}")
