"""Exchange the live data for a copy while the application is stopped.

The switch is recorded before the application stops. Until every store has switched, no command starts the
application, because its database and its files might not belong together. Each step can be repeated.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from quorate.app.routes.verification import RouteCheck
from quorate.data.advice import advising
from quorate.data.copies import check_sources, copies_without, load_copy, new_copy
from quorate.data.migrations import migration_advice
from quorate.data.plans import Plan, describe_place, find_copy
from quorate.data.review import OnComparison, require_allowed, restore_command, review
from quorate.data.session import DataSession
from quorate.deploy.progress_events import Step, StepResult
from quorate.errors import Failed, QuorateError
from quorate.swarm.data.record import Copy, Data, Switch


@dataclass
class Outcome:
    """How far a command got. `kept` names the copy of the replaced data, once all of it is replaced."""

    kept: str | None = None
    started: bool = False
    urls: Sequence[RouteCheck] = ()

    def to_json(self) -> dict[str, object]:
        return {"kept": self.kept, "started": self.started, "urls": [url.to_json() for url in self.urls]}


def stage(session: DataSession, plan: Plan, report: OnComparison = lambda *_: None) -> Copy:
    """Return the copy to switch to, loaded and compared with the live data. Requires the lock."""
    with advising("The live data is unchanged"):
        check_sources(plan)
        if plan.restored:
            return review(plan.restored, plan.stores, report)
        copy = load_copy(session, plan, report)
        session.release_source()
        return copy


def replace_data(session: DataSession, plan: Plan, outcome: Outcome, staged: Copy | None = None) -> None:
    """Requires the lock, and a plan that was made under it. `staged` is the result of `stage`."""
    migration = migration_advice(session)
    switch = plan.resumed or _record_switch(session, plan, staged or stage(session, plan))
    undo = session.suggest("data", "restore", switch.kept.name)
    if not switch.is_renamed:
        lost = _exchange(session, plan, switch)
        if lost:
            raise Failed(
                f"copy {switch.incoming} no longer exists in {', '.join(map(describe_place, lost))}, so only "
                f"the other data was switched. {session.stack} stays stopped. Import the missing data, and "
                f"run {session.suggest('start')}"
            )
    outcome.kept = switch.kept.name
    advice = f"The data is replaced, and {session.stack} stays stopped. To return to the earlier data: {undo}"
    if switch.starts:
        advice = (
            f"The data is replaced, and {session.stack} may be stopped. {migration}. Start and verify it "
            f"with {session.suggest('start')}, or return to the earlier data with {undo}"
        )
    with advising(advice):
        session.close_tasks()  # A durable volume serves one task at a time.
        if switch.starts:
            outcome.urls = _start(session)
            outcome.started = True


def _record_switch(session: DataSession, plan: Plan, incoming: Copy) -> Switch:
    restore = restore_command(session, incoming, plan.allowed)
    with advising(f"The live data is unchanged. Switch to the copy with {restore}"):
        require_allowed(incoming, plan.allowed)
        session.pause.wait_until_stoppable()
        switch = Switch(incoming.name, new_copy(session, plan, plan.cause), plan.request, plan.starts)
        session.write_record(session.record.copies, switch)
    return switch


def _exchange(session: DataSession, plan: Plan, switch: Switch) -> list[Data]:
    """Return the lost stores. A switch that fails before it has changed anything is canceled."""
    finish = session.suggest("data", "restore", switch.incoming)
    undo = session.suggest("data", "restore", switch.kept.name)
    with advising(
        f"The switch is unfinished, and {session.stack} may be stopped. Finish it with {finish}, or undo "
        f"it with {undo}"
    ):
        lost = _lost_stores(session, switch) if plan.resumed else []
        try:
            _rename(session, switch, lost)
        except Failed as error:  # After any other error, a rename may still be under way.
            if lost or not _is_unchanged(session, plan, switch):
                raise
            session.write_record(session.record.copies)
            cause = str(error)
        else:
            return lost
    was_running = switch.starts if plan.resumed else not session.is_stopped
    if was_running:
        session.say(session.stack, f"starting on the unchanged data, because the switch has failed: {cause}")
        with advising(f"The live data is unchanged. Start and verify it with {session.suggest('start')}"):
            session.close_tasks()
            session.pause.start()
    state = "is running again" if was_running else "stays stopped"
    restore = restore_command(session, find_copy(session, switch.incoming), plan.allowed)
    raise Failed(f"{cause}. The live data is unchanged, and {session.stack} {state}. Retry with {restore}")


def _is_unchanged(session: DataSession, plan: Plan, switch: Switch) -> bool:
    names = {switch.incoming, switch.kept.name}
    try:
        session.leader.keep_locks()  # Without the lock, the stores may show the work of another command.
        return all(names.intersection(store.copies()) == {switch.incoming} for store in plan.stores)
    except QuorateError:
        return False


def _lost_stores(session: DataSession, switch: Switch) -> list[Data]:
    """A store that was deleted or recreated since the interruption must not block the stack for good."""
    lost = []
    for data in switch.kept.stores:
        store = session.store_of(data)
        if store is None or not {switch.incoming, switch.kept.name} & set(store.copies()):
            lost.append(data)
    return lost


def _rename(session: DataSession, switch: Switch, lost: list[Data]) -> None:
    others = copies_without(session, switch.incoming, switch.kept.name)
    recorded = session.record.switch
    if recorded and recorded != switch:  # This one undoes it.
        session.write_record([*others, recorded.kept], switch)
    session.pause.stop()
    kept = replace(switch.kept, stores=tuple(data for data in switch.kept.stores if data not in lost))
    for store in filter(None, map(session.store_of, kept.stores)):
        session.say(store.name, Step("switching"))
        store.switch(switch.incoming, kept.name)
        session.say(store.name, StepResult("switched"))
    remaining = replace(switch, is_renamed=True) if switch.starts and not lost else None
    session.write_record([*others, kept] if kept.stores else others, remaining)


def _start(session: DataSession) -> Sequence[RouteCheck]:
    try:
        urls = session.pause.start()
    except Failed:  # This is a result, unlike an interruption. The next import loads its source again.
        session.write_record(session.record.copies)
        raise
    session.write_record(session.record.copies)
    return urls
