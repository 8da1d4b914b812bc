"""How a command finds its cluster and region."""

import os
from pathlib import Path
from unittest.mock import patch

import pytest

from quorate.cli import main
from quorate.client import find_cluster
from quorate.client.find_cluster import find_target
from quorate.errors import UsageError

PROD = ("shop-prod", "eu-central-1")


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(find_cluster, "QUORATE", [program("quorate", "exit 1")])
    Path("Pulumi.yaml").write_text("name: shop\n")
    add_stack("prod", "eu-central-1")
    with patch.dict(os.environ, {"PATH": str(tmp_path), "AWS_REGION": "us-west-2"}, clear=True):
        yield


def add_stack(name, region, more="quorate:managers: 3"):
    Path(f"Pulumi.{name}.yaml").write_text(f"config:\n  aws:region: {region}\n  {more}\n")


def program(name, script):
    file = Path(name).resolve()
    file.write_text(f"#!/bin/sh\n{script}\n")
    file.chmod(0o700)
    return file


def start_lab():
    program("quorate", "echo export AWS_REGION=us-east-1; echo export AWS_ENDPOINT_URL=http://127.0.0.1:9")


def test_the_cli_finds_a_generated_project_from_a_subdirectory(monkeypatch):
    main.run(["init", "mine", "--region", "eu-west-1", "--zones", "euw1-az1", "--size", "trial"])
    [file] = Path("mine").glob("Pulumi.*.yaml")
    Path("mine/apps").mkdir()
    monkeypatch.chdir("mine/apps")
    assert find_target(None, None) == (f"mine-{file.name.split('.')[1]}", "eu-west-1")


@pytest.mark.parametrize(
    ("cluster", "region", "expected"),
    [
        (None, None, PROD),
        ("shop-prod", None, PROD),
        (None, "eu-west-3", ("shop-prod", "eu-west-3")),
        ("other", None, ("other", "us-west-2")),
    ],
)
def test_the_region_of_a_pulumi_stack_applies_only_to_its_own_cluster(cluster, region, expected):
    assert find_target(cluster, region) == expected


def test_the_cli_takes_the_cluster_name_and_aws_profile_from_the_pulumi_stack():
    add_stack("prod", "eu-central-1", "quorate:cluster: legacy\n  aws:profile: production")
    assert find_target(None, None) == ("legacy", "eu-central-1")
    assert os.environ["AWS_PROFILE"] == "production"


def test_the_cli_requires_a_choice_if_the_project_has_several_pulumi_stacks():
    add_stack("dev", "eu-west-1")
    with pytest.raises(UsageError, match=r"several stacks \(dev, prod\)"):
        find_target(None, None)
    program("pulumi", "echo acme/shop/prod")
    assert find_target(None, None) == PROD
    os.environ["PULUMI_STACK"] = "dev"
    assert find_target(None, None) == ("shop-dev", "eu-west-1")
    assert find_target(None, None, "prod") == PROD
    with pytest.raises(UsageError, match="Available stacks: dev, prod"):
        find_target(None, None, "staging")


def test_commands_for_a_lab_stack_never_fall_back_to_real_aws():
    Path("Pulumi.prod.yaml").rename("Pulumi.lab.yaml")
    with pytest.raises(UsageError, match="quorate lab up"):
        find_target(None, None)
    with pytest.raises(UsageError, match="quorate lab up"):
        find_target("shop-lab", find_cluster.find_project().stack().region)  # as in compose.quorate.yaml
    start_lab()
    assert find_target(None, None) == ("shop-lab", "us-east-1")
    assert os.environ["AWS_ENDPOINT_URL"] == "http://127.0.0.1:9"


def test_in_the_source_checkout_commands_use_the_lab_even_if_a_stack_is_selected(monkeypatch):
    monkeypatch.setattr(find_cluster, "source_checkout", Path.cwd)
    os.environ["PULUMI_STACK"] = "prod"
    start_lab()
    assert find_target(None, None) == ("quorate-lab", "us-east-1")


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"config:\n  a: [\n", "line 3"),
        (b"\xff\x00\x01", "not UTF-8"),
        (b"\x00\x01", "not valid YAML"),
        (b"- a", "must contain a mapping"),
        (b"config: 5", "must be a mapping"),
        (b"config: {'shop:domain': example.com}", "Name it with --cluster"),
        (b"config: {'quorate:cluster': {secure: abc}}", "unencrypted string"),
        (b"config: {'quorate:cluster': '$(id)'}", "invalid cluster name"),
    ],
)
def test_an_invalid_pulumi_stack_file_is_an_error_unless_the_cluster_is_named(content, message):
    Path("Pulumi.prod.yaml").write_bytes(content)
    with pytest.raises(UsageError, match=message):
        find_target(None, None)
    assert find_target("other", None) == ("other", "us-west-2")
