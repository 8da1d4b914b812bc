"""Make the messages of shared code suggest the commands, names and environment of an application."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

from quorate.errors import QuorateError

if TYPE_CHECKING:
    from quorate.app.application import Application
    from quorate.deploy.findings import Finding

_COMMAND = re.compile(
    r"`quorate (?:cluster (?=services|logs|exec|run|restart|replicas))?"
    r"(services|ps|logs|exec|run|scale|replicas|restart|stop|start|deploy|rollback|history|status|remove"
    r"|variables \w+|data(?: [a-z]+)?)\b"
    r"(?![^`]*--(?:env|help))([^`]*)`"
)
_OWN_NAMES = {"services": "ps", "replicas": "scale"}
_SELECTION = re.compile(r" --(?:cluster|region) \S+")


def for_application(application: Application, message: str) -> str:
    def rewrite(match: re.Match[str]) -> str:
        words = [application.short_name(word) for word in _SELECTION.sub("", match[2]).split()]
        command = application.command(*_OWN_NAMES.get(match[1], match[1]).split())
        return f"`{' '.join([command, *words])}`"

    return _COMMAND.sub(rewrite, message)


def with_cluster(application: Application, message: str) -> str:
    """Select the application's cluster in each `quorate cluster` command, which reads no Compose file."""

    def rewrite(match: re.Match[str]) -> str:
        command, separator, passed_on = match[1].partition(" -- ")
        for option, value in (("--cluster", application.cluster), ("--region", application.region)):
            if value and option not in command.split():
                command += f" {option} {shlex.quote(value)}"
        return f"`{command}{separator}{passed_on}`"

    return re.sub(r"`(quorate cluster [^`\n]+)`", rewrite, message)


def finding_documents(application: Application, findings: Iterable[Finding]) -> list[dict[str, Any]]:
    rewrite = partial(for_application, application)
    return [
        replace(found, cause=rewrite(found.cause), remedy=rewrite(found.remedy)).to_json()
        for found in findings
    ]


@contextmanager
def application_errors(application: Application) -> Iterator[None]:
    try:
        yield
    except (QuorateError, KeyboardInterrupt) as error:
        error.args = (for_application(application, str(error)),)
        raise
