"""Tells join whether this node's disk may hold data, without asking the engine."""

from __future__ import annotations

from quorate.agent.environment import Environment
from quorate.contract.inventory import read_inventory


def may_hold_data(environment: Environment) -> bool:
    """Return whether the sampler has recorded a volume or a bind mount. An unreadable record counts."""
    try:
        return bool(read_inventory(environment.mount_ledger.read_bytes()))
    except FileNotFoundError:
        return False
    except (OSError, ValueError):
        return True
