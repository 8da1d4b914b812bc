"""Each invalid value of the egress and IAM keys gets a one-line error."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

POLICY = "arn:aws:iam::123456789012:policy/a"
POOL = {"name": "a", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
RULE = {"to": "10.30.0.0/16", "port": 5432}
ENDPOINTS = {"egress": "endpoints"}


def rule(**changes: Any) -> dict[str, Any]:
    return {"egressRules": [{**RULE, **changes}]}


CASES: list[tuple[dict[str, Any], str, str]] = [
    ({"permissionsBoundary": "boundary"}, "permissionsBoundary = boundary", "managed policy ARN"),
    ({"managerPolicies": ["ReadOnlyAccess"]}, "managerPolicies[0] = ReadOnlyAccess", "managed policy ARNs"),
    ({"managerPolicies": [POLICY, POLICY]}, "managerPolicies = ", "unique"),
    ({"managerPolicies": [f"{POLICY}{n}" for n in range(11)]}, "managerPolicies = ", "at most 10"),
    (
        {"workers": [{**POOL, "workerPolicies": [3]}]},
        "workers[0].workerPolicies[0] = 3",
        "managed policy ARNs",
    ),
    (rule(to="db.example.com"), "egressRules[0].to = db.example.com", "IPv4 network"),
    (rule(to="10.30.0.7"), "egressRules[0].to = 10.30.0.7", "/32"),
    (rule(to="10.30.0.7/16"), "egressRules[0].to = 10.30.0.7/16", "no host bits"),
    (rule(port=0), "egressRules[0].port = 0", "1 to 65535"),
    (rule(port=True), "egressRules[0].port = true", "1 to 65535"),
    (rule(lastPort=65536), "egressRules[0].lastPort = 65536", "1 to 65535"),
    (rule(lastPort=5431), "egressRules[0].lastPort = 5431", "at least port"),
    (rule(protocol="icmp"), "egressRules[0].protocol = icmp", "tcp or udp"),
    (rule(description="a > b"), "egressRules[0].description = a > b", "EC2 rejects"),
    (rule(protocoll="tcp"), "egressRules[0].protocoll = tcp", "did you mean protocol"),
    ({"egressRules": [{"port": 25}]}, "egressRules[0].to = (not set)", "IPv4 network"),
    ({"egressRules": [RULE, {**RULE, "lastPort": 5432}]}, "egressRules[1] = ", "duplicates egressRules[0]"),
    (rule(to="0.0.0.0/0", port=443), "egressRules[0] = ", "default HTTPS rule"),
    ({**ENDPOINTS, "endpoints": ["ec2messages"]}, "endpoints[0] = ec2messages", "ecr, kms, logs"),
    ({"endpoints": ["ecr"]}, "endpoints = ", "set egress: endpoints"),
    ({**ENDPOINTS, "endpointResources": ["*"]}, "endpointResources[0] = *", "ARNs such as"),
    ({"endpointResources": ["arn:aws:s3:::a/*"]}, "endpointResources = ", "set egress: endpoints"),
    (
        {**ENDPOINTS, "endpointResources": ["arn:aws:sqs:us-east-1:210987654321:jobs"]},
        "endpointResources[0] = ",
        "add the service to endpoints",
    ),
    ({"metricsFrom": ["prometheus"]}, "metricsFrom[0] = prometheus", "IPv4 networks"),
    ({"metricsFrom": ["10.30.0.7/16"]}, "metricsFrom[0] = 10.30.0.7/16", "no host bits"),
    ({"metricsFrom": ["0.0.0.0/0"]}, "metricsFrom[0] = 0.0.0.0/0", "no authentication"),
    ({"metricsFrom": ["10.30.0.0/24"] * 2}, "metricsFrom = ", "unique"),
    ({"flowLogs": "firehose"}, "flowLogs = firehose", "none, cloudwatch, s3"),
    ({"flowLogs": "s3"}, "flowLogsBucket = (not set)", "must name a bucket"),
    ({"flowLogs": "s3", "flowLogsBucket": "s3://logs"}, "flowLogsBucket = s3://logs", "omit the s3://"),
    ({"flowLogsBucket": "logs"}, "flowLogsBucket = logs", "set flowLogs: s3"),
]


@pytest.mark.parametrize(("keys", "start", "message"), CASES, ids=[case[1] for case in CASES])
def test_an_invalid_egress_or_iam_value_is_reported_with_its_limit(
    lines: Any, keys: dict[str, Any], start: str, message: str
) -> None:
    (line,) = lines(**keys)

    assert line.startswith(f"quorate:{start}") and message in line


def test_pulumi_yaml_declares_the_item_types_of_endpoints_and_egress_rules() -> None:
    declared = yaml.safe_load((Path(__file__).parents[4] / "Pulumi.yaml").read_text())["config"]

    assert (declared["endpoints"]["items"], declared["egressRules"]["items"]) == (
        {"type": "string"},
        {"type": "object"},
    )
