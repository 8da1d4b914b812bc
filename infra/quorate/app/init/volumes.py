"""Choose a new volume's storage from what it holds and who uses it."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum

from quorate.app.compose.cli import Model
from quorate.app.init import zones
from quorate.app.init.service_settings import build_of, settings_text, variables_text
from quorate.app.init.site import clients_of, is_proxy
from quorate.app.storage.drivers import Volume

PACKAGES = re.compile(
    r"/(node_modules|(site|dist)-packages|\.?venv|(local|vendor)/bundle|\.cache/(pip|uv|yarn)|\.m2|\.npm|go/pkg/mod)/?$"
)
"""Directories that only a package manager fills."""
_LIKELY_PACKAGES = re.compile(r"/(vendor|bundle|gems)$")
_SOCKET_NAME = re.compile(r"^(/var)?/run(/|$)|(?<![a-z])sock(et)?s?(?![a-z])")
_RUNTIME_DIRECTORY = re.compile(r"/(tmp|run)/?$")
"""A proxy has no other use for an application's directory of this name than to reach its socket."""
_DOCUMENT_ROOT = re.compile(r"/(html|htdocs|www)/?$")
_INDEX_NAME = re.compile(r"(?<![a-z])(index(es)?|indices|search|lucene|whoosh|bleve|xapian)(?![a-z])")
_FILES_NAME = re.compile(r"(?<![a-z])(storage|files|documents|content|public)(?![a-z])")
"""Without a database server, such a directory often has a SQLite file too."""
_REMOTE_DATABASE = re.compile(r"=(jdbc:)?(postgres|postgis|mysql|mariadb|mongodb)[\w+]*://")


class Contents(StrEnum):
    """What a volume holds. Only files go on EFS."""

    DATABASE = "database files"
    INDEX = "a search index"
    SOCKET = "a socket"
    PACKAGES = "installed packages"
    FILES = "plain files"
    UNKNOWN = "unknown files"


@dataclass(frozen=True)
class Pin:
    """The cause of a pinned volume.

    `mounts` has the service and target of each mount. Without those in `extra`, it could be durable.
    """

    volume: str
    contents: Contents
    mounts: tuple[tuple[str, str], ...]
    extra: tuple[tuple[str, str], ...] = ()


def contents_of(volume: Volume, original: Mapping[str, Model]) -> Contents:
    """`original` has the services with the bind mounts that volumes have replaced."""
    targets = [target for _, target in volume.mounts]
    if any(PACKAGES.search(target) or _LIKELY_PACKAGES.search(target) for target in targets):
        return Contents.PACKAGES
    if any(_SOCKET_NAME.search(name) for name in (volume.key, *targets)):
        return Contents.SOCKET
    if zones.holds_database(volume, original):
        return Contents.DATABASE
    if any(_names_socket(original[user], target) for user, target in volume.mounts):
        return Contents.SOCKET
    if any(map(_INDEX_NAME.search, zones.names_of(volume))):
        return Contents.INDEX
    return Contents.FILES if _holds_files(volume, original) else Contents.UNKNOWN


def storage_of(volume: Volume, contents: Contents, site: Collection[str], *, durable: bool, efs: bool) -> str:
    """`site` names the services that answer visitors. `durable` and `efs` say what the cluster has."""
    is_template = "{{" in volume.definition.get("name", "")
    needs_efs = len(volume.users) > 1 or any(name in site for name, _ in volume.users)
    if efs and contents is Contents.FILES and needs_efs and not is_template:
        return "efs"
    # The user's own replicas already share their volume, whatever it holds.
    may_share = contents in {Contents.FILES, Contents.UNKNOWN}
    return volume.default_storage(durable=durable, efs=efs and may_share)


def pin_of(volume: Volume, contents: Contents, *, durable: bool) -> Pin:
    """A database's directory belongs to its server, and other services can usually do without it."""
    services = dict(volume.users)
    mounts = tuple(volume.mounts)
    owners = [(name, target) for name, target in mounts if zones.is_data_directory(services[name], target)]
    if contents is Contents.DATABASE and len(owners) == 1:
        owner, _ = owners[0]
        alone = Volume(volume.key, volume.definition, [(owner, services[owner])])
        if alone.default_storage(durable=durable, efs=False) == "durable":
            return Pin(volume.key, contents, mounts, tuple(mount for mount in mounts if mount not in owners))
    return Pin(volume.key, contents, mounts)


def has_database_server(service: Model, services: Mapping[str, Model]) -> bool:
    """Return whether the files have a database server, or this service has the URL of one."""
    has_url = bool(_REMOTE_DATABASE.search(variables_text(service)))
    return has_url or any(map(zones.is_database_server, services.values()))


def _holds_files(volume: Volume, services: Mapping[str, Model]) -> bool:
    """Require evidence, because no list has every place of a database file or a socket."""
    own = _without_archivers(volume)
    if zones.has_directories_for_files(own):
        return True
    users = dict(own.users)
    programs = [user for user in users.values() if not is_proxy(user)] or list(users.values())
    built = [build_of(user, services) is not None for user in programs]
    if not any(_uses_database_server(user, services) for user in programs):
        # A volume such as photos-config can be named after its ready-made application.
        return any(built) and zones.is_named_for_files(own)
    if zones.is_named_for_files(own) or any(map(_FILES_NAME.search, zones.names_of(own))):
        return True
    # Another program may share the volume to reach a socket or a database file.
    is_one_image = all(_image(user) == _image(programs[0]) for user in programs)
    is_served = all(_serves(services[name], target) for name, target in own.mounts if is_proxy(users[name]))
    return is_served and (all(built) or (is_one_image and len(users) > 1))


def _uses_database_server(service: Model, services: Mapping[str, Model]) -> bool:
    """Such an application keeps its records there. A server that only other images name is theirs."""
    if _REMOTE_DATABASE.search(variables_text(service)):
        return True
    servers = [name for name, other in services.items() if zones.is_database_server(other)]
    clients = [_image(services[name]) for name in clients_of(servers, services)]
    return _image(service) in clients if clients else bool(servers)


def _serves(proxy: Model, target: str) -> bool:
    directive = rf"(?i:root|alias)[\s*\"']+{re.escape(target.rstrip('/'))}(?![\w.-])"
    return bool(_DOCUMENT_ROOT.search(target) or re.search(directive, settings_text(proxy)))


def _without_archivers(volume: Volume) -> Volume:
    """Another image can copy any files, even a database's, so its mount says nothing about them."""
    users = dict(volume.users).values()
    writers = [user for user in users if not _only_copies(user, volume.key)]
    images = [_image(user) for user in writers or users]
    kept = [(name, user) for name, user in volume.users if is_proxy(user) or _image(user) in images]
    return replace(volume, users=kept)


def _image(service: Model) -> object:
    return service.get("image") or service.get("build")


def _only_copies(service: Model, key: str) -> bool:
    mounts = (mount for mount in service["volumes"] if mount.get("source") == key)
    return all(mount.get("read_only") or "backup" in mount["target"] for mount in mounts)


def _names_socket(service: Model, target: str) -> bool:
    if is_proxy(service) and _RUNTIME_DIRECTORY.search(target):
        return True
    directory = re.escape(target.rstrip("/"))
    # As in unix:/tmp/app/web or /tmp/app/web.sock.
    socket = rf"unix:/*{directory}/|(?<![\w.-]){directory}/[\w./-]*\.sock"
    return bool(re.search(socket, settings_text(service)))
