"""The table of data servers, and the rules that recognize them. No I/O happens here."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence
from dataclasses import dataclass

from quorate.swarm.state.services import Raw


@dataclass(frozen=True)
class Server:
    """A kind of server. `names` are those of its images, from any owner, and of its directory in /var/lib.

    `official` has the images that `stop` leaves running. They declare the VOLUMEs `data` and `disposable`.
    An export leaves out the files unless `is_exported`, and suggests `dump`.
    The export of a whole application is refused if it would leave out a server that `is_essential`.
    """

    names: str
    official: tuple[str, ...] = ()
    data: str = ""
    disposable: str = ""
    dump: str = ""
    is_exported: bool = False
    is_essential: bool = False


POSTGRES = Server(
    "postgres|postgresql|postgis|pgvector|timescaledb|timescaledb-ha",
    ("postgres", "postgis/postgis", "pgvector/pgvector"),
    is_exported=True,  # Except the volumes of a service that `is_postgres`.
)
_MYSQL_OPTIONS = "--single-transaction -u USER -p DATABASE"
_SERVERS = (
    POSTGRES,
    Server(
        "mariadb", ("mariadb",), "/var/lib/mysql", dump=f"mariadb-dump {_MYSQL_OPTIONS}", is_essential=True
    ),
    Server(
        "mysql|percona", ("mysql",), "/var/lib/mysql", dump=f"mysqldump {_MYSQL_OPTIONS}", is_essential=True
    ),
    Server(
        "mongo(db)?",
        ("mongo",),
        "/data/db",
        disposable="/data/configdb",
        dump="mongodump --archive",
        is_essential=True,
    ),
    Server("redis|redis-stack", ("redis",), disposable="/data", dump="redis-cli --rdb -"),
    Server("valkey", ("valkey/valkey",), disposable="/data", dump="valkey-cli --rdb -"),
    Server("cassandra|clickhouse|cockroach|couchdb|elasticsearch|influxdb|mssql|neo4j|opensearch|rabbitmq"),
    Server("etcd|kafka|cp-kafka|meilisearch|minio|prometheus|qdrant|solr|typesense", is_exported=True),
)
_DOCKER_HUB = re.compile(r"^(docker\.io/|public\.ecr\.aws/docker/)?(library/)?")
_SERVER_OR_OPTION = re.compile(
    r"-.*"  # an option
    r"|postgres|(mysql|mariadb|mongo)d|\w+-server"  # or a server, such as mysqld or redis-server
)
_DEFAULT_PGDATA = re.compile(r"/(var/lib|bitnami)/postgresql(/\d+)?(/data|/docker|/main)?(/pgdata)?")
"""The mount points that contain an image's default data directory."""


def servers_named(image: str, path: str = "") -> list[Server]:
    """`image` is the end of a repository's name, and `path` a mount point. Only whole names match."""
    names = (image.removesuffix("-server"), path.removeprefix("/var/lib/"))
    return [server for server in _SERVERS if any(re.fullmatch(server.names, name) for name in names)]


@dataclass(frozen=True)
class Program:
    """What a service runs. `written` has the targets of its writable named volumes and bind mounts."""

    image: str
    command: Sequence[str] | None
    pgdata: str
    written: Sequence[str]

    @classmethod
    def of_spec(cls, spec: Raw) -> Program:
        container = (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}
        command = container.get("Command") or container.get("Args")
        variables = dict(entry.split("=", 1) for entry in container.get("Env") or () if "=" in entry)
        mounts = container.get("Mounts") or ()
        written = [mount["Target"] for mount in mounts if mount.get("Source") and not mount.get("ReadOnly")]
        return cls(container.get("Image", ""), command, variables.get("PGDATA", ""), written)

    @classmethod
    def of_compose(cls, service: Raw) -> Program:
        command = service.get("entrypoint") or service.get("command")
        variables = service.get("environment") or {}
        mounts = service.get("volumes", ())
        written = [mount["target"] for mount in mounts if mount.get("source") and not mount.get("read_only")]
        return cls(service.get("image", ""), command, variables.get("PGDATA") or "", written)

    @property
    def repository(self) -> str:
        return re.sub(r"(:[^/@]*)?(@.*)?$", "", self.image)  # without the tag and the digest

    @property
    def runs_server(self) -> bool:
        """False for a client that only borrows a server's image."""
        return not self.command or bool(_SERVER_OR_OPTION.fullmatch(self.command[0]))

    @property
    def official_server(self) -> Server | None:
        repository = _DOCKER_HUB.sub("", self.repository)
        matches = (server for server in _SERVERS if repository in server.official)
        return next(matches, None) if self.runs_server else None

    @property
    def has_postgres_image(self) -> bool:
        return bool(re.fullmatch(POSTGRES.names, posixpath.basename(self.repository)))

    @property
    def is_postgres(self) -> bool:
        # PGDATA alone proves nothing: an application can share it through an env_file, and mount /data too.
        is_plausible = bool(re.search(f"({POSTGRES.names})$", self.repository))
        paths = (path for path in self.written if is_plausible or "/postgresql" in path)
        writes_data = any(holds_pgdata(path, self.pgdata) for path in paths)
        return writes_data or (self.has_postgres_image and self.runs_server)


def holds_pgdata(mount_point: str, pgdata: str = "") -> bool:
    """Return whether a mount has PostgreSQL's data directory, which is `pgdata` or an image's default."""
    path = posixpath.normpath(mount_point)
    return f"{pgdata}/".startswith(f"{path}/") if pgdata else bool(_DEFAULT_PGDATA.fullmatch(path))
