"""What containers do: a registry of images, and the few shell commands that tests run in them."""

import base64
import hashlib
import math
import re
import shlex
from dataclasses import dataclass, field, replace

from quorate.app.routes.readiness import packed_script

HANGS = 504


@dataclass
class Program:
    """A container's behavior. `lines` has the second, the stream number and the text of its output."""

    seconds: float = 0.0
    exit_code: int = 0
    lines: list = field(default_factory=list)
    exits_cleanly_on_sigterm: bool = False
    ignores_sigterm: bool = False
    server: tuple | None = None
    """When it starts to listen, its status, and its port or None for any. Status 0 refuses connections."""
    created: dict = field(default_factory=dict)
    """The second at which it creates each file."""
    required: str = ""
    """The file without which a probe fails."""


def interpret(script, files=None):
    """Read commands that are separated by semicolons. `files` has the content of each path for `cat`."""
    program = Program()
    for command in filter(str.strip, script.split(";")):
        words = shlex.split(command.strip().removeprefix("exec "))
        stream = 2 if words[-1] == ">&2" else 1
        match words[: -1 if stream == 2 else None]:
            case ["true" | "false" as name]:
                program.exit_code = int(name == "false")
            case ["exit", code]:
                program.exit_code = int(code)
                break
            case ["sleep", seconds]:
                program.seconds += math.inf if float(seconds) >= 9999 else float(seconds)
            case ["echo", *text]:
                program.lines.append((program.seconds, stream, " ".join(text)))
            case ["cat", path]:
                program.lines += [(program.seconds, stream, line) for line in files[path].splitlines()]
            case ["touch", path]:
                program.created[path] = program.seconds
            case ["test", "-e", path]:
                program.required = path
            case ["trap", "exit 0", "TERM"]:
                program.exits_cleanly_on_sigterm = True
            case ["trap", "", "TERM"]:
                program.ignores_sigterm = True
            case ["serve", status, *port]:
                code = int({"hang": HANGS, "loopback": 0}.get(status, status))
                program.server = program.seconds, code, int(port[0]) if port else None
                program.seconds = math.inf
            case _:
                raise AssertionError(f"the in-memory engine cannot run {command!r}")
    return program


def program_of(container, files):
    """Return the behavior of a `ContainerSpec`. Anything but `sh -c SCRIPT` runs until it is stopped."""
    match [*(container.get("Command") or ()), *(container.get("Args") or ())]:
        case ["sh", "-c", script]:
            return interpret(script, files)
        case ["sudo", "sh", "-c", script]:
            return replace(interpret(script, files), ignores_sigterm=_lacks_watcher(container))
        case ["bash", "/.quorate/setup.sh"] | ["env" | "/.quorate/busybox", "sh", "-ec", *_]:
            # Quorate's own migrations, for RDS and EFS.
            return Program(exit_code=int("EXIT=1" in (container.get("Env") or ())))
    return Program(math.inf)


def health_check_of(container, image):
    """Return the probe and its settings, or None. Each setting of the service overrides the image's."""
    own = {key: value for key, value in (container.get("Healthcheck") or {}).items() if value}
    check = {"Interval": 30e9, "Retries": 3, **(image.healthcheck or {}), **own}
    test = check.get("Test")
    if _lacks_watcher(container):
        refusal = re.search(r'echo "(.*PID 1.*)"', packed_script("finish_requests.sh"))[1]
        return Program(exit_code=1, lines=[(0, 1, refusal)]), check
    if probe_arguments(check):
        test = ["CMD", *(test[11:] or ["true"])]
    match test:
        case ["CMD", "/.quorate/busybox", *_] | ["CMD-SHELL", "test -s /dev/shm/haproxy.pid"]:
            return Program(), check  # Every simulated task listens.
        case ["CMD-SHELL", script] | ["CMD", "/bin/sh", "-c", script]:
            return interpret(script), check
        case ["CMD", *words]:
            return interpret(shlex.join(words)), check
    return None


def _lacks_watcher(container):
    """After `sudo`, the health check's user may not signal PID 1."""
    command = [*(container.get("Command") or ()), *(container.get("Args") or ())]
    return command[:1] == ["sudo"] and container.get("StopSignal") == "SIGSTOP"


def probe_arguments(check):
    """Return the terms, the port and the addresses of Quorate's readiness probe, or None."""
    match check.get("Test"):
        case ["CMD", "/.quorate/busybox", _, _, _, _, terms, _, port, addresses, _, *_]:
            return terms.split()[1:], int(port), addresses.split()
    return None


@dataclass(frozen=True)
class Image:
    """`healthcheck` is as in the Engine API. A `private` image needs credentials. `volumes` are paths."""

    digest: str
    healthcheck: dict | None = None
    private: bool = False
    volumes: tuple = ()


class Registry:
    """Has every image that is not in `missing`. `error` is the status and message of all digest lookups."""

    def __init__(self):
        self.missing, self.error, self._images, self._pushes = set(), None, {}, 0

    def push(self, name, **settings):
        """Give a tag new content."""
        self._pushes += 1
        self.missing -= {name, _tagged(name)}
        self._images[_tagged(name)] = Image(_digest(f"{name} {self._pushes}"), **settings)

    def find(self, name, login):
        """Return the image, or None if it is missing or the credentials are."""
        name = _tagged(name)
        image = self._images.get(name) or Image(_digest(name))
        return (
            None
            if name in map(_tagged, self.missing) or (image.private and not has_password(login))
            else image
        )


def has_password(login):
    """Like the engine, treat an empty document as no credentials."""
    return login not in {"", base64.urlsafe_b64encode(b"{}").decode()}


def _tagged(name):
    name = name.partition("@")[0].removeprefix("docker.io/").removeprefix("library/")
    return name if ":" in name.rpartition("/")[2] else f"{name}:latest"


def _digest(text):
    return f"sha256:{hashlib.sha256(text.encode()).hexdigest()}"
