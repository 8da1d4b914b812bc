"""The AWS gateway against moto: what it reads, and how it translates AWS errors."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.exceptions import ClientError, EndpointConnectionError
from moto import mock_aws

from quorate.contract.plan import read_plan
from quorate.contract.requests import StewardAnswer
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.aws import Aws, read_group, read_instance
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.cloud.errors import Absent, ConditionFailed, Denied, Throttled
from quorate.swarm.state.snapshot import Claim

TABLE = "quorate-unit"
WRITTEN = Path(__file__).resolve().parents[3] / "contract/reader_1"


@pytest.fixture
def aws(monkeypatch: pytest.MonkeyPatch) -> Iterator[Aws]:
    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
        monkeypatch.setenv(name, "unit")
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)
    with mock_aws():
        boto3.client("dynamodb", "us-east-1").create_table(
            TableName=TABLE,
            BillingMode="PAY_PER_REQUEST",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        )
        yield Aws("us-east-1")


def creating(owner: str, nonce: str) -> Claim:
    return Claim("CREATING", owner=owner, nonce=nonce, expiry=100)


READY = Claim("READY", cluster_id="c1", addresses=("10.0.0.1:2377",))


def test_the_claim_is_created_once_replaced_only_by_its_owner_and_final_when_ready(aws: Aws) -> None:
    table = CoordinationTable(aws, TABLE)
    assert table.read_claim() is None
    assert [table.open_claim(nonce) for nonce in ("first", "second")] == ["first", "first"]
    assert table.read_claim() is None
    assert table.replace_claim("first", creating("i-1", "one"))
    assert not table.replace_claim("first", creating("i-2", "two"))
    assert table.open_claim("third") is None
    assert table.read_claim() == creating("i-1", "one")
    assert not table.replace_claim("two", READY)
    assert table.replace_claim("one", READY)
    assert not table.replace_claim("one", creating("i-2", "two"))
    assert table.open_claim("fourth") is None
    assert table.read_claim() == READY


def test_the_leader_replaces_an_open_claim_so_that_no_manager_can_acquire_it(aws: Aws) -> None:
    table = CoordinationTable(aws, TABLE)
    assert table.open_claim("open") and table.publish_addresses(READY)
    assert not table.replace_claim("open", creating("i-1", "one"))
    assert table.read_claim() == READY


def test_manager_addresses_are_written_only_to_the_swarms_own_or_a_missing_claim(aws: Aws) -> None:
    table = CoordinationTable(aws, TABLE)
    assert table.publish_addresses(READY)
    assert table.publish_addresses(Claim("READY", cluster_id="c1", addresses=("10.0.0.2:2377",)))
    assert not table.publish_addresses(Claim("READY", cluster_id="c2", addresses=()))
    boto3.client("dynamodb", "us-east-1").delete_item(TableName=TABLE, Key={"id": {"S": "claim"}})
    assert table.open_claim("open") and table.replace_claim("open", creating("i-1", "one"))
    assert not table.publish_addresses(READY)


def test_an_epoch_has_one_holder_and_the_previous_holder_detects_the_loss(aws: Aws) -> None:
    table = CoordinationTable(aws, TABLE)
    assert table.take_epoch("n1") == 1
    assert table.hold_epoch("n1", 1)
    assert not table.hold_epoch("n2", 1)
    assert table.take_epoch("n2") == 2
    assert not table.hold_epoch("n1", 1)
    assert table.hold_epoch("n2", 2)


def test_a_former_leader_cannot_overwrite_its_successors_response_to_a_cli_request(aws: Aws) -> None:
    table = CoordinationTable(aws, TABLE)
    assert table.write_answer(StewardAnswer("first", epoch=9))
    assert table.write_answer(StewardAnswer("second", epoch=10))
    assert table.write_answer(StewardAnswer("third", epoch=10))
    assert not table.write_answer(StewardAnswer("stale", epoch=9))
    assert table.read_items().requests().answer == StewardAnswer("third", epoch=10)


def test_one_dynamodb_call_reads_the_plan_the_claim_and_the_teardown_request(aws: Aws) -> None:
    table = CoordinationTable(aws, TABLE)
    items = table.read_items()
    assert (items.plan(), items.claim(), items.dissolve()) == (None, None, None)
    plan = json.loads((WRITTEN / "plan.json").read_text())
    raw = boto3.client("dynamodb", "us-east-1")
    raw.put_item(TableName=TABLE, Item={"id": {"S": "plan"}, "document": {"S": json.dumps(plan)}})
    raw.put_item(TableName=TABLE, Item={"id": {"S": "dissolve"}, "cluster_id": {"S": "c1"}})
    assert table.open_claim("open") and table.replace_claim("open", creating("i-1", "one"))
    items = table.read_items()
    assert items.plan() == table.read_plan() is not None
    assert (items.claim(), items.dissolve()) == (creating("i-1", "one"), "c1")


def test_unprocessed_dynamodb_keys_make_a_whole_batch_read_fail_as_unknown(aws: Aws) -> None:
    client = aws._client("dynamodb")
    read = client.batch_get_item

    def in_part(**arguments: Any) -> Any:
        left = {TABLE: {"Keys": [{"id": {"S": "claim"}}]}}
        return read(**arguments) | {"UnprocessedKeys": left}

    client.batch_get_item = in_part
    with pytest.raises(Unknown, match="incomplete response"):
        CoordinationTable(aws, TABLE).read_items()


def test_an_invalid_teardown_request_does_not_prevent_reading_other_table_items(aws: Aws) -> None:
    boto3.client("dynamodb", "us-east-1").put_item(
        TableName=TABLE, Item={"id": {"S": "dissolve"}, "cluster": {"S": "c1"}}
    )
    items = CoordinationTable(aws, TABLE).read_items()
    with pytest.raises(Unknown, match=r"dissolve: .*attribute cluster_id is missing"):
        items.dissolve()
    assert items.plan() is items.claim() is None


def test_the_join_token_is_stored_encrypted_with_the_given_kms_key(aws: Aws) -> None:
    key = boto3.client("kms", "us-east-1").create_key()["KeyMetadata"]["Arn"]
    with pytest.raises(Absent):
        aws.get_parameter("/unit/worker-token")
    aws.put_parameter("/unit/worker-token", "SWMTKN-1", key)
    aws.put_parameter("/unit/worker-token", "SWMTKN-2", key)
    assert aws.get_parameter("/unit/worker-token") == "SWMTKN-2"
    listed = boto3.client("ssm", "us-east-1").describe_parameters()["Parameters"][0]
    assert (listed["Type"], listed["KeyId"]) == ("SecureString", key)


def test_an_ec2_instance_list_is_trusted_only_if_it_includes_the_calling_instance(aws: Aws) -> None:
    ec2 = boto3.client("ec2", "us-east-1")
    ids = [
        instance["InstanceId"]
        for instance in ec2.run_instances(ImageId="ami-1", MinCount=3, MaxCount=3)["Instances"]
    ]
    ec2.terminate_instances(InstanceIds=[ids[2]])
    found = aws.instances(ids[0], [ids[1], ids[2], "i-0123456789abcdef0"])
    assert set(found) == set(ids)
    assert found[ids[1]].state == "running" and found[ids[1]].address
    assert found[ids[2]].terminated and found[ids[2]].address is None
    with pytest.raises(Unknown, match="incomplete response"):
        aws.instances("i-0123456789abcdef0", ids)
    own = found[ids[0]].address
    other = found[ids[1]].address
    assert own and other
    vpc = ec2.describe_instances(InstanceIds=ids[:1])["Reservations"][0]["Instances"][0]["VpcId"]
    assert set(aws.instances_at(ids[0], own, vpc, [other])) == {ids[0], ids[1]}
    with pytest.raises(Unknown, match="incomplete response"):
        aws.instances_at(ids[0], own, "vpc-of-somebody-else", [other])


@pytest.mark.parametrize(
    ("code", "ends"),
    [
        ("fulfilled", False),
        ("request-canceled-and-instance-running", False),
        ("marked-for-termination", True),
        ("instance-terminated-no-capacity", True),
        ("instance-terminated-by-price", True),
        ("instance-terminated-by-experiment", True),
    ],
)
def test_a_spot_interruption_is_detected_from_the_spot_request_status(
    aws: Aws, code: str, ends: bool
) -> None:
    """https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/spot-request-status.html"""
    batches = []

    def describe(Filters: list[Any], **_: Any) -> dict[str, Any]:
        batches.append(Filters[0]["Values"])
        request = {"InstanceId": Filters[0]["Values"][0], "Status": {"Code": code}}
        return {"SpotInstanceRequests": [request]}

    aws._client("ec2").describe_spot_instance_requests = describe
    ids = [f"i-{number:03}" for number in range(250)]
    assert aws.interrupted(ids) == ({"i-000", "i-195"} if ends else set())
    assert [len(batch) for batch in batches] == [195, 55]


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("AccessDeniedException", Denied),
        ("UnauthorizedOperation", Denied),
        ("ExpiredToken", Denied),
        ("ParameterNotFound", Absent),
        ("ConditionalCheckFailedException", ConditionFailed),
        ("ThrottlingException", Throttled),
        ("InternalFailure", Unknown),
    ],
)
def test_aws_error_codes_are_translated_to_quorate_errors(
    aws: Aws, code: str, expected: type[Exception]
) -> None:
    def refuse(**_: Any) -> None:
        raise ClientError({"Error": {"Code": code, "Message": "said so"}}, "GetItem")

    aws._client("dynamodb").get_item = refuse
    with pytest.raises(expected) as refusal:
        aws.get_item(TABLE, "claim")
    assert type(refusal.value) is expected and "\n" not in str(refusal.value)


def test_a_connection_failure_to_aws_is_reported_as_an_unknown_outcome(aws: Aws) -> None:
    def fail(**_: Any) -> None:
        raise EndpointConnectionError(endpoint_url="http://127.0.0.1:9")

    aws._client("ssm").get_parameter = fail
    with pytest.raises(Unknown, match="did not respond"):
        aws.get_parameter("/unit/worker-token")


EMPTY: dict[str, Callable[[Aws], object]] = {
    "dynamodb.get_item": lambda aws: aws.get_item(TABLE, "claim"),
    "dynamodb.batch_get_item": lambda aws: CoordinationTable(aws, TABLE).read_items(),
    "dynamodb.put_item": lambda aws: CoordinationTable(aws, TABLE).open_claim("one"),
    "ssm.get_parameter": lambda aws: aws.get_parameter("/unit/worker-token"),
    "ssm.put_parameter": lambda aws: aws.put_parameter("/unit/worker-token", "SWMTKN-1", "key"),
    "autoscaling.describe_auto_scaling_groups": lambda aws: aws.groups(["group"]),
    "autoscaling.terminate_instance_in_auto_scaling_group": lambda aws: aws.end_retained("i-1"),
    "ec2.describe_instances": lambda aws: aws.instances("i-1", []),
    "ec2.describe_availability_zones": lambda aws: aws.zone_ids(),
    "ec2.describe_spot_instance_requests": lambda aws: aws.interrupted(["i-1"]),
}


@pytest.mark.parametrize("call", EMPTY)
def test_an_empty_aws_success_response_is_an_unknown_outcome_for_reads_and_writes(
    aws: Aws, call: str
) -> None:
    service, operation = call.split(".")
    setattr(aws._client(service), operation, lambda **_: {"ResponseMetadata": {"HTTPStatusCode": 200}})
    with pytest.raises(Unknown, match="incomplete response"):
        EMPTY[call](aws)


def test_completing_a_lifecycle_hook_that_is_not_pending_is_not_an_error(aws: Aws) -> None:
    def refuse(**_: Any) -> None:
        message = "No active Lifecycle Action found with instance ID i-1"
        raise ClientError({"Error": {"Code": "ValidationError", "Message": message}}, "Complete")

    aws._client("autoscaling").complete_lifecycle_action = refuse
    assert aws.complete("quorate-launch", "group", "i-1", "CONTINUE") is False


def test_auto_scaling_groups_and_instances_are_parsed_from_the_aws_response_format() -> None:
    group = read_group(
        {
            "AutoScalingGroupName": "g",
            "DesiredCapacity": 0,
            "MaxSize": 0,
            "Status": "Delete in progress",
            "Instances": [
                {
                    "InstanceId": "i-1",
                    "LifecycleState": "Terminating:Wait",
                    "HealthStatus": "Unhealthy",
                    "AvailabilityZone": "us-east-1a",
                }
            ],
        }
    )
    assert group.emptying and group.deleting
    assert group.instances[0].terminating_wait and not group.instances[0].stays
    ending = {
        "InstanceId": "i-1",
        "State": {"Name": "shutting-down"},
        "PrivateIpAddress": "10.0.0.1",
        "Placement": {"AvailabilityZone": "us-east-1a"},
    }
    assert read_instance(ending).address is None and not read_instance(ending).terminated


def test_a_parsed_auto_scaling_group_has_its_retention_policy_and_suspension_reason() -> None:
    raw = {"AutoScalingGroupName": "g", "DesiredCapacity": 1, "MaxSize": 1}
    plain = read_group(raw)
    assert (plain.retains, plain.launches_nothing) == (False, None)
    suspended = [
        {"ProcessName": "Terminate", "SuspensionReason": "User suspended"},
        {"ProcessName": "Launch", "SuspensionReason": "failed for more than 24 hours"},
    ]
    policy = {"RetentionTriggers": {"TerminateHookAbandon": "retain"}}
    group = read_group({**raw, "SuspendedProcesses": suspended, "InstanceLifecyclePolicy": policy})
    assert (group.retains, group.launches_nothing) == (True, "failed for more than 24 hours")


def test_an_instance_that_auto_scaling_retains_is_neither_in_service_nor_terminating() -> None:
    instance = {
        "InstanceId": "i-1",
        "LifecycleState": "Terminating:Retained",
        "HealthStatus": "Unhealthy",
        "AvailabilityZone": "us-east-1a",
    }
    (retained,) = read_group(
        {"AutoScalingGroupName": "g", "DesiredCapacity": 1, "MaxSize": 1, "Instances": [instance]}
    ).instances
    assert retained.retained
    assert not (retained.stays or retained.terminating or retained.terminating_wait)


@pytest.mark.parametrize("document", ["", "[]", "{}", json.dumps({"schema": 9}), '{"schema": 1}'])
def test_an_unreadable_plan_is_a_one_line_error(document: str) -> None:
    with pytest.raises(Failed) as refusal:
        read_plan(document)
    assert str(refusal.value).startswith("plan: ") and "\n" not in str(refusal.value)
