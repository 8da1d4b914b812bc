"""Read how far each autoscaled pool can grow."""

from __future__ import annotations

import time
from collections import Counter

from quorate.client.request_table import RequestTable
from quorate.contract.labels import LABEL_POOL
from quorate.placement.inputs import Occupancy
from quorate.placement.offers import Offer
from quorate.swarm.rules.node_template import node_template


def read_offers(table: RequestTable, now: Occupancy) -> list[Offer]:
    """Return the nodes that the steward could add. Raises Unknown if the table cannot be read."""
    plan = table.plan()
    if plan is None:
        return []
    pools = {pool.name: pool for pool in plan.pools}
    offers = []
    for pool in plan.autoscaled:
        if pool.name not in pools:
            continue
        members = [node for node in now.nodes if node.labels.get(LABEL_POOL) == pool.name and node.ready]
        hold = table.hold(pool.name)
        room = max(0, pool.maximum - len(members))
        if hold and hold.until > time.time():
            room = 0
        offers.append(
            Offer(
                pool=pool.name,
                price=pool.smallest.price,
                templates={zone: node_template(pool, pools[pool.name], zone, members) for zone in pool.zones},
                room=room,
                sizes=Counter(node.zone for node in members),
            )
        )
    return offers
