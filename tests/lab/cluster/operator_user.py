"""An IAM user of a lab's account who runs `scripts/cluster` and the playbooks."""

from __future__ import annotations

import os
import re
import signal
import subprocess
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
class Operator:
    """An IAM user of a lab's account, with access keys."""

    shared: Witness
    keys: dict[str, str]

    @property
    def environment(self) -> dict[str, str]:
        """The variables of a shell in which this user works with the lab."""
        return {**os.environ, **self.shared.lab.environment(), **self.keys}

    def cluster(self, verb: str, *words: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        """Runs `scripts/cluster` with this user's keys alone."""
        return subprocess.run(
            [REPOSITORY / "scripts/cluster", verb, "--cluster", CLUSTER, *words],
            env=self.environment,
            input=stdin,
            capture_output=True,
            text=True,
            check=False,
        )

    def interrupt(self, *words: str) -> tuple[int, str]:
        """Runs `scripts/cluster` until it has shown some progress, then presses Ctrl-C.

        Returns the exit code, and what it said from that progress on.
        """
        command = [
            "env",
            "--default-signal=INT",
            REPOSITORY / "scripts/cluster",
            *words,
            "--cluster",
            CLUSTER,
        ]
        environment = {**os.environ, **self.shared.lab.environment(), **self.keys}
        with subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, text=True) as process:
            assert process.stderr is not None
            while not re.match(r"\d{4}-\d\d-\d\dT", line := process.stderr.readline()):
                assert line, "it has ended without any progress"
            process.send_signal(signal.SIGINT)
            return process.wait(), line + process.stderr.read()

    def playbook(self, name: str, *words: str) -> str:
        """Runs a playbook with this user's keys alone; returns the last lines, which count the changes."""
        done = subprocess.run(
            [REPOSITORY / ".venv/bin/ansible-playbook", f"playbooks/{name}.yml", *words],
            cwd=REPOSITORY / "ansible",
            env={**os.environ, **self.shared.lab.environment(), **self.keys, "QUORATE_CLUSTER": CLUSTER},
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout.split("PLAY RECAP")[1]

    def aws(self, service: str) -> Any:
        named = {name.lower(): value for name, value in self.keys.items()}
        session = boto3.session.Session(**named, region_name="us-east-1")
        return session.client(service, endpoint_url=self.shared.lab.endpoint)


@contextmanager
def operator_of(shared: Witness, policy: str) -> Iterator[Operator]:
    """Yields a user who has this policy and no other."""
    iam = shared.aws("iam")
    iam.create_user(UserName="operator")
    iam.put_user_policy(UserName="operator", PolicyName="quorate", PolicyDocument=policy)
    key = iam.create_access_key(UserName="operator")["AccessKey"]
    keys = {"AWS_ACCESS_KEY_ID": key["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": key["SecretAccessKey"]}
    try:
        yield Operator(shared, keys)
    finally:
        iam.delete_access_key(UserName="operator", AccessKeyId=key["AccessKeyId"])
        iam.delete_user_policy(UserName="operator", PolicyName="quorate")
        iam.delete_user(UserName="operator")
