"""Decide how an application differs between a laptop and a cluster."""

from __future__ import annotations

import copy
import os
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import product
from pathlib import Path, PurePosixPath

from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_MAINTENANCE
from quorate.errors import UsageError
from quorate.operations.app.compose_cli import Model
from quorate.operations.app.database.postgres import is_postgres_server, major_version
from quorate.operations.app.database_images import database_of
from quorate.operations.app.overlay import zones
from quorate.operations.app.overlay.image_contents import (
    dockerfile_text,
    ignore_rule,
    image_contains,
    paths_in_image,
)
from quorate.operations.app.overlay.source_mounts import data_directories, needed_files
from quorate.operations.app.storage import Volume, is_data, managed_volumes
from quorate.operations.app.translate.mounted_files import CONFIGURATION_PATH, repository_of, sqlite_files
from quorate.operations.app.translate.services import ROUTE_LABELS
from quorate.operations.app.translate.sources import escaped, unescaped
from quorate.scaling.scale_labels import scale_labels

ChoosePublic = Callable[[Mapping[str, int]], str | None]
"""Takes the port of each service that could be public, and returns one of their names or None."""
_HTTP_PORTS = (80, 8080, 8000, 3000, 5000)
_OTHER_PORTS = frozenset(
    {22, 25, 53, 443, 1433, 3306, 5005, 5432, 5672, 5678, 6379, 9092, 9229, 11211, 27017}
)
"""Databases, brokers, debuggers and other servers that do not take plain HTTP requests."""
_PROXY = re.compile(r"caddy|envoy|httpd|nginx|openresty|proxy|traefik|varnish")
_DATA_PATH = re.compile(r"^/(var/lib|data|bitnami)/|[/_](data|logs?|media|storage|uploads)$")
_BUILD_OUTPUT = re.compile(r"/(node_modules|\.?venv|vendor|target|bundle|\.next|__pycache__)$")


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


@dataclass
class ServiceDecisions:
    """`volumes` has the name of each added volume by its target. `port` is 0 unless the service is public."""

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
    """The volumes for which each release stops this public service."""
    database: str = ""
    stays_container: str = ""
    """Why this PostgreSQL server is not on RDS."""
    binds_hostname: bool = False
    """Whether the server would listen on only one of its networks, which may not be the router's."""


@dataclass(frozen=True)
class Decisions:
    """`public` names the routed services, and `storage` has the kind of each volume."""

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
    """The volumes on EFS whose name and path do not suggest uploads."""


def decide(
    root: Path,
    model: Model,
    target: Target,
    choose_public: ChoosePublic,
    route: tuple[str, int] | None = None,
) -> Decisions:
    """`route` is the service and port that the user has made public. Raises UsageError if it is invalid."""
    original = model["services"]
    model = {"volumes": {}, **copy.deepcopy(model)}  # It is edited to what `deploy` will see.
    services = model["services"]
    decided = {name: ServiceDecisions() for name in services}
    for service in services.values():
        service.setdefault("volumes", [])
        service.setdefault("deploy", {}).setdefault("labels", {})
    _replace_data_directories(repository_of(root), model, decided)
    for name in services:
        _drop_source_mounts(services, name, decided[name])
        _name_anonymous_volumes(model, name, decided[name])
        decided[name].binds_hostname = _binds_hostname(services[name])
    volumes = list(managed_volumes(model))
    databases = _choose_databases(services, decided, target)
    database_volumes = tuple(v.key for v in volumes if zones.holds_database(v, original))
    public = [name for name, service in services.items() if ROUTE_LABELS & service["deploy"]["labels"].keys()]
    ports = {name: port for name, service in services.items() if (port := _http_port(service))}
    if route:
        if route[0] not in services:
            raise UsageError(f"invalid --public {route[0]!r:.80}: the services are {', '.join(services)}")
        if not target.routes:
            raise UsageError(
                f"--public needs a domain, and cluster {target.cluster} has none. Give it one with --domain"
            )
        public = sorted({*public, route[0]})
        decided[route[0]].port = route[1]
    elif ports and target.routes and not public:
        chosen = _sole_server(services, ports) or choose_public(ports)
        if chosen:
            public = [chosen]
            decided[chosen].port = ports[chosen]
    storage = {
        v.key: _storage(
            v, replace(target, efs=False) if v.key in database_volumes else target, services, public
        )
        for v in volumes
    }
    for name in public:
        decided[name].stops_for = [
            mount["source"]
            for mount in services[name]["volumes"]
            if (kind := storage.get(mount.get("source"))) == "durable"
            or (kind == "pinned" and not mount.get("read_only"))
        ]
        # A single replica must stop before its successor may use its volume.
        uses_efs = any(storage.get(mount.get("source")) == "efs" for mount in services[name]["volumes"])
        if (target.zones > 1 or uses_efs) and _can_replicate(services[name], storage):
            decided[name].replicas = 2
            if alias := services[name].get("container_name"):
                decided[name].aliases = dict.fromkeys(services[name]["networks"], alias)
    for name, service in (user for v in volumes if storage[v.key] == "durable" for user in v.users):
        decided[name].interrupt = name not in public and LABEL_MAINTENANCE not in service["deploy"]["labels"]
    changed = {name: decisions for name, decisions in decided.items() if decisions != ServiceDecisions()}
    unused = tuple(v.key for v in volumes if all(decided[name].database for name, _ in v.users))
    builds = {name: service["build"] for name, service in services.items() if "build" in service}
    with_dotenv = tuple(name for name, build in builds.items() if paths_in_image(build, root / ".env"))
    unknown = tuple(v.key for v in volumes if storage[v.key] == "efs" and not zones.holds_uploads(v))
    return Decisions(
        changed, storage, tuple(public), databases, database_volumes, unused, with_dotenv, unknown
    )


def _choose_databases(
    services: Mapping[str, Model], decided: Mapping[str, ServiceDecisions], target: Target
) -> dict[str, int]:
    databases: dict[str, int] = {}
    for name in (name for name, service in services.items() if is_postgres_server(service)):
        decided[name].stays_container = target.without_rds or zones.why_not_on_rds(name, services)
        if not decided[name].stays_container:
            decided[name].database = zones.database_key(name, databases)
            databases[decided[name].database] = major_version(services[name])
    return databases


def _storage(volume: Volume, target: Target, services: Mapping[str, Model], public: list[str]) -> str:
    """Beside a database server, an application's other volumes hold plain files."""
    serves = any(name in public for name, _ in volume.users) and any(
        "build" in user for _, user in volume.users
    )
    has_server = any(map(zones.is_database_server, services.values()))
    has_files = zones.holds_uploads(volume) or has_server
    # Otherwise, a volume of several services would be pinned, and lost with its node.
    is_shared = has_server and zones.holds_shared_uploads(volume)
    if target.efs and ((serves and has_files) or is_shared) and "{{" not in volume.definition.get("name", ""):
        return "efs"
    return volume.default_storage(durable=target.durable, efs=target.efs)


def _sole_server(services: Mapping[str, Model], ports: Mapping[str, int]) -> str | None:
    """Return the only built HTTP server, unless a route to it might bypass a proxy."""
    built = [name for name in ports if "build" in services[name]]
    if len(built) != 1:
        return None
    for name, other in services.items():
        published = {str(port.get("published")) for port in other.get("ports", ())}
        is_caller = name in ports and built[0] in other.get("depends_on", ())
        is_proxy = published and _PROXY.search(other.get("image", ""))
        if name != built[0] and (published & {"80", "443"} or is_caller or is_proxy):
            return None
    return built[0]


def _binds_hostname(service: Model) -> bool:
    """Next.js's standalone server listens on $HOSTNAME, which Docker sets to the container's name."""
    text = re.sub(r"(?m)^[ \t]*#.*", "", dockerfile_text(service["build"])) if "build" in service else ""
    is_chosen = re.search(r"\bHOSTNAME\b", text) or "HOSTNAME" in (service.get("environment") or ())
    return ".next/standalone" in text and not is_chosen


def _copied_mounts(services: Mapping[str, Model], service: Model) -> Iterator[tuple[Model, Model]]:
    """Yield each bind mount whose path the Dockerfile copies to the same place, with the build."""
    same_image = (other for other in services.values() if other.get("image", "") == service.get("image"))
    build = next((other["build"] for other in (service, *same_image) if "build" in other), None)
    for mount in list(service["volumes"]):
        is_bind = mount["type"] == "bind" and not mount["source"].endswith("/.env")
        if (
            build
            and is_bind
            and image_contains(build, Path(unescaped(mount["source"])), unescaped(mount["target"]))
        ):
            yield mount, build


def _mount_inner_data(services: Mapping[str, Model]) -> set[str]:
    """Give the data in source mounts its own mount, in each service that sees it. Return its directories."""
    data = {
        path
        for service in services.values()
        for mount, _ in _copied_mounts(services, service)
        for path in data_directories(service, mount).values()
    }
    for service in services.values():
        binds = [mount for mount in service["volumes"] if mount["type"] == "bind"]
        for mount, path in product(binds, sorted(data)):
            # A mount of the host's root, such as a monitoring agent's, is not a view of the project.
            if (source := Path(unescaped(mount["source"]))) in path.parents[:-1]:
                target = str(PurePosixPath(mount["target"], escaped(path.relative_to(source))))
                if all(other["target"] != target for other in service["volumes"]):
                    service["volumes"].append({**mount, "source": escaped(path), "target": target})
    return set(map(escaped, data))


def _replace_data_directories(root: Path, model: Model, decided: Mapping[str, ServiceDecisions]) -> None:
    """Turn each directory into one volume for all services that mount it."""
    data = _mount_inner_data(model["services"])
    binds = [(name, m) for name, s in model["services"].items() for m in s["volumes"] if m["type"] == "bind"]
    keys: dict[str, str] = {}
    for name, mount in binds:
        source = mount["source"]
        target = mount["target"]
        holds_data = source in data or (_DATA_PATH.search(target) and not CONFIGURATION_PATH.search(target))
        is_file = os.path.isfile(unescaped(source))  # noqa: PTH113 - it never raises
        # Other paths, such as /var/lib/docker, belong to the host rather than to the project.
        is_own = Path(unescaped(source)).is_relative_to(root) or Path(source).is_relative_to(Path.home())
        if holds_data and is_own and not (is_file or mount.get("read_only") or source in keys):
            keys[source] = _new_volume(model, name, target)
    for name, mount in binds:
        if key := keys.get(mount["source"]):
            mount.update(type="volume", source=key)
            decided[name].volumes[mount["target"]] = key
            decided[name].read_only += [mount["target"]] if mount.get("read_only") else []


def _drop_source_mounts(services: Mapping[str, Model], name: str, decided: ServiceDecisions) -> None:
    service = services[name]
    has_server = any(database and database.data for database in map(database_of, services.values()))
    dropped = [
        mount
        for mount, build in _copied_mounts(services, service)
        if not any(map(ignore_rule(build), needed_files(service, mount, build)))
        # Beside a database server, a file that merely lies in the source tree is a leftover.
        if (has_server and mount["source"] == build["context"]) or not _keeps_sqlite(service, mount)
    ]
    decided.loses_writes = [
        m["target"] for m in dropped if not m.get("read_only") and Path(unescaped(m["source"])).is_dir()
    ]
    if dropped:
        # These volumes shield dependencies from a source mount. Kept, they would never be updated.
        dropped += [
            m for m in service["volumes"] if m["type"] == "volume" and _BUILD_OUTPUT.search(m["target"])
        ]
    decided.drop_mounts = [mount["target"] for mount in dropped]
    service["volumes"] = [mount for mount in service["volumes"] if mount not in dropped]


def _keeps_sqlite(service: Model, mount: Model) -> bool:
    """Without such a mount, each container would write to its own copy, and every release would delete it."""
    if mount["type"] != "bind" or mount.get("read_only"):
        return False
    source = Path(unescaped(mount["source"]))
    target = PurePosixPath(mount["target"])
    inner = [m["target"] for m in service["volumes"] if not target.is_relative_to(m["target"])]
    paths = (target / file.relative_to(source) for file in sqlite_files(source))
    return any(not any(map(path.is_relative_to, inner)) for path in paths)


def _name_anonymous_volumes(model: Model, name: str, decided: ServiceDecisions) -> None:
    """Compose keeps an anonymous volume when it replaces a container, but Swarm deletes it."""
    service = model["services"][name]
    if database := database_of(service):
        targets = [m["target"] for m in service["volumes"]] + [
            t.split(":")[0] for t in service.get("tmpfs", ())
        ]
        overlaps = (f"{database.data}/".startswith(f"{t}/") or t.startswith(database.data) for t in targets)
        if database.data and not any(overlaps):
            service["volumes"].append({"type": "volume", "target": database.data})
        if database.disposable not in targets and LABEL_DISPOSABLE not in service["deploy"]["labels"]:
            decided.disposable = database.disposable
    for mount in service["volumes"]:
        target = mount["target"]
        is_anonymous = mount["type"] == "volume" and "source" not in mount
        if is_anonymous and is_data(target, service) and not _BUILD_OUTPUT.search(target):
            mount["source"] = decided.volumes[target] = _new_volume(model, name, target)


def _new_volume(model: Model, service: str, target: str) -> str:
    key = re.sub(r"[^A-Za-z0-9_]+", "-", f"{service}-{PurePosixPath(target).name}")
    while key in model["volumes"]:
        key += "-2"
    model["volumes"][key] = {}
    return key


def _http_port(service: Model) -> int:
    ports = [int(port["target"]) for port in service.get("ports", ()) if port.get("protocol", "tcp") == "tcp"]
    return next((port for port in (*_HTTP_PORTS, *ports) if port in ports and port not in _OTHER_PORTS), 0)


def _can_replicate(service: Model, storage: Mapping[str, str]) -> bool:
    deploy = service["deploy"]
    has_count = "scale" in service or deploy.keys() & {"replicas", "mode"} or scale_labels(deploy["labels"])
    has_volume = any(
        (m["type"] == "volume" and storage.get(m.get("source")) != "efs") or _keeps_sqlite(service, m)
        for m in service["volumes"]
    )
    return not (has_count or has_volume or "network_mode" in service)
