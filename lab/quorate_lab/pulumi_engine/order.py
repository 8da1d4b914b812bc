"""Delete resources in dependency order, in parallel where possible."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from typing import Final

from quorate_lab.pulumi_engine.run_record import SIGNAL_SECONDS
from quorate_lab.pulumi_engine.state import Resource

WORKERS: Final = 32
"""The number of concurrent deletions. Most of them wait for AWS."""


def dependents(resources: Iterable[Resource], urn: str) -> list[Resource]:
    """Returns the resources that depend on a URN, directly or through others, in the order of `resources`."""
    reached = {urn}
    found: list[Resource] = []
    pool = list(resources)
    grew = True
    while grew:
        added = [resource for resource in pool if resource.urn not in reached and resource.needs & reached]
        reached |= {resource.urn for resource in added}
        found += added
        grew = bool(added)
    return sorted(found, key=pool.index)


def delete_all(
    resources: Iterable[Resource], delete: Callable[[Resource], bool], halted: Callable[[], bool]
) -> None:
    """Delete Pulumi resources in parallel, each as soon as nothing depends on it any more.

    `delete` returns whether it succeeded. If it fails, the dependencies of that resource are kept. No new
    deletion starts once `halted()` is true.
    """
    remaining = list(resources)
    waits_for = {id(resource): _dependents_among(resource, remaining) for resource in remaining}
    with ThreadPoolExecutor(WORKERS, thread_name_prefix="delete") as pool:
        running: dict[Future[bool], Resource] = {}
        while True:
            if not halted():
                for resource in [resource for resource in remaining if not waits_for[id(resource)]]:
                    remaining.remove(resource)
                    running[pool.submit(delete, resource)] = resource
            if not running:
                return
            done, _ = wait(running, SIGNAL_SECONDS, return_when=FIRST_COMPLETED)
            for future in done:
                deleted = running.pop(future)
                if future.result():
                    for waiting in waits_for.values():
                        waiting.discard(id(deleted))


def _dependents_among(resource: Resource, among: list[Resource]) -> set[int]:
    return {id(other) for other in among if other is not resource and resource.urn in other.needs}
