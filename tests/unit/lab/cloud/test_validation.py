"""The cloud rejects requests that violate AWS's service models or documented limits, in every protocol."""

import pytest
from botocore.exceptions import ClientError

from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.clients import OperatorClients
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.service_models import service_model
from quorate_lab.cloud.validation.prose import RULES
from quorate_lab.cloud.validation.shapes import compile_java, violations

FILTER = {"Name": "vpc-id", "Values": ["v"] * 101}
INVALID = [
    ("ec2.create_placement_group", {"Strategy": "wide"}, "Strategy must be one of"),
    ("ec2.create_security_group", {"GroupName": "g", "Description": "it's"}, "Description must match"),
    ("ec2.describe_instances", {"Filters": [FILTER, FILTER]}, "200 values"),
    ("ec2.create_tags", {"Resources": ["r"], "Tags": [{"Key": "aws:x"}]}, r"Tags\[0\].Key must match"),
    ("ec2.describe_instances", {"InstanceIds": ["i-1"], "MaxResults": 5}, "be omitted with InstanceIds"),
    ("rds.add_tags_to_resource", {"ResourceName": "r", "Tags": [{"Key": "rds:x"}]}, "Key must match"),
    ("iam.get_role", {"RoleName": "r" * 65}, "length of at most 64"),
    ("iam.get_role", {"RoleName": "rôle"}, "RoleName must match"),
    ("autoscaling.describe_auto_scaling_groups", {"AutoScalingGroupNames": ["g"] * 51}, "50 names"),
    ("elbv2.create_target_group", {"Name": "web", "Port": 65536}, "Port must be at most 65535"),
    ("ssm.get_parameters", {"Names": ["p"] * 11}, "length of at most 10"),
    ("logs.create_log_group", {"logGroupName": "g", "tags": {"a": "b,c"}}, "tags.value must match"),
    ("acm.request_certificate", {"DomainName": "a b"}, "DomainName must match"),
    ("sns.create_topic", {"Name": "a.b"}, "Name must match"),
    ("cloudwatch.put_metric_data", {"Namespace": "n", "MetricData": [{"MetricName": "m"}] * 1001}, "1000"),
    ("efs.create_file_system", {"ThroughputMode": "fast"}, "ThroughputMode must be one of"),
    ("s3.put_object", {"Bucket": "data", "Key": "a/b", "StorageClass": "X"}, "StorageClass must be one of"),
    ("route53.create_hosted_zone", {"Name": "example.com", "CallerReference": "r" * 129}, "at most 128"),
]


@pytest.fixture(scope="module")
def client():
    with Cloud() as cloud:
        yield OperatorClients(cloud.endpoint).client


@pytest.mark.parametrize(("action", "arguments", "reason"), INVALID, ids=[row[0] for row in INVALID])
def test_the_simulated_cloud_rejects_a_request_that_violates_the_aws_service_model(
    client, action, arguments, reason
):
    service, operation = action.split(".")
    with pytest.raises(ClientError, match=reason) as raised:
        getattr(client(service), operation)(**arguments)
    assert raised.value.response["Error"]["Code"].startswith(("Invalid", "Validation", "BadRequest"))


def test_request_validation_passes_valid_aws_requests_to_the_service_unchanged(client):
    client("logs").create_log_group(logGroupName="g", tags={"équipe": "東京 1"})
    client("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=["🐳"] * 51, MaxRecords=100)
    s3, key = client("s3"), {"Bucket": "data", "Key": "a/b c"}
    s3.create_bucket(Bucket="data")
    s3.put_bucket_versioning(Bucket="data", VersioningConfiguration={"Status": "Enabled"})
    s3.put_object(**key, Body=b"\xff\x00", ChecksumAlgorithm="SHA256", Metadata={"a": "b"})
    assert s3.head_object(**key)["ContentLength"] == 2
    assert s3.get_object(**key)["Body"].read() == b"\xff\x00"
    assert s3.delete_objects(Bucket="data", Delete={"Objects": [{"Key": "a/b c"}]})["Deleted"]
    dns = client("route53")
    zone = dns.create_hosted_zone(Name="example.com", CallerReference="r")["HostedZone"]["Id"]
    record = {"Name": "a.example.com.", "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": "192.0.2.1"}]}
    changes = {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": record}]}
    dns.change_resource_record_sets(HostedZoneId=zone, ChangeBatch=changes)
    assert record in dns.list_resource_record_sets(HostedZoneId=zone)["ResourceRecordSets"]


def test_a_missing_aws_request_parameter_is_reported_without_quoting_any_value():
    operation = service_model("ssm").operation_model("PutParameter")
    missing, too_long = violations(operation, {"Value": "secret" * 1000}, is_form=False)
    assert missing == "PutParameter.Name is required"
    assert "secret" not in too_long


@pytest.mark.parametrize("service", sorted({*AWS_SERVICES, *RULES}))
def test_aws_validation_patterns_compile_and_extra_rules_name_real_parameters(service):
    members = set()
    for name, shape in service_model(service)._service_description["shapes"].items():
        compile_java(shape.get("pattern", ""))
        members |= {f"{owner}.{member}" for member in shape.get("members", ()) for owner in (name, "*")}
    assert RULES.get(service, {}).keys() - members == set()
