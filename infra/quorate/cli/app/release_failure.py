"""Lay out a failed release for a terminal: what is serving, the cause, what stays changed, and what to do."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from typing import Literal

from quorate.app.release.state import Ending, ReleaseState
from quorate.cli.command import printable
from quorate.deploy.follow.convergence import UPDATE_PAUSED, ServiceProgress, ready_text
from quorate.deploy.outcome import NotConverged
from quorate.errors import QuorateError, Unknown
from quorate.suggestions import suggest

Topic = Literal["State", "Cause", "Kept", "Next"]
Statement = tuple[Topic, str]
_DOCKER_EXIT = re.compile(r"task: non-zero exit \((\d+)\)(?:: (ran out of memory.*))?")


def failure_text(
    error: QuorateError, state: ReleaseState, aftermath: Iterable[Statement], short_name: Callable[[str], str]
) -> str:
    """Return the lines of the error. They are not wrapped, so that commands can be copied."""
    statements = [*_explain(error, state, short_name), *aftermath]
    ending = state.outcome.ending
    if ending is Ending.NOT_RESTORED:
        statements.insert(0, ("State", "The services may be down, or running the failed release"))
    elif ending in {Ending.UNFINISHED, Ending.RESTORING}:
        statements.insert(0, ("State", "The services may be down, or running either release"))

    serving, *others = (text for topic, text in statements if topic == "State")
    lines = [f"{_verdict(error, state)}. {serving}.", *(f"  {text}" for text in others)]
    for heading in ("Cause", "Kept", "Next"):
        texts = [text for topic, text in statements if topic == heading]
        lines += [f"  {'' if index else heading:<6} {text}" for index, text in enumerate(texts)]
    return "\n".join(map(printable, lines))


def _verdict(error: QuorateError, state: ReleaseState) -> str:
    subject = "rollback" if state.target else "release"
    if state.outcome.ending is Ending.RELEASED:
        return f"a step after the {subject} failed"
    if isinstance(error, Unknown):
        return f"the result of the {subject} is unknown"
    return f"the {subject} failed"


def _explain(
    error: QuorateError, state: ReleaseState, short_name: Callable[[str], str]
) -> Iterator[Statement]:
    if not isinstance(error, NotConverged):
        yield "Cause", str(error)
        yield "Next", f"See {suggest('ps')}"
        return
    for progress in error.services:
        for line in _causes(short_name(progress.service), progress, error.timeout):
            yield "Cause", line
    if waiting := state.deployment.not_updated:
        yield "Cause", f"Not updated: {', '.join(map(short_name, waiting))}"
    yield "Next", error.advice


def _causes(name: str, progress: ServiceProgress, timeout: float) -> Iterator[str]:
    task = progress.task
    place = f" on {task.node}" if task and task.node else ""
    exited = _DOCKER_EXIT.fullmatch(task.error) if task else None
    if exited and progress.state == "failed":
        end = exited[2] or f"exited with code {exited[1]}"
        yield f"{name} {end}{place} ({ready_text(progress)})"
    else:
        result = "has failed" if progress.state == "failed" else "is not ready"
        limit = f" after {timeout:g} s" if timeout else ""
        yield f"{name} {result}{limit} ({ready_text(progress)})"
        if task:
            yield f"{task.error}{f' (on {task.node})' if task.node else ''}"
    # A pause is only Swarm's reaction to the task's error, and a restore has ended it.
    if progress.reason and not (task and progress.reason == UPDATE_PAUSED):
        yield progress.reason
