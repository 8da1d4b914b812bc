"""State a cluster's estimated monthly cost in a preview, also if the preview is refused."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from typing import Any

import pulumi

from quorate.components.lookup.records import MONTHLY_COST, stack_records
from quorate.contract.cost_report import REPORT_PREFIX, REPORT_VARIABLE
from quorate.errors import QuorateError
from quorate.settings import Settings
from quorate.settings.changes.database_inheritance import expected_settings
from quorate.settings.cost.estimate import estimate
from quorate.settings.cost.summary import cost_summary

_ROUNDING_USD = 0.05
"""Less than the cheapest resource, which is an alarm."""


@contextmanager
def estimating(name: str) -> Iterator[None]:
    """Log an error of the estimate instead of raising it."""
    try:
        yield
    except Exception as error:  # noqa: BLE001 - an estimate must not stop an update
        pulumi.log.info(f"cannot estimate the monthly cost of cluster {name}: {error!r}")


@contextmanager
def priced_if_refused(settings: Settings, region: str, pool_sizes: Mapping[str, int]) -> Iterator[None]:
    """Log the estimate before a refusal, so that users can price a change without accepting its risks."""
    try:
        yield
    except QuorateError:
        name = settings.cluster
        with estimating(name):
            databases = stack_records().previous.get(name, {}).get("databases", {})
            log_cost(name, expected_settings(settings, databases), region, pool_sizes)
        raise


def log_cost(name: str, settings: Settings, region: str, pool_sizes: Mapping[str, int]) -> None:
    """During a preview, log the estimate, and that of the last update if it differs."""
    if not pulumi.runtime.is_dry_run():
        return
    current = estimate(settings, pool_sizes)
    previous = _previous_cost(stack_records().previous.get(name, {}), pool_sizes)
    is_changed = previous is not None and abs(previous - current.monthly) > _ROUNDING_USD
    cost = current.to_json(previous if is_changed else None) | {"region": region}
    if os.environ.get(REPORT_VARIABLE):
        pulumi.log.info(REPORT_PREFIX + json.dumps({name: cost}))
    else:
        pulumi.log.info(_sentence(name, cost))


def _previous_cost(record: Mapping[str, Any], running: Mapping[str, int]) -> float | None:
    """Return the cost of the last update at the pools' present sizes, if that update has recorded it."""
    with suppress(KeyError, TypeError, AttributeError):
        cost = record[MONTHLY_COST]
        scaled = sum(
            (running.get(name, pool["initialSize"]) - pool["initialSize"]) * pool["perWorker"]
            for name, pool in cost["pools"].items()
        )
        return float(round(cost["initial"] + scaled, 2))
    return None


def _sentence(name: str, cost: Mapping[str, Any]) -> str:
    unpriced = f" No price is known for: {', '.join(cost['unpriced'])}." if cost["unpriced"] else ""
    return (
        f"Estimated monthly cost of cluster {name}: {cost_summary(cost)}, at on-demand list prices for "
        f"{cost['price_region']}, without traffic, stored data and tax.{unpriced} "
        "`quorate up --check` itemizes it."
    )
