"""Runs `quorate cluster` commands in this process, against a table in moto."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

import boto3
import pytest
from moto import mock_aws

from quorate.cli.cluster import main as cluster_command
from quorate.client import follow_request
from quorate.cluster.playbooks import dispatch, run_playbook
from quorate.cluster.playbooks.playbook_task import run_task
from quorate.errors import QuorateError

CLUSTER, REGION = "quorate-test", "us-east-1"


@pytest.fixture(autouse=True)
def _aws(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Provide an account that has only the cluster's empty table."""
    for name, value in {"ACCESS_KEY_ID": "k", "SECRET_ACCESS_KEY": "s", "REGION": REGION}.items():
        monkeypatch.setenv(f"AWS_{name}", value)
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)
    monkeypatch.setattr(follow_request, "TABLE_SECONDS", 0.02)
    monkeypatch.setattr(dispatch, "run_playbook", without_ansible)
    with mock_aws():
        boto3.client("dynamodb", region_name=REGION).create_table(
            TableName=CLUSTER,
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )
        yield


def without_ansible(
    name: str, variables: Mapping[str, Any], *, check: bool, verbose: bool, say: Callable[[str], None]
) -> tuple[Mapping[str, Any] | None, QuorateError | None]:
    """Run a playbook's task in this process, where moto is. tests/lab runs the real playbooks."""
    assert not verbose
    options = {key: value for key, value in variables.items() if key != "level"}  # a task of its own
    result = run_task(**run_playbook.task_options({"kind": name, **options}), check=check, say=say)
    run = run_playbook.PlaybookRun(result=result)
    return result, run.error(name, run_playbook.FAILED if result["failed"] else 0)


def cluster(*arguments: str) -> int:
    return cluster_command.run([*arguments, "--cluster", CLUSTER])
