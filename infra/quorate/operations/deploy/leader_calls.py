"""Makes calls to the leader's engine, and makes them again at its successor when it is lost."""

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
"""For one answer. An engine without a leader says so after 20 seconds."""
SUCCESSOR_SECONDS = 180.0
"""In which a call is made again: a silent node is given up, its successor elected, and a session begun."""
PAUSES = Backoff(first=0.5, most=5.0)
OVERTAKEN = "update out of sequence"


class _Connection(Protocol):
    @property
    def docker_host(self) -> str: ...


class LeaderCalls:
    """Holds a connection for as long as it works. `connect` opens one to whoever leads at that moment."""

    def __init__(
        self, connect: Callable[[], AbstractContextManager[_Connection]], say: Callable[[str], None]
    ) -> None:
        self._connect = connect
        self._say = say
        self._open = ExitStack()
        self._engine: StackEngine | None = None
        self.docker_host = ""

    def ask(self, call: Callable[[StackEngine], T]) -> T:
        """Returns what `call` returns. It may be made several times, so it reads before it writes.

        Raises Unknown where no leader answers, at the first connection without a second try; and
        EngineRefused where the engine refuses for a reason that time does not take away.
        """
        if not self.docker_host:
            self._connected()
        deadline, pauses = None, PAUSES.pauses()
        while True:
            try:
                return call(self._connected())
            except (Unknown, EngineRefused) as error:
                if isinstance(error, EngineRefused) and not _passes(error):
                    raise
                if deadline is None:
                    deadline = Deadline(SUCCESSOR_SECONDS)
                    self._say(f"{error}; trying again")
                if deadline.passed:
                    raise Unknown(
                        f"no leader has responded for {SUCCESSOR_SECONDS:g} s ({error}). Check the managers "
                        "with `quorate cluster status`, then run the same command again to resume"
                    ) from error
                if OVERTAKEN not in str(error):
                    self.close()
            PAUSES.sleep(next(pauses))

    def ask_once(self, call: Callable[[StackEngine], None]) -> None:
        """Makes a last call if there is a connection, and waits for no other."""
        if self._engine is not None:
            call(self._engine)

    def close(self) -> None:
        self._engine = None
        self._open.close()

    def _connected(self) -> StackEngine:
        if self._engine is None:
            self.docker_host = self._open.enter_context(self._connect()).docker_host
            self._engine = StackEngine(self.docker_host, CALL_SECONDS)
            self._open.callback(self._engine.close)
        return self._engine


def _passes(refusal: EngineRefused) -> bool:
    """Says whether the refusal may come of an election, a demotion, or a race with another writer."""
    return refusal.status >= HTTPStatus.INTERNAL_SERVER_ERROR and refusal.status != HTTPStatus.NOT_IMPLEMENTED
