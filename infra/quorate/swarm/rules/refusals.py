"""Turn a forecast into the refusals of a request."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial

from quorate.contract.forecasts import ServiceForecast
from quorate.contract.requests import ReasonCode, Request, RequestRefused
from quorate.errors import Refused
from quorate.swarm.state.services import Leaving


def named(forecasts: Iterable[ServiceForecast], fate: Leaving) -> str:
    """List the services with the given outcome and their reasons, or return an empty string."""
    describe = partial("{0.service}, because {0.reason}".format)
    return "; ".join(describe(entry) for entry in forecasts if entry.fate == fate)


def service_refusals(request: Request, services: Sequence[ServiceForecast]) -> Iterator[Refused]:
    """Yield a refusal for services that would stop without the operator's consent."""
    if not request.force and (nowhere := named(services, Leaving.NOWHERE)):
        next_step = "Add capacity, or use --force to stop them"
        yield RequestRefused(
            ReasonCode.NO_CAPACITY, "services", "they cannot be rescheduled", nowhere, next_step
        )
    if not request.interrupt and (interrupted := named(services, Leaving.INTERRUPTED)):
        effect, next_step = "they would be interrupted", "Retry with --interrupt"
        yield RequestRefused(ReasonCode.NEEDS_INTERRUPT, "services", effect, interrupted, next_step)
    if not request.interrupt and (pinned := named(services, Leaving.PINNED)):
        effect, next_step = "they would stop while their node is drained", "Retry with --interrupt"
        yield RequestRefused(ReasonCode.NEEDS_INTERRUPT, "services", effect, pinned, next_step)


def summarize(refusals: Iterable[Refused]) -> tuple[str, str]:
    """Return the first reason code and all messages, so that one retry can address every refusal."""
    # A client retries while replicas are unhealthy, so any other code takes precedence.
    ordered = sorted(refusals, key=lambda refusal: _code(refusal) is ReasonCode.REPLICAS_UNHEALTHY)
    return _code(ordered[0]) if ordered else "", ". Also ".join(dict.fromkeys(map(str, ordered)))


def _code(refusal: Refused) -> ReasonCode:
    return refusal.code if isinstance(refusal, RequestRefused) else ReasonCode.INVALID
