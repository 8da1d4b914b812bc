"""Delete resources in dependency order, in parallel where possible."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from typing import Final

from quorate_lab.pulumi_engine.run_record import SIGNAL_SECONDS
from quorate_lab.pulumi_engine.state import Resource

WORKERS: Final = 32
"""Deletes that run at once. Most of them wait for AWS."""


def dependents(resources: Iterable[Resource], urn: str) -> list[Resource]:
    """Returns the resources that depend on a URN, directly or through others, in the order of `resources`."""
    reached = {urn}
    found: list[Resource] = []
    pool = list(resources)
    grew = True
    while grew:
        fresh = [each for each in pool if each.urn not in reached and each.needs & reached]
        reached |= {each.urn for each in fresh}
        found += fresh
        grew = bool(fresh)
    return sorted(found, key=pool.index)


def delete_all(
    resources: Iterable[Resource], delete: Callable[[Resource], bool], halted: Callable[[], bool]
) -> None:
    """Deletes each resource as soon as nothing depends on it any more.

    `delete` returns whether it succeeded. Where it failed, the resources that this one depends on stay. No
    delete begins once `halted()` is true.
    """
    left = list(resources)
    waits_for = {id(each): _dependents_among(each, left) for each in left}
    with ThreadPoolExecutor(WORKERS, thread_name_prefix="delete") as pool:
        running: dict[Future[bool], Resource] = {}
        while True:
            if not halted():
                for each in [each for each in left if not waits_for[id(each)]]:
                    left.remove(each)
                    running[pool.submit(delete, each)] = each
            if not running:
                return
            done, _ = wait(running, SIGNAL_SECONDS, return_when=FIRST_COMPLETED)
            for future in done:
                gone = running.pop(future)
                if future.result():
                    for waiting in waits_for.values():
                        waiting.discard(id(gone))


def _dependents_among(resource: Resource, among: list[Resource]) -> set[int]:
    return {id(each) for each in among if each is not resource and resource.urn in each.needs}
