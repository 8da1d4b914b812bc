"""Write and remove the record that keeps the steward from reacting to the cut."""

from __future__ import annotations

from contextlib import suppress

from quorate.client.follow_request import ACCEPT_SECONDS, RequestFailed
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.drill.refusals import DrillCode, describe_other_drill
from quorate.cluster.drill.vantage import Vantage
from quorate.contract.drills import DRILL, Drill
from quorate.errors import Unknown
from quorate.suggestions import suggest


def write_record(vantage: Vantage, drill: Drill, now: float) -> None:
    """Create or extend the record. The spec's version lets only one of two concurrent drills succeed."""
    engine = vantage.engine()
    _, _, spec = engine.inspect_swarm()
    if other := describe_other_drill(spec.drill, now, drill.id):
        raise RequestFailed(f"the cluster is busy: {other}. Try again later", DrillCode.BUSY)
    engine.update_swarm(spec.with_drill(drill.to_json()))


def await_leader(table: RequestTable, drill: Drill) -> None:
    """Wait until the leader reports that it honours the record. Raises Unknown if it does not."""
    for _ in polls(1.0, ACCEPT_SECONDS):
        report = table.report()
        warnings = report.warnings if report else ()
        if any(warning.code == DRILL and warning.subject == drill.id for warning in warnings):
            return
    raise Unknown(
        f"the leader did not confirm the drill within {ACCEPT_SECONDS:.0f} s, so nothing was cut off. Check "
        f"{suggest('cluster status')}"
    )


def remove_record(vantage: Vantage, drill: Drill) -> None:
    """Remove the record unless another drill has replaced it."""
    engine = vantage.engine()
    _, _, spec = engine.inspect_swarm()
    stored = None
    with suppress(Unknown):
        stored = Drill.from_json(spec.drill or "")
    if stored and stored.id == drill.id:
        engine.update_swarm(spec.with_drill(None))
