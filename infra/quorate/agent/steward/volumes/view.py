"""What one step of the volume rules knows. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from quorate.agent.steward.volumes.actions import Outcome, VolumeAction
from quorate.agent.steward.volumes.claims import Claim, find_claims, find_unscheduled
from quorate.contract.durable_volumes import DurableVolume, DurableVolumesConfig, VolumeRegistry
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_grants import Mounts, MountStatus
from quorate.contract.volume_requests import VolumeRequest
from quorate.swarm.state.ebs import EbsSnapshot, EbsVolume
from quorate.swarm.state.inventories import Inventories
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node


@dataclass(frozen=True)
class VolumeView:
    """The inputs of one step. `now` is monotonic time, and `utc` is Unix time."""

    now: float
    utc: float
    cluster: str
    registry: VolumeRegistry
    request: VolumeRequest | None = None
    nodes: tuple[Node, ...] = ()
    services: tuple[SwarmService, ...] = ()
    """All services."""
    tasks: tuple[ServiceTask, ...] = ()
    """The tasks of the services with durable volumes, and of those that mount the name in an open request."""
    ebs: Mapping[str, EbsVolume | None] = field(default_factory=dict)
    """The registered volumes by ID: None if EC2 does not list one, and no entry if EC2 did not respond."""
    tagged: tuple[EbsVolume, ...] | None = None
    """All volumes with the cluster's tag. Read only for an unregistered name or an open request."""
    elsewhere: Mapping[str, str] | None = field(default_factory=dict)
    """With `restoreFrom`: for each unregistered name, the other clusters that have data of that name."""
    snapshots: tuple[EbsSnapshot, ...] | None = None
    """Snapshots of unregistered volumes and of an open request's volumes, or None until they are read."""
    mounts: Mapping[str, Mounts] = field(default_factory=dict)
    """The nodes' responses, by instance ID."""
    instances: frozenset[str] = frozenset()
    """The instances of the cluster's groups."""
    leaving: frozenset[str] = frozenset()
    """The instances that are terminating or have a Spot interruption notice."""
    stopped: frozenset[str] = frozenset()
    """The unresponsive holders that EC2 has just reported as stopped or terminated."""
    inventories: Inventories = field(default_factory=Inventories)
    outcomes: Mapping[VolumeAction, Outcome] = field(default_factory=dict)
    zones: tuple[str, ...] = ()
    """The cluster's zone IDs."""
    drilling: bool = False
    """Whether a drill may be the reason why a holder is silent."""
    config: DurableVolumesConfig = field(default_factory=lambda: DurableVolumesConfig(""))
    history: Sequence[EbsSnapshot] | None = None
    """All of the cluster's snapshots, if they have been read. They can be minutes old."""
    policy_errors: Mapping[str, str] = field(default_factory=dict)
    """By schedule, why its policy takes no snapshots."""

    @cached_property
    def claims(self) -> Mapping[str, list[Claim]]:
        """The tasks that need each volume name, oldest first."""
        return find_claims(self.services, self.tasks, self.nodes)

    @cached_property
    def unscheduled(self) -> Mapping[str, str]:
        """The service of each volume name whose task is pending."""
        return find_unscheduled(self.services, self.tasks)

    @cached_property
    def last_snapshots(self) -> Mapping[str, EbsSnapshot]:
        """The latest completed snapshot by volume ID."""
        known = list(self.history or ()) + list(self.snapshots or ())
        completed = [snapshot for snapshot in known if snapshot.completed]
        oldest_first = sorted(completed, key=lambda snapshot: snapshot.started)
        # A later snapshot replaces the entry of an earlier one.
        return {snapshot.volume_id: snapshot for snapshot in oldest_first}

    @cached_property
    def healthy_zones(self) -> list[str]:
        """The cluster's zones in which a node can run tasks."""
        active = (node for node in self.nodes if node.ready and node.availability == "active")
        zones = {node.labels.get(LABEL_ZONE) for node in active}
        return [zone for zone in self.zones if zone in zones]

    def is_zone_down(self, zone: str) -> bool:
        return not any(node.labels.get(LABEL_ZONE) == zone and not node.down for node in self.nodes)

    @property
    def operating(self) -> bool:
        """Whether a request is new or an operation is unfinished."""
        return is_operating(self.registry, self.request)

    def node_of(self, instance: str) -> Node | None:
        """Return the instance's node, unless Swarm lists none or reports it as down."""
        return self._responsive_nodes.get(instance)

    @cached_property
    def _responsive_nodes(self) -> dict[str | None, Node]:
        return {node.instance: node for node in self.nodes if not node.down}

    def in_cluster(self, instance: str) -> bool:
        return instance in self.instances or any(node.instance == instance for node in self.nodes)

    def response(self, volume: DurableVolume) -> MountStatus | None:
        """Return the holder's response to its current grant."""
        for status in self.mounts.get(volume.holder, Mounts()).volumes:
            if status.volume_id == volume.volume_id and status.generation == volume.generation:
                return status
        return None

    def succeeded(self, action: VolumeAction) -> bool:
        return action in self.outcomes and not self.outcomes[action].error

    def failure(self, action: VolumeAction) -> str:
        """Return the error of the action's last attempt, or an empty string."""
        return self.outcomes.get(action, Outcome()).error


def is_operating(registry: VolumeRegistry, request: VolumeRequest | None) -> bool:
    operation = registry.operation
    if operation is None:
        return request is not None
    return not operation.finished or (request is not None and request.id != operation.request.id)
