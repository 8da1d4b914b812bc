"""Turn a forecast into the refusals of a request."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from quorate.contract.forecasts import ServiceForecast
from quorate.contract.labels import LABEL_DRAIN_ORDER, LABEL_MAINTENANCE, MAINTENANCE_INTERRUPT
from quorate.contract.requests import ReasonCode, Request, RequestRefused
from quorate.errors import Refused
from quorate.swarm.state.services import ONE_REPLICA_REASON, START_FIRST, Leaving

_SEPARATOR = ". Also "
"""Joins obstacles in a response. Every release writes it, and commands show a line for each obstacle."""


class Obstacle(RequestRefused):
    """A refusal that reads as two sentences: the obstacle, and a remedy that removes it."""

    def __init__(self, code: ReasonCode, subject: str, reason: str, next_step: str) -> None:
        super().__init__(code, subject, "", reason, next_step)
        self.args = (f"{subject} {reason}. {next_step}",)


def service_refusals(request: Request, services: Sequence[ServiceForecast]) -> Iterator[Refused]:
    """Yield a refusal for each service that would stop without the operator's consent."""
    for entry in services:
        if entry.fate == Leaving.NOWHERE and not request.force:
            next_step = "Add a node that can run it, or pass --force to stop it"
            yield Obstacle(ReasonCode.NO_CAPACITY, entry.service, f"would stop: {entry.reason}", next_step)
    effects: dict[str, str] = {
        Leaving.INTERRUPTED: "would be interrupted",
        Leaving.PINNED: "would stop while its node is drained",
    }
    for entry in services:
        if request.unattended and entry.interruptible and entry.fate == Leaving.INTERRUPTED:
            continue
        if entry.fate in effects and not request.interrupt:
            next_step = "Pass --interrupt to allow that"
            if request.unattended and entry.fate == Leaving.INTERRUPTED:
                next_step = f"To allow that, give it the label {LABEL_MAINTENANCE}={MAINTENANCE_INTERRUPT}"
            if entry.reason == ONE_REPLICA_REASON:
                label = f"{LABEL_DRAIN_ORDER}={START_FIRST}"
                next_step += f". If two of its tasks may overlap, the label {label} avoids the interruption"
            reason = f"{effects[entry.fate]}, because {entry.reason}"
            yield Obstacle(ReasonCode.NEEDS_INTERRUPT, entry.service, reason, next_step)


def summarize(refusals: Iterable[Refused]) -> tuple[str, str]:
    """Return the first reason code and all messages, so that one retry can address every refusal."""
    # A client retries while replicas are unhealthy, so any other code takes precedence.
    ordered = sorted(refusals, key=lambda refusal: _code(refusal) is ReasonCode.REPLICAS_UNHEALTHY)
    return _code(ordered[0]) if ordered else "", join_obstacles(map(str, ordered))


def join_obstacles(texts: Iterable[str]) -> str:
    """Return one reason, which `list_obstacles` splits into its distinct obstacles."""
    return _SEPARATOR.join(dict.fromkeys(texts))


def list_obstacles(heading: str, *summaries: str) -> str:
    """Format results of `summarize` after a heading, with a line for each obstacle if there are several."""
    obstacles = list(dict.fromkeys(text for summary in summaries for text in summary.split(_SEPARATOR)))
    if len(obstacles) == 1:
        return f"{heading}: {obstacles[0]}"
    return "\n  - ".join([f"{heading}:", *obstacles])


def _code(refusal: Refused) -> ReasonCode:
    return refusal.code if isinstance(refusal, RequestRefused) else ReasonCode.INVALID
