"""Edit the mounts: drop those that only development needs, and give data a named volume."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from itertools import product
from pathlib import Path, PurePosixPath

from quorate.app.compose.cli import Model
from quorate.app.database.postgres import data_path
from quorate.app.init import site
from quorate.app.init.decisions import ServiceDecisions
from quorate.app.init.image_contents import ignore_rule, image_contains
from quorate.app.init.service_settings import build_of
from quorate.app.init.source_mounts import data_directories, is_new_directory, needed_files
from quorate.app.init.volumes import (
    PACKAGES,
)
from quorate.app.storage.drivers import Volume, is_data, managed_volumes
from quorate.app.translate.mounted_files import CONFIGURATION_PATH, sqlite_files
from quorate.app.translate.sources import escaped, unescaped
from quorate.contract.labels import (
    LABEL_DISPOSABLE,
)
from quorate.swarm.data.servers import Program

_DATA_PATH = re.compile(
    r"^/(var/lib|data|bitnami)/"  # below one of these directories
    r"|[/_](data|logs?|media|storage|uploads)$"  # or ending in one of these words
)
_INSTALLATION = re.compile(r"\b(install|p?npm c?i|uv sync)\b")
_BUILD_OUTPUT = re.compile(r"/(node_modules|\.?venv|vendor|target|bundle|\.next|__pycache__)$")


def replace_data_directories(root: Path, model: Model, decided: Mapping[str, ServiceDecisions]) -> None:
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


def drop_source_mounts(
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
        if may_drop_sqlite or not keeps_sqlite(service, mount):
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
        remove_mount(service, decided, path)


def keeps_sqlite(service: Model, mount: Model) -> bool:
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


def name_anonymous_volumes(model: Model, name: str, decided: ServiceDecisions) -> None:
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


def drop_package_volumes(model: Model, decided: Mapping[str, ServiceDecisions]) -> None:
    """Such a volume would hide the packages of every later image."""
    services = model["services"]
    for volume in list(managed_volumes(model)):
        has_packages = all(PACKAGES.search(path) for _, path in volume.mounts)
        if not has_packages or _passes_packages(volume):
            continue
        if all(_runs_own_image(user, services) for _, user in volume.users):
            for name, path in volume.mounts:
                remove_mount(services[name], decided[name], path)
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


def remove_mount(service: Model, decided: ServiceDecisions, path: str) -> None:
    service["volumes"] = [mount for mount in service["volumes"] if mount["target"] != path]
    decided.volumes.pop(path, None)
