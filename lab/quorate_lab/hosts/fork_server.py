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
from quorate_lab.hosts.names import LAB_VARIABLE

DAEMON = ("quorate_lab.daemon.__main__", "quorate_lab.cloud.preloaded")
"""The lab's daemon and its cloud, to be imported beforehand."""

AGENTS = (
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
"""The services of AWS that agents call: their models are read beforehand."""

NAMESPACES = ("ipc", "uts", "net", "pid_for_children", "mnt")
"""Of a host, in the order in which nsenter(1) enters them."""

MESSAGE_BYTES = 1 << 16
ROOM = "-" * 2000
"""Makes the server's command line and environment long enough to be written over."""

_libc = ctypes.CDLL(None, use_errno=True)


class ForkServer:
    """Represents the process that forks; it ends when nobody holds its channel any more."""

    def __init__(self, channel: socket.socket) -> None:
        self._channel = channel

    @classmethod
    def start(cls, modules: Sequence[str], environment: Mapping[str, str] | None = None) -> ForkServer:
        """Starts a server that imports these modules; returns at once, and the first `run` waits for them."""
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with theirs:
            subprocess.Popen(
                [sys.executable, "-m", "quorate_lab.hosts.fork_server", str(theirs.fileno()), *modules, ROOM],
                stdin=subprocess.DEVNULL,
                env={
                    "PATH": os.environ["PATH"],
                    "LANG": "C.UTF-8",
                    "PYTHONPATH": PYTHON_PATH,
                    "ROOM": ROOM,
                    **(environment or {}),
                },
                cwd="/",
                pass_fds=(theirs.fileno(),),
                start_new_session=True,
            )
        return cls(ours)

    def fileno(self) -> int:
        """The channel's descriptor, for a program that is to use the same server."""
        return self._channel.fileno()

    def close(self) -> None:
        """Closes the channel. The server ends when nobody else holds it; what it forked goes on."""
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
        """Runs `python -m module words…` with this environment and nothing else in it.

        Args:
            log: descriptor of the file that takes what the program prints.
            pid: a host's outermost process, whose namespaces are entered first; None for the lab's own.
            descriptors: option -> descriptor; the program finds `option NUMBER` among its arguments.

        Raises Failed when the server has ended.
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
    """Represents a program that was forked; it has those of Popen's members that the lab uses."""

    def __init__(self, reader: int) -> None:
        self._reader = os.fdopen(reader, "rb", buffering=0)
        self._waiting = threading.Lock()
        self._code: int | None = None
        self.pid = int(self._reader.read(16) or 0)
        """The process that waits for the program, its only child, as nsenter(1) does."""

    def wait(self) -> int:
        """Returns the exit code; it is negative for the signal that killed the program."""
        with self._waiting:
            if self._code is None:
                with self._reader:
                    self._code = int(self._reader.read(16) or -signal.SIGKILL)
            return self._code


# In the server and in what it forks


@dataclass(frozen=True)
class ForkRequest:
    """Describes one program, in the first process that was forked for it."""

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
        report, log, *more = descriptors
        named = dict(zip(fields.pop("options"), more, strict=True))
        return cls(**fields, report=report, log=log, descriptors=named)

    def detach(self) -> None:
        """Enters the host, forks the program, and ends with it; returns in the program alone."""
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
        """Runs the module as the interpreter would, and ends with its exit code.

        What the interpreter does last, freeing every object, is left out: it would copy the server's memory.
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
        except SystemExit as ended:
            code = ended.code if isinstance(ended.code, int) else int(ended.code is not None)
            raise
        except BaseException:
            code = 1
            raise
        sys.exit()

    def _arguments(self) -> list[str]:
        named = [word for option, number in self.descriptors.items() for word in (option, str(number))]
        return [*self.words, *named]

    def _show(self) -> None:
        """Shows command line and environment in /proc as those of a program that was started.

        The lab finds its processes there after a crash, and tests kill an agent by its module's name. What
        does not fit into the server's own is cut off; the lab's id stands first.
        """
        line = [sys.executable, "-m", self.module, *self._arguments()]
        variables = sorted(self.environment.items(), key=lambda item: item[0] != LAB_VARIABLE)
        fields = Path("/proc/self/stat").read_text().rpartition(")")[2].split()
        for words, (start, end) in (
            (line, map(int, fields[45:47])),
            ([f"{name}={value}" for name, value in variables], map(int, fields[47:49])),
        ):
            text = b"".join(os.fsencode(word) + b"\0" for word in words)
            room = end - start
            ctypes.memmove(start, text[: room - 1].ljust(room, b"\0"), room)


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
    """Forks for every request. Returns it in each forked process, and None when the channel is closed."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # the kernel takes the exit codes that nobody reads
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
    """Imports the modules, and what making a client of AWS imports and reads."""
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
            del sys.modules[module]  # runpy runs it anew


def main() -> None:
    channel = socket.socket(fileno=int(sys.argv[1]))
    preload(sys.argv[2:-1])
    gc.collect()
    gc.freeze()
    gc.set_threshold(10_000, 10, 10)  # by Python's own, a twentieth of a lab's CPU time goes into looking
    request = serve(channel)
    if request is None:
        return
    try:
        request.detach()
    except OSError as error:  # the host has lost its power meanwhile
        os.write(2, f"{request.module}: not started: {error}\n".encode())
        os.write(request.report, b"1")
        os._exit(1)
    request.run()


if __name__ == "__main__":
    main()
