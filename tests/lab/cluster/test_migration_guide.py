"""The migration in docs/clusters/stacks.md, executed as written against a swarm from the Docker CLI."""

import json
import os
import re
import secrets
import shlex
import shutil
import subprocess
from contextlib import closing

import pytest
import yaml

from quorate_lab.checkout import ROOT
from quorate_lab.hosts import namespaces

from .. import debian_13
from ..hosts.conftest import BareHosts
from ..outages.operations_page import PageRunner
from ..waiting import eventually
from .conftest import folder
from .database_cluster import SERVICE, VOLUME, database_cluster
from .local_volume_files import ADD_FILES, LOCAL
from .operator_user import CLUSTER
from .postgres import DATA, Connection

pytestmark = pytest.mark.part("stacks")

SECTION = (ROOT / "docs/clusters/stacks.md").read_text().partition("\n## Migrate an existing swarm\n")[2]
DESCRIBE_FILES = f"""
import os
for name in (".", "file", "hard", "soft"):
    status = os.lstat(path := "%s{DATA}/extra/" + name)
    print(status.st_mode, status.st_uid, status.st_gid, status.st_nlink, int(status.st_mtime))
print(open(path).read(), os.getxattr(path, "user.origin"))
"""


def blocks(language):
    return re.findall(rf"^```{language}\n(.*?)^```", SECTION, re.DOTALL | re.MULTILINE)


class OldSwarm:
    """A manager and a labelled worker in a network of their own, without Quorate."""

    def __init__(self, ground):
        self.ground = ground
        self.manager, self.worker = ground.host(1), ground.host(2)
        ground.engines(self.manager, self.worker)
        address = self.manager.spec.plug.address
        self.docker("swarm", "init", f"--advertise-addr={address}")
        token = self.docker("swarm", "join-token", "--quiet", "worker").strip()
        ground.docker(self.worker, "swarm", "join", f"--token={token}", address)
        self.docker("node", "update", "--label-add=tier=db", self.worker.spec.name)

    def docker(self, *arguments):
        return self.ground.docker(self.manager, *arguments)

    def deploy(self, directory, image, secret, config):
        """Deploy the stack `shop` from `image.tar`, and return its Compose document."""
        for kind, name, content in (("secret", "db_password", secret), ("config", "db_settings", config)):
            (directory / name).write_bytes(content)
            self.docker(kind, "create", name, str(directory / name))
        self.ground.docker(self.worker, "load", f"--input={directory}/image.tar")
        service = {
            "image": image,
            "networks": ["host"],
            "volumes": [f"data:{DATA}"],
            "secrets": ["db_password"],
            "configs": ["db_settings"],
            "deploy": {"placement": {"constraints": ["node.labels.tier==db"]}},
        }
        document = {
            "version": "3.9",
            "services": {"db": service},
            "networks": {"host": {"external": True, "name": "host"}},
            "secrets": {"db_password": {"external": True}},
            "configs": {"db_settings": {"external": True}},
            "volumes": {"data": {}},
        }
        (directory / "old.yaml").write_text(json.dumps(document))
        self.docker("stack", "deploy", "--resolve-image=never", "-c", str(directory / "old.yaml"), "shop")
        return document

    def query(self, sql):
        with Connection(self.worker.netns) as connection:
            return connection.query(sql)

    def install_ssh(self, path):
        """Write an `ssh` that runs commands for the guide's two hosts inside them, and is otherwise real."""
        lines = ["#!/bin/sh", 'for word; do case "$word" in']
        for name, host in (("old-manager", self.manager), ("old-db", self.worker)):
            shell = shlex.join(namespaces.enter(host.pid, ["sh", "-c"]))
            lines.append(f'{name}) while [ "$1" != {name} ]; do shift; done; shift')
            lines.append(f"""exec {shell} 'sudo() {{ "$@"; }};'"$*" ;;""")
        path.write_text("\n".join([*lines, "esac; done", f'exec {shutil.which("ssh")} "$@"\n']))
        path.chmod(0o755)


@pytest.fixture
def old():
    with folder() as directory, closing(BareHosts(directory)) as ground:
        yield OldSwarm(ground)


@pytest.fixture
def cluster(tmp_path):
    with database_cluster(
        tmp_path, pool={"desired": 1, "labels": {"tier": "db"}}, unresponsive=120
    ) as cluster:
        yield cluster


def task_files(cluster, engine, pid):
    """Return what the database's container sees: its secret, its config and the files in its volume."""
    container = cluster.docker(engine, "ps", "--quiet", f"--filter=name={SERVICE}")
    root = f"/proc/{cluster.docker(engine, 'inspect', '--format={{.State.Pid}}', container)}/root"
    programs = (["cat", f"{root}/run/secrets/db_password"], ["cat", f"{root}/db_settings"])
    return [
        subprocess.run(namespaces.enter(pid, argv), capture_output=True, check=True).stdout
        for argv in (*programs, ["python3", "-c", DESCRIBE_FILES % root])
    ]


def test_the_migration_guide_moves_a_stack_with_its_data_config_and_secret(old, cluster, tmp_path):
    password, content = secrets.token_hex().encode(), secrets.token_hex()
    secret, config = password + b"\xff\0\r\n", 'motd = "é" \n\nno final newline'.encode()
    cluster.docker(cluster.manager(), "pull", cluster.deployer.image)
    cluster.docker(cluster.manager(), "save", f"--output={tmp_path}/image.tar", cluster.deployer.image)
    compose = old.deploy(tmp_path, cluster.deployer.image, secret, config)
    eventually(lambda: old.query("CREATE TABLE IF NOT EXISTS orders (n int); SELECT 1"))
    old.query("INSERT INTO orders SELECT generate_series(1, 5000)")
    old.ground.inside(old.worker, shlex.join(["python3", "-c", ADD_FILES, LOCAL, content]))
    before = task_files(cluster, f"unix://{old.worker.socket}", old.worker.pid)
    assert before[:2] == [secret, config]

    (worker,), project = cluster.hosts("worker"), tmp_path / "project"
    (project / "bin").mkdir(parents=True)
    PageRunner(cluster.lab, project / "bin")  # Installs `aws` and `quorate` for this lab.
    old.install_ssh(project / "bin/ssh")
    _schedule, definitions = blocks("yaml")
    (project / "compose.yaml").write_text(json.dumps(compose | yaml.safe_load(definitions)))
    environment = os.environ | cluster.lab.environment() | {"QUORATE_CLUSTER": CLUSTER, "worker": worker.name}
    environment |= {"PATH": f"{project}/bin:{debian_13.cli_folder()}:{environment['PATH']}", "AWS_PAGER": ""}
    for block in blocks("sh"):
        result = subprocess.run(
            ["bash", "-euxc", block],  # The trace shows every command line.
            cwd=project,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=400,
            check=False,
        )
        print(result.stdout.decode(errors="replace"))
        assert result.returncode == 0 and password not in result.stdout

    assert cluster.client.wait_for_commit() == worker.instance_id
    with Connection(cluster.lab.names.netns(worker.instance_id)) as connection:
        assert connection.query("SELECT n FROM orders ORDER BY n") == [str(n) for n in range(1, 5001)]
    assert task_files(cluster, worker.docker_host, worker.pid) == before
    assert (
        cluster.docker(worker.docker_host, "volume", "inspect", "--format={{.Driver}}", VOLUME)
        == "quorate-ebs"
    )
    logs = [path.read_bytes() for path in cluster.lab.directory.glob("**/*.log") if path.is_file()]
    assert logs and not [log for log in logs if password in log or content.encode() in log]

    old.docker("service", "scale", "--detach", f"{SERVICE}=1")
    assert eventually(lambda: old.query("SELECT count(*) FROM orders")) == ["5000"]
