"""Force an RDS failover under a client with an open connection, which records its commits on EFS."""

from __future__ import annotations

import secrets
from functools import partial

import yaml

from quorate.contract.databases import instance_identifier
from quorate_acceptance import lab
from quorate_acceptance.access import OPERATOR, acting_as
from quorate_acceptance.run import Run, StepFailed, aws_errors, report

_NAME, _VERSION = "ledger", 17
STACK_KEYS = {
    "quorate:databases": {_NAME: {"version": _VERSION}},
    "quorate:efs": True,
    "quorate:efsBackups": False,  # A backup would be billed for 35 days.
}
_FAILOVER_SECONDS = 600
_SCHEMA = """\
CREATE EXTENSION pgcrypto;
CREATE TABLE entries (
  id uuid, at timestamptz DEFAULT now(), server timestamptz DEFAULT pg_postmaster_start_time()
);
"""
_WRITE = r"""while sleep 1; do
  printf '%s' 'INSERT INTO entries VALUES (gen_random_uuid()) RETURNING id \watch 1' |
    psql -Atq >>/files/commits
done"""
_LONGEST_GAP = "SELECT max(gap) FROM (SELECT at - lag(at) OVER (ORDER BY at) AS gap FROM entries) AS gaps"


def require_compose(run: Run) -> None:
    """Fail before anything is billed if `quorate deploy` could not read a file."""
    with run.step("docker compose"):
        if not run.account:
            lab.provide_compose(run)
        run.execute("docker", "compose", "version", cwd=run.directory)


def check_database(run: Run) -> None:
    folder = run.directory / _NAME
    in_writer = partial(run.execute, "quorate", "exec", "writer", "--", cwd=folder)

    def wait_for_servers(count: int) -> None:
        script = '[ "$(psql -Atc "SELECT count(DISTINCT server) FROM entries")" = "$0" ]'
        in_writer("sh", "-c", script, str(count), retry_seconds=_FAILOVER_SECONDS)

    with run.step("database and shared files"):
        _write_application(run)
        with acting_as(run, OPERATOR):
            run.execute("quorate", "deploy", cwd=folder)
            wait_for_servers(1)
    with run.step("database failover"):
        with aws_errors():
            instance = {"DBInstanceIdentifier": instance_identifier(run.cluster, _NAME)}
            run.client("rds").get_waiter("db_instance_available").wait(**instance)
            run.client("rds").reboot_db_instance(**instance, ForceFailover=True)
        with acting_as(run, OPERATOR):
            wait_for_servers(2)
            commits = set(in_writer("cat", "/files/commits").split())
            if not commits or not commits <= set(in_writer("psql", "-Atc", "SELECT id FROM entries").split()):
                raise StepFailed(f"the database does not have all of the {len(commits)} acknowledged rows")
            report(f"the failover stopped writes for {in_writer('psql', '-Atc', _LONGEST_GAP).strip()}")
            if "@rds" not in run.execute("quorate", "logs", "db", cwd=folder):
                raise StepFailed("`quorate logs db` shows nothing from the server")
            run.execute("quorate", "remove", "--yes", cwd=folder)


def _write_application(run: Run) -> None:
    folder, image, password = run.directory / _NAME, f"postgres:{_VERSION}", "${DB_PASSWORD}"
    db = {
        "image": image,
        "environment": {"POSTGRES_PASSWORD": password},
        "volumes": ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"],
        "x-quorate": {"database": _NAME},
    }
    writer = {
        "image": image,
        "entrypoint": ["sh", "-c", _WRITE],
        "user": "postgres",
        "environment": {"PGHOST": "db", "PGPASSWORD": password},
        "volumes": ["files:/files"],
        "tmpfs": ["/var/lib/postgresql/data"],
        "stop_grace_period": "1s",
        "depends_on": ["db"],
    }
    compose = {
        "services": {"db": db, "writer": writer},
        "volumes": {"files": {"x-quorate": {"storage": "efs"}}},
    }
    settings = {"cluster": run.cluster, "region": run.region, "stack": _NAME, "project": _NAME, "rules": 2}
    folder.mkdir(exist_ok=True)
    (folder / ".env").write_text(f"DB_PASSWORD={secrets.token_hex(16)}\n")
    (folder / "schema.sql").write_text(_SCHEMA)
    (folder / "compose.yaml").write_text(yaml.safe_dump(compose))
    (folder / "compose.quorate.yaml").write_text(yaml.safe_dump({"x-quorate": settings}))
