"""The provider calls only this lab's cloud."""

from __future__ import annotations

import json
import socket
from typing import Any

import pytest

from quorate.errors import Refused, UsageError
from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.provider.configuration import Configuration, verify
from quorate_lab.provider.provider import Provider
from quorate_lab.provider.verified_clients import AwsOutcomeUnknown


def given(endpoint: str, **more: Any) -> dict[str, Any]:
    return {"region": "us-east-1", "endpoints": json.dumps([dict.fromkeys(AWS_SERVICES, endpoint)]), **more}


def test_the_lab_provider_parses_aws_endpoints_from_a_json_string_or_a_list() -> None:
    as_text = Configuration.parse(given("http://127.0.0.1:1"))
    as_list = Configuration.parse({"region": "us-east-1", "endpoints": [{"ec2": "http://127.0.0.1:1"}]})
    assert as_text.endpoints["ec2"] == as_list.endpoints["ec2"] == "http://127.0.0.1:1"


@pytest.mark.parametrize(
    "endpoint",
    [
        "https://ec2.us-east-1.amazonaws.com",
        "http://10.0.0.1:4615",
        "http://localhost.example.com:4615",
        "http://0.0.0.0:4615",
        "http://[::]:4615",
        "http://localhost:4615",
        "https://127.0.0.1:4615",
        "http://127.0.0.1.nip.io:4615",
    ],
)
def test_the_lab_provider_refuses_a_non_loopback_endpoint_before_any_call(endpoint: str, cloud: Any) -> None:
    with pytest.raises(Refused, match=r"only http:// on 127\.0\.0\.0/8 or ::1"):
        Provider.configure(Configuration.parse(given(endpoint)), cloud.nonce)


def test_the_lab_provider_refuses_a_non_loopback_endpoint_for_even_one_service(cloud: Any) -> None:
    endpoints = {**dict.fromkeys(AWS_SERVICES, cloud.endpoint), "iam": "https://iam.amazonaws.com"}
    with pytest.raises(Refused, match=r"iam.amazonaws.com"):
        verify(Configuration("us-east-1", endpoints), cloud.nonce)


def test_the_lab_provider_refuses_a_missing_endpoint_because_it_would_reach_real_aws(cloud: Any) -> None:
    endpoints = {service: cloud.endpoint for service in AWS_SERVICES if service != "kms"}
    with pytest.raises(Refused, match="aws:endpoints without kms"):
        verify(Configuration("us-east-1", endpoints), cloud.nonce)


def test_the_lab_provider_refuses_the_simulated_cloud_of_another_lab(cloud: Any) -> None:
    with pytest.raises(Refused, match="nonce is not this lab's"):
        verify(Configuration.everywhere(cloud.endpoint, "us-east-1"), "another")


def test_the_lab_provider_refuses_to_run_without_the_variable_that_identifies_a_lab(cloud: Any) -> None:
    with pytest.raises(Refused, match="QUORATE_LAB_NONCE is not set"):
        verify(Configuration.everywhere(cloud.endpoint, "us-east-1"), "")


def test_the_lab_provider_reports_a_simulated_cloud_that_is_not_running() -> None:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        endpoint = f"http://127.0.0.1:{free.getsockname()[1]}"
    with pytest.raises(Refused, match="it is not running"):
        verify(Configuration.everywhere(endpoint, "us-east-1"), "any")


def test_the_lab_provider_accepts_and_queries_the_labs_own_cloud(cloud: Any) -> None:
    provider = Provider.configure(
        Configuration.parse(given(cloud.endpoint, skipRegionValidation="true")), cloud.nonce
    )
    zones = provider.invoke("aws:index/getAvailabilityZones:getAvailabilityZones", {})
    assert "use1-az1" in zones["zoneIds"]
    assert len(zones["names"]) == len(zones["zoneIds"])
    assert provider.invoke("aws:index/getCallerIdentity:getCallerIdentity", {})["accountId"].isdigit()
    assert provider.invoke("aws:index/getPartition:getPartition", {})["partition"] == "aws"


def test_the_lab_provider_ignores_an_http_proxy_in_the_environment(
    cloud: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "ALL_PROXY"):
        monkeypatch.setenv(name, "http://127.0.0.1:9")
    monkeypatch.setenv("NO_PROXY", "")
    provider = Provider.configure(Configuration.parse(given(cloud.endpoint)), cloud.nonce)
    assert provider.invoke("aws:index/getPartition:getPartition", {})["partition"] == "aws"
    assert provider.invoke("aws:index/getCallerIdentity:getCallerIdentity", {})["accountId"]


def test_an_aws_provider_setting_that_the_lab_would_ignore_is_refused() -> None:
    with pytest.raises(UsageError, match="aws:defaultTags"):
        Configuration.parse(given("http://127.0.0.1:1", defaultTags='{"tags":{"a":"b"}}'))


def test_the_lab_provider_reports_an_aws_server_error_as_a_one_line_unknown_outcome(cloud: Any) -> None:
    from quorate_lab.cloud.faults import Fault

    provider = Provider.configure(Configuration.everywhere(cloud.endpoint, "us-east-1"), cloud.nonce)
    number = cloud.faults.add(Fault(kind="error", action="ec2:CreateVpc"))
    with pytest.raises(AwsOutcomeUnknown) as caught:
        provider.create("aws:ec2/vpc:Vpc", {"cidrBlock": "10.0.0.0/16"})
    cloud.faults.remove(number)
    assert "\n" not in str(caught.value)
    assert "ec2 create-vpc" in str(caught.value)


def test_an_older_lab_stack_file_without_the_newer_aws_endpoints_stays_valid() -> None:
    older = [
        "autoscaling",
        "dynamodb",
        "ec2",
        "efs",
        "elbv2",
        "iam",
        "kms",
        "logs",
        "servicequotas",
        "ssm",
        "sts",
    ]
    given = {"region": "us-east-1", "endpoints": [dict.fromkeys(older, "http://127.0.0.1:1")]}
    assert Configuration.parse(given) == Configuration.everywhere("http://127.0.0.1:1", "us-east-1")
