"""Tests how the cloud starts, stops and listens, and its control paths."""

from __future__ import annotations

import http.client
import json
import socket
import threading
import urllib.error
import urllib.request
from typing import Any

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError
from moto import mock_aws
from moto.ec2.models import EC2Backend, ec2_backends

from quorate.errors import Failed
from quorate_lab.cloud import Cloud, Credentials
from quorate_lab.cloud.cloud import _bind

from .conftest import Aws, ManualClock


def _http(url: str, method: str = "GET", document: Any = None) -> tuple[int, Any]:
    body = None if document is None else json.dumps(document).encode()
    request = urllib.request.Request(url, method=method, data=body)
    try:
        with urllib.request.urlopen(request, timeout=20) as response:
            return response.status, json.loads(response.read() or b"null")
    except urllib.error.HTTPError as refusal:
        text = refusal.read()
        return refusal.code, json.loads(text) if text.startswith(b"{") else text


def _listener() -> socket.socket:
    listener = socket.socket()
    listener.bind(("127.0.0.1", 0))
    return listener


def _zones(endpoint: str, credentials: Credentials | None = None) -> list[str]:
    ec2 = boto3.client(
        "ec2",
        endpoint_url=endpoint,
        region_name="us-east-1",
        aws_access_key_id=credentials.access_key_id if credentials else "x",
        aws_secret_access_key=credentials.secret_access_key if credentials else "x",
        aws_session_token=credentials.token if credentials else None,
        config=Config(retries={"total_max_attempts": 1}),
    )
    return [z["ZoneId"] for z in ec2.describe_availability_zones()["AvailabilityZones"]]


def test_earlier_use_of_moto_in_the_process_does_not_affect_the_simulated_cloud(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    # given moto's own EC2 backend, which remains after moto has mocked Auto Scaling
    monkeypatch.setattr(ec2_backends, "backend", EC2Backend)
    with mock_aws():
        boto3.client("ec2", "us-east-1").describe_vpcs()
        boto3.client("autoscaling", "us-east-1").describe_auto_scaling_groups()
    # when a cloud starts, then its EC2 is the lab's
    with Cloud() as cloud:
        assert Aws(cloud, ManualClock()).network("use1-az1")


def test_the_aws_endpoint_for_lab_hosts_accepts_only_instance_credentials(aws: Aws) -> None:
    # given an instance with a role, and a socket through which hosts reach AWS
    may = {"Effect": "Allow", "Action": "ec2:DescribeAvailabilityZones", "Resource": "*"}
    aws.group(template=aws.template(IamInstanceProfile={"Arn": aws.role("worker", may)}))
    (instance,) = aws.wait_for_states(["InService"])
    credentials = aws.cloud.credentials(instance)
    assert credentials is not None
    listener = _listener()
    endpoint = f"http://127.0.0.1:{listener.getsockname()[1]}"
    aws.cloud.serve(listener)
    listener.close()
    # when the node calls with its own credentials, then it gets a response
    assert _zones(endpoint, credentials) == _zones(aws.cloud.endpoint)
    # when it calls with invented keys, then it is refused; the operator may use any keys
    with pytest.raises(ClientError) as refusal:
        _zones(endpoint)
    assert refusal.value.response["Error"]["Code"] == "AuthFailure"


def test_extra_sockets_of_the_simulated_cloud_serve_aws_but_not_its_control_api() -> None:
    listener = _listener()
    port = listener.getsockname()[1]
    cloud = Cloud()
    cloud.start([listener])
    try:
        with pytest.raises(ClientError):
            _zones(f"http://127.0.0.1:{port}")
        assert "use1-az4" in _zones(cloud.endpoint)
        for path in ("quorate-lab/nonce", "quorate-lab/instances", "quorate-lab/faults", "moto-api/reset"):
            assert _http(f"http://127.0.0.1:{port}/{path}")[0] == 404
        assert _http(f"{cloud.endpoint}/quorate-lab/nonce") == (200, {"nonce": cloud.nonce})
        assert _http(f"{cloud.endpoint}/moto-api/data.json")[0] == 404
    finally:
        cloud.stop()
        listener.close()


def test_a_stopped_simulated_cloud_does_not_respond_and_the_next_one_is_empty(aws: Aws) -> None:
    aws.group()
    aws.wait_for_states(["InService"])
    endpoint, nonce = aws.cloud.endpoint, aws.cloud.nonce
    kept_open = http.client.HTTPConnection("127.0.0.1", aws.cloud.port, timeout=20)
    kept_open.request("GET", "/quorate-lab/nonce")
    assert kept_open.getresponse().read()
    aws.cloud.stop()
    aws.cloud.stop()
    kept_open.auto_open = 0
    with pytest.raises((ConnectionError, http.client.HTTPException)):
        kept_open.request("GET", "/quorate-lab/nonce")
        kept_open.getresponse()
    with pytest.raises(urllib.error.URLError):
        urllib.request.urlopen(endpoint, timeout=30)
    with Cloud() as fresh:
        again = Aws(fresh, aws.clock)
        assert fresh.nonce != nonce
        assert fresh.instances() == ()
        assert again.asg.describe_auto_scaling_groups()["AutoScalingGroups"] == []


def test_the_simulated_cloud_reports_a_port_in_use_in_one_line_with_the_next_step() -> None:
    taken = _listener()
    taken.listen()
    port = taken.getsockname()[1]
    with pytest.raises(Failed) as failure:
        Cloud(port=port).start()
    assert str(port) in str(failure.value)
    assert "try again" in str(failure.value)
    assert "\n" not in str(failure.value)
    taken.close()
    with Cloud(port=port) as cloud:
        assert cloud.endpoint == f"http://127.0.0.1:{port}"


def test_a_second_simulated_cloud_in_one_process_is_refused_and_the_first_survives(aws: Aws) -> None:
    with pytest.raises(Failed, match="already running"):
        Cloud().start()
    assert aws.ec2.describe_vpcs()["Vpcs"]


def test_a_wait_on_the_simulated_cloud_ends_early_only_if_an_ec2_instance_changes(aws: Aws) -> None:
    before = aws.cloud.version
    aws.ec2.describe_instances()
    aws.network("use1-az1")
    assert aws.cloud.wait_for_change(before, timeout=0.2) == before
    seen: list[int] = []
    waiter = threading.Thread(target=lambda: seen.append(aws.cloud.wait_for_change(before, timeout=60)))
    waiter.start()
    _vpc, subnets = aws.ec2.describe_subnets(), aws.network("use1-az2")[1]
    aws.group(subnets=subnets)
    waiter.join(timeout=60)
    assert seen
    assert seen[0] > before
    assert [i.group for i in aws.cloud.instances()] == ["group"]


def test_the_labs_instance_list_omits_user_data(aws: Aws) -> None:
    aws.group()
    (first,) = aws.wait_for_states(["InService"])
    _status, document = _http(f"{aws.cloud.endpoint}/quorate-lab/instances")
    (instance,) = document["instances"]
    assert document["schema"] == 1
    assert (instance["id"], instance["lifecycle_state"]) == (first, "InService")
    assert instance["zone_id"] == "use1-az1"
    assert "user_data" not in instance


def test_the_lab_counts_aws_calls_per_principal(aws: Aws) -> None:
    aws.ec2.describe_vpcs()
    aws.ec2.describe_vpcs()
    _status, document = _http(f"{aws.cloud.endpoint}/quorate-lab/calls")
    assert {"principal": "operator", "action": "ec2:DescribeVpcs", "count": 2} in document["calls"]


def test_the_simulated_cloud_refuses_an_unsigned_request(aws: Aws) -> None:
    status, body = _http(f"{aws.cloud.endpoint}/", "POST", {})
    assert status == 403
    assert b"MissingAuthenticationToken" in body


def test_the_labs_control_api_disables_and_enables_launches_in_a_zone(aws: Aws) -> None:
    url = f"{aws.cloud.endpoint}/quorate-lab/zones"
    assert _http(f"{url}/use1-az1", "PUT") == (200, {"closed": ["use1-az1"]})
    assert _http(url) == (200, {"closed": ["use1-az1"]})
    assert _http(f"{url}/use1-az1", "DELETE") == (200, {"closed": []})


def test_the_simulated_cloud_refuses_an_unimplemented_aws_call_and_names_it(aws: Aws) -> None:
    with pytest.raises(ClientError) as refusal:
        aws.asg.start_instance_refresh(AutoScalingGroupName="group")
    assert refusal.value.response["Error"]["Code"] == "NotImplemented"
    assert "autoscaling:StartInstanceRefresh" in str(refusal.value)


def test_exactly_one_of_many_concurrent_conditional_dynamodb_writes_succeeds(aws: Aws) -> None:
    # given sixteen callers that write to one table at the same time
    table = aws.client("dynamodb")
    table.create_table(
        TableName="t",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
    )
    won: list[int] = []

    def claim(caller: int) -> None:
        try:
            table.put_item(
                TableName="t",
                Item={"id": {"S": "claim"}, "owner": {"N": str(caller)}},
                ConditionExpression="attribute_not_exists(id)",
            )
            won.append(caller)
        except table.exceptions.ConditionalCheckFailedException:
            pass

    callers = [threading.Thread(target=claim, args=(n,)) for n in range(16)]
    for caller in callers:
        caller.start()
    for caller in callers:
        caller.join()
    # then exactly one write succeeded
    item = table.get_item(TableName="t", Key={"id": {"S": "claim"}}, ConsistentRead=True)["Item"]
    assert [int(item["owner"]["N"])] == won


def test_the_simulated_cloud_reserves_its_port_before_it_has_finished_starting(monkeypatch):
    begin, refusals = Cloud._begin, []

    def begin_after_a_rival(cloud, loopback, listeners):
        with pytest.raises(Failed) as refusal:
            _bind(loopback.getsockname()[1]).close()
        refusals.append(str(refusal.value))
        begin(cloud, loopback, listeners)

    monkeypatch.setattr(Cloud, "_begin", begin_after_a_rival)
    with Cloud() as cloud:
        assert f"port {cloud.port}" in refusals[0]
