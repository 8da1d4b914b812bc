"""When a pool should stop growing in order to get another node in a durable volume's zone.

Auto Scaling launches into the emptiest zone that has capacity, and chooses freely among equal ones. The
steward and a roll both add one node at a time, and ask here before each.
"""

from __future__ import annotations

from collections.abc import Mapping


def size_to_reach(zone: str, nodes: Mapping[str, int]) -> int:
    """Return the size at which a balanced pool is certain to have one more node in `zone`.

    `nodes` has the number of nodes in each of the pool's zones.
    """
    return len(nodes) * (1 + nodes[zone])


def surge_obstacle(
    zone: str, nodes: Mapping[str, int], *, size: int, desired: int, largest: int, useful: int
) -> str:
    """Return why another node cannot help, as the end of "pool NAME ...", or an empty string.

    `size` is the pool's size before the surge, and `useful` the most nodes that the tasks can need in `zone`.
    """
    added = desired - size
    enough = size_to_reach(zone, nodes)
    # Auto Scaling prefers a zone that has two nodes fewer than another, unless it cannot launch there.
    is_skipped = all(count >= nodes[zone] + 2 for other, count in nodes.items() if other != zone)
    if added > 0 and nodes[zone] >= useful:
        return "has new nodes in that zone, but none can run the task. Check its constraints and reservations"
    if added >= enough or (added >= len(nodes) and is_skipped):
        return "launched its new nodes in other zones. Check its Auto Scaling activity for a lack of capacity"
    if desired >= largest:
        wanted = max(enough, largest + 1)
        return f"is at its max of {largest}. Raise `max` to {wanted} and run `pulumi up`"
    return ""
