"""Call the leader's engine, and retry on the new leader after a failover."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack
from http import HTTPStatus
from typing import Protocol, TypeVar

from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Backoff, Deadline

T = TypeVar("T")

CALL_SECONDS = 30.0
"""The timeout per call. An engine without a leader returns an error after 20 seconds."""
SUCCESSOR_SECONDS = 180.0
"""The retry period. It covers detecting a dead node, an election, and starting a new session."""
PAUSES = Backoff(first=0.5, most=5.0)
CONCURRENT_WRITE = "update out of sequence"


class Ask(Protocol):
    """A function that behaves like `LeaderCalls.ask`."""

    def __call__(self, call: Callable[[StackEngine], T], /) -> T: ...


class _Connection(Protocol):
    @property
    def docker_host(self) -> str: ...


class LeaderCalls:
    """Reuses a connection until it fails. `connect` opens one to the current leader."""

    def __init__(
        self, connect: Callable[[], AbstractContextManager[_Connection]], say: Callable[[str], None]
    ) -> None:
        self._connect = connect
        self._say = say
        self._open = ExitStack()
        self._engine: StackEngine | None = None
        self.docker_host = ""
        self.renewals: list[Callable[[StackEngine], None]] = []
        """These run before each call, so that a lock stays held whichever step uses the connection."""
        self.connection: _Connection | None = None

    def ask(self, call: Callable[[StackEngine], T]) -> T:
        """Return the result of `call`. It may be retried, so it must read before it writes.

        Raises Unknown if no leader responds; the first connection is not retried. Raises EngineRefused for a
        permanent error.
        """
        if not self.docker_host:
            self._connected()
        deadline = None
        for _ in PAUSES.rounds():
            try:
                for renew in self.renewals:
                    renew(self._connected())
                return call(self._connected())
            except (Unknown, EngineRefused) as error:
                if isinstance(error, EngineRefused) and not _passes(error):
                    raise
                if deadline is None:
                    deadline = Deadline(SUCCESSOR_SECONDS)
                    self._say(f"{error}; trying again")
                if deadline.passed:
                    last_error = error
                    break
                if CONCURRENT_WRITE not in str(error):
                    self.close()
        raise Unknown(
            f"no leader has responded for {SUCCESSOR_SECONDS:g} s ({last_error}). Check the managers "
            "with `quorate cluster status`, then run the same command again to resume"
        ) from last_error

    def ask_once(self, call: Callable[[StackEngine], None]) -> None:
        """Make a final call if a connection is open, without reconnecting."""
        if self._engine is not None:
            call(self._engine)

    def close(self) -> None:
        self._engine = None
        self._open.close()

    def _connected(self) -> StackEngine:
        if self._engine is None:
            self.connection = self._open.enter_context(self._connect())
            self.docker_host = self.connection.docker_host
            self._engine = StackEngine(self.docker_host, CALL_SECONDS)
            self._open.callback(self._engine.close)
        return self._engine


def _passes(refusal: EngineRefused) -> bool:
    """Return whether the error may be transient: an election, a demotion or a concurrent write."""
    return refusal.status >= HTTPStatus.INTERNAL_SERVER_ERROR and refusal.status != HTTPStatus.NOT_IMPLEMENTED
