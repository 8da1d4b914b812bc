"""A generated project, the lab's cloud, and a Pulumi CLI that keeps its state in two files.

tests/package runs the same commands with the real CLI.
"""

import json
import os
from functools import cache
from pathlib import Path
from unittest import mock
from urllib.parse import quote

import boto3
import pytest

from quorate import __version__
from quorate.cli import init
from quorate.project.doctor import tools as doctor_tools
from quorate.resources import PACKAGE, source_checkout
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.timing import EbsTiming, Timing

PULUMI = """\
[ "$1" = --non-interactive ] && shift
case "$1 $2" in
  version*) echo v3.274.1 ;;
  whoami*) echo '{"url": "file://~"}' ;;
  "stack export") /bin/cat state.json 2>&- || { echo "error: no stack named 'trial' found" >&2; exit 1; } ;;
  cancel*) echo cancel >>calls; /bin/rm locked ;;
  preview*) /bin/cat preview.json ;;
  *) if [ -e kill ]; then /bin/rm kill; kill -9 $$; fi
     if [ -e locked ]; then /bin/cat locked >&2; exit 1; fi
     echo "$1" >>calls; echo '{"deployment": {}}' >state.json ;;
esac"""


class Operator:
    def __init__(self, cloud):
        self.cloud = cloud
        self.client = cache(boto3.Session(region_name="us-east-1").client)

    def set_state(self, *resources, pending=(), **outputs):
        if "cluster" in outputs:  # The state of a finished update has ARNs, which name its account.
            outputs.setdefault("arn", "arn:aws:iam::123456789012:role/manager")
        root = {
            "type": "pulumi:pulumi:Stack",
            "urn": "urn:pulumi:trial::shop::pulumi:pulumi:Stack::shop-trial",
            "outputs": outputs,
        }
        creates = [{"type": "creating", "resource": resource} for resource in pending]
        deployment = {"resources": [root, *resources], "pending_operations": creates}
        Path("state.json").write_text(json.dumps({"deployment": deployment}))

    def pulumi_calls(self):
        return Path("calls").read_text().split()

    def create_table(self, name):
        self.client("dynamodb").create_table(
            TableName=name,
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )
        return {"type": "aws:dynamodb/table:Table", "inputs": {"name": name}}

    def writes(self):
        reads = ("Describe", "List", "Get", "GET")
        return {
            key: count
            for key, count in self.cloud.calls().items()
            if not key[1].split(":")[-1].startswith(reads)
        }


def install_checkout():
    """Give the project an environment that reports the running Quorate. test_program.py has real ones."""
    Path("requirements.txt").write_text(f"-e {source_checkout().as_uri()}\n")
    python = Path(".venv/bin/python")
    python.parent.mkdir(parents=True)
    python.write_text(f"#!/bin/sh\necho {__version__} {quote(str(PACKAGE))}\n")
    python.chmod(0o755)


@pytest.fixture
def operator(tmp_path, monkeypatch, capsys):
    tools = {"pulumi": PULUMI, "packer": "echo Packer v1.6.6", "ssh": "echo 9.2", "python3": "echo 3.11.2"}
    tools["ansible-playbook"] = "echo 2.19.15"
    monkeypatch.setattr(doctor_tools, "find_ansible_playbook", lambda: tmp_path / "ansible-playbook")
    for name, script in tools.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setattr(boto3, "DEFAULT_SESSION", None)
    with Cloud(timing=Timing(ebs=EbsTiming(create=0, attach=0, snapshot=0))) as cloud:
        environment = {"PATH": str(tmp_path), "HOME": str(tmp_path), "PULUMI_CONFIG_PASSPHRASE": ""}
        environment |= {"AWS_ENDPOINT_URL": cloud.endpoint, "AWS_EC2_METADATA_DISABLED": "true"}
        environment |= {"AWS_ACCESS_KEY_ID": "lab", "AWS_SECRET_ACCESS_KEY": "lab"}
        environment["QUORATE_DNS_SERVER"] = f"127.0.0.1:{cloud.port}"
        with mock.patch.dict(os.environ, environment, clear=True):
            init.run([str(tmp_path / "shop"), "--region=us-east-1", "--zones=use1-az1"])
            monkeypatch.chdir(tmp_path / "shop")
            Path("preview.json").write_text("{}")
            Path("calls").touch()
            install_checkout()
            capsys.readouterr()
            yield Operator(cloud)
