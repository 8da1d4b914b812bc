"""State a cluster's estimated monthly cost in each preview, and record it for the next one."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import pulumi

from quorate.components.lookup.records import MONTHLY_COST, stack_records
from quorate.components.lookup.stack_settings import CheckedSettings
from quorate.contract.cost_report import REPORT_PREFIX, REPORT_VARIABLE
from quorate.settings.changes.database_inheritance import with_inherited
from quorate.settings.cost.estimate import estimate, worker_cost
from quorate.settings.cost.summary import cost_summary

_ROUNDING_USD = 0.05
"""Less than the cheapest resource, which is an alarm."""


def state_cost(name: str, checked: CheckedSettings) -> dict[str, Any]:
    """Log the estimate during a preview, and return its part of the cluster's record. This never raises."""
    try:
        return {MONTHLY_COST: _state_cost(name, checked)}
    except Exception as error:  # noqa: BLE001 - an estimate must not stop an update
        pulumi.log.info(f"cannot estimate the monthly cost of cluster {name}: {error!r}")
        return {}


def _state_cost(name: str, checked: CheckedSettings) -> dict[str, Any]:
    settings = with_inherited(checked.settings, checked.deployed.databases.inherited)
    if pulumi.runtime.is_dry_run():
        current = estimate(settings, checked.pool_sizes)
        previous = _previous_cost(stack_records().previous.get(name, {}), checked.pool_sizes)
        is_changed = previous is not None and abs(previous - current.monthly) > _ROUNDING_USD
        cost = current.to_json(previous if is_changed else None) | {"region": checked.region.name}
        if os.environ.get(REPORT_VARIABLE):
            pulumi.log.info(REPORT_PREFIX + json.dumps({name: cost}))
        else:
            pulumi.log.info(_sentence(name, cost))
    # The record depends only on the settings, so that scaling a pool does not change the stack's outputs.
    return {
        "initial": estimate(settings).monthly,
        "pools": {
            pool.name: {"initialSize": pool.first_desired, "perWorker": round(worker_cost(settings, pool), 4)}
            for pool in settings.workers
        },
    }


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
