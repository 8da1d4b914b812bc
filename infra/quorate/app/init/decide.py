"""Decide how an application differs between a laptop and a cluster."""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path, PurePosixPath

from quorate.app.compose.cli import Model
from quorate.app.database.postgres import data_path, major_version
from quorate.app.init import site, zones
from quorate.app.init.decisions import Decisions, ServiceDecisions, Target
from quorate.app.init.image_contents import copied_paths, paths_in_image
from quorate.app.init.mounts import (
    drop_package_volumes,
    drop_source_mounts,
    name_anonymous_volumes,
    replace_data_directories,
)
from quorate.app.init.offers import ChooseRemedy, offer_empty_restarts, offer_remedies
from quorate.app.init.public_services import (
    ChoosePublic,
    choose_public_services,
    other_candidates,
    require_service,
)
from quorate.app.init.replicas import exclusive_volumes, plan_backend, plan_public
from quorate.app.init.service_settings import build_of, image_names, instructions
from quorate.app.init.volumes import (
    Contents,
    contents_of,
    pin_of,
)
from quorate.app.storage.drivers import Volume, managed_volumes
from quorate.app.translate.mounted_files import repository_of
from quorate.contract.labels import (
    LABEL_HOST,
    LABEL_MAINTENANCE,
)
from quorate.swarm.data.servers import Program, servers_named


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
        require_service(name, services)
        decided[name].port = port
        if LABEL_HOST not in services[name]["deploy"]["labels"]:
            decided[name].host = host
    public = choose_public_services(services, decided, target, choose_public, route)
    for name in site.replaced_proxies(public, services):
        decided[name].left_out = True
        del services[name]
    proxies = {backend: name for name in public for backend in site.backends(name, services)}
    serving = sorted({*public, *proxies})
    replace_data_directories(repository_of(root), model, decided)
    has_server = any(map(data_path, services.values()))
    for name in services:
        drop_source_mounts(services, name, decided[name], has_server=has_server)
        name_anonymous_volumes(model, name, decided[name])
        decided[name].binds_hostname = _binds_hostname(services[name])
    drop_package_volumes(model, decided)
    if target.zones > 1:
        offer_empty_restarts(model, decided, choose_empty)
    contents = {volume.key: contents_of(volume, original) for volume in managed_volumes(model)}
    offer_remedies(model, contents, decided, target, choose_remedy)
    volumes = list(managed_volumes(model))
    storage = {volume.key: target.storage_for(volume, contents[volume.key], serving) for volume in volumes}
    databases = _choose_databases(services, decided, target)
    for name in serving:
        build = build_of(services[name], services)
        if name in public:
            plan_public(services[name], services, decided[name], storage, target)
        elif build is not None:
            decided[name].behind = proxies[name]
            plan_backend(services[name], build, decided[name], storage, target)
        decided[name].stops_for = exclusive_volumes(services[name], decided[name], storage)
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
        candidates={} if route else other_candidates(services, decided, public),
        hidden_code=tuple(mount for volume in volumes for mount in _mounts_over_code(volume, services)),
        not_imported=tuple(volume.key for volume in volumes if not _can_import(volume)),
        stop_first=tuple(
            name for name in others if exclusive_volumes(services[name], decided[name], storage)
        ),
    )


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


def _mounts_over_code(volume: Volume, services: Mapping[str, Model]) -> Iterator[tuple[str, str, str]]:
    for name, path in volume.mounts:
        build = build_of(services[name], services)
        if build and any(PurePosixPath(place).is_relative_to(path) for _, place in copied_paths(build)):
            yield name, volume.key, path


def _can_import(volume: Volume) -> bool:
    users = dict(volume.users)
    mounts = ((image_names(users[name])[-1], path) for name, path in volume.mounts)
    return all(server.is_exported for image, path in mounts for server in servers_named(image, path))


def _binds_hostname(service: Model) -> bool:
    """Next.js's standalone server listens on $HOSTNAME, which Docker sets to the container's name."""
    if "build" not in service:
        return False
    text = instructions(service["build"])
    is_chosen = re.search(r"\bHOSTNAME\b", text) or "HOSTNAME" in (service.get("environment") or ())
    return ".next/standalone" in text and not is_chosen
