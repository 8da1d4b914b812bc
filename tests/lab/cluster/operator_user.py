"""An IAM user of a lab's account who runs `scripts/cluster` and the playbooks."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

import boto3

if TYPE_CHECKING:
    from .conftest import Witness

REPOSITORY = Path(__file__).parents[3]
CLUSTER = "quorate-lab"


@dataclass
class OperatorUser:
    """An IAM user of a lab's account, with access keys."""

    shared: Witness
    keys: dict[str, str]

    @property
    def environment(self) -> dict[str, str]:
        """The environment variables with which this user accesses the lab."""
        return {**os.environ, **self.shared.lab.environment(), **self.keys}

    def cluster(self, subcommand: str, *arguments: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        """Run `scripts/cluster` with only this user's keys."""
        return subprocess.run(
            [REPOSITORY / "scripts/cluster", subcommand, "--cluster", CLUSTER, *arguments],
            env=self.environment,
            input=stdin,
            capture_output=True,
            text=True,
            check=False,
        )

    def interrupt(self, *arguments: str) -> tuple[int, str]:
        """Run `scripts/cluster` until it prints a progress line, then press Ctrl-C.

        Return the exit code, and its standard error from that line on.
        """
        command = [
            "env",
            "--default-signal=INT",
            REPOSITORY / "scripts/cluster",
            *arguments,
            "--cluster",
            CLUSTER,
        ]
        environment = {**os.environ, **self.shared.lab.environment(), **self.keys}
        with subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, text=True) as process:
            assert process.stderr is not None
            while not re.match(r"\d{4}-\d\d-\d\dT(?!.*still waiting)", line := process.stderr.readline()):
                assert line, "it has ended without any progress"
            process.send_signal(signal.SIGINT)
            return process.wait(), line + process.stderr.read()

    def playbook(self, name: str, *arguments: str) -> str:
        """Run a playbook with only this user's keys, and return the recap that counts its changes."""
        result = subprocess.run(
            [REPOSITORY / ".venv/bin/ansible-playbook", f"playbooks/{name}.yml", *arguments],
            cwd=REPOSITORY / "ansible",
            env={**os.environ, **self.shared.lab.environment(), **self.keys, "QUORATE_CLUSTER": CLUSTER},
            capture_output=True,
            text=True,
            check=False,
        )
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout.split("PLAY RECAP")[1]

    def own_play(self, play: Path, *arguments: str) -> str:
        """Run a play that logs in to nodes, from outside Quorate's directory, and return its output."""
        ansible = REPOSITORY / "ansible"
        settings = {"ANSIBLE_CONFIG": str(ansible / "ansible.cfg"), "QUORATE_CLUSTER": CLUSTER}
        with tempfile.TemporaryDirectory(prefix="qh-") as home:
            result = subprocess.run(
                [REPOSITORY / ".venv/bin/ansible-playbook", "-i", ansible / "inventory", play, *arguments],
                cwd=home,
                env={**self.environment, **settings, "HOME": home},
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                check=False,
            )
            for connection in Path(home).glob(".ansible/cp/*"):
                subprocess.run(
                    ["ssh", "-S", connection, "-O", "exit", "any"], capture_output=True, check=False
                )
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def aws(self, service: str) -> Any:
        named = {name.lower(): value for name, value in self.keys.items()}
        session = boto3.session.Session(**named, region_name="us-east-1")
        return session.client(service, endpoint_url=self.shared.lab.endpoint)


@contextmanager
def operator_of(shared: Witness, policy: str) -> Iterator[OperatorUser]:
    """Yields a user who has this policy and no other."""
    iam = shared.aws("iam")
    iam.create_user(UserName="operator")
    iam.put_user_policy(UserName="operator", PolicyName="quorate", PolicyDocument=policy)
    key = iam.create_access_key(UserName="operator")["AccessKey"]
    keys = {"AWS_ACCESS_KEY_ID": key["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": key["SecretAccessKey"]}
    try:
        yield OperatorUser(shared, keys)
    finally:
        iam.delete_access_key(UserName="operator", AccessKeyId=key["AccessKeyId"])
        iam.delete_user_policy(UserName="operator", PolicyName="quorate")
        iam.delete_user(UserName="operator")
