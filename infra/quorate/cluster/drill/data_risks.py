"""Find the tasks that a drill would separate from their local data.

Swarm replaces each task of a node that is down. The original keeps running until its node reconnects, and is
then stopped. The replacement finds the data only if it starts on the same node, and in a named volume.
"""

from __future__ import annotations

from collections.abc import Iterator

from quorate.cluster.drill.survey import Survey
from quorate.contract.inventory import LocalMount, MountKind, read_inventory
from quorate.contract.labels import LABEL_POOL
from quorate.swarm.rules.service_mounts import may_run_on
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_marks import MountClass, marked_class, matches
from quorate.swarm.state.volumes import local_mounts


def data_risks(survey: Survey) -> Iterator[str]:
    """Describe each mount at risk. The inventories of the zone's nodes must be valid."""
    for node in survey.cut_nodes.values():
        # Only the node knows the volumes that an image declares.
        inventory = read_inventory(survey.inventories[node.address])
        anonymous = [mount for mount in inventory if mount.kind is MountKind.ANONYMOUS]
        for service in survey.services:
            if not any(task.node == node.id for task in survey.tasks_of(service)):
                continue
            mounts = set(local_mounts(service.spec))
            mounts.update(mount for mount in anonymous if service.name in mount.services)
            for mount in sorted(mounts):
                is_only_copy = _is_only_copy(survey, service, node, mount)
                if is_only_copy and not _gets_same_mount(survey, service, node, mount):
                    yield f"{service.name} would restart without its {mount} on {node.hostname_or_id}"


def may_share_data(survey: Survey, service: SwarmService) -> bool:
    """Return whether a replacement can open local data that the original task still uses.

    Swarm does not wait for a task on a down node to stop. Only durable volumes admit one task at a time.
    """
    nodes = [
        survey.cut_nodes[task.node] for task in survey.tasks_of(service) if task.node in survey.cut_nodes
    ]
    for node in nodes:
        for mount in local_mounts(service.spec):
            if not _gets_same_mount(survey, service, node, mount):
                continue
            if marked_class(mount, service.spec) is not MountClass.DISPOSABLE:
                return True
    return False


def _is_only_copy(survey: Survey, service: SwarmService, node: Node, mount: LocalMount) -> bool:
    mount_class = marked_class(mount, service.spec)
    pool = survey.plan.volumes_of(node.labels.get(LABEL_POOL))
    replicated_by_pool = mount_class is MountClass.DATA and matches(mount.name, pool.replicated)
    if mount_class is MountClass.REPLICATED or replicated_by_pool:
        return all(task.node in survey.cut_nodes for task in survey.tasks_of(service))
    return mount_class is MountClass.DATA and not matches(mount.name, pool.disposable)


def _gets_same_mount(survey: Survey, service: SwarmService, node: Node, mount: LocalMount) -> bool:
    """Return whether the task's replacement is certain to get the same mount."""
    if mount.kind is MountKind.ANONYMOUS or ".Task.ID" in mount.name or ".Task.Name" in mount.name:
        return False
    others = [other for other in survey.nodes if other.id != node.id and may_run_on(service, other)]
    if service.is_global or not others:
        return True
    # With one task on every eligible node, and room for no second one, each node gets a task back.
    one_per_node = (service.template.get("Placement") or {}).get("MaxReplicas") == 1
    occupied = {task.node for task in survey.tasks_of(service)}
    return one_per_node and ".Task.Slot" not in mount.name and all(other.id in occupied for other in others)
