"""Decide each service's home. A home is chosen once, and only an operator moves or releases it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_INSTANCE
from quorate.contract.requests import PIN, REPLACE, ROLL_MANAGERS, TERMINATE, UNPIN
from quorate.swarm.rules.local_data import (
    data_mounts,
    find_copies,
    first_home,
    named_mounts,
    task_instance,
    why_not_pinnable,
)
from quorate.swarm.state.homes import Home
from quorate.swarm.state.pins import Pin
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.volumes import local_mounts

CONSENT_SECONDS = 300.0  # from the operator's last check until Auto Scaling lists the termination


def next_home(
    view: ClusterView,
    home: Home | None,
    service: SwarmService | None,
    tasks: Sequence[ServiceTask],
    pin: Pin | None,
) -> Home | None:
    """Return the home to store, or None if the service has none.

    `service` has its `pin` taken out of its spec. It is None if the service was removed.
    """
    pinnable = service is not None and not why_not_pinnable(service)
    if home is not None:
        home = _with_consent(view, _as_requested(view, home))
        if not pinnable and _is_obsolete(view, home, service):
            return None
    if service is None or not pinnable:
        return home
    mounts = named_mounts(service)
    if home is not None and not home.released:
        return replace(home, mounts=mounts)
    place = _requested_place(view, service.name)
    if not place:
        place = _place_after_release(view, home, tasks) if home else _first_place(view, service, tasks, pin)
    return Home(service.name, place, mounts) if place else home


def is_gone(view: ClusterView, instance: str) -> bool:
    """Return whether the instance is terminated, or is listed neither by a group nor by the swarm."""
    ec2 = view.instances.get(instance)
    if ec2 is not None:
        return ec2.ended
    return instance not in view.assignment_of and instance not in view.nodes_labelled


def is_available(view: ClusterView, instance: str) -> bool:
    """Return whether the instance can take tasks."""
    return any(node.ready and node.availability == "active" for node in view.nodes_labelled.get(instance, ()))


def is_usable(view: ClusterView, instance: str) -> bool:
    """Return whether a task can start on the instance's data. Swarm notices a termination only later."""
    return is_available(view, instance) and not is_gone(view, instance)


def _is_leaving(view: ClusterView, instance: str) -> bool:
    if is_gone(view, instance):
        return True
    host = view.assignment_of.get(instance)
    return host is not None and (host.listed.terminating or host.listed.retained)


def _first_place(
    view: ClusterView, service: SwarmService, tasks: Sequence[ServiceTask], pin: Pin | None
) -> str | None:
    if pin is not None and pin.label == LABEL_INSTANCE:
        return pin.value  # chosen by `deploy`
    nodes = view.snapshot.nodes
    known = view.snapshot.inventories
    if service.replicas != 1 or not (known.restored or known.nodes):
        return None
    copies = [
        instance for instance in find_copies(service, nodes, known.nodes) if not is_gone(view, instance)
    ]
    return first_home(task_instance(tasks, nodes), copies, known.nodes)


def _place_after_release(view: ClusterView, home: Home, tasks: Sequence[ServiceTask]) -> str | None:
    instance = task_instance(tasks, view.snapshot.nodes)
    # The former home may still be running the old task.
    if instance is None or _is_leaving(view, instance):
        return None
    if instance == home.place and not is_available(view, instance):
        return None
    return instance


def _accepted(view: ClusterView, kind: str, service: str) -> str | None:
    """Return the instance that an accepted, open request of this kind names for the service."""
    requests = view.snapshot.requests
    if requests is None:
        return None
    request = requests.open
    response = requests.progress
    if request is None or response is None or request.cancel:
        return None
    if request.kind == kind and request.services == (service,):
        return response.nodes[0]
    return None


def _requested_place(view: ClusterView, service: str) -> str | None:
    return _accepted(view, PIN, service)


def _as_requested(view: ClusterView, home: Home) -> Home:
    place = _requested_place(view, home.service)
    if place is not None and (place != home.place or home.released):
        return Home(home.service, place, home.mounts)
    # The node may have returned since the request was accepted.
    abandoned = _accepted(view, UNPIN, home.service) == home.place and not is_usable(view, home.place)
    return replace(home, released=True) if abandoned else home


def _with_consent(view: ClusterView, home: Home) -> Home:
    """Record `--delete-volumes`, and release the home only once its instance is in fact terminating."""
    utc = view.snapshot.utc
    if home.released:
        return home
    needs_renewal = home.consent_until < utc + CONSENT_SECONDS / 2
    if needs_renewal and _has_consent(view, home):
        home = replace(home, consent_until=utc + CONSENT_SECONDS)
    if utc >= home.consent_until:
        return replace(home, consent_until=0.0)
    # A terminating manager runs its tasks until it is drained, and the termination check may yet keep its
    # disk.
    nodes = view.nodes_labelled.get(home.place, ())
    in_use = any(node.availability != "drain" and not node.down for node in nodes)
    if is_gone(view, home.place) or (_is_leaving(view, home.place) and not in_use):
        return replace(home, released=True, consent_until=0.0)
    return home


def _has_consent(view: ClusterView, home: Home) -> bool:
    """Return whether an operator is about to terminate the home's instance, and accepts losing its data."""
    requests = view.snapshot.requests
    consent = None
    if requests is None:
        return False
    check = requests.check
    request = requests.open
    response = requests.progress
    # Unlike the other checks, this one is never a dry run.
    if check is not None and check.kind == TERMINATE and home.place in check.nodes:
        consent = check.delete_volumes
    if (
        request
        and response
        and request.kind in {REPLACE, ROLL_MANAGERS}
        and response.roll.current == home.place
    ):
        consent = request.delete_volumes
    if consent is None:
        return False
    # `--delete-volumes` without names covers every mount.
    return not consent or any(map(home.has_mount, consent))


def _is_obsolete(view: ClusterView, home: Home, service: SwarmService | None) -> bool:
    """Return whether the home of a removed or unpinnable service no longer protects any data."""
    if is_gone(view, home.place):
        # A removed service keeps it, so that deploying it again does not silently start it empty.
        return service is not None or home.released
    if service is not None and not data_mounts(service):
        # Data that is now replicated or disposable moves with the tasks, and this copy becomes stale.
        mounted = {mount.name for mount in local_mounts(service.spec)}
        if mounted.issuperset(home.mounts):
            return True
    known = view.snapshot.inventories
    inventory = known.nodes.get(home.place)
    if inventory is None or inventory.from_specs or inventory.truncated:
        return False
    if home.place in known.errors:
        return False
    return not any(home.has_mount(mount.name) for mount in inventory.mounts)
