"""Commands log in to a one-node lab through AWS's own Session Manager plugin, under `operatorPolicy`."""

import json
import os
import signal
import subprocess
import time
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from quorate.client.access import heartbeat
from quorate_lab.lab import Lab

from .. import debian_13
from ..cluster.conftest import Witness, folder
from ..cluster.operator_user import CLUSTER, REPOSITORY, operator_of
from ..waiting import eventually
from .isolated_plugin import isolated_plugin
from .relay import Relay

pytestmark = [pytest.mark.part("operations"), pytest.mark.timeout(900)]
CONFIG = {
    "quorate:managers": "1",
    "quorate:managersSchedulable": "true",
    "quorate:survive": "none",
    "quorate:workers": "[]",
}
QUORATE = REPOSITORY / ".venv/bin/quorate"
ACCOUNT = "arn:aws:iam::123456789012"
OTHER_KEYS = "aws_access_key_id = other\naws_secret_access_key = other"
ROLE = f"role_arn = {ACCOUNT}:role/operator\nrole_session_name = laptop\nsource_profile = other"


@dataclass
class Laptop:
    witness: Witness
    relay: Relay
    home: Path
    environment: dict
    node: str

    @contextmanager
    def start(self, *argv):
        streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        with subprocess.Popen(
            argv, cwd=self.home, env=self.environment, text=True, start_new_session=True, **streams
        ) as process:
            try:
                yield process
            finally:
                process.kill()

    def run(self, *argv, code=0, stdin=""):
        """Return the standard output, or the standard error of a command that must fail."""
        with self.start(*argv) as process:
            stdout, stderr = process.communicate(stdin, timeout=300)
        assert process.returncode == code, stdout + stderr
        return stderr if code else stdout

    def ssh(self, command):
        """Return the arguments of a plain ssh, whose keepalives cannot interrupt a resume."""
        return [
            *("ssh", "-F/dev/null", "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null"),
            f"-oIdentityFile={self.home}/.ssh/quorate/key",
            f"-oProxyCommand={QUORATE} cluster proxy %h",
            f"admin@{self.node}",
            command,
        ]


@pytest.fixture(scope="module")
def operator():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        witness = Witness(lab)
        policy = lab.deploy(CONFIG)["operatorPolicy"]
        statement = {"Effect": "Allow", "Principal": {"AWS": f"{ACCOUNT}:root"}, "Action": "sts:AssumeRole"}
        trust = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
        iam = witness.aws("iam")
        iam.create_role(RoleName="operator", AssumeRolePolicyDocument=trust)
        iam.put_role_policy(RoleName="operator", PolicyName="quorate", PolicyDocument=policy)
        with operator_of(witness, policy) as user:
            yield user


@pytest.fixture
def laptop(operator, tmp_path):
    witness = operator.shared
    environment = operator.environment
    environment |= {
        "HOME": str(tmp_path),
        "PATH": f"{tmp_path}:{debian_13.cli_folder()}:{environment['PATH']}",
        "AWS_EC2_METADATA_DISABLED": "true",
        "QUORATE_CLUSTER": CLUSTER,
    }
    (host,) = witness.lab.hosts()
    with isolated_plugin(witness.lab, tmp_path) as relay:
        yield Laptop(witness, relay, tmp_path, environment, host.name)
    for session in witness.sessions():
        witness.aws("ssm").terminate_session(SessionId=session)


def test_forty_logins_leave_no_session_open(laptop):
    name = ["--", "info", "--format={{.Name}}"]
    commands = [
        [QUORATE, "cluster", "docker", *name],
        [QUORATE, "cluster", "docker", "--node", laptop.node, *name],
        [QUORATE, "cluster", "shell", laptop.node, "--", "hostname"],
        laptop.ssh("hostname"),
    ]
    left_open = set()
    for command in commands * 10:
        assert laptop.run(*command) == f"{laptop.node}\n"
        left_open |= laptop.witness.sessions()
    assert (laptop.relay.connections, len(left_open)) == (40, 0)


@pytest.mark.parametrize(
    ("exports_keys", "profile"),
    [
        pytest.param(True, "", id="exported keys and a profile without keys"),
        pytest.param(True, OTHER_KEYS, id="exported keys and a profile with other keys"),
        pytest.param(False, ROLE, id="role"),
        pytest.param(False, f"{ROLE}\nmfa_serial = {ACCOUNT}:mfa/operator", id="role with MFA"),
    ],
)
def test_the_plugin_resumes_with_the_credentials_of_the_command(laptop, exports_keys, profile):
    iam = laptop.witness.aws("iam")
    if profile == OTHER_KEYS:  # The lab allows everything for keys that belong to no user.
        iam.create_user(UserName="other")
        profile = profile.replace(
            "other", iam.create_access_key(UserName="other")["AccessKey"]["AccessKeyId"]
        )
    config = laptop.home / "config"
    config.write_text(f"[profile other]\n{OTHER_KEYS}\n[profile work]\nregion = us-east-1\n{profile}\n")
    laptop.environment |= {"AWS_CONFIG_FILE": str(config), "AWS_PROFILE": "work"}
    if not exports_keys:
        del laptop.environment["AWS_ACCESS_KEY_ID"], laptop.environment["AWS_SECRET_ACCESS_KEY"]
        laptop.run(QUORATE, "cluster", "nodes", stdin="123456\n")

    with laptop.start(*laptop.ssh("echo; cat")) as login:
        assert login.stdout.readline(), login.stderr.read()
        laptop.relay.close_websockets()
        eventually(lambda: laptop.relay.connections == 2, seconds=45)
        stdout, stderr = login.communicate("resumed", timeout=60)

    assert (login.returncode, stdout) == (0, "resumed"), stderr
    assert not laptop.witness.sessions()


def test_a_session_that_aws_ends_is_reported_as_a_lost_connection(laptop):
    with laptop.start(QUORATE, "cluster", "docker", "--", "events", "--since=1") as events:
        assert events.stdout.readline()
        (session,) = laptop.witness.sessions()
        laptop.witness.aws("ssm").terminate_session(SessionId=session)
        _, stderr = events.communicate(timeout=60)
    assert events.returncode == 3 and "was lost" in stderr


def test_a_refused_websocket_is_reported_as_a_failed_login(laptop):
    laptop.relay.refuses = True
    error = laptop.run(QUORATE, "cluster", "services", code=3)
    print(error)
    assert "could not log in" in error and "leader" not in error
    assert "ssmmessages.us-east-1.amazonaws.com" in error and "upgrade it to 1.2.835.0" in error
    assert not laptop.witness.sessions()


def test_the_task_and_the_shell_of_a_lost_client_end_within_three_minutes(laptop):
    witness = laptop.witness
    deploy = {"replicas": 0, "endpoint_mode": "dnsrr", "labels": {"quorate.app.project": "mine"}}
    services = {"web": {"image": witness.lab.image(), "deploy": deploy}}
    settings = {"cluster": CLUSTER, "stack": "shop", "project": "mine"}
    (laptop.home / "compose.yaml").write_text(json.dumps({"services": services}))
    (laptop.home / "compose.quorate.yaml").write_text(json.dumps({"x-quorate": settings}))
    laptop.run(QUORATE, "cluster", "deploy", "shop", "compose.yaml")

    def is_running():
        return "web-run-" in witness.docker(witness.manager(), "ps")

    with (
        laptop.start(QUORATE, "run", "web", "--", "sh", "-c", "while echo; do sleep 1; done") as run,
        laptop.start(QUORATE, "cluster", "shell", laptop.node, "--", "echo; cat") as shell,
    ):
        assert run.stdout.readline() and shell.stdout.readline()
        with witness.fault(kind="cut", action="ssm:*Session"):
            lost = time.monotonic()
            laptop.relay.close()
            assert (run.wait(120), shell.wait(120)) == (3, 3)
    assert is_running() and witness.sessions()

    eventually(lambda: not is_running(), seconds=lost + 180 - time.monotonic(), pause=1)
    print(f"the task stopped after {time.monotonic() - lost:.0f} s")
    eventually(lambda: not witness.sessions(), seconds=lost + 180 - time.monotonic(), pause=1)
    print(f"the last session ended after {time.monotonic() - lost:.0f} s")


def test_a_suspended_command_keeps_its_login(laptop):
    with laptop.start(QUORATE, "cluster", "docker", "--", "events", "--since=1") as events:
        assert events.stdout.readline()
        os.killpg(events.pid, signal.SIGSTOP)
        try:
            time.sleep(heartbeat._TIMEOUT_SECONDS + 10)
            assert laptop.witness.sessions()
        finally:
            os.killpg(events.pid, signal.SIGKILL)
