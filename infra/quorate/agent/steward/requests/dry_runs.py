"""Respond to `--check` with the predicted effect of a request, and any reason to refuse it."""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.drain.forecast import forecast_nodes
from quorate.agent.steward.drain.rebalance import forecast_rebalance
from quorate.agent.steward.ingress.describe_ports import describe_ports
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.requests.check_managers import check_managers
from quorate.agent.steward.requests.check_termination import TERMINATION_CHECKS, check_termination
from quorate.agent.steward.requests.drain_nodes import without_dedicated_managers
from quorate.agent.steward.requests.move_home import forecast_home_change
from quorate.agent.steward.requests.responses import data_notes, respond
from quorate.agent.steward.requests.validation import (
    node_refusals,
    require_known,
    resolve_nodes,
)
from quorate.agent.steward.state.actions import WriteForecast
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import (
    KINDS,
    PIN,
    PORTS,
    REPLACE,
    ROLL,
    ROLL_MANAGERS,
    SCALE_IN,
    TERMINATE,
    UNPIN,
    Request,
)
from quorate.errors import Refused
from quorate.placement.inputs import Occupancy
from quorate.swarm.rules.refusals import service_refusals, summarize


def respond_to_check(view: ClusterView, draft: Draft) -> None:
    """Respond to a dry run with its predicted effect and any reason to reject it."""
    check = view.snapshot.requests.check if view.snapshot.requests else None
    if check is None or view.snapshot.occupancy is None or not view.snapshot.workload_known:
        return
    try:
        forecast = _forecast(view, check, draft)
    except Refused as refusal:
        code, refused = summarize([refusal])
        forecast = DrainForecast(check.id, refused, code=code)
    if forecast is not None:
        respond(draft, WriteForecast(forecast))


def _forecast(view: ClusterView, check: Request, draft: Draft) -> DrainForecast | None:
    now = view.snapshot.occupancy
    assert now is not None
    require_known(check, (*KINDS, SCALE_IN, PORTS, ROLL, TERMINATE))
    if check.kind in TERMINATION_CHECKS:
        return check_termination(view, check, draft)
    if check.kind in {REPLACE, ROLL_MANAGERS}:
        return check_managers(view, check, draft)
    if check.kind in {PIN, UNPIN}:
        return forecast_home_change(view, check, draft)
    if check.kind == PORTS:
        return DrainForecast(check.id, ingress=describe_ports(TargetsView(view), now))
    return _forecast_moves(view, check, now, draft)


def _forecast_moves(view: ClusterView, check: Request, now: Occupancy, draft: Draft) -> DrainForecast:
    if check.kind == "level":
        services = forecast_rebalance(view.snapshot.workload, now, check.services)
        changes = tuple(entry.service for entry in services)
        notes = tuple(data_notes(view).values())
        return DrainForecast(check.id, services=services, changes=changes, notes=notes)
    nodes = resolve_nodes(view, check)
    if check.kind == "undrain":
        nodes, skipped = without_dedicated_managers(view, nodes)
        inactive = (node.hostname_or_id for node in nodes if node.availability != "active")
        notes = tuple(f"{name}: {reason}" for name, reason in skipped.items())
        notes += tuple(data_notes(view, nodes).values())
        return DrainForecast(check.id, changes=tuple(dict.fromkeys(inactive)), notes=notes)
    forecast = forecast_nodes(view, check.id, nodes, draft)
    code, refused = summarize(
        [*node_refusals(view, check, nodes), *service_refusals(check, forecast.services)]
    )
    return replace(forecast, code=code, refused=refused)
