"""Tell the user in which state a failed or interrupted step has left the data."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from quorate.errors import QuorateError


@contextmanager
def advising(advice: str) -> Iterator[None]:
    """Append `advice` to the message of an error or an interrupt."""
    try:
        yield
    except (QuorateError, KeyboardInterrupt) as error:
        message = str(error).rstrip(".")
        error.args = (f"{message}. {advice}" if message else advice,)
        raise
