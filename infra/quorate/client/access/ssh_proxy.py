"""Set up the SSH key, SSH configuration and Docker context that let other tools connect to nodes.

SSH selects its key before it runs the ProxyCommand, so this key is stored in a file. The key alone grants no
access: for each connection, AWS must push it to the node and start a session.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from quorate.atomic_write import write_atomically
from quorate.client.access.find_nodes import LEADER
from quorate.client.access.ssh import SSH_OPTIONS, make_key, proxy_command
from quorate.client.find_cluster import QUORATE
from quorate.client.programs import output_of
from quorate.errors import Failed, Refused, UsageError

CONTEXT_NAME = re.compile(r"[a-zA-Z0-9][a-zA-Z0-9_.-]{1,62}")
"""Names that are valid both as a Docker context and as an SSH host."""
HOST_SUFFIX = ".quorate"
INCLUDE = "Include ~/.ssh/quorate/*.conf"


@dataclass(frozen=True)
class ContextChange:
    """A local change that a context requires: its description and the function that applies it."""

    what: str
    apply: Callable[[], object]


def stored_public_key() -> str:
    """Return the public key for ~/.ssh/quorate/key, creating the key if necessary."""
    key = _folder() / "key"
    try:
        if not key.exists():
            _make_folder()
            # Ansible starts proxies concurrently. Linking is atomic, and the first link wins.
            with tempfile.TemporaryDirectory(dir=key.parent) as folder, suppress(FileExistsError):
                make_key(Path(folder) / "key")
                os.link(Path(folder) / "key", key)
    except OSError as error:
        raise Failed(f"{key} cannot be written: {error.strerror}") from error
    return output_of(["ssh-keygen", "-y", "-f", key]).strip()


def context_changes(name: str, cluster: str, region: str) -> list[ContextChange]:
    """Return the changes needed for a Docker context `name` that connects to the cluster's leader.

    Raises UsageError for an invalid name, and Refused if a different context has that name.
    """
    if not CONTEXT_NAME.fullmatch(name) or name == "default":
        raise UsageError(
            f"invalid context name {name!r:.80}: expected 2 to 63 letters, digits, dots, hyphens or "
            "underscores, other than 'default'. Choose another with --name"
        )
    # ssh compares host names in lower case
    host = f"{name.lower()}{HOST_SUFFIX}"
    address = f"ssh://{host}"
    present = _address_of(name)
    if present not in (None, address):
        raise Refused(
            f"context {name}",
            f"it already points to {present}",
            "Quorate does not overwrite other contexts",
            f"Choose another name with --name, or run: docker context rm {name}",
        )
    changes = []
    file = _folder() / f"{name.lower()}.conf"
    wanted = _host_settings(host, cluster, region)
    if _read(file) != wanted:
        changes.append(ContextChange(f"{file}: SSH settings for {host}", partial(_write, file, wanted)))
    config = _folder().with_name("config")
    if INCLUDE not in _read(config).splitlines():
        # After a Host line, the Include would apply only to that host.
        included = partial(_write, config, f"{INCLUDE}\n\n{_read(config)}")
        changes.append(ContextChange(f"{config}: the first line `{INCLUDE}`", included))
    if present is None:
        create = ["docker", "context", "create", name, "--docker", f"host={address}"]
        create += ["--description", f"The leader of {cluster} in {region}"]
        changes.append(ContextChange(f"docker context {name}: {address}", partial(output_of, create)))
    return changes


def _host_settings(host: str, cluster: str, region: str) -> str:
    proxy = [*QUORATE, "cluster", "proxy", LEADER, "--cluster", cluster, "--region", region]
    if profile := os.environ.get("AWS_PROFILE"):
        proxy = ["env", f"AWS_PROFILE={profile}", *proxy]
    settings = {
        **SSH_OPTIONS,
        "IdentityFile": f'"{_folder() / "key"}"',
        "ProxyCommand": proxy_command(proxy),
        # A docker command opens several connections, and each new session costs seconds.
        "ControlMaster": "auto",
        "ControlPath": f'"{_folder()}/%n"',
        "ControlPersist": "60",
    }
    lines = [f"    {option} {value}" for option, value in settings.items()]
    return "\n".join(["# Written by `quorate cluster context`.", f"Host {host}", *lines, ""])


def _address_of(context: str) -> str | None:
    """Return a context's endpoint, or None if the context does not exist."""
    argv = ["docker", "context", "inspect", context]
    done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        return None
    details = json.loads(done.stdout)[0]
    return str(details["Endpoints"]["docker"]["Host"])


def _folder() -> Path:
    return Path.home() / ".ssh/quorate"


def _make_folder() -> None:
    for folder in (_folder().parent, _folder()):
        folder.mkdir(mode=0o700, exist_ok=True)


def _read(file: Path) -> str:
    try:
        return file.read_text("utf-8", errors="surrogateescape")
    except FileNotFoundError:
        return ""
    except OSError as error:
        raise Failed(f"{file} cannot be read: {error.strerror}") from error


def _write(file: Path, text: str) -> None:
    try:
        _make_folder()
        write_atomically(file, text.encode(errors="surrogateescape"), mode=None if file.exists() else 0o600)
    except OSError as error:
        raise Failed(f"{file} cannot be written: {error.strerror}") from error
