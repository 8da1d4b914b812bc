"""A cluster with two service roles, each of which may read one bucket, and tasks that use them."""

import io
import json
import os
import shutil
import signal
import sys
import tarfile
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.contract.service_roles import LABEL_AWS_ROLE, role_variables
from quorate_lab.daemon.running_lab import AWS_PORT
from quorate_lab.hosts.fabric import AWS_ADDRESS
from quorate_lab.hosts.registry import ADDRESS, push_rootfs
from quorate_lab.lab import Lab

from .. import engine_api
from ..docker_cli import docker
from ..example_stacks import wait_running
from ..timers import shorten_timers
from ..waiting import eventually
from .conftest import Witness, folder
from .operator_user import OperatorUser, operator_of

ROLES = {
    name: {"statements": [{"Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{name}-bucket/*"}]}
    for name in ("uploads", "reports")
}
REQUEST = r"printf 'GET / HTTP/1.0\r\nAuthorization: quorate\r\n\r\n' | nc 127.0.0.1 9378"
"""A shell command that requests credentials once. Unlike an SDK, it starts at once and never retries."""
READER = """
import boto3, botocore.config, botocore.exceptions, hashlib, json, time
session = boto3.Session()
config = botocore.config.Config(connect_timeout=10, retries={"total_max_attempts": 1})
s3 = session.client("s3", config=config)
def read(name):
    try:
        return s3.get_object(Bucket=f"{name}-bucket", Key="file")["Body"].read().decode()
    except botocore.exceptions.ClientError as error:
        return error.response["Error"]["Code"]
    except botocore.exceptions.BotoCoreError as error:
        return type(error).__name__
while True:
    line, credentials = {name: read(name) for name in ("uploads", "reports")}, session.get_credentials()
    key = credentials.get_frozen_credentials().access_key if credentials else ""
    print(json.dumps(line | {"key": hashlib.sha256(key.encode()).hexdigest()[:8]}), flush=True)
    time.sleep(2)
"""
"""An application that keeps one boto3 session, and logs what it reads from both buckets."""


def links_rootfs():
    """Return an image without programs, which runs those of its node if /usr is mounted."""
    with tarfile.open(fileobj=(content := io.BytesIO()), mode="w") as archive:
        for name in ("bin", "lib", "lib64"):
            link = tarfile.TarInfo(name)
            link.type, link.linkname = tarfile.SYMTYPE, f"usr/{name}"
            archive.addfile(link)
        scratch = tarfile.TarInfo("tmp")
        scratch.type, scratch.mode = tarfile.DIRTYPE, 0o1777
        archive.addfile(scratch)
    return content.getvalue()


def create_buckets(s3):
    for name in ROLES:
        s3.create_bucket(Bucket=f"{name}-bucket")
        s3.put_object(Bucket=f"{name}-bucket", Key="file", Body=name.encode())


def role_options(role):
    """Return the options of `docker service create` that select a role."""
    return [f"--env={name}={value}" for name, value in role_variables(role).items()]


@dataclass
class RoleCluster:
    lab: Lab
    witness: Witness
    operator: OperatorUser
    config: dict

    @property
    def engine(self):
        return self.witness.manager()

    def tool_service(self, command, role=None, **deploy):
        """Return a Compose service that can run this machine's boto3 and AWS CLI."""
        tools = f"{ADDRESS}/tools@{push_rootfs(self.engine, io.BytesIO(links_rootfs()), 'tools', 'latest')}"
        aws = Path(shutil.which("aws")).resolve()
        directories = {Path("/usr"), Path(sys.prefix), Path(sys.base_prefix), aws.parents[1]}
        directories |= {path.resolve() for path in directories}  # A version manager links to its Pythons.
        outermost = [path for path in directories if not directories.intersection(path.parents)]
        deploy["labels"] = deploy.get("labels", {}) | ({LABEL_AWS_ROLE: role} if role else {})
        return {
            "image": tools,
            "command": command,
            "volumes": [f"{path}:{path}:ro" for path in sorted(outermost)],
            "environment": {
                "PATH": f"{aws.parent}:/usr/bin",
                "AWS_ENDPOINT_URL": f"http://{AWS_ADDRESS}:{AWS_PORT}",
                "AWS_DEFAULT_REGION": "us-east-1",
                "AWS_EC2_METADATA_DISABLED": "true",
            },
            "stop_signal": "SIGKILL",
            "deploy": {"endpoint_mode": "dnsrr", **deploy},
        }

    def deploy(self, stack, services):
        file = self.lab.directory / f"{stack}.yaml"
        file.write_text(json.dumps({"version": "3.9", "services": services}))
        result = self.operator.cluster("deploy", stack, str(file))
        assert result.returncode == 0, result.stdout + result.stderr

    def task(self, service):
        """Wait until the service runs one task, and return it."""
        (task,) = wait_running(self.engine, service, 1)
        node = engine_api.ask(self.engine, f"/nodes/{task['NodeID']}")
        container = task["Status"]["ContainerStatus"]["ContainerID"]
        return RunningTask(task["ID"], self.lab.host(node["Description"]["Hostname"]), container)

    def restart(self, host, unit):
        """Kill a unit's processes, and wait until the host has started it again."""
        before = unit_processes(host, unit)
        assert before, f"{unit} is not running"
        send_signal(before, signal.SIGKILL)
        eventually(lambda: unit_processes(host, unit) - before)


@dataclass(frozen=True)
class RunningTask:
    id: str
    host: object
    container: str

    def run(self, *command):
        return docker(self.host.docker_host, "exec", self.container, *command)

    def lines(self):
        """Return what READER has logged."""
        return list(map(json.loads, docker(self.host.docker_host, "logs", self.container).splitlines()))


def unit_processes(host, unit):
    """Return this machine's PIDs of the processes of an agent program on one lab host."""
    namespace, found = Path(f"/proc/{host.pid}/ns/pid_for_children").readlink(), set()
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            inside = (process / "ns/pid").readlink() == namespace
            if inside and f"quorate.agent.{unit}".encode() in (process / "cmdline").read_bytes():
                found.add(int(process.name))
    return found


def send_signal(pids, number):
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def stack_config(**keys):
    return {
        f"quorate:{key}": value if isinstance(value, str) else json.dumps(value)
        for key, value in keys.items()
    }


@contextmanager
def role_cluster(timers=None, **keys):
    """Yield a healthy cluster with ROLES. `keys` are further stack configuration values."""
    config = stack_config(serviceRoles=ROLES, **keys)
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        shorten_timers(lab, **(timers or {}))
        lab.up(config)
        witness = Witness(lab)
        create_buckets(lab.aws.client("s3"))
        with operator_of(witness, lab.deploy(config)["operatorPolicy"]) as operator:
            yield RoleCluster(lab, witness, operator, config)
