"""Translate a service's mounts. Nodes do not have the repository, so its files travel as configs."""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterator
from pathlib import Path

from docker.errors import DockerException
from docker.utils import parse_bytes

from quorate.app.application import OVERLAY_FILE
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.translate.mounted_files import WEB_ROOT, MountedFile, read_mounted, repository_of
from quorate.app.translate.sources import Sources, escaped, unescaped
from quorate.deploy.findings import Finding
from quorate.deploy.read.modes import OCTAL

_SECRET_NAME = re.compile(r"^\.env|\.(env|key|pem)$")
_NODE_PATH = re.compile(r"^/(dev|proc|run|sys|var/run)(/|$)|\.sock$")
"""Devices, sockets and the kernel's files, of which a copy is useless."""
_TMPFS_DEFAULTS = frozenset({"", "rw", "nodev", "noexec", "nosuid", "mode=1777"})
_REMEDY = (
    f"In {OVERLAY_FILE}, mount a named volume there for data, repeat the mount with `:ro` for a few small "
    "files, or list the target in the service's `x-quorate.drop_mounts` once the Dockerfile copies the files"
)


def translate_mounts(draft: Draft, sources: Sources, name: str) -> Iterator[Finding]:
    service = draft.services[name]
    root = draft.application.root
    mounts = service.get("volumes", [])
    service["volumes"] = []
    dropped = sources.dropped_mounts(name)
    repository = repository_of(root)
    # A mount inside another one hides that one's files, so the innermost are translated first.
    for mount in sorted(mounts, key=lambda mount: mount["target"], reverse=True):
        source = Path(unescaped(mount.get("source", "")))
        target = unescaped(mount["target"])
        if target.rstrip("/") in dropped:
            continue
        if mount["type"] == "bind" and source.is_relative_to(repository):
            try:
                _copy_mount(draft, name, mount, repository)
            except (ValueError, OSError) as error:
                reason = error.strerror if isinstance(error, OSError) else error
                cause = f"{name} cannot mount {os.path.relpath(source, root):.200} at {target:.200}: {reason}"
                yield sources.mount_finding("unusable-mount", name, target, cause, _REMEDY)
            else:
                if not mount.get("read_only"):
                    cause = f"{name} gets read-only copies at {target:.200}, and cannot store data there"
                    yield sources.mount_finding("ignored-key", name, target, cause)
            continue
        if mount["type"] == "bind" and str(source) != "/etc/localtime":
            cause = f"{name} mounts {source!s:.200} from whichever node runs it, not from this machine"
            remedy = f"In {OVERLAY_FILE}, mount a named volume there, or use `x-quorate.drop_mounts`"
            if mount.get("read_only") and source.name and not _NODE_PATH.search(str(source)):
                remedy += (
                    ". For credentials, use `secrets` with a file outside Git. "
                    f"To deploy other files, copy them beside {draft.application.files[0].name}, "
                    f"and mount `./{escaped(source.name)}:{mount['target']:.200}:ro`"
                )
            yield sources.mount_finding("local-bind", name, target, cause, remedy)
        # Of the options under `bind` and `tmpfs`, keep only `propagation`, `size` and `mode`.
        if propagation := mount.pop("bind", {}).get("propagation"):
            mount["bind"] = {"propagation": propagation}
        tmpfs = mount.pop("tmpfs", {})
        if size := tmpfs.get("size"):
            mount["tmpfs"] = {"size": int(size)}
        if mode := tmpfs.get("mode"):
            mount.setdefault("tmpfs", {})["mode"] = mode
        service["volumes"].append(mount)
    yield from _translate_tmpfs(service, sources, name)
    if not service["volumes"]:
        del service["volumes"]


def private_file(draft: Draft, key: str, content: bytes) -> str:
    """Write the content of a config or secret, and return its path. Swarm rejects empty content."""
    path = draft.folder / f"content-{_digest(key)}"
    path.write_bytes(content or b"\n")
    return escaped(path)


def _copy_mount(draft: Draft, name: str, mount: Model, repository: Path) -> None:
    service = draft.services[name]
    source = Path(unescaped(mount["source"]))
    if draft.dotenv and source in draft.application.dotenv_files:
        source = draft.dotenv
        repository = draft.dotenv.parent
    taken: list[str] = []
    for key in ("volumes", "configs", "secrets"):
        taken += [unescaped(entry["target"]) for entry in service.get(key, ()) if "target" in entry]
    read_only = bool(mount.get("read_only"))
    is_web_root = bool(WEB_ROOT.search(mount["target"]))
    # A web server would publish the file, and stored variables must not mix with this machine's.
    if is_web_root or (draft.dotenv and source / ".env" in draft.application.dotenv_files):
        taken.append(f"{unescaped(mount['target'])}/.env")
    for file in read_mounted(source, unescaped(mount["target"]), repository, read_only=read_only):
        if not any(file.target.is_relative_to(target) for target in taken):
            _attach(draft, name, file)
    if source.is_dir():
        # As on the laptop, the mount hides the image's own files, such as a default configuration.
        # An upload to a web root must fail, or it would be lost at the next restart.
        read_only = read_only or is_web_root
        service["volumes"].append({"type": "tmpfs", "target": mount["target"], "read_only": read_only})


def _attach(draft: Draft, name: str, file: MountedFile) -> None:
    section = "secrets" if _SECRET_NAME.search(file.target.name) else "configs"
    readable = re.sub(r"[^A-Za-z0-9]+", "-", file.target.name)
    digest = _digest(f"{name}:{file.target}")
    key = f"{readable:.12}-{digest}".lstrip("-")
    draft.document[section][key] = {"file": private_file(draft, key, file.content)}
    reference = {"source": key, "target": escaped(file.target), "mode": 0o555 if file.executable else 0o444}
    draft.services[name].setdefault(section, []).append(reference)


def _translate_tmpfs(service: Model, sources: Sources, name: str) -> Iterator[Finding]:
    entries = list(service.pop("tmpfs", ()))
    if "shm_size" in service:
        size = service.pop("shm_size")
        entries.append(f"/dev/shm:size={size}")  # noqa: S108
    for entry in entries:
        target, _, options = entry.partition(":")
        mount: Model = {"type": "tmpfs", "target": target}
        for option in sorted(set(options.split(",")) - _TMPFS_DEFAULTS):
            try:
                mount["tmpfs"] = {**mount.get("tmpfs", {}), **_tmpfs_option(option)}
            except (DockerException, ValueError, OverflowError):
                cause = f"{name}: Swarm ignores the option {option:.40} of the tmpfs at {target:.200}"
                yield sources.finding("ignored-setting", ("services", name, "tmpfs"), cause)
        service["volumes"].append(mount)


def _tmpfs_option(option: str) -> Model:
    key, _, value = option.partition("=")
    if key == "mode" and OCTAL.fullmatch(value):
        return {"mode": f"0{value}"}
    return {"size": parse_bytes(option.removeprefix("size="))}


def _digest(text: str) -> str:
    return hashlib.sha256(os.fsencode(text)).hexdigest()[:10]
