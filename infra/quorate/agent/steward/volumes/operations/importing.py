"""`import`: copy a local volume into a durable one, and switch its service to the driver.

The local volume is removed by the operator's command, and only after a snapshot of the copy has completed.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.agent.steward.volumes.operations.run import (
    STEP_SECONDS,
    Abort,
    Procedure,
    Run,
    Step,
    Unread,
    complete_snapshot,
    refuse_zone,
    require_room,
)
from quorate.agent.steward.volumes.operations.services import (
    durable_names,
    eligible_nodes,
    is_running,
    local_users,
    require_restartable,
    stop_services,
    tasks_of,
    update_service,
)
from quorate.contract.codec import without_control_characters
from quorate.contract.inventory import MountKind
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_grants import FROM_LOCAL, FROM_STREAM
from quorate.contract.volume_options import DRIVER
from quorate.contract.volume_requests import COPY_STEP, REMOVE_STEP
from quorate.scaling.scale_labels import scale_labels
from quorate.swarm.rules.refusals import join_obstacles
from quorate.swarm.state.durable_mounts import other_volume_mounts
from quorate.swarm.state.pins import starts_first, with_pin
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volumes import local_mounts

NODE_ERROR_SECONDS = 10.0  # until an error that the copying node keeps reporting ends the import
UNATTENDED_SECONDS = 60.0  # until `status` says that the import depends on the operator's command
_MAX_OBSTACLES = 20  # the reason is stored in the volume registry's table item
_MAX_ERROR_CHARACTERS = 300


def _plan(run: Run) -> None:
    if run.draft.registry.active(run.name):
        if users := local_users(run):
            raise Abort(
                f"a durable volume {run.name} exists, but {users[0].name} mounts a local one. Deploy it with "
                f"the driver, or first run `quorate cluster volume delete {run.name}`"
            )
        if _holders(run):
            run.note(f"a local volume {run.name} may remain. It is not imported: remove it if it is obsolete")
        return
    services = local_users(run)
    obstacles = [text for service in services for text in _service_obstacles(run, service, services)]
    try:
        source = _choose_source(run, services)
        target = _choose_target(run, source, services)
    except Abort as obstacle:
        obstacles.append(str(obstacle))
    if obstacles:
        raise Abort(join_obstacles(obstacles[:_MAX_OBSTACLES]))
    zone = target.labels[LABEL_ZONE]
    require_room(run, zone)
    aliases = (source.hostname_or_id, source.id)
    run.resolve(node=source.instance, node_aliases=aliases, target=target.instance, zone=zone)
    for service in services:
        if service.replicas:
            run.effect(f"stop {service.name} until the copy has its first snapshot")
    route = "" if target is source else f", through this machine and {target.hostname_or_id}"
    run.effect(f"copy {run.name} from {source.hostname_or_id} to a durable volume in {zone}{route}")
    run.effect(f"remove the local volume from {source.hostname_or_id}")
    if others := sorted(_holders(run) - {source.instance}):
        run.note(
            f"{', '.join(others):.200} cannot run its task until you remove the other copy: "
            f"`quorate cluster docker --node {others[0]} -- volume rm {run.name}`"
        )
    for service in services:
        run.effect(f"switch {service.name} to the durable volume")
        if rest := [mount for mount in local_mounts(service.spec) if mount.name != run.name]:
            run.note(f"{service.name} also has {', '.join(map(str, rest)):.200}, which stays on its node")


def _service_obstacles(run: Run, service: SwarmService, services: Sequence[SwarmService]) -> Iterator[str]:
    try:
        require_restartable(run, service)
    except Abort as obstacle:
        yield str(obstacle)
    if run.name not in [mount.source for mount in other_volume_mounts(service.template)]:
        yield (
            f"{service.name} names its volumes with a template. Remove the service, import each volume, "
            "and deploy it with the driver"
        )
        return
    reasons = []
    if len(services) > 1:
        names = " and ".join(user.name for user in services)
        reasons.append(f"{names:.200} share it")
    if (service.replicas or 0) > 1:
        reasons.append(f"{service.name} has {service.replicas} replicas")
    if starts_first(service.spec):
        reasons.append(f"{service.name} updates start-first")
    if scale_labels(service.labels):
        reasons.append(f"{service.name} is autoscaled")
    for reason in reasons:
        yield f"a durable volume serves one task at a time, but {reason}. Change that first"


def _holders(run: Run) -> set[str]:
    """Return the instances that have reported a local volume of this name."""
    if not run.view.inventories.restored:
        raise Unread("the nodes' inventories")
    return {
        instance
        for instance, inventory in run.view.inventories.nodes.items()
        if any(mount.kind == MountKind.VOLUME and mount.name == run.name for mount in inventory.mounts)
    }


def _choose_source(run: Run, services: Sequence[SwarmService]) -> Node:
    view = run.view
    wanted = run.request.node
    # An inventory can be older than a task.
    tasks = (task for service in services for task in tasks_of(run, service))
    used = {task.node for task in tasks if task.alive}
    holders = _holders(run) | {node.instance for node in view.nodes if node.instance and node.id in used}
    if wanted:
        named = (node for node in view.nodes if wanted in {node.instance, node.hostname, node.id})
        holders = {node.instance for node in named if node.instance}
        if not holders:
            raise Abort(f"node {wanted!r:.80} not found. Check `quorate cluster volume list`")
    if not holders:
        raise Abort(
            f"no node has reported a local volume {run.name}. Check `quorate cluster volume list`, or pass "
            "--node if it is less than a minute old"
        )
    if len(holders) > 1:
        raise Abort(f"{run.name} exists on {', '.join(sorted(holders)):.300}. Choose the copy with --node")
    (instance,) = holders
    source = view.node_of(instance)
    if source is None:
        raise Abort(f"{instance} has the volume, but is down. Repeat the command once it is back")
    if used - {source.id}:
        run.note(f"its service now runs on another copy of {run.name}, whose data is not imported")
    return source


def _choose_target(run: Run, source: Node, services: Sequence[SwarmService]) -> Node:
    """Return the node that fills the volume, in a zone where the service can run afterwards."""
    nodes = eligible_nodes(run, [replace(service, spec=with_pin(service.spec, None)) for service in services])
    others = (run.draft.registry.active(name) for service in services for name in durable_names(run, service))
    required = {volume.zone for volume in others if volume}
    zone = run.request.zone or min(required, default="")
    if zone and zone not in run.view.zones:
        refuse_zone(run, f"the cluster does not use zone {zone!r:.40}")
    if required and zone not in required:
        raise Abort(f"the other volumes of its service are in {min(required)}. Omit --zone")
    if zone:
        nodes = [node for node in nodes if node.labels[LABEL_ZONE] == zone]
    if not nodes:
        place = f" in {zone}" if zone else ""
        raise Abort(
            f"no node{place} has the volume plugin and meets the constraints of its "
            "service. Publish current images, and add a node with `quorate cluster scale`"
        )
    nearby = [node for node in nodes if node.labels[LABEL_ZONE] == source.labels.get(LABEL_ZONE)]
    if nearby and source.has_volume_plugin:
        return source
    return min(nearby or nodes, key=lambda node: node.id)


def _stop(run: Run) -> bool:
    if run.request.options is None:
        raise Abort("the request has no size. Pass --size")
    return stop_services(run, local_users(run))


def _require_stopped(run: Run) -> None:
    for service in local_users(run):
        if is_running(run, service):
            if copy := run.draft.registry.active(run.name):
                run.draft.retire(copy.key)  # It is outdated now, so no deployment may switch to it.
            raise Abort(
                f"{service.name} was started on the local volume, so the copy is retired. Repeat the import"
            )


def _copy(run: Run) -> bool:
    request = run.request
    _require_stopped(run)
    if not run.operation.staged:
        assert request.options is not None
        source = FROM_STREAM if request.is_streamed else FROM_LOCAL
        staged = run.draft.stage(
            run.name, request.zone, request.options, source=source, prepare_on=request.target
        )
        run.update(staged=staged.key)
    if run.staged.ready:
        return True
    for instance in (request.node, request.target):
        if run.view.node_of(instance) is None:
            raise Abort(f"{instance} went down during the copy. Repeat the import")
    response = run.view.response(run.staged)
    if response and response.error and run.lasted("error") >= NODE_ERROR_SECONDS:
        error = without_control_characters(response.error[:_MAX_ERROR_CHARACTERS])
        raise Abort(f"{request.target} reports: {error}")
    if request.is_streamed:
        _warn_if_unattended(run)
    return False


def _snapshot(run: Run) -> bool:
    _require_stopped(run)
    if not complete_snapshot(run, run.staged):
        return False
    run.draft.activate(run.staged.key)
    return True


def _switch(run: Run) -> bool:
    _require_stopped(run)
    for service in local_users(run):
        update_service(run, service, _with_driver(run, with_pin(service.spec, None)))
    return not local_users(run)


def _with_driver(run: Run, spec: Raw) -> Raw:
    driver = {"Name": DRIVER, "Options": run.active.options.to_driver_opts()}
    template = spec["TaskTemplate"]
    mounts = []
    for mount in template["ContainerSpec"]["Mounts"]:
        if mount.get("Type") == "volume" and mount.get("Source") == run.name:
            options = mount.get("VolumeOptions") or {}
            mounts.append({**mount, "VolumeOptions": {**options, "DriverConfig": driver}})
        else:
            mounts.append(mount)
    container = {**template["ContainerSpec"], "Mounts": mounts}
    return {**spec, "TaskTemplate": {**template, "ContainerSpec": container}}


def _await_removal(run: Run) -> bool:
    """A node rejects the task while it has a local volume of the same name."""
    request = run.request
    if request.local_removed or not run.view.in_cluster(request.node):
        return True
    if not _switch(run):
        return False
    if request.cancel:
        command = f"quorate cluster docker --node {request.node} -- volume rm {run.name}"
        run.note(f"the import was already complete. Remove the local volume with `{command}`")
    _warn_if_unattended(run)
    return request.cancel


def _warn_if_unattended(run: Run) -> None:
    if run.lasted("unattended") >= UNATTENDED_SECONDS:
        message = (
            f"its import continues only while `quorate cluster volume import {run.name}` runs. If that was "
            "interrupted, repeat it, or run `quorate cluster volume cancel`"
        )
        run.draft.warn("volume-import", run.name, message)


IMPORT_VOLUME = Procedure(
    _plan,
    [
        Step("stop", "stopping its tasks", _stop, STEP_SECONDS),
        Step(COPY_STEP, "copying and verifying the data", _copy),
        Step("snapshot", "taking the first snapshot", _snapshot),
        Step("switch", "switching to the durable volume", _switch, final=True),
        Step(REMOVE_STEP, "removing the local volume", _await_removal, final=True),
    ],
)
