"""EC2 Instance Connect keys and Session Manager sessions, evaluated under the program's own policies."""

from __future__ import annotations

import json
import socket
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

import pytest
from botocore.exceptions import ClientError

from quorate.components.iam.access_policies import node_sessions, operator_sessions
from quorate.components.iam.arns import Arns
from quorate.components.naming import Naming
from quorate.settings import Settings
from quorate.settings.validation.region import Region
from quorate_lab.cloud import Cloud, Timing
from quorate_lab.cloud.metadata_service import MetadataService

from .conftest import Aws, ManualClock

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl a-test"
DEFAULTS = Settings.model_construct()


class Connected:
    """Hosts whose agents all reach AWS."""

    def stream_url(self, instance_id: str) -> str:
        return "tcp://127.0.0.1:1"

    def is_open(self, token):
        return False


@dataclass
class Account:
    """A node of the cluster `prod`, one of `prod-eu`, and an operator of `prod`."""

    aws: Aws
    operator: Aws
    ours: str
    other: str

    def send(self, instance: str, user: str = "admin") -> Any:
        client = self.operator.client("ec2-instance-connect")
        return client.send_ssh_public_key(InstanceId=instance, InstanceOSUser=user, SSHPublicKey=KEY)

    def start(self, instance: str, document: str | None = "AWS-StartSSHSession") -> Any:
        named = {"DocumentName": document} if document else {}
        return self.operator.client("ssm").start_session(Target=instance, **named)


def code_of(call: Callable[[], Any]) -> str:
    with pytest.raises(ClientError) as error:
        call()
    return str(error.value.response["Error"]["Code"])


@pytest.fixture(scope="module")
def account() -> Iterator[Account]:
    clock = ManualClock()
    with Cloud(timing=Timing(health_check=3600.0, launch_backoff=0.0, clock=clock)) as cloud:
        cloud.sessions.agents = Connected()
        aws = Aws(cloud, clock)
        template = aws.template(IamInstanceProfile={"Arn": aws.role("node", *node_sessions(DEFAULTS))})
        instances = []
        for cluster in ("prod", "prod-eu"):
            tag = {"Key": "quorate:cluster", "Value": cluster, "PropagateAtLaunch": True}
            aws.group(cluster, template=template, Tags=[tag])
            instances += aws.wait_for_states(["InService"], cluster)
        region = Region(name="us-east-1", partition="aws", account="123456789012", zones={})
        statements = operator_sessions(Arns(Naming("prod"), region), DEFAULTS)
        iam = aws.client("iam")
        iam.create_user(UserName="operator")
        policy = json.dumps({"Version": "2012-10-17", "Statement": statements})
        iam.put_user_policy(UserName="operator", PolicyName="given", PolicyDocument=policy)
        key = iam.create_access_key(UserName="operator")["AccessKey"]
        yield Account(aws, aws.with_keys(key["AccessKeyId"], key["SecretAccessKey"]), *instances)


def test_the_operator_iam_policy_allows_only_ssh_to_this_clusters_nodes(account: Account) -> None:
    assert account.send(account.ours)["Success"]
    assert account.start(account.ours)["TokenValue"]
    attempts = [
        lambda: account.send(account.other),
        lambda: account.send(account.ours, "root"),
        lambda: account.start(account.other),
        lambda: account.start(account.ours, None),
        lambda: account.start(account.ours, "AWS-StartPortForwardingSessionToRemoteHost"),
    ]
    assert {code_of(attempt) for attempt in attempts} == {"AccessDeniedException"}


def test_a_nodes_iam_role_cannot_send_ssh_keys_or_start_sessions_to_another_node(account: Account) -> None:
    node = account.aws.with_credentials(account.aws.cloud.credentials(account.other))
    intruder = Account(account.aws, node, account.ours, account.other)
    assert code_of(lambda: intruder.send(account.ours)) == "AccessDeniedException"
    assert code_of(lambda: intruder.start(account.ours)) == "AccessDeniedException"


def test_an_instance_connect_key_is_valid_for_a_minute_for_one_instance_and_user(account: Account) -> None:
    def keys(instance: str, user: str) -> str | None:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            service = MetadataService(listener, account.aws.cloud, instance)
            service.close()
        return service.read(f"/latest/meta-data/managed-ssh-keys/active-keys/{user}/")

    account.send(account.ours)
    account.aws.pass_time(59)
    assert KEY in str(keys(account.ours, "admin")).splitlines()
    assert keys(account.ours, "root") is None and keys(account.other, "admin") is None
    account.aws.pass_time(1)
    assert keys(account.ours, "admin") is None


def test_an_ssm_session_needs_each_of_the_five_ssm_agent_actions(account: Account) -> None:
    (statement,) = node_sessions(DEFAULTS)
    assert len(statement["Action"]) == 5
    try:
        for missing in statement["Action"]:
            account.aws.policy(
                "node",
                {**statement, "Action": [action for action in statement["Action"] if action != missing]},
            )
            assert code_of(lambda: account.start(account.ours)) == "TargetNotConnected", missing
    finally:
        account.aws.policy("node", statement)


def test_an_ssm_session_token_can_be_redeemed_only_once(account: Account) -> None:
    token, sessions = account.start(account.ours)["TokenValue"], account.aws.cloud.sessions
    assert [sessions.redeem(token), sessions.redeem(token)] == [(account.ours, 22), None]


def test_the_operator_policy_allows_resuming_and_terminating_only_own_sessions(account):
    ssm = account.operator.client("ssm")
    own = account.start(account.ours)
    other = account.aws.client("ssm").start_session(Target=account.ours, DocumentName="AWS-StartSSHSession")
    for call in (ssm.resume_session, ssm.terminate_session):
        assert code_of(partial(call, SessionId=other["SessionId"])) == "AccessDeniedException"
        call(SessionId=own["SessionId"])
    assert account.aws.cloud.sessions.redeem(own["TokenValue"]) is None
    assert code_of(partial(ssm.resume_session, SessionId=own["SessionId"])) == "DoesNotExistException"
