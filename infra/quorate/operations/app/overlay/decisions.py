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
_COMMENT = re.compile(r"^[ \t]*#.*", re.MULTILINE)
_PROXY = re.compile(r"caddy|envoy|httpd|nginx|openresty|proxy|traefik|varnish")
_DATA_PATH = re.compile(
    r"^/(var/lib|data|bitnami)/"  # below one of these directories
    r"|[/_](data|logs?|media|storage|uploads)$"  # or ending in one of these words
)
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
    """The volumes for which each release stops this public service."""
    database: str = ""
    stays_container: str = ""
    """Why this PostgreSQL server is not on RDS."""
    binds_hostname: bool = False
    """Whether the server would listen on only one of its networks, which may not be the router's."""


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
    database_volumes = tuple(volume.key for volume in volumes if zones.holds_database(volume, original))
    public = _choose_public_services(services, decided, target, choose_public, route)
    storage = {}
    for volume in volumes:
        can_use_efs = target.efs and volume.key not in database_volumes
        storage[volume.key] = _storage(volume, replace(target, efs=can_use_efs), services, public)
    for name in public:
        _plan_availability(services[name], decided[name], storage, target)
    for volume in volumes:
        if storage[volume.key] == "durable":
            for name, service in volume.users:
                has_own_rule = LABEL_MAINTENANCE in service["deploy"]["labels"]
                decided[name].interrupt = name not in public and not has_own_rule
    changed = {name: decisions for name, decisions in decided.items() if decisions != ServiceDecisions()}
    unused = [volume.key for volume in volumes if all(decided[name].database for name, _ in volume.users)]
    builds = {name: service["build"] for name, service in services.items() if "build" in service}
    on_efs = [volume for volume in volumes if storage[volume.key] == "efs"]
    return Decisions(
        services=changed,
        storage=storage,
        public=tuple(public),
        databases=databases,
        database_volumes=database_volumes,
        unused_volumes=tuple(unused),
        with_dotenv=tuple(name for name, build in builds.items() if paths_in_image(build, root / ".env")),
        unknown_files=tuple(volume.key for volume in on_efs if not zones.holds_uploads(volume)),
    )


def _choose_public_services(
    services: Mapping[str, Model],
    decided: Mapping[str, ServiceDecisions],
    target: Target,
    choose_public: ChoosePublic,
    route: tuple[str, int] | None,
) -> list[str]:
    """Return the routed services, and set the port of the one that becomes public."""
    public = [
        name for name, service in services.items() if ROUTE_LABELS.intersection(service["deploy"]["labels"])
    ]
    ports = {}
    for name, service in services.items():
        if port := _http_port(service):
            ports[name] = port
    if route:
        name, port = route
        if name not in services:
            raise UsageError(f"invalid --public {name!r:.80}: the services are {', '.join(services)}")
        if not target.routes:
            raise UsageError(
                f"--public needs a domain, and cluster {target.cluster} has none. Give it one with --domain"
            )
        decided[name].port = port
        return sorted({*public, name})
    if ports and target.routes and not public:
        chosen = _sole_server(services, ports) or choose_public(ports)
        if chosen:
            decided[chosen].port = ports[chosen]
            return [chosen]
    return public


def _plan_availability(
    service: Model, decided: ServiceDecisions, storage: Mapping[str, str], target: Target
) -> None:
    """Record the volumes for which a public service must stop, and replicate it where that helps."""
    for mount in service["volumes"]:
        kind = storage.get(mount.get("source"))
        if kind == "durable" or (kind == "pinned" and not mount.get("read_only")):
            decided.stops_for.append(mount["source"])
    # A single replica must stop before its successor may use its volume.
    uses_efs = any(storage.get(mount.get("source")) == "efs" for mount in service["volumes"])
    if (target.zones > 1 or uses_efs) and _can_replicate(service, storage):
        decided.replicas = 2
        alias: str = service.get("container_name", "")
        if alias:
            decided.aliases = dict.fromkeys(service["networks"], alias)


def _choose_databases(
    services: Mapping[str, Model], decided: Mapping[str, ServiceDecisions], target: Target
) -> dict[str, int]:
    databases: dict[str, int] = {}
    for name, service in services.items():
        if not is_postgres_server(service):
            continue
        decided[name].stays_container = target.without_rds or zones.why_not_on_rds(name, services)
        if not decided[name].stays_container:
            decided[name].database = zones.database_key(name, databases)
            databases[decided[name].database] = major_version(service)
    return databases


def _storage(volume: Volume, target: Target, services: Mapping[str, Model], public: list[str]) -> str:
    """Beside a database server, an application's other volumes hold plain files."""
    has_public_user = any(name in public for name, _ in volume.users)
    has_built_user = any("build" in user for _, user in volume.users)
    has_server = any(map(zones.is_database_server, services.values()))
    has_files = zones.holds_uploads(volume) or has_server
    # Otherwise, a volume of several services would be pinned, and lost with its node.
    is_shared = has_server and zones.holds_shared_uploads(volume)
    has_site_files = has_public_user and has_built_user and has_files
    is_template = "{{" in volume.definition.get("name", "")
    if target.efs and not is_template and (has_site_files or is_shared):
        return "efs"
    return volume.default_storage(durable=target.durable, efs=target.efs)


def _sole_server(services: Mapping[str, Model], ports: Mapping[str, int]) -> str | None:
    """Return the only built HTTP server, unless a route to it might bypass a proxy."""
    built = [name for name in ports if "build" in services[name]]
    if len(built) != 1:
        return None
    (server,) = built
    for name, other in services.items():
        if name == server:
            continue
        published = {str(port.get("published")) for port in other.get("ports", ())}
        has_web_port = "80" in published or "443" in published
        is_caller = name in ports and server in other.get("depends_on", ())
        is_proxy = bool(published and _PROXY.search(other.get("image", "")))
        if has_web_port or is_caller or is_proxy:
            return None
    return server


def _binds_hostname(service: Model) -> bool:
    """Next.js's standalone server listens on $HOSTNAME, which Docker sets to the container's name."""
    if "build" not in service:
        return False
    text = _COMMENT.sub("", dockerfile_text(service["build"]))
    is_chosen = re.search(r"\bHOSTNAME\b", text) or "HOSTNAME" in (service.get("environment") or ())
    return ".next/standalone" in text and not is_chosen


def _copied_mounts(services: Mapping[str, Model], service: Model) -> Iterator[tuple[Model, Model]]:
    """Yield each bind mount whose path the Dockerfile copies to the same place, with the build."""
    # The two defaults differ, so that services without an image do not match each other.
    same_image = (other for other in services.values() if other.get("image", "") == service.get("image"))
    build = next((other["build"] for other in (service, *same_image) if "build" in other), None)
    if not build:
        return
    for mount in list(service["volumes"]):
        if mount["type"] != "bind" or mount["source"].endswith("/.env"):
            continue
        if image_contains(build, Path(unescaped(mount["source"])), unescaped(mount["target"])):
            yield mount, build


def _mount_inner_data(services: Mapping[str, Model]) -> set[str]:
    """Give the data in source mounts its own mount, in each service that sees it. Return its directories."""
    data: set[Path] = set()
    for service in services.values():
        for mount, _ in _copied_mounts(services, service):
            data.update(data_directories(service, mount).values())
    for service in services.values():
        binds = [mount for mount in service["volumes"] if mount["type"] == "bind"]
        for mount, path in product(binds, sorted(data)):
            # A mount of the host's root, such as a monitoring agent's, is not a view of the project.
            source = Path(unescaped(mount["source"]))
            is_root = source == source.parent
            if source in path.parents and not is_root:
                target = str(PurePosixPath(mount["target"], escaped(path.relative_to(source))))
                if all(other["target"] != target for other in service["volumes"]):
                    service["volumes"].append({**mount, "source": escaped(path), "target": target})
    return set(map(escaped, data))


def _replace_data_directories(root: Path, model: Model, decided: Mapping[str, ServiceDecisions]) -> None:
    """Turn each directory into one volume for all services that mount it."""
    data = _mount_inner_data(model["services"])
    binds: list[tuple[str, Model]] = []
    for name, service in model["services"].items():
        binds += [(name, mount) for mount in service["volumes"] if mount["type"] == "bind"]
    keys: dict[str, str] = {}
    for name, mount in binds:
        source = mount["source"]
        target = mount["target"]
        is_data_path = bool(_DATA_PATH.search(target)) and not CONFIGURATION_PATH.search(target)
        holds_data = source in data or is_data_path
        is_file = os.path.isfile(unescaped(source))  # noqa: PTH113 - it never raises
        # Other paths, such as /var/lib/docker, belong to the host rather than to the project.
        is_own = Path(unescaped(source)).is_relative_to(root) or Path(source).is_relative_to(Path.home())
        if is_file or mount.get("read_only") or source in keys:
            continue
        if holds_data and is_own:
            keys[source] = _new_volume(model, name, target)
    for name, mount in binds:
        if key := keys.get(mount["source"]):
            mount.update(type="volume", source=key)
            decided[name].volumes[mount["target"]] = key
            if mount.get("read_only"):
                decided[name].read_only.append(mount["target"])


def _drop_source_mounts(services: Mapping[str, Model], name: str, decided: ServiceDecisions) -> None:
    service = services[name]
    databases = (database_of(other) for other in services.values())
    has_server = any(database.data for database in databases if database)
    dropped = []
    for mount, build in _copied_mounts(services, service):
        is_ignored = ignore_rule(build)
        if any(is_ignored(file) for file in needed_files(service, mount, build)):
            continue
        # Beside a database server, a SQLite file that merely lies in the source tree is a leftover.
        may_drop_sqlite = has_server and mount["source"] == build["context"]
        if may_drop_sqlite or not _keeps_sqlite(service, mount):
            dropped.append(mount)
    decided.loses_writes = [
        mount["target"]
        for mount in dropped
        if not mount.get("read_only") and Path(unescaped(mount["source"])).is_dir()
    ]
    if dropped:
        # These volumes shield dependencies from a source mount. Kept, they would never be updated.
        dropped += [
            mount
            for mount in service["volumes"]
            if mount["type"] == "volume" and _BUILD_OUTPUT.search(mount["target"])
        ]
    decided.drop_mounts = [mount["target"] for mount in dropped]
    service["volumes"] = [mount for mount in service["volumes"] if mount not in dropped]


def _keeps_sqlite(service: Model, mount: Model) -> bool:
    """Without such a mount, each container would write to its own copy, and every release would delete it."""
    if mount["type"] != "bind" or mount.get("read_only"):
        return False
    source = Path(unescaped(mount["source"]))
    target = PurePosixPath(mount["target"])
    inner = [other["target"] for other in service["volumes"] if not target.is_relative_to(other["target"])]
    for file in sqlite_files(source):
        path = target / file.relative_to(source)
        is_hidden = any(path.is_relative_to(other) for other in inner)
        if not is_hidden:
            return True
    return False


def _name_anonymous_volumes(model: Model, name: str, decided: ServiceDecisions) -> None:
    """Compose keeps an anonymous volume when it replaces a container, but Swarm deletes it."""
    service = model["services"][name]
    if database := database_of(service):
        targets = [mount["target"] for mount in service["volumes"]]
        targets += [entry.split(":")[0] for entry in service.get("tmpfs", ())]
        has_outer_mount = any(f"{database.data}/".startswith(f"{target}/") for target in targets)
        has_inner_mount = any(target.startswith(database.data) for target in targets)
        if database.data and not has_outer_mount and not has_inner_mount:
            service["volumes"].append({"type": "volume", "target": database.data})
        if database.disposable not in targets and LABEL_DISPOSABLE not in service["deploy"]["labels"]:
            decided.disposable = database.disposable
    for mount in service["volumes"]:
        target = mount["target"]
        is_anonymous = mount["type"] == "volume" and "source" not in mount
        if is_anonymous and is_data(target, service) and not _BUILD_OUTPUT.search(target):
            mount["source"] = _new_volume(model, name, target)
            decided.volumes[target] = mount["source"]


def _new_volume(model: Model, service: str, target: str) -> str:
    key = re.sub(r"[^A-Za-z0-9_]+", "-", f"{service}-{PurePosixPath(target).name}")
    while key in model["volumes"]:
        key += "-2"
    model["volumes"][key] = {}
    return key


def _http_port(service: Model) -> int:
    """Return the port that most likely serves HTTP, or 0."""
    ports = [int(port["target"]) for port in service.get("ports", ()) if port.get("protocol", "tcp") == "tcp"]
    for port in _HTTP_PORTS:
        if port in ports:
            return port
    return next((port for port in ports if port not in _OTHER_PORTS), 0)


def _can_replicate(service: Model, storage: Mapping[str, str]) -> bool:
    deploy = service["deploy"]
    has_count = "scale" in service or "replicas" in deploy or "mode" in deploy
    if has_count or scale_labels(deploy["labels"]) or "network_mode" in service:
        return False
    for mount in service["volumes"]:
        is_unshared = mount["type"] == "volume" and storage.get(mount.get("source")) != "efs"
        if is_unshared or _keeps_sqlite(service, mount):
            return False
    return True
