"""State a cluster's estimated monthly cost in each preview, and record it for the next one."""

from __future__ import annotations

from typing import Any

from quorate.components.lookup.cost_notice import estimating, log_cost
from quorate.components.lookup.records import MONTHLY_COST
from quorate.components.lookup.stack_settings import CheckedSettings
from quorate.settings.changes.database_inheritance import with_inherited
from quorate.settings.cost.estimate import estimate, worker_cost


def state_cost(name: str, checked: CheckedSettings) -> dict[str, Any]:
    """Log the estimate during a preview, and return its part of the cluster's record. This never raises."""
    with estimating(name):
        return {MONTHLY_COST: _state_cost(name, checked)}
    return {}


def _state_cost(name: str, checked: CheckedSettings) -> dict[str, Any]:
    settings = with_inherited(checked.settings, checked.deployed.databases.inherited)
    log_cost(name, settings, checked.region.name, checked.pool_sizes)
    # The record depends only on the settings, so that scaling a pool does not change the stack's outputs.
    return {
        "initial": estimate(settings).monthly,
        "pools": {
            pool.name: {"initialSize": pool.first_desired, "perWorker": round(worker_cost(settings, pool), 4)}
            for pool in settings.workers
        },
    }
