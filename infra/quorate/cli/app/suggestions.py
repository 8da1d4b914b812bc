"""Make the messages of shared code suggest the commands, names and environment of an application."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from quorate.errors import QuorateError

if TYPE_CHECKING:
    from quorate.operations.app.application import Application

_COMMAND = re.compile(
    r"`quorate (?:cluster (?=services|logs|exec|run))?"
    r"(services|ps|logs|exec|run|scale|restart|stop|start|deploy|rollback|history|variables \w+)\b"
    r"(?![^`]*--(?:env|help))([^`]*)`"
)
_SELECTION = re.compile(r" --(?:cluster|region) \S+")


def for_application(application: Application, message: str) -> str:
    def rewrite(match: re.Match[str]) -> str:
        words = [application.short_name(word) for word in _SELECTION.sub("", match[2]).split()]
        env = ["--env", application.env] if application.env else []
        return f"`{' '.join(['quorate', match[1].replace('services', 'ps'), *env, *words])}`"

    return _COMMAND.sub(rewrite, message)


@contextmanager
def application_errors(application: Application) -> Iterator[None]:
    try:
        yield
    except (QuorateError, KeyboardInterrupt) as error:
        error.args = (for_application(application, str(error)),)
        raise
