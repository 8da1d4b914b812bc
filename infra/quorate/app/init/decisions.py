"""The decisions of `init`, and the cluster that they are made for."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.app.init.volumes import (
    Contents,
    Pin,
    storage_of,
)
from quorate.app.storage.drivers import Volume


@dataclass(frozen=True)
class Target:
    """A cluster, which need not exist yet. `zones` can run tasks, and `routes` means that it has a domain."""

    cluster: str
    region: str
    zones: int = 1
    durable: bool = True
    efs: bool = False
    routes: bool = True
    without_rds: str = "init does not change an existing cluster. See `quorate docs databases`"
    """Why PostgreSQL stays in a container, or empty if it may use RDS."""
    efs_backups: bool = False
    domain: str = ""
    """Empty if it is not known."""
    only_host: str = ""
    """The certificate's single name, if it has no wildcard."""

    def storage_for(self, volume: Volume, contents: Contents, serving: list[str]) -> str:
        """Return the kind of storage that this cluster gives a volume."""
        return storage_of(volume, contents, serving, durable=self.durable, efs=self.efs)


@dataclass
class ServiceDecisions:
    """The settings that the overlay gives one service.

    `volumes` has the name of each added volume by its target. `port` is 0 unless the service is public.
    """

    port: int = 0
    replicas: int = 0
    aliases: dict[str, str] = field(default_factory=dict)
    """By network, the alias that replaces `container_name`, which Compose refuses with replicas."""
    drop_mounts: list[str] = field(default_factory=list)
    volumes: dict[str, str] = field(default_factory=dict)
    read_only: list[str] = field(default_factory=list)
    disposable: str = ""
    interrupt: bool = False
    loses_writes: list[str] = field(default_factory=list)
    """The dropped mounts that were writable directories."""
    stops_for: list[str] = field(default_factory=list)
    """The volumes for which each release stops this service of the site."""
    database: str = ""
    stays_container: str = ""
    """Why this PostgreSQL server is not on RDS."""
    binds_hostname: bool = False
    """Whether the server would listen on only one of its networks, which may not be the router's."""
    sticky: bool = False
    behind: str = ""
    """The public proxy that passes requests to this built service."""
    starts_first: bool = False
    lacks_health_check: bool = False
    """Whether a new task would get its proxy's requests before it listens."""
    local_sessions: str = ""
    """The setting that prevents a second replica."""
    hostname_aliases: dict[str, str] = field(default_factory=dict)
    """By network, the alias that replaces `hostname`, which other stacks could resolve."""
    stable_hostname: bool = False
    """Whether its data may depend on a host name that never changes."""
    unshared: list[str] = field(default_factory=list)
    """The mounts of another service's database that the user has agreed to drop."""
    lacks_volume: bool = False
    """Whether this is a ready-made application with a database, and nowhere to keep files."""
    left_out: bool = False
    """Whether this is a TLS proxy that the load balancer replaces."""
    host: str = ""
    """Empty for the stack's default host."""
    restarts_empty: bool = False
    """Whether the user has agreed to drop the volume at `disposable`."""
    compress: bool = False
    finishes_requests: bool = False
    """For `init --json`: whether the service gets the default, which needs no label."""

    @property
    def has_settings(self) -> bool:
        """False if there is only something to report, and nothing to write."""
        reports = ServiceDecisions(
            stops_for=self.stops_for,
            stays_container=self.stays_container,
            behind=self.behind,
            lacks_health_check=self.lacks_health_check,
            local_sessions=self.local_sessions,
            lacks_volume=self.lacks_volume,
        )
        return self != reports

    @property
    def network_aliases(self) -> dict[str, list[str]]:
        networks: dict[str, list[str]] = {}
        for network, alias in sorted({*self.aliases.items(), *self.hostname_aliases.items()}):
            networks.setdefault(network, []).append(alias)
        return networks


@dataclass(frozen=True)
class Decisions:
    """The content of an application's overlay.

    `public` names the routed services, and `storage` has the kind of each volume.
    """

    services: Mapping[str, ServiceDecisions]
    storage: Mapping[str, str]
    public: tuple[str, ...]
    databases: Mapping[str, int] = field(default_factory=dict)
    """The version of each RDS instance that the cluster needs."""
    database_volumes: tuple[str, ...] = ()
    """The volumes with database files. They get hourly snapshots, and are never on EFS."""
    unused_volumes: tuple[str, ...] = ()
    """Those that RDS replaces, and that only other environments use."""
    with_dotenv: tuple[str, ...] = ()
    """The services whose image would contain this machine's `.env`."""
    unknown_files: tuple[str, ...] = ()
    """The volumes on EFS whose name and path do not suggest plain files."""
    contents: Mapping[str, Contents] = field(default_factory=dict)
    pins: tuple[Pin, ...] = ()
    candidates: Mapping[str, int] = field(default_factory=dict)
    """The port of each service that the user may have wanted to be public instead."""
    stop_first: tuple[str, ...] = ()
    """The services outside the site that stop to hand over a volume."""
    hidden_code: tuple[tuple[str, str, str], ...] = ()
    """The service, volume and target of each mount over files that the Dockerfile copies."""
    not_imported: tuple[str, ...] = ()
    """The volumes of servers whose data `data import` cannot load."""
