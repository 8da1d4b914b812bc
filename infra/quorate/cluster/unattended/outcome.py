"""The result of an unattended upgrade."""

from __future__ import annotations

from dataclasses import dataclass, field

from quorate.client.follow_request import RequestFailed
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import ReasonCode
from quorate.swarm.state.services import Leaving

BUSY = "busy"


@dataclass(frozen=True)
class Skipped:
    """Why a node cannot be replaced. `reason` includes the remedy."""

    code: str
    reason: str

    @property
    def transient(self) -> bool:
        return self.code in {BUSY, ReasonCode.DEGRADED, ReasonCode.REBALANCING, ReasonCode.REPLICAS_UNHEALTHY}


@dataclass
class Outcome:
    """`code` is empty only on success. `rolled_back` maps each withdrawn image to the restored one."""

    code: str = ""
    reason: str = ""
    backup: str = ""
    replaced: list[str] = field(default_factory=list)
    skipped: dict[str, Skipped] = field(default_factory=dict)
    rolled_back: dict[str, str] = field(default_factory=dict)


class NewNodeFailed(RequestFailed):
    """A new node of `pool`, or a new manager if that is None, did not join or was unhealthy."""

    def __init__(self, message: str, pool: str | None = None) -> None:
        super().__init__(message, ReasonCode.NODE_UNHEALTHY)
        self.pool = pool


def find_obstacle(forecast: DrainForecast, *, drain_waits: bool) -> Skipped | None:
    """Return why the nodes of a forecast must stay. With `drain_waits`, running jobs are no obstacle."""
    if forecast.refused:
        return Skipped(forecast.code, forecast.refused)
    for entry in forecast.services:
        if entry.fate == Leaving.BLOCKED or (entry.fate == Leaving.WAITS and not drain_waits):
            return Skipped(
                BUSY, f"{entry.service} cannot move, because {entry.reason}. Wait until it finishes"
            )
    return None
