"""Agent processes that run one at a time on a virtual clock, and can be paused at any external call.

Each is a greenlet, so only one runs at any moment. The real code runs unmodified, including its loops and
sleeps, and the world schedules the processes.
"""

from __future__ import annotations

from collections.abc import Callable

from greenlet import getcurrent, greenlet


class Killed(BaseException):
    """kill -9: raised at the call that the process would have made next."""


class Violation(AssertionError):
    """Raised when an invariant is violated. `Process.turn` raises it again if the agent has caught it."""

    def __init__(self, text: str) -> None:
        super().__init__(text)
        vars(getcurrent()).setdefault("violation", self)


class InjectedBug(Exception):
    """An unexpected exception that the agent has to contain."""


class Process:
    """One run of one process. `due`: when it next wants to run. `frozen`: unscheduled until thawed."""

    def __init__(self, name: str, clock: Clock, main: Callable[[], int]) -> None:
        self.name, self.clock = name, clock
        self.due = clock.now
        self.frozen = False
        self.code: int | None = None
        self.trouble: BaseException | None = None
        self.mid_step = False
        self._main = main
        self._in_thread = False
        self._killed = False
        self._calls: int | None = None
        self._life = greenlet(self._live)

    @property
    def ended(self) -> bool:
        return self.code is not None

    # Called by the world

    def turn(self, calls: int | None = None) -> None:
        """Run until the process sleeps, exits, or has made `calls` external calls."""
        if self.ended:
            return
        self._calls = calls
        former, self.clock.running = self.clock.running, self
        self._life.parent = getcurrent()
        self._life.switch()
        self.clock.running = former
        self.trouble = vars(self._life).pop("violation", self.trouble)
        if self.trouble is not None:
            trouble, self.trouble = self.trouble, None
            raise trouble

    def kill(self) -> None:
        """Kill the process where it is."""
        self._killed = True
        if not self._life:
            self.code = -9
        elif not self.ended:
            self.turn()

    def _live(self) -> None:
        try:
            self.code = self._main()
        except Killed:
            self.code = -9
        except BaseException as error:  # noqa: BLE001 - raised again in `turn`
            self.trouble, self.code = error, 70

    # Called by the process itself

    def run_thread(self, work: Callable[[], None]) -> None:
        """Run a background thread's work to its end. Its waits do not delay the process."""
        self._in_thread = True
        try:
            work()
        finally:
            self._in_thread = False

    def call(self) -> None:
        """Mark that the process is about to make an external call, where it may be paused or killed."""
        if self._killed:
            raise Killed
        if self._calls is not None and not self._in_thread:
            self._calls -= 1
            if self._calls < 0:
                self.mid_step = True
                self._yield()
                self.mid_step = False

    def sleep(self, seconds: float) -> None:
        if self._in_thread:
            return
        self.due = self.clock.now + max(seconds, 0.01)
        self._yield()

    def _yield(self) -> None:
        if not self._killed:
            assert self._life.parent is not None
            self._life.parent.switch()
        if self._killed:
            raise Killed


class Clock:
    """Virtual time, in seconds, the same for all; a host's wall clock may be skewed."""

    def __init__(self) -> None:
        self.now = 1_000.0
        self.running: Process | None = None

    def monotonic(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        assert self.running is not None
        self.running.sleep(seconds)
