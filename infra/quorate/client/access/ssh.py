"""Connect to a node with SSH through Session Manager, using a single-use key."""

from __future__ import annotations

import shlex
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from boto3.session import Session

from quorate.client.access.find_nodes import RunningNode
from quorate.client.access.session_manager import open_session, require_plugin
from quorate.client.programs import output_of
from quorate.contract.node_access import LOGIN_USER
from quorate.errors import Failed, UsageError

SSH_OPTIONS = {
    "User": LOGIN_USER,
    "IdentitiesOnly": "yes",
    "IdentityAgent": "none",
    "ForwardAgent": "no",
    "BatchMode": "yes",
    # A node generates its host key at first boot and does not publish it. Session Manager authenticates
    # the instance instead.
    "StrictHostKeyChecking": "no",
    "UserKnownHostsFile": "/dev/null",
    "Compression": "yes",  # Session Manager carries less than 1 MB/s.
    "LogLevel": "ERROR",
    "ConnectTimeout": "30",
    # A node that loses power does not close the session, so detect that with keepalives.
    "ServerAliveInterval": "5",
    "ServerAliveCountMax": "3",
}
SSH_FAILED = 255
"""The exit code of ssh itself; every other one is the remote command's."""


@dataclass(frozen=True)
class SshCall:
    """One login, which must start within a minute. `folder` is a private temporary directory."""

    options: tuple[str, ...]
    environment: Mapping[str, str] = field(repr=False)
    node: RunningNode
    folder: Path

    def argv(self, options: Sequence[str], command: str = "") -> list[str]:
        """Return the ssh command line with extra options. Without `command` it opens a shell."""
        argv = ["ssh", *self.options, *options, "--", self.node.instance]
        if command:
            argv.append(command)
        return argv


def require_ssh() -> None:
    """Raise Failed unless the OpenSSH client and the Session Manager plugin are installed."""
    for program in ("ssh", "ssh-keygen"):
        if shutil.which(program) is None:
            raise Failed(f"{program} is not on PATH. Install the OpenSSH client to connect to nodes")
    require_plugin()


def make_key(file: Path) -> str:
    """Write a new private key without a passphrase, and return the public key."""
    output_of(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "quorate", "-f", file])
    return file.with_name(f"{file.name}.pub").read_text().strip()


def proxy_command(argv: Sequence[str]) -> str:
    """Quote a command for ProxyCommand, in which SSH expands `%` before passing it to a shell."""
    for argument in argv:
        # Shell quoting does not stop a line break from starting a new directive in an SSH config file.
        if not argument.isprintable():
            raise UsageError(
                f"invalid value {argument!r:.80}: SSH settings cannot contain control characters"
            )
    return shlex.join(argv).replace("%", "%%")


@contextmanager
def ssh_call(session: Session, node: RunningNode) -> Iterator[SshCall]:
    """Yield a login with a new key, and terminate its session afterwards. Raises like `start_session`."""
    with tempfile.TemporaryDirectory(prefix="quorate-") as name:
        folder = Path(name)
        with open_session(session, node, make_key(folder / "key")) as plugin:
            settings = {**SSH_OPTIONS, "ProxyCommand": proxy_command(plugin.argv)}
            # Ignore the operator's SSH configuration: its `Host *` settings are not meant for nodes.
            options = ["-F", "/dev/null", "-i", str(folder / "key")]
            options += [f"-o{option}={value}" for option, value in settings.items()]
            yield SshCall(tuple(options), plugin.environment, node, folder)


def run_attached(
    argv: Sequence[str],
    environment: Mapping[str, str],
    forwarded: Sequence[signal.Signals] = (),
    *,
    pending: Sequence[int] = (),
) -> int:
    """Run a program on this process's standard streams, and return its exit code as a shell would.

    The `forwarded` signals go to the program, and no longer end this process, even after the program's exit.
    The program also gets the signals that the caller's own handler has collected in `pending` until then.
    """
    with subprocess.Popen(argv, env=environment) as process:
        try:
            for number in forwarded:
                signal.signal(number, lambda received, _: process.send_signal(received))
            for missed in pending:
                process.send_signal(missed)
            code = process.wait()
        except BaseException:
            process.terminate()
            raise
    if code >= 0:
        return code
    signal_number = -code
    return 128 + signal_number
