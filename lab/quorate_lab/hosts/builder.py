"""Run the Docker Engine that builds images. It is outside the swarm, and reaches only the lab's registries.

Most labs build nothing, so the engine starts at the first connection to its socket.
"""

from __future__ import annotations

import hashlib
import os
import re
import socket
import threading
from collections.abc import Callable
from contextlib import suppress
from ipaddress import IPv4Network
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.contract.zone_types import ZoneId
from quorate.errors import Failed, UsageError
from quorate_lab.hosts.dockerd import Dockerd, engine_settings, storage_driver
from quorate_lab.hosts.engines import IMAGE_ENGINE, install_engine
from quorate_lab.hosts.fabric import REGISTRY_ADDRESS, Fabric, NetworkAttachment
from quorate_lab.hosts.host import Host, HostSpec
from quorate_lab.hosts.names import UNIX_PATH_LIMIT, Names
from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.hosts.subprocesses import attempt, run

_NAME = "builder"
_PLUG = NetworkAttachment(_NAME, _NAME, IPv4Network("169.254.172.0/30"), "169.254.172.2", "06:00:a9:fe:ac:02")
BUILDER_TRAFFIC = f"-i {_PLUG.bridge} -d {REGISTRY_ADDRESS}"
"""The iptables match for the traffic that the builder may send."""
_SOCKET = "builder.sock"
_SHORT_PATH = "builder.path"
"""The file that names a short path to the socket, for a lab in a deep directory."""
_HUB_IMAGE = re.compile(r"([a-z0-9][a-z0-9_-]*/)?[a-z0-9][a-z0-9._-]*(:[\w.-]+)?")
_COPY_SECONDS = 900.0
_START_SECONDS = 120.0


def builder_host(names: Names) -> str:
    """Return the builder's address for the Docker CLI."""
    path = names.directory / _SOCKET
    if len(os.fsencode(path)) > UNIX_PATH_LIMIT and (names.directory / _SHORT_PATH).exists():
        path = Path((names.directory / _SHORT_PATH).read_text())
    return f"unix://{path}"


def copy_image(names: Names, image: str) -> str:
    """Copy an image from this machine's engine to the lab's mirror of Docker Hub, and return its name."""
    if not _HUB_IMAGE.fullmatch(path := image.removeprefix("docker.io/")):
        raise UsageError(f"invalid image {image!r:.80}: expected a Docker Hub name, such as postgres:17")
    _mirror(names, image, path)
    return image


def fetch_image(names: Names, image: str, hub_name: str, say: Callable[[str], None]) -> None:
    """Serve any image as `hub_name`. This machine's engine pulls it, unless it has it. Raises Failed."""
    inspect = ["docker", "image", "inspect", "--format={{.Id}}", "--", image]
    if not attempt(inspect):
        say(f"pulling {image}")
        run(["docker", "pull", "--quiet", "--", image], timeout=_COPY_SECONDS)
    path = hub_name.removeprefix("docker.io/")
    identity = run(inspect).strip()
    # The builder gets this tag after the push, so an interrupted copy is repeated.
    done = f"copied:{hashlib.sha256(f'{path} {identity}'.encode()).hexdigest()}"
    builder = ["docker", "--host", builder_host(names)]
    with suppress(Failed):
        tags = run(
            [*builder, "image", "inspect", "--format={{.RepoTags}}", _in_mirror(path)], timeout=_START_SECONDS
        )
        if done in tags:
            return
    say(f"copying {image} to the lab")
    _mirror(names, image, path)
    run([*builder, "tag", _in_mirror(path), done])


def load_images(names: Names, *images: str) -> str:
    """Copy images from this machine's engine to the builder, and return the last one's name or ID there."""
    with TemporaryDirectory(dir=names.directory) as folder:
        run(["docker", "save", f"--output={folder}/image", "--", *images], timeout=_COPY_SECONDS)
        load = ["docker", "--host", builder_host(names), "load", f"--input={folder}/image"]
        return run(load, timeout=_COPY_SECONDS).split()[-1]


def _mirror(names: Names, image: str, path: str) -> None:
    # Without a tag, `docker save` takes every tag of the repository.
    loaded = load_images(names, image if ":" in image.rpartition("/")[2] else f"{image}:latest")
    for step in (("tag", loaded, _in_mirror(path)), ("push", _in_mirror(path))):
        run(["docker", "--host", builder_host(names), *step], timeout=_COPY_SECONDS)


def _in_mirror(path: str) -> str:
    return f"{ADDRESS}/{path if '/' in path else f'library/{path}'}"


class Builder:
    """Listens at `builder_host`, and relays each connection to the engine."""

    def __init__(self, names: Names, fabric: Fabric, say: Callable[[str], None]) -> None:
        self._host = Host(names, fabric, HostSpec(_PLUG, _NAME, ZoneId("")))
        self._dockerd = Dockerd(self._host, say=say)
        self._starting = threading.Lock()

    def start(self) -> None:
        listener = socket.socket(socket.AF_UNIX)
        os.fchmod(listener.fileno(), 0o600)
        directory = self._host.names.directory
        folder = Path(f"/proc/{os.getpid()}/fd/{os.open(directory, os.O_RDONLY)}")
        listener.bind(str(folder / _SOCKET))
        (directory / _SHORT_PATH).write_text(str(folder / _SOCKET))
        listener.listen()
        _in_background(self._accept, listener)

    def _accept(self, listener: socket.socket) -> None:
        while True:
            _in_background(self._relay, listener.accept()[0])

    def _relay(self, client: socket.socket) -> None:
        with client, socket.socket(socket.AF_UNIX) as engine:
            with self._starting:
                if not self._host.is_on:
                    self._boot()
            self._dockerd.up.wait(_START_SECONDS)
            engine.connect(self._host.socket)
            requests = _in_background(_copy, client, engine)
            _copy(engine, client)
            requests.join()

    def _boot(self) -> None:
        names = self._host.names
        with suppress(Failed):  # Without the download, the machine's engine builds.
            install_engine(self._host.disk, IMAGE_ENGINE)
        settings = engine_settings(names.cgroup(_NAME), storage_driver(names.hosts))
        self._host.write_etc({"docker/daemon.json": settings})
        self._host.power_on()
        _in_background(self._dockerd.run, threading.Event())


def _copy(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        while chunk := source.recv(1 << 18):
            target.sendall(chunk)
    with suppress(OSError):
        target.shutdown(socket.SHUT_WR)


def _in_background(work: Callable[..., None], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, name=_NAME, daemon=True)
    thread.start()
    return thread
