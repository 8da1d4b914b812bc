"""Check and follow `pin` and `unpin`. `pins/keeper.py` carries out a request once it has been accepted."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.agent.steward.data.termination_checker import PENDING_SECONDS
from quorate.agent.steward.pins.home_rules import is_available, is_gone, is_usable
from quorate.agent.steward.pins.write_rules import may_run_again
from quorate.agent.steward.requests.validation import require_schedulable, resolve_nodes
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.forecasts import DrainForecast
from quorate.contract.labels import LABEL_INSTANCE
from quorate.contract.requests import PIN, ReasonCode, Request, RequestRefused
from quorate.errors import Refused
from quorate.swarm.rules.local_data import (
    find_copies,
    named_mounts,
    task_instance,
    unpinned,
    why_not_pinnable,
)
from quorate.swarm.rules.service_mounts import may_run_on
from quorate.swarm.state.failed_pulls import explained_error
from quorate.swarm.state.homes import Home, is_mount
from quorate.swarm.state.pins import Pin, has_pin
from quorate.swarm.state.services import SwarmService


@dataclass(frozen=True)
class HomeChange:
    """An allowed request. `instance` is the new home for `pin`, and the former home for `unpin`."""

    instance: str
    changes: bool
    text: str


def forecast_home_change(view: ClusterView, check: Request, draft: Draft) -> DrainForecast | None:
    if (change := check_home_change(view, check, draft)) is None:
        return None
    return DrainForecast(check.id, changes=check.services if change.changes else (), notes=(change.text,))


def check_home_change(view: ClusterView, request: Request, draft: Draft) -> HomeChange | None:
    """Describe the request's effect, or raise Refused. Return None while its inputs are being read."""
    if not view.plan.pin_volumes:
        raise Refused("pinVolumes", "false", "no service is pinned without it", "Set it and run `pulumi up`")
    expected_nodes = 1 if request.kind == PIN else 0
    if len(request.services) != 1 or len(request.nodes) != expected_nodes:
        expected = "one service and one node" if request.kind == PIN else "one service"
        raise Refused("request", request.id, f"`{request.kind}` takes {expected}", "Nothing was changed")
    if (state := view.snapshot.pins) is None:
        raise Refused("pins", "unknown", "the steward has not read them", "See `status`, and try again")
    (name,) = request.services
    home = state.homes.get(name)
    live = state.services.get(name)
    if home is None and live is None:
        known = ", ".join(sorted(state.homes)) or "none"
        raise Refused("service", f"{name!r:.80}", "no such service has local data", f"Pinned: {known}")
    service = None
    if live:
        (service,) = unpinned([live], view.plan, view.snapshot.nodes)
        if reason := why_not_pinnable(service):
            raise Refused("service", name, f"it is not pinned, because {reason}", "Nothing was changed")
    if request.kind == PIN:
        return _check_pin(view, request, home, service, draft)
    return _check_unpin(view, name, home, service)


def _check_pin(
    view: ClusterView, request: Request, home: Home | None, service: SwarmService | None, draft: Draft
) -> HomeChange | None:
    (name,) = request.services
    (node,) = resolve_nodes(view, request)
    inventories = view.snapshot.inventories
    require_schedulable(view, [node])
    instance = node.instance
    host = node.hostname_or_id
    if instance is None or is_gone(view, instance):
        raise Refused("node", host, "it is not a running instance of this cluster", "Choose another node")
    if home and not home.released and home.place == instance:
        return HomeChange(instance, changes=False, text=f"{name} is already pinned to {host}")
    if instance not in inventories.fresh:
        draft.refresh_inventories.add(instance)
        draft.poll_within(PENDING_SECONDS)
        return None
    wanted = Home(name, instance, named_mounts(service)) if service else home
    assert wanted is not None
    inventory = inventories.nodes.get(instance)
    mount_names = [mount.name for mount in inventory.mounts] if inventory else []
    missing = ", ".join(
        mount_name
        for mount_name in wanted.mounts
        if not any(is_mount(present, mount_name) for present in mount_names)
    )
    if missing and not request.force:
        reason = f"it has no copy of {missing}"
        next_step = "Copy the data there first, or pass --force"
        raise RequestRefused(ReasonCode.HOLDS_DATA, "node", host, reason, next_step)
    kept = f". Nothing is copied from {home.place}, or deleted" if home else ""
    if service and not may_run_on(service, node):
        if not request.force:
            next_step = "Pass --force to stop the service until you deploy constraints that allow this node"
            raise Refused("node", host, f"the constraints of {name} exclude it", next_step)
        text = f"{name} stops until its constraints allow {host}{kept}"
        return HomeChange(instance, changes=True, text=text)
    text = f"{name} restarts on {host}, with the data that is there{kept}"
    return HomeChange(instance, changes=True, text=text)


def _check_unpin(view: ClusterView, name: str, home: Home | None, service: SwarmService | None) -> HomeChange:
    if home is None or home.released:
        return HomeChange(home.place if home else "", changes=False, text=f"{name} is not pinned")
    if is_usable(view, home.place):
        reason = f"its data is available on {home.place}"
        next_step = f"To abandon that data, run `quorate cluster pin {name} NODE --force`"
        raise RequestRefused(ReasonCode.HOLDS_DATA, "service", name, reason, next_step)
    text = (
        f"{name} gives up its data on {home.place}, starts with empty volumes, and is pinned to its new node"
    )
    copies = find_copies(service, view.snapshot.nodes, view.snapshot.inventories.nodes) if service else []
    if stray := ", ".join(instance for instance in copies if instance != home.place):
        text += f". On {stray}, it would find a stray copy instead"
    return HomeChange(home.place, changes=True, text=text)


def awaited_step(view: ClusterView, request: Request, instance: str) -> tuple[bool, str]:
    """Return whether an accepted request is complete, and a description of the service's state."""
    state = view.snapshot.pins
    (name,) = request.services
    if state is None:
        return False, "the pins are unknown"
    home = state.homes.get(name)
    service = state.services.get(name)
    tasks = state.tasks.get(name, ())
    pinned_to = home.place if home and not home.released else None
    if request.kind == PIN:
        is_pending = pinned_to != instance
    else:
        # If the former home has become usable again, the service may stay pinned to it.
        is_pending = pinned_to == instance and not is_usable(view, instance)
    if is_pending:
        return False, "waiting for the change to be stored"
    if service is None or not service.replicas or may_run_again(service, tasks):
        return True, "none is due to run"
    condition = _start_condition(view, service, pinned_to) if pinned_to else ""
    if condition:
        return True, f"it starts when {condition}"
    running = task_instance([task for task in tasks if task.state == "running"], view.snapshot.nodes)
    if pinned_to and running == pinned_to and has_pin(service.spec, Pin(LABEL_INSTANCE, pinned_to)):
        return True, f"it is running on {pinned_to}"
    errors = [explained_error(task) for task in tasks if task.error and task.wanted != "shutdown"]
    detail = f": {errors[0]}" if errors else ""
    return False, f"waiting for it to start{detail}"


def _start_condition(view: ClusterView, service: SwarmService, instance: str) -> str:
    """Return what an operator must change before the task can start there, or an empty string."""
    if not is_available(view, instance):
        return f"{instance} is active"
    (without_pin,) = unpinned([service], view.plan, ())
    allowed = any(may_run_on(without_pin, node) for node in view.nodes_labelled[instance])
    return "" if allowed else f"its constraints allow {instance}"
