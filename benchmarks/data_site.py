"""A routed site with PostgreSQL and uploads on one node, and the bare tools that export and import them."""

from __future__ import annotations

import os
import shlex
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

import yaml
from tests.lab.app.base_images import DATA, push_base_images

from lab_swarm import CLUSTER
from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.access.leader_engine import leader_engine
from quorate.client.request_table import RequestTable
from quorate_lab.clients import REGION
from quorate_lab.lab import Lab
from release import COMMAND, FREE, WEB, Application, Link

SERVICES = {
    "web": WEB["web"] | {"volumes": ["uploads:/uploads"]},
    "db": {
        "image": "postgres:15",
        "environment": {"POSTGRES_DB": "shop", "POSTGRES_PASSWORD": "a-password-for-the-benchmark"},
        "volumes": [f"rows:{DATA}"],
        "healthcheck": {"test": "pg_isready -h 127.0.0.1", "interval": "5s", "start_period": "1m"},
    },
}
VOLUMES = {name: {"x-quorate": {"storage": "pinned"}} for name in ("rows", "uploads")}
ROW_BYTES = 256
FILE_BYTES = 250_000


class DataSite(Application):
    """Only the transfers use `link`. The other methods use the engine's socket."""

    def __init__(self, lab: Lab, root: Path, link: Link) -> None:
        lab.image("library/busybox")
        push_base_images(lab)
        super().__init__(lab, root)
        self.define(SERVICES)
        file = root / "compose.quorate.yaml"
        overlay = yaml.safe_load(file.read_text())
        overlay["services"]["web"].setdefault("deploy", {})["replicas"] = 1
        file.write_text(yaml.safe_dump(overlay | {"volumes": VOLUMES}))
        self.run(FREE, COMMAND, "deploy")
        self.environment.update(link)
        self._dump = root.parent / "bare.dump"
        self._archive = root.parent / "bare.tar.gz"
        self._uploads = self._directory(f"{self.stack}_uploads")
        self._spare = self._directory(self._docker("volume", "create", "bare"))

    def fill(self, megabytes: int) -> None:
        """Half of the size is rows that compress well, and half is files that do not."""
        half = megabytes * 10**6 // 2
        self._sql(
            "DROP TABLE IF EXISTS orders",
            f"CREATE TABLE orders AS SELECT id, repeat(md5(id::text) || md5((-id)::text), {ROW_BYTES // 64}) "
            f"AS note FROM generate_series(1, {half // ROW_BYTES}) AS id",
            "ALTER TABLE orders ADD PRIMARY KEY (id)",
            "VACUUM ANALYZE orders",
        )
        write = f"busybox dd if=/dev/urandom of=$name bs={FILE_BYTES} count=1 2>/dev/null"
        self._in_uploads(f"for name in $(busybox seq {half // FILE_BYTES}); do {write}; done")

    def damage(self) -> None:
        self._sql("DELETE FROM orders WHERE id = 1")
        self._in_uploads("busybox rm 1")

    def checksums(self) -> tuple[str, str]:
        rows = self._sql("SELECT count(*), sum(hashtext(id || note)) FROM orders")
        return rows, self._in_uploads("busybox md5sum *")

    def flush(self) -> None:
        """Keep earlier writes out of the next measurement."""
        self._sql("CHECKPOINT")
        os.sync()

    def export_with_tools(self) -> None:
        commands = {
            self._dump: self._client("pg_dump", "-Fc", "shop"),
            self._archive: f"sudo -n tar -C {self._uploads} -czf - .",
        }
        with self._session() as tunnel:
            for path, command in commands.items():
                with path.open("wb") as file:
                    subprocess.run(tunnel.argv(command), stdin=subprocess.DEVNULL, stdout=file, check=True)
                    os.fsync(file)

    def import_with_tools(self) -> None:
        """Load the tools' export beside the live data."""
        commands = {
            self._dump: self._client("pg_restore", "--exit-on-error", "--dbname=bare"),
            self._archive: f"sudo -n tar -C {self._spare} -xzf - && sudo -n sync -f {self._spare}",
        }
        with self._session() as tunnel:
            tunnel.run(self._client("createdb", "bare"), b"")
            for path, command in commands.items():
                with path.open("rb") as file:
                    subprocess.run(tunnel.argv(command), stdin=file, check=True)
            tunnel.run(self._client("psql", "--command=ANALYZE", "bare"), b"")

    def drop_bare_import(self) -> None:
        """Otherwise, autovacuum would read it during a later measurement."""
        self._sql("DROP DATABASE bare")

    @contextmanager
    def _session(self) -> Iterator[EngineTunnel]:
        with (
            mock.patch.dict(os.environ, self.environment),
            leader_engine(RequestTable(CLUSTER, REGION)) as tunnel,
        ):
            yield tunnel

    def _client(self, *command: str) -> str:
        return shlex.join(["docker", "exec", "-i", "--env=PGUSER=postgres", self._container("db"), *command])

    def _sql(self, *statements: str) -> str:
        psql = ["psql", "-XAtq", "--username=postgres", "--dbname=shop", "--set=ON_ERROR_STOP=1"]
        return self._docker(
            "exec", self._container("db"), *psql, *(f"--command={text}" for text in statements)
        )

    def _in_uploads(self, script: str) -> str:
        return self._docker("exec", "-w", "/uploads", self._container("web"), "busybox", "sh", "-ec", script)

    def _container(self, service: str) -> str:
        label = f"com.docker.swarm.service.name={self.stack}_{service}"
        (container,) = self._docker("ps", "--quiet", f"--filter=label={label}").split()
        return container

    def _directory(self, volume: str) -> str:
        return shlex.quote(self._docker("volume", "inspect", "--format={{.Mountpoint}}", volume))

    def _docker(self, *arguments: str) -> str:
        return subprocess.check_output(["docker", "--host", self.host, *arguments], text=True).strip()
