"""Keep the lab's PostgreSQL servers in step with the simulated RDS API and with zone outages."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Collection
from functools import cached_property

from quorate.errors import Failed
from quorate_lab.cloud.database_views import InstanceView
from quorate_lab.cloud.storage_access import StorageAccess
from quorate_lab.databases.instance import Instance
from quorate_lab.databases.server import ServerFolder
from quorate_lab.hosts.fabric import Fabric
from quorate_lab.hosts.file_system import export

_POLL_SECONDS = 0.25

log = logging.getLogger(__name__)


class DatabaseService:
    """`addresses` maps each endpoint to its primary, and each EFS file system to its mount targets."""

    def __init__(
        self, storage: StorageAccess, fabric: Fabric, lost_zones: Callable[[], Collection[str]]
    ) -> None:
        self._storage = storage
        self._fabric = fabric
        self._lost_zones = lost_zones
        self._directory = fabric.names.directory / "databases"
        self._instances: dict[str, Instance] = {}
        self.addresses: dict[str, list[str]] = {}

    def start(self) -> None:
        self._storage.use_servers(self._directory)
        threading.Thread(target=self._serve, name="databases", daemon=True).start()

    @cached_property
    def _folder(self) -> ServerFolder:
        return ServerFolder(self._directory, self._fabric.names.lab_id)

    def _serve(self) -> None:
        while True:
            time.sleep(_POLL_SECONDS)
            try:
                self._follow_all()
            except Exception:
                log.exception("failed to sync the PostgreSQL servers with the cloud")

    def _follow_all(self) -> None:
        for name, addresses in self._storage.mount_targets().items():
            export(self._fabric.names, name)
            self.addresses[name] = addresses
        views = self._storage.databases()
        for deleted in self._instances.keys() - {view.resource_id for view in views}:
            self._instances.pop(deleted).delete()
        for view in (view for view in views if view.status != "failed"):
            try:
                self._follow(view, self._lost_zones())
            except Failed:
                self._storage.report(view, "failed")
                raise

    def _follow(self, view: InstanceView, lost: Collection[str]) -> None:
        if view.resource_id not in self._instances:
            if not (usable := [own for own in view.interfaces if own.zone_id not in lost]):
                return
            if view.origin and view.origin.resource_id in self._instances:
                self._instances[view.origin.resource_id].archive()
            self._instances[view.resource_id] = Instance(self._folder, self._fabric, view, usable[0])
            self._instances[view.resource_id].create()
        instance = self._instances[view.resource_id]
        instance.follow(view, lost)
        primary = instance.primary
        standby = instance.standby
        self.addresses[view.host] = [primary.interface.private_ip]
        status = "available" if primary.server.is_running else "rebooting"
        self._storage.report(view, status, primary.interface, standby.interface if standby else None)
