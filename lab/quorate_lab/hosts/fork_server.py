"""Fork the lab's Python programs from a process with preloaded imports.

Each agent needs half a second of CPU time to load botocore, its service models and the Docker client, and an
eight-node cluster starts thirteen agents concurrently. The server pays that cost once. Arguments,
environment, namespaces, output and exit codes behave as in a normal subprocess (see
tests/lab/hosts/test_fork_server.py).

    server = ForkServer.start(AGENTS)
    program = server.run("quorate.agent.join", log=log.fileno(), environment={...}, pid=host.pid)
    code = program.wait()
"""

from __future__ import annotations

import atexit
import ctypes
import functools
import gc
import importlib
import json
import os
import runpy
import signal
import site
import socket
import subprocess
import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NoReturn

from quorate.errors import Failed
from quorate_lab.checkout import PYTHON_PATH
from quorate_lab.hosts.engines import CACHE_HOME
from quorate_lab.hosts.names import LAB_VARIABLE

DAEMON = ("quorate_lab.daemon.__main__", "quorate_lab.cloud.preloaded")
"""The modules to preload for the lab's daemon and its cloud."""

AGENTS = (
    "quorate_lab.hosts.node_python.sitecustomize",
    "quorate.agent.join.__main__",
    "quorate.agent.steward.__main__",
    "quorate.agent.sampler.__main__",
    "quorate.agent.backup.__main__",
    "quorate.agent.backup.schedule",
    "quorate.agent.backup.survivor",
    "quorate.agent.backup.take",
    "quorate.agent.watchdog.__main__",
)
"""A node's programs and their deferred imports. `join` already imports everything that `rejoin` needs."""

SERVICES = ("autoscaling", "dynamodb", "ec2", "ssm")
"""The AWS services that agents call, whose models are preloaded."""

NAMESPACES = ("ipc", "uts", "net", "pid_for_children", "mnt")
"""A host's namespaces, in the order in which nsenter(1) enters them."""

MESSAGE_BYTES = 1 << 16
ROOM = "-" * 2000
"""Padding for the server's command line and environment, so that forked programs can overwrite them."""

_libc = ctypes.CDLL(None, use_errno=True)


class ForkServer:
    """A handle to the process that forks preloaded agents. It exits once all its clients disconnect."""

    def __init__(self, channel: socket.socket) -> None:
        self._channel = channel

    @classmethod
    def start(cls, modules: Sequence[str], environment: Mapping[str, str] | None = None) -> ForkServer:
        """Start a fork server that preloads these modules. Only the first `run` waits for the imports."""
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with theirs:
            subprocess.Popen(
                [sys.executable, "-m", "quorate_lab.hosts.fork_server", str(theirs.fileno()), *modules, ROOM],
                stdin=subprocess.DEVNULL,
                env={
                    "PATH": os.environ["PATH"],
                    "LANG": "C.UTF-8",
                    "PYTHONPATH": PYTHON_PATH,
                    "XDG_CACHE_HOME": str(CACHE_HOME),
                    "ROOM": ROOM,
                    **(environment or {}),
                },
                cwd="/",
                pass_fds=(theirs.fileno(),),
                start_new_session=True,
            )
        return cls(ours)

    def fileno(self) -> int:
        """Return the file descriptor of the fork server's socket, so that another process can share it."""
        return self._channel.fileno()

    def close(self) -> None:
        """Disconnect from the fork server. It exits after its last client; forked programs keep running."""
        self._channel.close()

    def run(
        self,
        module: str,
        *words: str,
        log: int,
        environment: Mapping[str, str],
        pid: int | None = None,
        descriptors: Mapping[str, int] | None = None,
    ) -> ForkedProgram:
        """Fork a process that runs `python -m module` with the arguments `words` and only this environment.

        Args:
            log: The file descriptor that receives the program's output.
            pid: The outermost process of the host whose namespaces to enter, or None for no host.
            descriptors: File descriptors to pass, by option. Each adds `option NUMBER` to the arguments.

        Raises Failed if the server has exited.
        """
        named = dict(descriptors or {})
        reader, writer = os.pipe()
        request = {
            "module": module,
            "words": words,
            "environment": dict(environment),
            "pid": pid,
            "options": list(named),
        }
        try:
            socket.send_fds(self._channel, [json.dumps(request).encode()], [writer, log, *named.values()])
        except OSError as error:
            os.close(reader)
            raise Failed(f"cannot start {module}: the fork server has exited ({error})") from error
        finally:
            os.close(writer)
        return ForkedProgram(reader)


class ForkedProgram:
    """A handle to a forked program, with the subset of Popen's interface that the lab uses."""

    def __init__(self, reader: int) -> None:
        self._reader = os.fdopen(reader, "rb", buffering=0)
        self._waiting = threading.Lock()
        self._code: int | None = None
        self.pid = int(self._reader.read(16) or 0)
        """The PID of the program's parent, which only waits for it, like nsenter(1)."""

    def wait(self) -> int:
        """Wait for the program and return its exit code, which is negative if a signal killed it."""
        with self._waiting:
            if self._code is None:
                with self._reader:
                    self._code = int(self._reader.read(16) or -signal.SIGKILL)
            return self._code


# The code below runs in the server and its children.


@dataclass(frozen=True)
class ForkRequest:
    """A request to the fork server to run a Python module, as its forked child process receives it."""

    module: str
    words: Sequence[str]
    environment: Mapping[str, str]
    pid: int | None
    report: int
    log: int
    descriptors: Mapping[str, int]

    @classmethod
    def read(cls, message: bytes, descriptors: Sequence[int]) -> ForkRequest:
        fields: dict[str, Any] = json.loads(message)
        report, log, *extra = descriptors
        named = dict(zip(fields.pop("options"), extra, strict=True))
        return cls(**fields, report=report, log=log, descriptors=named)

    def detach(self) -> None:
        """Enter the host's namespaces and fork again. The parent waits and exits; only the child returns."""
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
        os.setsid()
        os.write(self.report, str(os.getpid()).encode().ljust(16))
        null = os.open(os.devnull, os.O_RDONLY)
        for source, target in ((null, 0), (self.log, 1), (self.log, 2)):
            os.dup2(source, target)
        os.close(null)
        os.close(self.log)
        os.environ.clear()
        os.environ.update(self.environment)
        self._show()
        if self.pid is not None:
            enter(self.pid)
        program = os.fork()
        if program:
            _, status = os.waitpid(program, 0)
            with suppress(BrokenPipeError):
                os.write(self.report, str(os.waitstatus_to_exitcode(status)).encode())
            os._exit(0)
        os.close(self.report)

    def run(self) -> NoReturn:
        """Run the module as `python -m` would, and exit with its exit code.

        The interpreter's final cleanup is skipped, because freeing every object would copy the server's
        memory.
        """
        ours = PYTHON_PATH.split(os.pathsep)
        theirs = self.environment.get("PYTHONPATH", "").split(os.pathsep)
        sys.path[:] = [str(Path.cwd()), *theirs, *(path for path in sys.path[1:] if path not in ours)]
        for directory in site.getsitepackages():
            site.addsitedir(directory)  # restores our paths if Quorate is installed, as at a normal start
        sys.argv[1:] = self._arguments()
        code = 0
        atexit.register(lambda: _leave(code))  # runs last, when the program's own threads have ended
        try:
            runpy.run_module(self.module, run_name="__main__", alter_sys=True)
        except SystemExit as stop:
            code = stop.code if isinstance(stop.code, int) else int(stop.code is not None)
            raise
        except BaseException:
            code = 1
            raise
        sys.exit()

    def _arguments(self) -> list[str]:
        named = [
            argument for option, number in self.descriptors.items() for argument in (option, str(number))
        ]
        return [*self.words, *named]

    def _show(self) -> None:
        """Make /proc show the forked program's command line and environment instead of the fork server's.

        The lab uses /proc to find its processes after a crash, and tests find an agent by its module name.
        Text longer than the server's original is truncated, so the lab's ID comes first.
        """
        line = [sys.executable, "-m", self.module, *self._arguments()]
        variables = sorted(self.environment.items(), key=lambda item: item[0] != LAB_VARIABLE)
        fields = Path("/proc/self/stat").read_text().rpartition(")")[2].split()
        for items, (start, end) in (
            (line, map(int, fields[45:47])),
            ([f"{name}={value}" for name, value in variables], map(int, fields[47:49])),
        ):
            text = b"".join(os.fsencode(item) + b"\0" for item in items)
            size = end - start
            ctypes.memmove(start, text[: size - 1].ljust(size, b"\0"), size)


def _leave(code: int) -> NoReturn:
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(code)


def enter(pid: int) -> None:
    """Puts this process into a host's namespaces, and its children into the host's PID namespace."""
    handles = [os.open(f"/proc/{pid}/ns/{name}", os.O_RDONLY) for name in NAMESPACES]
    for handle in handles:
        if _libc.setns(handle, 0) != 0:
            raise OSError(ctypes.get_errno(), "setns")
        os.close(handle)
    os.chdir("/")


def serve(channel: socket.socket) -> ForkRequest | None:
    """Run the fork server's loop. Return the request in each forked child, or None when clients are gone."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # Let the kernel reap the children.
    while True:
        message, descriptors, _, _ = socket.recv_fds(channel, MESSAGE_BYTES, 8)
        if not message:
            return None
        if os.fork() == 0:
            channel.close()
            return ForkRequest.read(message, descriptors)
        for descriptor in descriptors:
            os.close(descriptor)


def preload(modules: Sequence[str]) -> None:
    """Import the modules, and preload the code and models needed to create AWS clients."""
    import botocore.loaders
    import botocore.session

    loader: Any = botocore.loaders.JSONFileLoader
    read = functools.cache(loader().load_file)
    loader.load_file = lambda _, path: read(path)
    session = botocore.session.Session()
    session.set_credentials("none", "none")
    for service in SERVICES:
        session.create_client(service, region_name="us-east-1")
    for module in modules:
        importlib.import_module(module)
        if module.endswith(".__main__"):
            del sys.modules[module]  # runpy executes it again.


def main() -> None:
    channel = socket.socket(fileno=int(sys.argv[1]))
    preload(sys.argv[2:-1])
    gc.collect()
    gc.freeze()
    gc.set_threshold(10_000, 10, 10)  # With the default, garbage collection takes 5% of a lab's CPU time.
    request = serve(channel)
    if request is None:
        return
    try:
        request.detach()
    except OSError as error:  # The host has lost power in the meantime.
        os.write(2, f"{request.module}: not started: {error}\n".encode())
        os.write(request.report, b"1")
        os._exit(1)
    request.run()


if __name__ == "__main__":
    main()
