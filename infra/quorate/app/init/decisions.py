"""Decide how an application differs between a laptop and a cluster."""

from __future__ import annotations

import copy
import os
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import product
from pathlib import Path, PurePosixPath

from quorate.app.compose.cli import Model
from quorate.app.database.postgres import data_path, major_version
from quorate.app.init import site, zones
from quorate.app.init.image_contents import copied_paths, ignore_rule, image_contains, paths_in_image
from quorate.app.init.service_settings import build_of, image_names, instructions
from quorate.app.init.source_mounts import data_directories, is_new_directory, needed_files
from quorate.app.init.volumes import (
    PACKAGES,
    Contents,
    Pin,
    contents_of,
    has_database_server,
    pin_of,
    storage_of,
)
from quorate.app.storage.drivers import Volume, is_data, managed_volumes
from quorate.app.translate.mounted_files import CONFIGURATION_PATH, repository_of, sqlite_files
from quorate.app.translate.services import ROUTE_LABELS
from quorate.app.translate.sources import escaped, unescaped
from quorate.contract.labels import (
    LABEL_COMPRESS,
    LABEL_DISPOSABLE,
    LABEL_FINISH_REQUESTS,
    LABEL_HOST,
    LABEL_MAINTENANCE,
    LABEL_STICKY,
)
from quorate.errors import UsageError
from quorate.scaling.scale_labels import scale_labels
from quorate.swarm.data.servers import Program, servers_named

ChoosePublic = Callable[[Mapping[str, int]], str | None]
"""Takes the port of each service that could be public, and returns one of their names or None."""
ChooseRemedy = Callable[[Pin], bool]
"""Returns whether to drop a pin's extra mounts, or to put its unknown files on EFS."""
_DATA_PATH = re.compile(
    r"^/(var/lib|data|bitnami)/"  # below one of these directories
    r"|[/_](data|logs?|media|storage|uploads)$"  # or ending in one of these words
)
_INSTALLATION = re.compile(r"\b(install|p?npm c?i|uv sync)\b")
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
    domain: str = ""
    """Empty if it is not known."""
    only_host: str = ""
    """The certificate's single name, if it has no wildcard."""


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


def decide(
    root: Path,
    model: Model,
    target: Target,
    choose_public: ChoosePublic,
    route: tuple[str, int] | None = None,
    *,
    choose_remedy: ChooseRemedy = lambda _pin: False,
    other_routes: Mapping[str, tuple[str, int]] | None = None,
    choose_empty: Callable[[str], bool] = lambda _name: False,
) -> Decisions:
    """`route` is the service and port that the user has made public. Raises UsageError if it is invalid.

    `other_routes` has the host and port of each further public service.
    """
    original = model["services"]
    model = {"volumes": {}, **copy.deepcopy(model)}  # It is edited to what `deploy` will see.
    services = model["services"]
    decided = {name: ServiceDecisions() for name in services}
    for service in services.values():
        service.setdefault("volumes", [])
        service.setdefault("deploy", {}).setdefault("labels", {})
    for name, (host, port) in (other_routes or {}).items():
        _require_service(name, services)
        decided[name].port = port
        if LABEL_HOST not in services[name]["deploy"]["labels"]:
            decided[name].host = host
    public = _choose_public_services(services, decided, target, choose_public, route)
    for name in site.replaced_proxies(public, services):
        decided[name].left_out = True
        del services[name]
    proxies = {backend: name for name in public for backend in site.backends(name, services)}
    serving = sorted({*public, *proxies})
    _replace_data_directories(repository_of(root), model, decided)
    has_server = any(map(data_path, services.values()))
    for name in services:
        _drop_source_mounts(services, name, decided[name], has_server=has_server)
        _name_anonymous_volumes(model, name, decided[name])
        decided[name].binds_hostname = _binds_hostname(services[name])
    _drop_package_volumes(model, decided)
    if target.zones > 1:
        _offer_empty_restarts(model, decided, choose_empty)
    contents = {volume.key: contents_of(volume, original) for volume in managed_volumes(model)}
    _offer_remedies(model, contents, decided, target, choose_remedy)
    volumes = list(managed_volumes(model))
    storage = {volume.key: _storage(volume, contents[volume.key], target, serving) for volume in volumes}
    databases = _choose_databases(services, decided, target)
    for name in serving:
        build = build_of(services[name], services)
        if name in public:
            _plan_public(services[name], services, decided[name], storage, target)
        elif build is not None:
            decided[name].behind = proxies[name]
            _plan_backend(services[name], build, decided[name], storage, target)
        decided[name].stops_for = _exclusive_volumes(services[name], decided[name], storage)
    for volume in volumes:
        if storage[volume.key] == "durable":
            for name, service in volume.users:
                has_own_rule = LABEL_MAINTENANCE in service["deploy"]["labels"]
                decided[name].interrupt = name not in public and not has_own_rule
    changed = {name: decisions for name, decisions in decided.items() if decisions != ServiceDecisions()}
    unused = [volume.key for volume in volumes if all(decided[name].database for name, _ in volume.users)]
    builds = {name: service["build"] for name, service in services.items() if "build" in service}
    on_efs = [volume for volume in volumes if storage[volume.key] == "efs"]
    pinned = [volume for volume in volumes if storage[volume.key] == "pinned" and volume.key not in unused]
    others = [name for name in services if name not in serving and not decided[name].database]
    return Decisions(
        services=changed,
        storage=storage,
        public=tuple(public),
        databases=databases,
        database_volumes=tuple(key for key in storage if contents[key] is Contents.DATABASE),
        unused_volumes=tuple(unused),
        with_dotenv=tuple(name for name, build in builds.items() if paths_in_image(build, root / ".env")),
        unknown_files=tuple(volume.key for volume in on_efs if not zones.is_named_for_files(volume)),
        contents=contents,
        pins=tuple(pin_of(volume, contents[volume.key], durable=target.durable) for volume in pinned),
        candidates={} if route else _other_candidates(services, decided, public),
        hidden_code=tuple(mount for volume in volumes for mount in _mounts_over_code(volume, services)),
        not_imported=tuple(volume.key for volume in volumes if not _can_import(volume)),
        stop_first=tuple(
            name for name in others if _exclusive_volumes(services[name], decided[name], storage)
        ),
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
    ports = site.http_ports(services)
    if route:
        name, port = route
        _require_service(name, services)
        if not target.routes:
            raise UsageError(
                f"--public needs a domain, and cluster {target.cluster} has none. Give it one with --domain"
            )
        decided[name].port = port
        return sorted({*public, *(name for name in services if decided[name].port)})
    if ports and target.routes and not public:
        chosen = site.sole_server(services) or choose_public(ports)
        if chosen:
            decided[chosen].port = ports[chosen]
            return [chosen]
    return public


def _require_service(name: str, services: Mapping[str, Model]) -> None:
    if name not in services:
        raise UsageError(f"invalid --public {name!r:.80}: the services are {', '.join(services)}")


def _other_candidates(
    services: Mapping[str, Model], decided: Mapping[str, ServiceDecisions], public: list[str]
) -> dict[str, int]:
    if not public:
        return site.candidates(services)
    return site.callers(public[0], services) if decided[public[0]].port else {}


def _plan_public(
    service: Model,
    services: Mapping[str, Model],
    decided: ServiceDecisions,
    storage: Mapping[str, str],
    target: Target,
) -> None:
    written = [mount for mount in service["volumes"] if mount.get("source") and not mount.get("read_only")]
    kinds = {storage.get(mount["source"]) for mount in written if mount["type"] == "volume"}
    # Some ready-made applications cannot run twice on the same data.
    has_data = bool(kinds) or has_database_server(service, services)
    may_run_twice = build_of(service, services) is not None or site.is_proxy(service) or not has_data
    decided.lacks_volume = not may_run_twice and not kinds
    # A single replica must stop before its successor may use its volume.
    uses_efs = any(storage.get(mount.get("source")) == "efs" for mount in service["volumes"])
    if may_run_twice and (target.zones > 1 or uses_efs) and _can_replicate(service, storage):
        _replicate(service, decided)
        decided.sticky = LABEL_STICKY not in service["deploy"]["labels"]
    if decided.port:
        decided.compress = LABEL_COMPRESS not in service["deploy"]["labels"]
        decided.finishes_requests = LABEL_FINISH_REQUESTS not in service["deploy"]["labels"]
    # `deploy` itself removes the host name of a routed service that writes no data.
    hostname: str = service.get("hostname", "")
    if written and hostname and "{{" not in hostname:
        decided.hostname_aliases = dict.fromkeys(service.get("networks", ()), hostname)
        decided.stable_hostname = bool(kinds - {"efs"})


def _plan_backend(
    service: Model, build: Model, decided: ServiceDecisions, storage: Mapping[str, str], target: Target
) -> None:
    """The router's cookie selects a task of the proxy, so it cannot keep a visitor on one of these."""
    decided.lacks_health_check = not site.has_health_check(service, build)
    if not _can_replicate(service, storage):
        return
    decided.starts_first = "order" not in service["deploy"].get("update_config", {})
    decided.local_sessions = site.local_sessions({**service, "build": build})
    if target.zones > 1 and not decided.local_sessions:
        _replicate(service, decided)


def _replicate(service: Model, decided: ServiceDecisions) -> None:
    decided.replicas = 2
    alias: str = service.get("container_name", "")
    if alias:
        decided.aliases = dict.fromkeys(service["networks"], alias)


def _exclusive_volumes(service: Model, decided: ServiceDecisions, storage: Mapping[str, str]) -> list[str]:
    """Return the volumes that a task must release before its successor starts."""
    deploy = service["deploy"]
    replicas = decided.replicas or int(deploy.get("replicas", service.get("scale", 1)))
    starts_first = decided.starts_first or deploy.get("update_config", {}).get("order") == "start-first"
    exclusive = []
    for mount in service["volumes"]:
        kind = storage.get(mount.get("source"))
        has_one_writer = kind == "pinned" or (kind == "efs" and replicas == 1 and not starts_first)
        if kind == "durable" or (has_one_writer and not mount.get("read_only")):
            exclusive.append(mount["source"])
    return exclusive


def _choose_databases(
    services: Mapping[str, Model], decided: Mapping[str, ServiceDecisions], target: Target
) -> dict[str, int]:
    databases: dict[str, int] = {}
    for name, service in services.items():
        if not Program.of_compose(service).is_postgres:
            continue
        decided[name].stays_container = target.without_rds or zones.why_not_on_rds(name, services)
        if not decided[name].stays_container:
            decided[name].database = zones.database_key(name, databases)
            databases[decided[name].database] = major_version(service)
    return databases


def _storage(volume: Volume, contents: Contents, target: Target, serving: list[str]) -> str:
    return storage_of(volume, contents, serving, durable=target.durable, efs=target.efs)


def _offer_remedies(
    model: Model,
    contents: dict[str, Contents],
    decided: Mapping[str, ServiceDecisions],
    target: Target,
    choose_remedy: ChooseRemedy,
) -> None:
    """Only the user knows whether a mount is needed, and what an unknown volume holds."""
    for volume in list(managed_volumes(model)):
        if _storage(volume, contents[volume.key], target, serving=[]) != "pinned":
            continue
        pin = pin_of(volume, contents[volume.key], durable=target.durable)
        could_use_efs = _storage(volume, Contents.FILES, target, serving=[]) == "efs"
        if pin.extra and choose_remedy(pin):
            for name, path in pin.extra:
                _remove_mount(model["services"][name], decided[name], path)
                decided[name].unshared.append(path)
        elif pin.contents is Contents.UNKNOWN and could_use_efs and choose_remedy(pin):
            contents[volume.key] = Contents.FILES


def _offer_empty_restarts(
    model: Model, decided: Mapping[str, ServiceDecisions], choose_empty: Callable[[str], bool]
) -> None:
    """Only the user knows whether Redis holds more than a cache."""
    for volume in list(managed_volumes(model)):
        if len(volume.mounts) != 1:
            continue
        ((name, path),) = volume.mounts
        service = model["services"][name]
        server = Program.of_compose(service).official_server
        is_optional = server and not server.data and server.disposable == path
        if is_optional and LABEL_DISPOSABLE not in service["deploy"]["labels"] and choose_empty(name):
            _remove_mount(service, decided[name], path)
            decided[name].disposable = path
            decided[name].restarts_empty = True


def _mounts_over_code(volume: Volume, services: Mapping[str, Model]) -> Iterator[tuple[str, str, str]]:
    for name, path in volume.mounts:
        build = build_of(services[name], services)
        if build and any(PurePosixPath(place).is_relative_to(path) for _, place in copied_paths(build)):
            yield name, volume.key, path


def _can_import(volume: Volume) -> bool:
    users = dict(volume.users)
    mounts = ((image_names(users[name])[-1], path) for name, path in volume.mounts)
    return all(server.is_exported for image, path in mounts for server in servers_named(image, path))


def _drop_package_volumes(model: Model, decided: Mapping[str, ServiceDecisions]) -> None:
    """Such a volume would hide the packages of every later image."""
    services = model["services"]
    for volume in list(managed_volumes(model)):
        has_packages = all(PACKAGES.search(path) for _, path in volume.mounts)
        if not has_packages or _passes_packages(volume):
            continue
        if all(_runs_own_image(user, services) for _, user in volume.users):
            for name, path in volume.mounts:
                _remove_mount(services[name], decided[name], path)
                decided[name].drop_mounts.append(path)


def _passes_packages(volume: Volume) -> bool:
    """An installer fills the volume for the other services, and a proxy serves another image's files."""
    users = dict(volume.users).values()
    commands = [" ".join(user.get(key) or ()) for user in users for key in ("entrypoint", "command")]
    return len(users) > 1 and (any(map(_INSTALLATION.search, commands)) or any(map(site.is_proxy, users)))


def _runs_own_image(service: Model, services: Mapping[str, Model]) -> bool:
    """An image that still needs its source mounted has not installed that source's packages."""
    build = build_of(service, services)
    binds = (mount["source"] for mount in service["volumes"] if mount["type"] == "bind")
    return build is not None and build.get("context") not in binds


def _remove_mount(service: Model, decided: ServiceDecisions, path: str) -> None:
    service["volumes"] = [mount for mount in service["volumes"] if mount["target"] != path]
    decided.volumes.pop(path, None)


def _binds_hostname(service: Model) -> bool:
    """Next.js's standalone server listens on $HOSTNAME, which Docker sets to the container's name."""
    if "build" not in service:
        return False
    text = instructions(service["build"])
    is_chosen = re.search(r"\bHOSTNAME\b", text) or "HOSTNAME" in (service.get("environment") or ())
    return ".next/standalone" in text and not is_chosen


def _copied_mounts(services: Mapping[str, Model], service: Model) -> Iterator[tuple[Model, Model]]:
    """Yield each bind mount whose path the Dockerfile copies to the same place, with the build."""
    build = build_of(service, services)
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
    services = model["services"]
    copied = {
        mount["source"] for service in services.values() for mount, _ in _copied_mounts(services, service)
    }
    keys: dict[str, str] = {}
    for name, mount in binds:
        source = mount["source"]
        target = mount["target"]
        is_data_path = bool(_DATA_PATH.search(target)) and not CONFIGURATION_PATH.search(target)
        is_in_project = Path(unescaped(source)).is_relative_to(root)
        is_new = is_in_project and source not in copied and is_new_directory(mount)
        holds_data = source in data or is_data_path or is_new
        is_file = os.path.isfile(unescaped(source))  # noqa: PTH113 - it never raises
        # Other paths, such as /var/lib/docker, belong to the host rather than to the project.
        is_own = is_in_project or Path(source).is_relative_to(Path.home())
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


def _drop_source_mounts(
    services: Mapping[str, Model], name: str, decided: ServiceDecisions, *, has_server: bool
) -> None:
    service = services[name]
    dropped = []
    for mount, build in _copied_mounts(services, service):
        is_ignored = ignore_rule(build)
        if any(is_ignored(file) for file in needed_files(service, mount, build)):
            continue
        # Beside a database server, a SQLite file that merely lies in the source tree is a leftover.
        may_drop_sqlite = has_server and mount["source"] == build["context"]
        if may_drop_sqlite or not _keeps_sqlite(service, mount):
            dropped.append(mount)
    writable = (mount for mount in dropped if not mount.get("read_only"))
    decided.loses_writes = [
        mount["target"] for mount in writable if Path(unescaped(mount["source"])).is_dir()
    ]
    if dropped:
        # These volumes shield dependencies from a source mount. Kept, they would never be updated.
        volumes = (mount for mount in service["volumes"] if mount["type"] == "volume")
        dropped += [mount for mount in volumes if _BUILD_OUTPUT.search(mount["target"])]
    decided.drop_mounts = [mount["target"] for mount in dropped]
    for path in decided.drop_mounts:
        _remove_mount(service, decided, path)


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
    if database := Program.of_compose(service).official_server:
        data = data_path(service)
        targets = [mount["target"] for mount in service["volumes"]]
        targets += [entry.split(":")[0] for entry in service.get("tmpfs", ())]
        has_outer_mount = any(f"{data}/".startswith(f"{target}/") for target in targets)
        has_inner_mount = any(target.startswith(data) for target in targets)
        if data and not has_outer_mount and not has_inner_mount:
            service["volumes"].append({"type": "volume", "target": data})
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
