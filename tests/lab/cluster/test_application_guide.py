"""Release, break, fix and roll back a Swarm stack from a shell."""

import json
import os
import re
import socket
import subprocess

import pytest

from quorate_lab.checkout import ROOT
from quorate_lab.lab import Lab

from .. import debian_13, engine_api
from ..outages.operations_page import PageRunner
from .conftest import Witness, folder
from .operator_user import CLUSTER
from .postgres import OFFICIAL_START, push_postgres

pytestmark = pytest.mark.part("stacks")
STACK = ROOT / "tests/lab/cluster/shop_stack.yaml"
DEPLOY = "quorate cluster deploy shop compose.yaml --content-names"
PREPARE = """
printf '{"password": "%s"}' "$(openssl rand -hex 16)" |
  aws secretsmanager create-secret --name shop/db --secret-string file:///dev/stdin
echo 'CREATE TABLE IF NOT EXISTS carts (created timestamptz);' >schema.sql
"""
INSPECT = """
quorate cluster logs shop_migrate --raw
quorate cluster exec shop_db -- psql -h 127.0.0.1 -U postgres -Atc 'SELECT count(*) FROM carts'
"""
FETCH = """
quorate cluster forward shop_web 8080:8000 &
curl --silent --retry 30 --retry-delay 1 --retry-connrefused http://127.0.0.1:8080
kill $!
"""
POOL = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
CONFIG = {"managers": "1", "survive": "none", "durableVolumes": "true", "workers": json.dumps([POOL])}


@pytest.fixture
def cluster():
    with folder() as directory:
        lab = Lab(directory)
        lab.up({f"quorate:{key}": value for key, value in CONFIG.items()})
        yield Witness(lab)


class Shell:
    """Runs shell commands in a directory that contains the stack."""

    def __init__(self, cluster, directory):
        (directory / "bin").mkdir()
        PageRunner(cluster.lab, directory / "bin")  # Installs `aws` and `quorate` for this lab.
        environment = os.environ | cluster.lab.environment()
        self.environment = environment | {
            "PATH": f"{directory}/bin:{debian_13.cli_folder()}:{environment['PATH']}",
            "AWS_PAGER": "",
            "no_proxy": "127.0.0.1",
            "QUORATE_CLUSTER": CLUSTER,
            "WEB_IMAGE": cluster.push_image(),
            "POSTGRES_IMAGE": push_postgres(
                cluster.manager(), "postgres", OFFICIAL_START, ["psql", "pg_isready"]
            ),
        }
        self.directory = directory
        (directory / "compose.yaml").write_text(STACK.read_text())

    def run(self, commands, code=0):
        with socket.create_server(("127.0.0.1", 0)) as free:  # Another program may be using port 8080.
            commands = commands.replace("8080", str(free.getsockname()[1]))
        result = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", commands],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=400,
            check=False,
        )
        print(commands, result.stdout, sep="\n")
        assert result.returncode == code
        return result.stdout

    def follow(self, commands, *expected_output, code=0):
        """Run the commands, and check that they print these texts in order."""
        output = self.run(commands, code)
        assert re.search(".*".join(map(re.escape, expected_output)), output, re.DOTALL)
        return output


def test_a_stack_survives_a_broken_migration_and_rolls_back(cluster, tmp_path):
    shell = Shell(cluster, tmp_path)

    def tasks(service):
        return {task["ID"] for task in engine_api.ask(cluster.manager(), "/tasks", service=[service])}

    def columns():
        query = "SELECT column_name FROM information_schema.columns WHERE table_name = 'carts' ORDER BY 1"
        return shell.run(
            f'quorate cluster exec shop_db -- psql -h 127.0.0.1 -U postgres -Atc "{query}" 2>/dev/null'
        ).split()

    order = ("shop_db  1 of 1 task; converged", "the migration has completed", "shop_web  1 of 1 task")
    outputs = [shell.follow(PREPARE), shell.follow(f"RELEASE=1 {DEPLOY}", *order, "converged (revision 1)")]
    assert tasks("shop_cleanup") == set() and "its next run is at" in outputs[-1]
    assert "would stop 1 of 1 task of shop_migrate" not in outputs[-1]
    outputs.append(shell.follow(INSPECT, "CREATE TABLE\n", "0\n"))
    outputs.append(shell.follow(FETCH, "release 1"))
    outputs.append(shell.run("quorate cluster run shop_cleanup"))
    assert "DELETE 0" in outputs[-1] and "shop_cleanup-run-1  succeeded" in outputs[-1]
    database, web = tasks("shop_db"), tasks("shop_web")

    shell.run("echo 'ALTER TABLE cart ADD COLUMN IF NOT EXISTS total int;' >>schema.sql")
    outputs.append(shell.follow(f"RELEASE=2 {DEPLOY}", 'relation "cart" does not exist', code=1))
    assert (tasks("shop_web"), columns()) == (web, ["created"])

    shell.run("sed -i 's/cart /carts /' schema.sql")
    outputs.append(shell.follow(f"RELEASE=2 {DEPLOY}", "converged (revision 3)", "shop --revision 1"))
    assert "release 2" in shell.run(FETCH)
    migrations = tasks("shop_migrate")

    rollback = "quorate cluster deploy shop --revision 1"
    outputs.append(shell.follow(rollback, "shop_migrate is a migration, and will not run again"))
    assert "release 1" in shell.run(FETCH)
    assert (tasks("shop_db"), columns()) == (database, ["created", "total"])
    assert set() < tasks("shop_migrate") <= migrations

    stored = cluster.aws("secretsmanager").get_secret_value(SecretId="shop/db")["SecretString"]
    assert json.loads(stored)["password"] not in "".join(outputs)
