"""Run one PostgreSQL server, as an unprivileged user and in its own PID namespace."""

from __future__ import annotations

import os
import pwd
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.cloud.database_views import postgres_programs
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.names import LAB_VARIABLE

SUPERUSER = "rdsadmin"
_SECONDS = 120.0


class ServerFolder:
    """The directory of all servers.

    They reach it through a descriptor, because only root may enter a lab's.
    """

    def __init__(self, directory: Path, lab_id: str) -> None:
        self._user = pwd.getpwnam("nobody")
        self._environment = {
            "PATH": f"{postgres_programs()}:/usr/bin:/bin",
            "PGUSER": SUPERUSER,
            LAB_VARIABLE: lab_id,
        }
        directory.mkdir(exist_ok=True)
        os.chown(directory, self._user.pw_uid, self._user.pw_gid)
        self._descriptor = os.open(directory, os.O_RDONLY)
        self.path = Path(f"/proc/self/fd/{self._descriptor}")

    def start(
        self, argv: Sequence[str | Path], prefix: Sequence[str] = (), pipe: int | None = None
    ) -> subprocess.Popen[str]:
        user = [f"--reuid={self._user.pw_uid}", f"--regid={self._user.pw_gid}", "--clear-groups"]
        return subprocess.Popen(
            [*prefix, "setpriv", *user, "--pdeathsig=keep", *argv],
            env=self._environment,
            cwd="/",
            pass_fds=[self._descriptor],
            stdin=pipe or subprocess.DEVNULL,
            stdout=pipe,
            stderr=pipe,
            text=True,
            start_new_session=True,
        )

    def run(self, *argv: str | Path, stdin: str = "") -> str:
        """Return a program's output. Raises Failed."""
        with self.start(["timeout", str(_SECONDS), *argv], pipe=subprocess.PIPE) as process:
            output, errors = process.communicate(stdin)
        if process.returncode:
            raise Failed(f"{argv[0]} exited with code {process.returncode}: {errors.strip()}")
        return output.strip()


class Server:
    """A server whose files and socket are in `data`. Without a network namespace, it has only that socket."""

    def __init__(self, folder: ServerFolder, data: Path, netns: str = "") -> None:
        self._folder = folder
        self.data = data
        self._netns = netns
        self._settings: Mapping[str, str] = {}
        self._process: subprocess.Popen[str] | None = None

    @property
    def is_running(self) -> bool:
        return self._process is not None and self._process.poll() is None

    def initialize(self, master_user: str) -> None:
        """Create the roles of RDS. As there, the master user is not a superuser, and owns `postgres`."""
        options = ("--no-sync", "--wal-segsize=1", "--encoding=UTF8", "--locale=C.UTF-8", "--auth=trust")
        self._folder.run("initdb", *options, f"--username={SUPERUSER}", self.data)
        statements = (
            "CREATE ROLE rds_superuser IN ROLE pg_monitor, pg_signal_backend",
            f'CREATE ROLE "{master_user}" LOGIN CREATEDB CREATEROLE',
            f'GRANT rds_superuser TO "{master_user}" WITH ADMIN OPTION',
            f'ALTER DATABASE postgres OWNER TO "{master_user}"',
        )
        self._folder.run(
            "postgres", "--single", "-F", "-D", self.data, "postgres", stdin="\n".join(statements)
        )
        key = (
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-keyout",
            self.data / "server.key",
        )
        self._folder.run(
            "openssl", "req", "-x509", *key, "-subj", "/CN=rds", "-out", self.data / "server.crt"
        )

    def start(self, parameters: Mapping[str, str]) -> None:
        """Return once the server accepts connections."""
        kind = "host" if parameters.get("rds.force_ssl") == "0" else "hostssl"
        rules = ("local all all trust", "local replication all trust", f"{kind} all all all scram-sha-256")
        (self.data / "pg_hba.conf").write_text("\n".join(rules))
        settings = {
            "shared_buffers": "16MB",
            # A killed server cannot remove shared memory, and the machine itself does not fail.
            "dynamic_shared_memory_type": "mmap",
            "fsync": "off",
            "ssl": "on",
            "timezone": "UTC",
            "default_text_search_config": "pg_catalog.english",
            "min_wal_size": "5MB",
            "max_wal_size": "64MB",
            "unix_socket_directories": str(self.data),
            "listen_addresses": "*" if self._netns else "",
            **parameters,
        }
        prefix = ["unshare", "--ipc", "--pid", "--fork", "--kill-child"]
        if self._netns:
            prefix = ["nsenter", f"--net={namespaces.RUN_NETNS / self._netns}", *prefix]
        self._configure(settings)
        self._process = self._folder.start(["postgres", "-D", self.data], prefix)
        self.wait_for("true")

    def reload(self, parameters: Mapping[str, str]) -> None:
        """Apply dynamic parameters, also to open sessions."""
        self._configure({**self._settings, **parameters})
        self.sql("SELECT pg_reload_conf()")

    def _configure(self, settings: Mapping[str, str]) -> None:
        self._settings = settings
        escapes = str.maketrans({"\\": "\\\\", "'": "''", "\n": "\\n"})
        lines = [f"{name} = '{value.translate(escapes)}'" for name, value in settings.items()]
        (self.data / "postgresql.conf").write_text("\n".join(lines))

    def kill(self) -> None:
        if self._process and self.is_running:
            for pid in namespaces.children(self._process.pid) or [self._process.pid]:
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            self._process.wait()

    def copy_to(self, target: Path) -> None:
        self._folder.run("pg_basebackup", "--no-sync", "--checkpoint=fast", "-h", self.data, "-D", target)

    def sql(self, statements: str) -> str:
        """Run statements as the superuser, without waiting for a standby."""
        text = f"SET synchronous_commit = local; {statements}"
        return self._folder.run(
            "psql", "-XAtq", "--set=ON_ERROR_STOP=1", "-h", self.data, "postgres", stdin=text
        )

    def wait_for(self, condition: str) -> None:
        deadline = time.monotonic() + _SECONDS
        while self.is_running and time.monotonic() < deadline:
            with suppress(Failed):
                if self.sql(f"SELECT {condition}") == "t":
                    return
            time.sleep(0.1)
        raise Failed(f"the server in {self.data.resolve()} has stopped or timed out before `{condition}`")
