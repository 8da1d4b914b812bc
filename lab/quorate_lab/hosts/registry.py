"""Run a real image registry in the simulated VPC, and build a small container image for tests."""

from __future__ import annotations

import io
import json
import os
import re
import subprocess
import tarfile
import threading
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import IO

from quorate.errors import Failed
from quorate_lab.hosts.dockerd import REGISTRY_PORT
from quorate_lab.hosts.fabric import REGISTRY_ADDRESS, Fabric
from quorate_lab.hosts.names import LAB_VARIABLE, Names
from quorate_lab.hosts.namespaces import RUN_NETNS
from quorate_lab.hosts.node_programs import static_busybox

ADDRESS = f"{REGISTRY_ADDRESS}:{REGISTRY_PORT}"
"""The registry's host and port, as they appear in image names."""

APPLETS = (
    *("sh", "cat", "cp", "date", "echo", "env", "grep", "head", "hostname", "httpd", "ip", "kill", "ls"),
    *("mkdir", "nc", "nslookup", "ping", "ps", "rm", "sed", "sleep", "tail", "test", "touch", "true", "wc"),
)
"""The BusyBox commands that tests need. wget is omitted, because it crashes in the lab's containers."""


class Registry:
    """Runs the image registry until `stop` is called, restarting it if it exits."""

    def __init__(self, names: Names, fabric: Fabric, say: Callable[[str], None] = lambda _: None) -> None:
        self.folder = names.directory / "registry"
        self.log = names.logs / "registry.log"
        self._names = names
        self._fabric = fabric
        self._report = say
        self._stopped = threading.Event()
        self._process: subprocess.Popen[bytes] | None = None
        self._thread = threading.Thread(target=self._run, name="registry", daemon=True)

    def start(self) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        self.log.parent.mkdir(parents=True, exist_ok=True)
        (self.folder / "config.json").write_text(json.dumps(self._settings(), indent=2))
        self._thread.start()

    def stop(self) -> None:
        self._stopped.set()
        process = self._process
        if process is not None and process.poll() is None:
            process.kill()
        self._thread.join(timeout=5)

    def _settings(self) -> dict[str, object]:
        """Return the image registry's configuration as JSON, which is also valid YAML.

        Source: distribution's docs, "Configuring a registry".
        """
        return {
            "version": "0.1",
            "log": {"level": "warn", "accesslog": {"disabled": True}},
            "storage": {
                "filesystem": {"rootdirectory": str(self.folder / "data")},
                "delete": {"enabled": True},
            },
            "http": {"addr": ADDRESS},
        }

    def _run(self) -> None:
        while not self._stopped.is_set():
            with self.log.open("ab") as log:
                self._process = subprocess.Popen(
                    [
                        "nsenter",
                        f"--net={RUN_NETNS / self._fabric.netns}",
                        *("docker-registry", "serve", str(self.folder / "config.json")),
                    ],
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                    env={"PATH": os.environ["PATH"], LAB_VARIABLE: self._names.lab_id},
                    start_new_session=True,
                )
            code = self._process.wait()
            if not self._stopped.wait(1.0):
                self._report(f"the registry exited with code {code}; restarting")


def push_test_image(docker_host: str, name: str) -> str:
    """Push an image that contains only BusyBox to the registry. Return the image reference.

    Raises Failed when the engine at `docker_host` cannot push it.
    """
    push_rootfs(docker_host, io.BytesIO(busybox_rootfs()), name, "latest")
    return f"{ADDRESS}/{name}:latest"


def push_rootfs(docker_host: str, rootfs: IO[bytes], name: str, tag: str, changes: Sequence[str] = ()) -> str:
    """Create an image from a tar archive and Dockerfile instructions, push it, and return its digest.

    Raises Failed when the engine at `docker_host` cannot push it.
    """
    from docker.api.client import APIClient
    from docker.errors import DockerException

    repository = f"{ADDRESS}/{name}"
    try:
        engine = APIClient(base_url=docker_host, version="auto", timeout=600)
        engine.import_image_from_data(rootfs, repository=repository, tag=tag, changes=list(changes))
        lines = list(engine.push(repository, tag=tag, stream=True, decode=True))
    except DockerException as error:
        raise Failed(f"image {name}: the engine at {docker_host} could not push it: {error}") from error
    errors = [line["error"] for line in lines if "error" in line]
    if errors:
        raise Failed(f"image {name}: the registry rejected it: {errors[0]}")
    # With the containerd image store, only the last status line has the digest.
    digests = re.findall(r"digest: (sha256:\w+)", " ".join(line.get("status", "") for line in lines))
    if not digests:
        raise Failed(f"image {name}: the engine at {docker_host} reported no digest for it")
    return str(digests[-1])


def busybox_rootfs(busybox: Path | None = None) -> bytes:
    """Return a tar archive of a root filesystem that contains only BusyBox.

    Raises Failed if BusyBox is missing or not statically linked.
    """
    binary = busybox or static_busybox()
    if not binary.exists():
        raise Failed("busybox is not installed; install with: apt-get install busybox-static")
    program = binary.read_bytes()
    if b"/ld-linux" in program[:4096] or b"/lib/ld-" in program[:4096]:
        raise Failed(f"{binary} needs shared libraries; install with: apt-get install busybox-static")
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for folder in ("bin", "dev", "etc", "proc", "sys", "tmp", "var", "var/www"):
            entry = tarfile.TarInfo(folder)
            entry.type, entry.mode = tarfile.DIRTYPE, 0o1777 if folder == "tmp" else 0o755
            archive.addfile(entry)
        _file(archive, "bin/busybox", program, 0o755)
        _file(archive, "etc/passwd", b"root:x:0:0:root:/:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n")
        _file(archive, "etc/group", b"root:x:0:\nnogroup:x:65534:\n")
        for applet in APPLETS:
            link = tarfile.TarInfo(f"bin/{applet}")
            link.type = tarfile.SYMTYPE
            link.linkname = "busybox"
            archive.addfile(link)
    return content.getvalue()


def _file(archive: tarfile.TarFile, name: str, content: bytes, mode: int = 0o644) -> None:
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    entry.mode = mode
    archive.addfile(entry, io.BytesIO(content))
