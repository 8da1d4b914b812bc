"""Call the leader's engine, and retry on the new leader after a failover."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import AbstractContextManager, ExitStack, contextmanager
from http import HTTPStatus
from typing import Protocol, TypeVar

from quorate.client.access.session_manager import LoginError
from quorate.client.background import in_background
from quorate.errors import Unknown
from quorate.suggestions import suggest
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.pipelining import Request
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
    """A client of the current leader. It reuses a connection until it fails, and then calls `connect`."""

    def __init__(
        self, connect: Callable[[], AbstractContextManager[_Connection]], say: Callable[[str], None]
    ) -> None:
        self._connect = connect
        self._report = say
        self._open = ExitStack()
        self._engine: StackEngine | None = None
        self.docker_host = ""
        self.renewals: list[Callable[[StackEngine], None]] = []
        """These run before each call, so that a lock stays held whichever step uses the connection."""
        self.connection: _Connection | None = None
        self._early: Future[tuple[_Connection, ExitStack]] | None = None

    @property
    def engine(self) -> StackEngine | None:
        """The open client, for reads that concern its own node and so must not follow a failover."""
        return self._engine

    def connect_early(self) -> None:
        """Run `connect` in another thread. The first call waits for it, and raises its error."""
        if self._engine is None and self._early is None:
            self._early = in_background(self._log_in)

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
                self._connected().renew_locks()
                return call(self._connected())
            except (Unknown, EngineRefused) as error:
                if isinstance(error, EngineRefused) and not _is_transient(error):
                    raise
                if deadline is None:
                    deadline = Deadline(SUCCESSOR_SECONDS)
                    self._report(f"{error}; trying again")
                if deadline.passed:
                    last_error = error
                    break
                if CONCURRENT_WRITE not in str(error):
                    self.close()
        if isinstance(last_error, LoginError):
            raise LoginError(f"{last_error}. Run the same command again to resume") from last_error
        raise Unknown(
            f"no leader has responded for {SUCCESSOR_SECONDS:g} s ({last_error}). Check the managers with "
            f"{suggest('cluster status')}, then run the same command again to resume"
        ) from last_error

    def keep_locks(self) -> None:
        """Renew the locks during other work. Raises Failed if one is lost."""
        self.ask(StackEngine.renew_locks)

    def ask_once(self, call: Callable[[StackEngine], None]) -> None:
        """Make a final call if a connection is open, without reconnecting."""
        if self._engine is not None:
            call(self._engine)

    @contextmanager
    def snapshot(self, *listings: Request) -> Iterator[None]:
        """Read these lists in one round trip. The block must not wait for them to change."""
        with ExitStack() as held:
            self.ask(lambda engine: held.enter_context(engine.snapshot(*listings)))
            yield

    def close(self) -> None:
        """A login that is still under way ends when it completes, or with this process."""
        early = self._early
        self._early = None
        self._engine = None
        if early:
            early.add_done_callback(_log_out)
        self._open.close()

    def _log_in(self) -> tuple[_Connection, ExitStack]:
        opened = ExitStack()
        return opened.enter_context(self._connect()), opened

    def _connected(self) -> StackEngine:
        if self._engine is None:
            try:
                login = self._early.result() if self._early else self._log_in()
                self.connection, self._open = login
            except BaseException:
                self.close()
                raise
            self._early = None
            self.docker_host = self.connection.docker_host
            self._engine = StackEngine(self.docker_host, CALL_SECONDS)
            self._engine.renewals = self.renewals
            self._open.callback(self._engine.close)
        return self._engine


def _log_out(login: Future[tuple[_Connection, ExitStack]]) -> None:
    if login.exception() is None:
        _, opened = login.result()
        opened.close()


def _is_transient(refusal: EngineRefused) -> bool:
    """Return whether the error may be transient: an election, a demotion or a concurrent write."""
    return refusal.status >= HTTPStatus.INTERNAL_SERVER_ERROR and refusal.status != HTTPStatus.NOT_IMPLEMENTED
