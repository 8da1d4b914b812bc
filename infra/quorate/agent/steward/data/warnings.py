"""Warnings in `status` about data that would be lost with an instance."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from quorate.agent.steward.data.left_behind import left_behind
from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.inventory import MountKind
from quorate.contract.reports import ReportedWarning
from quorate.contract.volume_requests import IMPORT_COMMAND

LOST_WITH_TASK = ". Every update or restart of its task also deletes it"
RECOMMEND_IMPORT = f". Run `{IMPORT_COMMAND}`"
RECOMMEND_PIN = ". A restarted task can land on another node, without it: set `pinVolumes: true`"
FIRST_INVENTORY_SECONDS = 60.0  # a new node's sampler starts after the join, and can miss the first poll
MAX_NODES = 5  # nodes listed per warning
MAX_MOUNTS = 20  # mounts that get an individual warning


def warn_about_data(view: ClusterView, draft: Draft) -> None:
    """Warn about mounts whose data exists on only one disk or was left behind, and incomplete inventories."""
    known = view.snapshot.inventories
    for subject, message in known.problems.items():
        draft.warn("inventory-unknown", subject, message)
    for service, message in known.invalid_labels.items():
        draft.warn("invalid-label", service, f"service {service}: {message}")
    _warn_about_failed_inventories(view, draft)
    _warn_about_local_data(view, draft)
    draft.warnings += (
        ReportedWarning("data-left-behind", leftover.service, leftover.message)
        for leftover in left_behind(view)[:MAX_MOUNTS]
    )


def _warn_about_failed_inventories(view: ClusterView, draft: Draft) -> None:
    known = view.snapshot.inventories
    errors = known.errors
    unreported = (instance for instance, inventory in known.nodes.items() if inventory.from_specs)
    timers = draft.remember("unreported_since", unreported)
    starting = {instance for instance, since in timers.items() if draft.now - since < FIRST_INVENTORY_SECONDS}
    failing: dict[str, list[str]] = defaultdict(list)
    for host in view.assignments:
        if host.id not in errors or host.id in starting or not host.stays:
            continue
        if node := view.only_ready_node(host):
            failing[errors[host.id]].append(node.hostname_or_id)
    for error, names in failing.items():
        draft.warn("inventory-unknown", names[0], f"the volumes on {_abbreviate(names)} are unknown: {error}")


def _warn_about_local_data(view: ClusterView, draft: Draft) -> None:
    known = view.snapshot.inventories
    checker = TerminationChecker(view, draft)
    holders: dict[str, list[str]] = defaultdict(list)
    exposed = set()
    pinnable = set()
    lost_with_task = dict[str, bool]()
    single = {
        name for name, replicas in known.replicas.items() if replicas.desired == 1 and not replicas.is_global
    }
    for host in view.assignments:
        inventory = known.nodes.get(host.id)
        if inventory and (inventory.data or inventory.replicated):
            source = " according to service specs" if inventory.from_specs else ""
            data, _ = checker.holdings(host.id)
            for mount in data:
                holders[str(mount)].append(checker.name(host.id) + source)
                if mount.kind is not MountKind.ANONYMOUS and single.intersection(mount.services):
                    pinnable.add(str(mount))
                # A standalone container, or a volume that a restore has detached, has no service.
                lost_with_task[str(mount)] = mount.kind is MountKind.ANONYMOUS and any(mount.services)
                if host.pool and "AZRebalance" not in host.group.suspended:
                    exposed.add(host.pool)
    for pool in sorted(exposed):
        message = (
            f"AZRebalance can terminate nodes of pool {pool} that hold data. Run `pulumi up` to suspend it"
        )
        draft.warn("az-rebalance", pool, message)
    for subject, names in sorted(holders.items())[:MAX_MOUNTS]:
        message = (
            f"{subject} on {_abbreviate(names)} exists on one disk only and is lost if the instance fails"
        )
        if lost_with_task[subject]:
            message += LOST_WITH_TASK
        if subject.startswith(f"{MountKind.VOLUME} "):
            message += RECOMMEND_IMPORT
        if not view.plan.pin_volumes and subject in pinnable:
            message += RECOMMEND_PIN
        draft.warn("local-data", subject, message)
    more = len(holders) - MAX_MOUNTS
    if more > 0:
        draft.warn("local-data", "other mounts", f"further mounts that exist on one disk only: {more}")


def _abbreviate(names: Sequence[str]) -> str:
    more = f" and {len(names) - MAX_NODES} more" if len(names) > MAX_NODES else ""
    return ", ".join(sorted(names)[:MAX_NODES]) + more
