"""Stores a plan in the table of a `MemoryCluster`, which has none by default."""

import json
from dataclasses import replace

from quorate.contract.items import PLAN_ITEM

from ..agent.steward.volumes.world import PLAN


def write_plan(cluster, **settings):
    plan = replace(PLAN, durable_volumes=None, **settings)
    cluster.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))
