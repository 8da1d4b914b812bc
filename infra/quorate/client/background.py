"""Run steps concurrently. The threads are daemons, so that Ctrl-C never waits for a check to time out."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from concurrent.futures import Future, wait
from functools import partial
from threading import Lock, Thread
from typing import Any, TypeVar

from boto3 import Session

T = TypeVar("T")
Item = TypeVar("Item")


def in_background(step: Callable[[], T]) -> Future[T]:
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(step())
        except BaseException as error:  # noqa: BLE001 - `result` raises it
            future.set_exception(error)

    Thread(target=run, daemon=True).start()
    return future


def for_each(step: Callable[[Item], T], items: Iterable[Item]) -> list[T]:
    """Run a step for all items at once. Raises the first error after all have finished."""
    futures = [in_background(partial(step, item)) for item in items]
    wait(futures)
    return [future.result() for future in futures]


class SharedSession:
    """Lets threads share a session. boto3's clients are thread-safe, but creating them is not."""

    def __init__(self, session: Session) -> None:
        self._session: Any = session
        self._clients: dict[object, Any] = {}
        self._lock = Lock()

    def client(self, service: str, config: object = None, **options: str | None) -> Any:
        key = service, config, *options.items()
        with self._lock:
            if key not in self._clients:
                self._clients[key] = self._session.client(service, config=config, **options)
            return self._clients[key]

    def __getattr__(self, name: str) -> Any:
        return getattr(self._session, name)
