"""Load and delete copies, under the stack's lock. Neither touches the live data.

The record lists a copy as incomplete while either is under way, so no interruption leaves unlisted data, or
half a copy that could be restored.
"""

from __future__ import annotations

import time
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from quorate.client.data_records.store import is_nearly_full
from quorate.data.plans import Plan, Replacement
from quorate.data.review import OnComparison, review
from quorate.data.session import DataSession
from quorate.data.stores import describe
from quorate.deploy.progress_events import Step
from quorate.deploy.stack_specs import container_of
from quorate.errors import Failed, QuorateError
from quorate.swarm.data.record import Copy, Data, User


def check_sources(plan: Plan) -> None:
    """Raise QuorateError if a store refuses its source, or lacks the copy to restore."""
    for replacement in plan.replacements:
        store = replacement.store
        if replacement.source is not None or plan.restored:
            store.check(replacement.source)
        if plan.restored and plan.restored.name not in store.copies():
            raise Failed(
                f"{describe(store)} has no copy {plan.restored.name}. A database or volume that was restored "
                "from a backup lacks the later copies"
            )


def new_copy(session: DataSession, plan: Plan, cause: str) -> Copy:
    """Describe a copy of the plan's stores. Its name is the time in UTC, or the next second that is free."""
    now = int(time.time())
    taken = {copy.name for copy in session.record.copies}
    names = (time.strftime("%Y%m%d-%H%M%S", time.gmtime(now + late)) for late in range(len(taken) + 1))
    stores = tuple(_reference(replacement.store.data) for replacement in plan.replacements)
    return Copy(next(name for name in names if name not in taken), now, cause, stores)


def load_copy(session: DataSession, plan: Plan, report: OnComparison = lambda *_: None) -> Copy:
    """Delete the incomplete copies, and return a new one with the data and the hazards of the sources."""
    for leftover in session.record.copies:
        if not leftover.is_whole:
            session.say(session.stack, f"deleting the incomplete copy {leftover.name}")
            delete_copy(session, leftover)
    if is_nearly_full(session.record):
        raise Failed(
            f"{session.stack} has {len(session.record.copies)} copies, and its record has no space for more. "
            f"Remove some with {session.suggest('data', 'delete', 'COPY')}"
        )
    copy = replace(
        new_copy(session, plan, "a load that was not switched to"), starts=plan.starts, is_load=True
    )
    session.write_record([*session.record.copies, replace(copy, is_whole=False)])
    try:
        for replacement in plan.replacements:
            _load(session, copy, replacement)
        session.delivery.delete_uploads()
        copy = review(copy, plan.stores, report)
    except (QuorateError, KeyboardInterrupt):
        session.say(session.stack, f"deleting the incomplete copy {copy.name}")
        with suppress(QuorateError):  # It stays in the record, and the next load deletes it.
            delete_copy(session, replace(copy, is_whole=False))
        raise
    session.write_record([*copies_without(session, copy.name), copy])
    return copy


def require_unused(session: DataSession, copy: Copy) -> None:
    """Raise Failed if a service's definition names the copy, or a client is connected to it."""
    services = session.leader.ask(lambda engine: engine.services())
    containers = {own.name: str(container_of(own.spec)) for own in services if not own.run_of}
    for store in filter(None, map(session.store_of, copy.stores)):
        location = store.location(copy.name)
        users = [f"service {name}" for name, container in containers.items() if location in container]
        if users := users or store.sessions(copy.name):
            raise Failed(
                f"cannot delete copy {copy.name}: {location} is in use by {', '.join(users)}. "
                "Close the connections, and point each service at the live data"
            )


def delete_copy(session: DataSession, copy: Copy) -> list[Data]:
    """Delete and forget a copy. Return the places that keep their part, because the stack has left them."""
    if copy.is_whole:
        require_unused(session, copy)
    others = copies_without(session, copy.name)
    session.write_record([*others, replace(copy, is_whole=False)])
    left = []
    for data in copy.stores:
        store = session.store_of(data)
        if store:
            store.delete(copy.name)
        if store is None or _place(store.data) != _place(data):
            left.append(data)
    session.write_record(others)
    return left


def copies_without(session: DataSession, *names: str) -> list[Copy]:
    return [copy for copy in session.record.copies if copy.name not in names]


def _load(session: DataSession, copy: Copy, replacement: Replacement) -> None:
    store = replacement.store
    source = replacement.source
    assert source is not None
    total = source.stat().st_size if isinstance(source, Path) and source.is_file() else 0
    session.say(store.name, Step("loading beside the live data"))
    with session.measuring(store, "loaded", total) as progress:
        store.load(copy.name, source, progress)


def _place(data: Data) -> str:
    """An instance that `up` has recreated from its snapshot has another resource ID, but the same copies."""
    return data.name.replace(f"/{data.resource_id}/", "/")


def _reference(data: Data) -> Data:
    """Keep only what finds the store again, because the record's size is limited."""
    services = sorted(data.services) if data.is_database else []
    return Data(data.storage, data.name, tuple(map(User, services)))
