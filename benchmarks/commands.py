"""Compare the CPU time of commands with the previous release's, on 1 and on 100 services.

Both versions run on this interpreter and its libraries, from compiled bytecode, against the same lab. A time
is that of the process with its children, without those that only the lab needs.
"""

from __future__ import annotations

import json
import os
import resource
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from tests.compat.released_code import REPOSITORY, extract_release
from tests.lab.project_steps import merge

from command_cases import ON_SERVICES, WITHOUT_SERVICES, Case
from lab_time.sitecustomize import FILE_VARIABLE
from pairs import Figure, paired
from quorate.contract.peers import PREVIOUS_COMMIT
from quorate.plurals import counted
from quorate_lab.lab import Lab

SIZES = (1, 100)
CONFIG = {
    "quorate:workers": [{"name": "general", "min": 1, "max": 3, "desired": 2, "instanceTypes": ["t3.small"]}],
    "quorate:durableVolumes": True,
}
SERVER = "trap 'exit 0' TERM; echo started; /bin/busybox httpd -f -p 8000 -h /data & wait"
WEB = {
    "build": ".",
    "command": ["/bin/busybox", "sh", "-c", SERVER],
    "ports": ["8000:8000"],
    "volumes": ["files:/data"],
    "environment": {"GREETING": "${GREETING:-hello}"},
}
WORKER = {"image": "busybox", "command": ["/bin/busybox", "sleep", "99999"], "stop_signal": "SIGKILL"}


@dataclass(frozen=True)
class Version:
    """The `quorate` command of a source tree. `home` has the application, and this benchmark's files."""

    source: Path
    home: Path

    def run(self, command: str, exit_code: int = 0) -> str:
        """Return the command's output, and fail if it has another exit code."""
        paths = (Path(__file__).with_name("lab_time"), self.source / "infra", self.source / "lab")
        environment = os.environ | {
            "PYTHONPATH": os.pathsep.join(map(str, paths)),
            "PYTHONDONTWRITEBYTECODE": "",
            "PYTHONPYCACHEPREFIX": str(self.home / "bytecode"),
            "QUORATE_LAB_OFFLINE": "1",
            FILE_VARIABLE: str(self.home / "lab-time"),
        }
        result = subprocess.run(
            [sys.executable, "-P", "-m", "quorate", *shlex.split(command)],
            cwd=self.home / "shop",
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        assert result.returncode == exit_code, (
            f"`quorate {command}` of {self.source} exited with {result.returncode} instead of {exit_code}:\n"
            f"{result.stdout}{result.stderr}"
        )
        return result.stdout

    def cpu_seconds(self, command: str, exit_code: int) -> float:
        """Time a command. A run that has compiled a module is repeated."""
        lab_time = self.home / "lab-time"
        while True:
            lab_time.write_text("")
            compiled, start = self._compiled_modules(), _cpu_seconds_of_children()
            self.run(command, exit_code)
            seconds = _cpu_seconds_of_children() - start
            if self._compiled_modules() == compiled:
                return seconds - sum(map(float, lab_time.read_text().split()))

    def _compiled_modules(self) -> int:
        """Count the modules of the source tree and the libraries, but not Ansible's temporary ones."""
        roots = {self.source, Path(sys.prefix), Path(sys.base_prefix)}
        folders = (self.home / "bytecode" / root.relative_to(root.anchor) for root in roots)
        return sum(len(files) for folder in folders for _, _, files in os.walk(folder))


def _cpu_seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def figures() -> Iterator[Figure]:
    with tempfile.TemporaryDirectory(prefix="qc-") as folder:
        home = Path(folder)
        ours = Version(REPOSITORY, home)
        released = Version(extract_release(PREVIOUS_COMMIT, home / "released", tree=""), home)
        (root := home / "shop").mkdir()
        write_compose_files(root, 1)
        ours.run("init . --lab")
        merge(root / ".quorate/Pulumi.lab.yaml", ["config"], CONFIG)
        lab = Lab(root / ".quorate/.lab")
        try:
            values = start_cluster(ours, lab)
            for size in SIZES:
                write_compose_files(root, size)
                ours.run("deploy")
                for case in ON_SERVICES:
                    yield measure(case, ours, released, values, f", {counted(size, 'service')}")
            for case in WITHOUT_SERVICES:
                yield measure(case, ours, released, values)
        finally:
            lab.down()


def write_compose_files(root: Path, size: int) -> None:
    """Write the application's file, and one of the same size for `quorate cluster deploy`."""
    (root / "Dockerfile").write_text("FROM busybox\n")
    workers = {f"worker{number}": WORKER for number in range(1, size)}
    (root / "compose.yaml").write_text(
        json.dumps({"services": {"web": WEB, **workers}, "volumes": {"files": {}}})
    )
    deploy = {"endpoint_mode": "dnsrr", "resources": {"reservations": {"memory": "8M"}}}
    plain = {name: WORKER | {"deploy": deploy} for name in ("web", *workers)}
    (root / "stack.yaml").write_text(json.dumps({"services": plain}))


def start_cluster(ours: Version, lab: Lab) -> dict[str, str]:
    """Create what the commands refer to, and return the values of their placeholders."""
    ours.run("up --yes --no-deploy")
    lab.image("library/busybox")
    ours.run("deploy")
    ours.run("variables set GREETING=hello")
    (ours.home / "shop/more.env").write_text("GREETING=welcome\n")
    (ours.home / "upload").mkdir()
    (ours.home / "upload/index.html").write_text("hello")
    # The node of a durable volume cannot be drained without an interruption.
    nodes = json.loads(ours.run("cluster nodes general --json"))["nodes"]
    return {"worker": next(node["hostname"] for node in nodes if not node["data"])}


def measure(
    case: Case, ours: Version, released: Version, values: Mapping[str, str], size: str = ""
) -> Figure:
    name = f"`{case.command}`{', refused' if case.exit_code else ''}{size} / the previous release"
    command = case.command.format_map(values)
    time_ours = partial(ours.cpu_seconds, command, case.exit_code)
    time_released = partial(released.cpu_seconds, case.baseline or command, case.exit_code)
    return paired(name, case.target, time_ours, time_released, case.runs)
