"""Decide whether a cluster's published images are at fault, and restore those that its nodes run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from quorate.client.aws.instances import describe_instances
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable, current_report
from quorate.cluster.managers.slots import image_engine, kept_instances
from quorate.cluster.pools.group import RESOLVE, PoolGroup
from quorate.contract.engines import is_downgrade
from quorate.contract.hostnames import INSTANCE_ID
from quorate.errors import Failed
from quorate.image.amis import ImageRegion
from quorate.image.compatibility import read_traits


class ClusterImages:
    """The images that were current when a run began. `groups` has each pool by name, and a slot as None."""

    def __init__(self, table: RequestTable, groups: Mapping[str | None, PoolGroup]) -> None:
        self._table = table
        session = table.session
        self._ec2 = session.client("ec2", config=CALLS)
        self._region = ImageRegion(str(session.region_name), self._ec2, session.client("ssm", config=CALLS))
        self._sources = {name: group.configured_launch().image for name, group in groups.items()}
        self._current = {name: group.next_launch().image for name, group in groups.items()}

    def agent_changes(self) -> bool:
        """Return whether the managers' image was built by another version of Quorate than they run."""
        running = self._in_service(None)
        new = self._current[None]
        traits = read_traits(self._region.name, {new, *running})
        agent = current_report(self._table).agent
        wanted = traits[new].revision
        return bool(wanted) and any((traits[image].revision or agent) != wanted for image in running)

    def roll_back(self, failed: str | None) -> Iterator[tuple[str, str]]:
        """Withdraw the image of the `failed` group, and yield each withdrawn image with the restored one.

        An image that most nodes of the group already run is not at fault. The other role's image comes from
        the same build, so it is withdrawn too unless it has proved itself in that way. It goes first, so
        that the run after an interruption finds the fault again.
        """
        if self._proven([failed]):
            return
        for source in sorted(set(self._sources.values()), key=self._sources[failed].__eq__):
            users = [name for name in self._sources if self._sources[name] == source]
            if (failed in users or not self._proven(users)) and (restored := self._restore(source, users)):
                yield self._current[users[0]], restored

    def _restore(self, source: str, users: list[str | None]) -> str:
        """Move the cluster's label back, and return its image. Other clusters share unlabelled sources."""
        parameter, _, label = source.removeprefix(RESOLVE).rpartition(":")
        if label != self._table.names.image_label:
            return ""
        was = self._region.published(parameter, self._table.cluster)
        if was.rolled_back or was.current != self._current[users[0]]:
            return ""
        # The previous image is untested if an earlier run stopped before it replaced a node.
        used = {image for name in users for image in self._in_service(name)} or {was.previous or ""}
        available = {image.id for image in self._region.images() if image.state == "available"}
        candidates = (available & used) - {was.current}
        versions = self._region.versions(parameter)
        if was.previous and was.previous in candidates:
            # A later one may have been withdrawn, and remain only on a node that could not be replaced.
            candidates = {was.previous}
        version = max((number for number, image in versions.items() if image in candidates), default=0)
        if not version:
            return ""
        engine = image_engine(self._table.session, versions[version])
        if None in users and is_downgrade(engine, current_report(self._table).manager_engines):
            raise Failed(f"the managers cannot return to engine {engine}. Publish a fixed image")
        self._region.restore(parameter, versions[version], version, self._table.cluster)
        return versions[version]

    def _proven(self, groups: list[str | None]) -> bool:
        current = [image == self._current[name] for name in groups for image in self._in_service(name)]
        return 2 * sum(current) > len(current)

    def _in_service(self, group: str | None) -> list[str]:
        """Return the image of each manager, including a departing one, or of each schedulable worker."""
        report = current_report(self._table)
        nodes = next((pool.nodes for pool in report.pools if pool.name == group), {})
        ids = {instance for instance, active in nodes.items() if active}
        if group is None:
            ids = {manager.instance for manager in report.managers} | kept_instances(report)
        known = sorted(filter(INSTANCE_ID.fullmatch, ids))
        return [instance["ImageId"] for instance in describe_instances(self._ec2, known)]
