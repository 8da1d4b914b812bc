"""Reads snapshots and their policies for the volume rules, without ever waiting for AWS."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial

from quorate.agent.steward.volumes.listing import Listing, Start
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import Role
from quorate.swarm.cloud.ebs import Ebs
from quorate.swarm.state.ebs import EbsSnapshot

HISTORY_SECONDS = 300.0
_CLAIM_GAP_SECONDS = 60.0  # a refused task's name stays in the search until its successor claims it
_Found = tuple[tuple[EbsSnapshot, ...], Mapping[str, str]]


class SnapshotReader:
    """The background reader of snapshots and their policies.

    `connect` returns a client for one listing, because clients are not thread-safe.
    The methods return the latest results, and start the reads that are due.
    """

    def __init__(self, connect: Callable[[], Ebs], start: Start, clock: Callable[[], float]) -> None:
        self._search_ebs = connect()
        self._history_ebs = connect()
        self._policy_ebs = connect()
        self._search = Listing[_Found](start, clock)
        self._history = Listing[list[EbsSnapshot]](start, clock)
        self._policies = Listing[dict[str, str]](start, clock)
        self._claimed_at: dict[str, float] = {}
        self._was_operating = False

    @property
    def has_news(self) -> bool:
        """Whether a search has ended, which a new volume or an operation may be waiting for."""
        return self._search.has_news

    @property
    def problems(self) -> dict[str, str]:
        errors = {
            "the snapshots": self._search.error or self._history.error,
            "the snapshot policies": self._policies.error,
        }
        return {source: error for source, error in errors.items() if error}

    def search(self, view: VolumeView, seconds: float, *, restored: bool) -> _Found | None:
        """Return the snapshots of the names that the rules ask about, and other clusters with those names."""
        claimed_at = self._claimed_at | dict.fromkeys(view.claims, view.now)
        self._claimed_at = {
            name: at
            for name, at in claimed_at.items()
            if view.registry.active(name) is None and view.now - at < _CLAIM_GAP_SECONDS
        }
        unknown = sorted(self._claimed_at)
        operation = view.registry.operation
        running = operation.request if operation and not operation.finished else None
        requests = [request for request in (view.request, running) if request and view.operating]
        if not unknown and not requests:
            self._search.clear()
            return None
        names = set(unknown)
        for request in requests:
            names.update((request.name, request.origin))
        names.discard("")
        every_name = any(not request.name for request in requests)

        def read() -> _Found:
            ebs = self._search_ebs
            cluster = view.cluster
            # In this order, data that is adopted between the two calls appears in at least one.
            elsewhere = ebs.other_owners(cluster, unknown) if restored and unknown else {}
            snapshots = ebs.snapshots(cluster) if every_name else ebs.snapshots_of(cluster, sorted(names))
            return tuple(snapshots), elsewhere

        query = (tuple(unknown), frozenset(request.id for request in requests))
        return self._search.poll(query, seconds, read)

    def history(self, view: VolumeView) -> list[EbsSnapshot] | None:
        if not view.registry.volumes:
            self._history.clear()
            return None
        # An operation may have taken or adopted snapshots.
        ended = self._was_operating and not view.operating
        self._was_operating = view.operating
        read = partial(self._history_ebs.snapshots, view.cluster)
        return self._history.poll(view.cluster, 0.0 if ended else HISTORY_SECONDS, read)

    def policy_errors(self, view: VolumeView) -> Mapping[str, str]:
        used = {volume.options.snapshots for volume in view.registry.volumes if volume.role is Role.ACTIVE}
        policies = tuple((schedule, policy) for schedule, policy in view.config.policies if schedule in used)
        if not policies:
            self._policies.clear()
            return {}

        def read() -> dict[str, str]:
            return {schedule: self._policy_ebs.policy_error(policy) for schedule, policy in policies}

        return self._policies.poll(policies, HISTORY_SECONDS, read) or {}
