"""Follow the output of several services at once."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from queue import Queue
from threading import Thread

from quorate.client.logs.lines import LogLine
from quorate.client.logs.service_logs import LineSource, ServiceLogs

ServiceLine = tuple[str, LogLine, LineSource]
_BUFFERED_LINES = 1000


def with_sources(reader: ServiceLogs, lines: Iterator[LogLine]) -> Iterator[ServiceLine]:
    return ((reader.service, line, reader.source(line.task)) for line in lines)


def follow_all(readers: Sequence[ServiceLogs]) -> Iterator[ServiceLine]:
    """Yield new lines as they arrive. Raises the first error of any reader."""
    if len(readers) == 1:
        yield from with_sources(readers[0], readers[0].follow())
        return
    arrived: Queue[ServiceLine | Exception | None] = Queue(_BUFFERED_LINES)

    def forward(reader: ServiceLogs) -> None:
        try:
            for line in with_sources(reader, reader.follow()):
                arrived.put(line)
        except Exception as error:  # noqa: BLE001 - raised in the caller's thread
            arrived.put(error)
        arrived.put(None)

    for reader in readers:
        Thread(target=forward, args=(reader,), daemon=True).start()
    # Each reader puts None on the queue when it ends.
    for _ in readers:
        while (item := arrived.get()) is not None:
            if isinstance(item, Exception):
                raise item
            yield item
