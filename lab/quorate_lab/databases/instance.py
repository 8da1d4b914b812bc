"""One RDS instance: a primary, its synchronous standby in another zone, and their backups.

A backup is the copy taken at creation plus the archived WAL, so a snapshot is only a time. The servers
replicate through a Unix socket, because RDS's replication does not pass through security groups either.
"""

from __future__ import annotations

import shutil
import time
from collections.abc import Collection
from dataclasses import dataclass
from ipaddress import IPv4Address

from quorate_lab.cloud.database_views import InstanceView, Interface, Origin, log_folder
from quorate_lab.databases.server import Server, ServerFolder
from quorate_lab.hosts.fabric import Fabric, NetworkAttachment

FAILOVER_SECONDS = 15.0
"""The time from the loss of the primary to the promotion. RDS typically needs 60 to 120 seconds."""


@dataclass(frozen=True)
class Member:
    interface: Interface
    plug: NetworkAttachment
    server: Server


class Instance:
    """`standby` is set only while it has every committed transaction."""

    def __init__(
        self, folder: ServerFolder, fabric: Fabric, view: InstanceView, interface: Interface
    ) -> None:
        self._folder = folder
        self._fabric = fabric
        self._view = view
        self._root = folder.path / view.resource_id
        self._parameters = view.parameters
        self._password = ""
        self._lost_at: float | None = None
        self.primary = self._member(interface)
        self.standby: Member | None = None

    def create(self) -> None:
        self._folder.run("mkdir", "-p", self._root / "wal")
        if self._view.origin:
            self._recover(self._view.origin)
        else:
            self.primary.server.initialize(self._view.master_user)
        self._start(self.primary)
        self.primary.server.copy_to(self._root / "base")

    def follow(self, view: InstanceView, lost: Collection[str]) -> None:
        """React to the zones that are `lost`, and to changes of the instance."""
        if self.standby and (self.standby.interface.zone_id in lost or not view.multi_az):
            self._stop(self.standby)
            self.standby = None
            if self.primary.server.is_running:
                self._wait_for_standbys("")
        if self._lost_at is None and (self.primary.interface.zone_id in lost or view.status == "rebooting"):
            self._stop(self.primary)
            self._lost_at, self._parameters = time.monotonic(), view.parameters
        if self._lost_at is not None:
            if self.primary.interface.zone_id not in lost and not (view.forces_failover and self.standby):
                self._start(self.primary)
            elif self.standby and time.monotonic() - self._lost_at > FAILOVER_SECONDS:
                self.standby.server.sql("SELECT pg_promote()")
                self.primary = self.standby
                self.standby = None
            else:
                return
            self._lost_at = None
            self._wait_for_standbys("standby" if self.standby else "")
            return  # Let DNS change before a new standby is built.
        if view.immediate.items() - self._parameters.items():
            self._parameters = {**self._parameters, **view.immediate}
            for member in filter(None, (self.primary, self.standby)):
                member.server.reload(view.immediate)
        if view.password != self._password:
            self.primary.server.sql(f"ALTER ROLE \"{view.master_user}\" PASSWORD '{view.password}'")
            self._password = view.password
        free = [own for own in view.interfaces if own.zone_id not in {*lost, self.primary.interface.zone_id}]
        if view.multi_az and not self.standby and free:
            self._add_standby(self._member(free[0]))

    def archive(self) -> None:
        """Make everything up to now restorable. Recovery stops only at a commit that is after its target."""
        if (server := self.primary.server).is_running:
            segment = server.sql("SELECT txid_current(); SELECT pg_walfile_name(pg_switch_wal())").split()[-1]
            server.wait_for(f"pg_stat_file('pg_wal/archive_status/{segment}.ready', true) IS NULL")

    def delete(self) -> None:
        """Stop the servers. The backups stay, for the instance's snapshots."""
        self.archive()
        for member in filter(None, (self.primary, self.standby)):
            self._stop(member)
            shutil.rmtree(member.server.data, ignore_errors=True)

    def _recover(self, origin: Origin) -> None:
        source = self._folder.path / origin.resource_id
        server = Server(self._folder, self.primary.server.data)
        self._folder.run("cp", "-a", source / "base", server.data)
        self._folder.run("touch", server.data / "recovery.signal")
        settings = {"restore_command": f"cp {source}/wal/%f %p", "recovery_target_action": "promote"}
        if origin.time:
            settings["recovery_target_time"] = origin.time.isoformat(" ")
        try:
            server.start({**self._parameters, **settings})
            server.wait_for("NOT pg_is_in_recovery()")
            server.sql("CHECKPOINT")
        finally:
            server.kill()

    def _add_standby(self, member: Member) -> None:
        primary = self.primary.server
        shutil.rmtree(member.server.data, ignore_errors=True)
        primary.copy_to(member.server.data)
        self._folder.run("touch", member.server.data / "standby.signal")
        self._start(member, primary_conninfo=f"host={primary.data} application_name=standby")
        self._wait_for_standbys("standby")
        primary.wait_for("sync_state = 'sync' FROM pg_stat_replication WHERE application_name = 'standby'")
        member.server.wait_for(
            f"pg_last_wal_receive_lsn() >= '{primary.sql('SELECT pg_current_wal_flush_lsn()')}'"
        )
        self.standby = member

    def _wait_for_standbys(self, names: str) -> None:
        self.primary.server.sql(
            f"ALTER SYSTEM SET synchronous_standby_names = '{names}'; SELECT pg_reload_conf()"
        )

    def _member(self, interface: Interface) -> Member:
        mac = "06:01:" + IPv4Address(interface.private_ip).packed.hex(":")
        plug = NetworkAttachment(
            interface.id, interface.subnet_id, interface.subnet, interface.private_ip, mac
        )
        server = Server(self._folder, self._root / interface.zone_id, self._fabric.names.netns(interface.id))
        return Member(interface, plug, server)

    def _start(self, member: Member, **settings: str) -> None:
        self._fabric.plug_in(member.plug)
        partial = f"{member.server.data}.wal"
        settings |= {
            "archive_mode": "always",
            "archive_command": f"cp %p {partial} && mv {partial} {self._root}/wal/%f",
            "wal_keep_size": "16MB",
            "logging_collector": "on",
            "log_directory": str(log_folder(self._folder.path, self._view.resource_id)),
            "log_filename": "postgresql.log.%Y-%m-%d-%H",
            "log_line_prefix": "%t:%r:%u@%d:[%p]:",
            "log_timezone": "UTC",
        }
        member.server.start({**self._parameters, **settings})

    def _stop(self, member: Member) -> None:
        """The link goes down first, so that no client sees its connection close."""
        self._fabric.cut([member.plug])
        member.server.kill()
        self._fabric.unplug(member.plug)
