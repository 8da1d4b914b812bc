"""The AMI builder instance accepts only the caller's address and requires IMDSv2. moto mocks AWS."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest
from moto import mock_aws
from moto.ec2.models import ec2_backends

from quorate.errors import Failed, Refused
from quorate.image import builder
from quorate.image.builder import caller_network, imds_v2_command

from ...loopback import served
from ...sampling import sampled

UNREACHABLE = "http://127.0.0.1:9/"


@pytest.fixture
def site(tmp_path: Path) -> Iterator[str]:
    (tmp_path / "address").write_text("203.0.113.7\n")
    (tmp_path / "portal").write_text("<html>\nLog in first")
    with served(tmp_path) as url:
        yield url


def test_an_image_build_allows_ssh_from_the_public_address_that_aws_sees_by_default(site: str) -> None:
    assert str(caller_network("", "public_ip", f"{site}/address")) == "203.0.113.7/32"


def test_an_image_build_uses_an_explicit_ssh_source_cidr_without_an_address_lookup() -> None:
    assert str(caller_network("10.1.0.0/16", "private_ip", UNREACHABLE)) == "10.1.0.0/16"


@pytest.mark.parametrize("page", ["portal", "missing"])
def test_a_failed_public_ip_lookup_stops_an_image_build_and_names_the_setting(site: str, page: str) -> None:
    with pytest.raises(Failed, match=rf"^{site}/{page}[^\n]*Set caller_cidr[^\n]*$"):
        caller_network("", "", f"{site}/{page}")


@pytest.mark.parametrize(
    ("given", "interface"), [("0.0.0.0/0", ""), ("10.0.0.1/24", ""), ("me", ""), ("", "private_ip")]
)
def test_an_image_build_refuses_an_open_invalid_or_unknown_ssh_source_cidr(
    given: str, interface: str
) -> None:
    with pytest.raises(Refused, match="caller_cidr"):
        caller_network(given, interface, UNREACHABLE)


@pytest.fixture
def ec2(monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    for name in ("ACCESS_KEY_ID", "SECRET_ACCESS_KEY"):
        monkeypatch.setenv(f"AWS_{name}", "testing")
    monkeypatch.setattr(builder, "PAUSE", 0.01)
    with mock_aws():
        yield boto3.client("ec2", region_name="us-east-1")


def launch(ec2: Any, build: str) -> str:
    tags = [{"ResourceType": "instance", "Tags": [{"Key": "quorate:build", "Value": build}]}]
    response = ec2.run_instances(ImageId="ami-12c6146b", MinCount=1, MaxCount=1, TagSpecifications=tags)
    return str(response["Instances"][0]["InstanceId"])


def tokens(ec2: Any) -> dict[str, str]:
    instances = [
        instance
        for reservation in ec2.describe_instances()["Reservations"]
        for instance in reservation["Instances"]
    ]
    return {instance["InstanceId"]: instance["MetadataOptions"]["HttpTokens"] for instance in instances}


def test_an_image_build_enforces_imdsv2_only_on_its_own_build_instance(ec2: Any) -> None:
    ours, other = launch(ec2, "5ce1"), launch(ec2, "0a7b")
    assert builder.main(["us-east-1", "5ce1"]) == 0
    assert tokens(ec2) == {ours: "required", other: "optional"}


@pytest.mark.parametrize("build", sampled(["5ce1", "unlisted"], every=2))
def test_an_image_build_fails_if_ec2_never_confirms_that_imdsv2_is_required(
    ec2: Any, build: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    instance = ec2_backends["123456789012"]["us-east-1"].get_instance(launch(ec2, "5ce1"))
    instance.metadata_options.http_tokens, instance.metadata_options.state = "required", "pending"
    monkeypatch.setattr(builder.ImageRegion, "require_tokens_of", lambda *_: None)
    monkeypatch.setattr(builder, "APPLIED_WITHIN", 0.1)
    assert builder.main(["us-east-1", build]) == 1
    assert "requires IMDSv2" in capsys.readouterr().err


@pytest.mark.slow
def test_the_script_that_enforces_imdsv2_runs_in_any_folder_and_fails_in_one_line(tmp_path: Path) -> None:
    environment = {"PATH": "/usr/bin:/bin", "AWS_ENDPOINT_URL": UNREACHABLE, "AWS_MAX_ATTEMPTS": "1"}
    environment |= {"AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing"}
    command = ["sh", "-c", imds_v2_command("us-east-1", "5ce1")]
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 3
    assert done.stderr.startswith("Error: instances of build 5ce1") and done.stderr.count("\n") == 1
