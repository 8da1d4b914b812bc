"""Agent logging: one line per event on stderr, which systemd collects.

    2026-01-05T09:30:00.123Z WARNING join: heartbeat failed instance=i-0a1b

Records go to the standard logger `quorate.agent.<name>`. Never log a token or a credential.
"""

from __future__ import annotations

import io
import json
import logging
import os
import re
import select
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from quorate.contract.events import MAX_TEXT_LENGTH, Event, EventKind
from quorate.contract.hostnames import with_hostnames
from quorate.timestamps import format_timestamp

_PARENT = logging.getLogger("quorate.agent")
_SECRETS = re.compile(r"SWM(?:TKN|KEY)-[\w+/=-]+|\bA[KS]IA[A-Z0-9]{16}\b|(?<=://)[^/\s@]+(?=@)")


def redact(text: str) -> str:
    """Mask join tokens, unlock keys, access key IDs and URL credentials that an error may quote."""
    return _SECRETS.sub("[redacted]", text)


@dataclass
class Journal:
    """The logger of one agent process.

    Keyword arguments become `key=value` fields. With `once="topic"`, a message is dropped if it repeats the
    previous message on that topic, so that polling loops do not flood the log. `on_line` and `on_event`
    receive what is shipped off the node, and must not block or raise.
    """

    name: str
    quiet: bool = False
    _last: dict[str, str] = field(default_factory=dict)
    on_line: Callable[[tuple[float, str]], None] | None = None
    on_event: Callable[[Event], None] | None = None
    hostnames: dict[str, str] = field(default_factory=dict)
    """By instance ID and node ID, the names that events use for nodes."""

    def event(
        self, kind: EventKind, action: str, subject: str, reason: str, message: str, *, age: float = 0.0
    ) -> None:
        """Add an entry to the history that `quorate cluster events` shows, dated `age` seconds ago."""
        if self.on_event:
            texts = (subject, with_hostnames(message, self.hostnames), self.hostnames.get(subject, ""))
            subject, message, node = (redact(text)[:MAX_TEXT_LENGTH] for text in texts)
            event_id = os.urandom(6).hex()
            self.on_event(Event(event_id, time.time() - age, kind, action, subject, reason, message, node))

    def info(self, text: str, /, *, once: str | None = None, **fields: object) -> None:
        """Log normal progress."""
        self._log(logging.INFO, text, once, fields)

    def warning(self, text: str, /, *, once: str | None = None, **fields: object) -> None:
        """Log a problem that the agent retries or works around."""
        self._log(logging.WARNING, text, once, fields)

    def error(self, text: str, /, *, once: str | None = None, **fields: object) -> None:
        """Log a failure that is final or needs an operator."""
        self._log(logging.ERROR, text, once, fields)

    def forget(self, topic: str) -> None:
        """Log the next message on this topic even if it is a repeat."""
        self._last.pop(topic, None)

    def emit(self, text: str, level: int, fields: Mapping[str, object]) -> None:
        """Pass a message that is not a repeat to `logging`."""
        if not self.quiet:
            _PARENT.getChild(self.name).log(level, text, extra={"fields": fields})
        if self.on_line:
            self.on_line((time.time(), f"{logging.getLevelName(level)} {_format_message(text, fields)}"))

    def _log(self, level: int, text: str, topic: str | None, fields: Mapping[str, object]) -> None:
        if topic is not None:
            message = text + _format_fields(fields)
            if self._last.get(topic) == message:
                return
            self._last[topic] = message
        self.emit(text, level, fields)


def _format_message(text: str, fields: Mapping[str, object]) -> str:
    return redact(" ".join(text.split()) + _format_fields(fields))


def _format_fields(fields: Mapping[str, object]) -> str:
    values = ((key, str(value)) for key, value in fields.items() if value is not None)
    return "".join(
        f" {key}={value if re.fullmatch(r'[A-Za-z0-9_.:/@,+-]+', value) else json.dumps(value)}"
        for key, value in values
    )


class _LineFormatter(logging.Formatter):
    """Formats a record as a single line, even if it quotes a multi-line error from AWS or Docker."""

    def format(self, record: logging.LogRecord) -> str:
        stamp = format_timestamp(record.created, milliseconds=True)
        name = record.name.removeprefix(f"{_PARENT.name}.")
        message = _format_message(record.getMessage(), getattr(record, "fields", {}))
        return f"{stamp} {record.levelname} {name}: {message}"


class _NonBlockingHandler(logging.Handler):
    """Writes to stderr, and drops the line instead of waiting for a stalled reader.

    Bypasses Python's buffer, because a failed flush at exit would turn a successful run into a failure.
    """

    def emit(self, record: logging.LogRecord) -> None:
        line = self.format(record) + "\n"
        try:
            descriptor = sys.stderr.fileno()
            if select.select([], [descriptor], [], 0)[1]:
                os.write(descriptor, line.encode("utf-8", "backslashreplace"))
        except io.UnsupportedOperation:
            sys.stderr.write(line)  # an in-memory stream, as in tests
        except (AttributeError, OSError, ValueError):
            # The reader exited, the disk is full or stderr is closed, so there is nowhere to report this.
            return


_HANDLER = _NonBlockingHandler()
_HANDLER.setFormatter(_LineFormatter())
_PARENT.addHandler(_HANDLER)
_PARENT.setLevel(logging.INFO)
_PARENT.propagate = False  # a handler on the root logger could block
