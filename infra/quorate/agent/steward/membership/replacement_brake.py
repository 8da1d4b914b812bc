"""Limits the automatic replacement of workers.

A worker that is cut off from the managers looks like a dead one, but it still runs its containers. The first
replacement tells the two apart: after it, a pool waits until the successor is Ready. When more than
MAX_UNRESPONSIVE_SHARE of all workers are affected, the cause is probably shared, and every pool waits.

When a partition ends, the successor can join before the other workers have reconnected. No worker is
therefore replaced for another RECONNECT_SECONDS.

A new leader needs no stored state. A missing successor leaves its pool short of the desired capacity, so the
new leader waits for a successor in every pool that it finds short.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import replace

from quorate.agent.steward.state.awaited_successor import AwaitedSuccessor
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.plan import PlannedPool

MAX_UNRESPONSIVE_SHARE = 0.2
RECONNECT_SECONDS = 30.0  # an engine gives up on a session after 5 s, and waits up to 8 s before the next


class ReplacementBrake:
    """The limit on worker replacements in one pass.

    `unresponsive` and `marked` hold instance IDs. This leader has marked the latter unhealthy.
    """

    def __init__(
        self, view: ClusterView, draft: Draft, unresponsive: Collection[str], marked: Collection[str]
    ) -> None:
        self._view = view
        self._draft = draft
        self._marked = marked
        workers = [host for host in view.assignments if isinstance(host.planned, PlannedPool)]
        self._pools: dict[str | None, list[Assignment]] = defaultdict(list)
        for host in workers:
            self._pools[host.pool].append(host)
        staying = [host for host in workers if host.stays]
        self._ready = {host.id for host in staying if any(node.ready for node in view.nodes_of(host))}
        self._joined = self._ready | {host.id for host in staying if host.listed.in_service}
        # A zone that EC2 has only just failed to describe is not known to be out.
        just_unread = draft.before.zone_polled_at.keys() - view.snapshot.zones
        self._zones = {*view.answering_zones, *just_unread}
        self._awaited: dict[str, AwaitedSuccessor] = {}
        for pool in view.plan.pools:
            if successor := self._follow(pool):
                self._awaited[pool.name] = successor
        self._remember()
        self._record_resumed_pools()

        counted = {host.id for host in staying if host.listed.zone in view.answering_zones} & self._joined
        # A worker counts until it has a successor, so that replacing it does not release the brake.
        # The pool's name stands in for a worker whose ID this leader does not know.
        replaced = {awaited.replaced or pool for pool, awaited in self._awaited.items() if awaited.confirmed}
        self._affected = len(counted.intersection(unresponsive) | replaced)
        self._total = len(counted | replaced)

    def reason_to_wait(self, worker: Assignment) -> str | None:
        """Return why this worker must not be replaced yet, or None."""
        if worker.pool in self._awaited:
            pool = worker.pool
        elif self._awaited and self._exceeded:
            pool = min(self._awaited)
        else:
            return None
        replaced = self._awaited[pool].replaced
        successor = f"the successor of {replaced}" if replaced else "a new node"
        reason = f"automatic replacement is paused until {successor} is Ready in pool {pool}"
        share = f"{self._affected} of {self._total} workers are unresponsive"
        if self._exceeded:
            reason += f" ({share}, the limit is {MAX_UNRESPONSIVE_SHARE:.0%})"
        return reason

    @property
    def awaits_reconnections(self) -> bool:
        """Whether a successor joined so recently that workers which were cut off may still return."""
        return bool(self._draft.after.resumed_at)

    def record_replacement(self, worker: Assignment) -> None:
        """Start waiting for this worker's successor."""
        assert worker.pool is not None
        self._awaited[worker.pool] = AwaitedSuccessor(self._joined_in(worker.pool), worker.id)
        self._remember()

    @property
    def _exceeded(self) -> bool:
        return self._affected > max(1, MAX_UNRESPONSIVE_SHARE * self._total)

    def _remember(self) -> None:
        self._draft.after = replace(self._draft.after, awaited_successors=dict(self._awaited))

    def _record_resumed_pools(self) -> None:
        """Remember for RECONNECT_SECONDS when each pool stopped waiting for its successor."""
        draft = self._draft
        resumed_at = {
            pool: at for pool, at in draft.before.resumed_at.items() if draft.now - at < RECONNECT_SECONDS
        }
        for pool in draft.before.awaited_successors or ():
            if pool not in self._awaited:
                resumed_at[pool] = draft.now
        draft.record("resumed_at", resumed_at)

    def _joined_in(self, pool: str) -> frozenset[str]:
        return frozenset(host.id for host in self._pools[pool] if host.id in self._joined)

    def _follow(self, pool: PlannedPool) -> AwaitedSuccessor | None:
        """Return the successor that this pool is still waiting for."""
        group = self._view.groups.get(pool.group)
        joined = self._joined_in(pool.name)
        if group is None or (group.zones and self._zones.isdisjoint(group.zones)):
            return None
        before = self._draft.before.awaited_successors
        awaited = (before or {}).get(pool.name)
        if awaited is not None and awaited.replaced in joined:
            # The group listing is stale, or the call failed and will be repeated.
            return replace(awaited, joined=joined) if awaited.replaced in self._marked else None
        if awaited is None and len(joined) < group.desired:
            condemned = next((host.id for host in self._pools[pool.name] if self._condemned(host)), None)
            is_first_pass = before is None
            if condemned or is_first_pass:
                awaited = AwaitedSuccessor(joined, condemned, confirmed=condemned is not None)
        if awaited is None:
            return None
        ready = joined & self._ready
        ready_successors = ready - awaited.joined
        if ready_successors or len(ready) >= group.desired:
            return None
        if awaited.replaced is None and self._joined == self._ready:
            # Every worker responds, so the shortage that this leader inherited has another cause.
            return None
        launching = any(host.stays and host.id not in joined for host in self._pools[pool.name])
        return replace(awaited, confirmed=awaited.confirmed or launching)

    def _condemned(self, host: Assignment) -> bool:
        """Return whether a running worker was marked unhealthy, for example by the previous leader."""
        if host.listed.zone not in self._view.answering_zones:
            # Auto Scaling marks the instances of a failed zone itself, and may be unable to terminate them.
            return False
        return (
            host.running and not host.listed.healthy and any(node.down for node in self._view.nodes_of(host))
        )
