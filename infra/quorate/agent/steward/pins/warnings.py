"""Warnings in `status` about pinned services that cannot run on their instance."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.agent.steward.pins.home_rules import is_available, is_gone
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.reports import ReportedWarning
from quorate.contract.volume_requests import IMPORT_COMMAND
from quorate.swarm.rules.local_data import unpinned
from quorate.swarm.rules.service_mounts import may_run_on
from quorate.swarm.state.homes import PinState
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.reruns import finished_slots


def stopped_services(view: ClusterView, state: PinState) -> Iterator[ReportedWarning]:
    """Name each pinned service that is stopped because of its pin, with the command that starts it."""
    for name, service in state.services.items():
        pin = pin_of(service.spec)
        tasks = state.tasks.get(name, ())
        if pin is None or not service.replicas or finished_slots(service, tasks):
            continue
        instance = pin.value
        nodes = view.nodes_labelled.get(pin.value, [])
        stopped = f"{name} is stopped: it is pinned to {instance}"
        unpin = f"`quorate cluster unpin {name}`"
        member = view.assignment_of.get(instance)
        running = any(task.stays and task.node for task in tasks)
        if is_gone(view, instance):
            message = f"{stopped}, which is gone with its data. To start it with empty volumes, run {unpin}"
            yield ReportedWarning("pin-instance-gone", name, message)
        elif member and member.pool and member.listed.terminating and not running:
            message = f"{stopped}, which is terminating. To start it with empty volumes, run {unpin}"
            yield ReportedWarning("pin-node-unavailable", name, message)
        elif not any(node.ready for node in nodes):
            message = f"{stopped}, which is down. It starts when that node returns, or empty after {unpin}"
            yield ReportedWarning("pin-node-unavailable", name, message)
        elif not is_available(view, instance):
            if not running:
                message = f"{stopped}, which takes no tasks. Run `quorate cluster undrain {instance}`"
                yield ReportedWarning("pin-node-unavailable", name, message)
        else:
            (without_pin,) = unpinned([service], view.plan, ())
            if any(may_run_on(without_pin, node) for node in nodes):
                continue
            remedy = (
                f"Change them, run `{IMPORT_COMMAND}`, or copy the data and `quorate cluster pin {name} NODE`"
            )
            yield ReportedWarning(
                "pin-conflict", name, f"{stopped}, which its own constraints exclude. {remedy}"
            )
