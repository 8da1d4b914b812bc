"""The official provider and the Pulumi CLI refuse a role profile with MFA, and accept the delegated one."""

import json
import os
from pathlib import Path
from unittest import mock

import boto3
import pytest

from quorate.client.aws.delegated_credentials import pulumi_environment
from quorate.client.programs import output_of
from quorate.errors import Failed
from quorate.project.lifecycle.pulumi_stack import open_stack
from quorate_lab.cloud import Cloud

from ....conda_packages import conda_prefix
from ....mfa_profile import SECRET, use_mfa_profile
from ....pulumi_cli.command import built_program
from .plugin import PACKAGE, pack, start_plugin
from .translate import to_terraform

pytestmark = pytest.mark.part("components")
REFUSAL = "AssumeRoleTokenProvider"


@pytest.fixture
def cloud(tmp_path, monkeypatch):
    """Yield the lab's cloud, which is the only address that this process's children can reach."""
    prefix = conda_prefix(PACKAGE)
    monkeypatch.setattr(f"{start_plugin.__module__}.conda_prefix", lambda _: prefix)  # HOME changes below.
    with Cloud() as running:
        environment = {
            "PATH": f"{built_program()}:{os.environ['PATH']}",
            "HOME": str(tmp_path),
            "AWS_EC2_METADATA_DISABLED": "true",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
            **dict.fromkeys(("AWS_ENDPOINT_URL", "HTTPS_PROXY"), running.endpoint),
            **dict.fromkeys(("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"), "lab"),
        }
        with mock.patch.dict(os.environ, environment, clear=True):
            yield running


def configure_provider(endpoint, environment, settings):
    with start_plugin(endpoint, **environment) as plugin:
        config = pack(to_terraform(plugin.provider_schema, {"region": "us-east-1", **settings}))
        plugin.call("Configure", terraform_version="1.11.0", config=config)


@pytest.mark.parametrize("settings", [{}, {"profile": "work"}], ids=["AWS_PROFILE", "aws:profile"])
def test_the_provider_verifies_the_delegated_credentials(cloud, monkeypatch, settings):
    prompt = use_mfa_profile(monkeypatch)
    if not settings:
        os.environ["AWS_PROFILE"] = "work"
    with pytest.raises(Failed, match=REFUSAL):
        configure_provider(cloud.endpoint, os.environ, settings)

    with pulumi_environment("us-east-1", settings.get("profile")) as environment:
        configure_provider(cloud.endpoint, environment, settings)
    assert prompt.call_count == 1


@pytest.mark.parametrize("selector", ["", "&profile=work"])
def test_the_cli_keeps_state_in_s3_and_encrypts_it_with_kms(cloud, monkeypatch, tmp_path, selector):
    aws = boto3.Session(region_name="us-east-1")
    s3 = aws.client("s3")
    s3.create_bucket(Bucket="state")
    key = aws.client("kms").create_key()["KeyMetadata"]["KeyId"]
    prompt = use_mfa_profile(monkeypatch, "region = us-east-1")
    options = f"region=us-east-1{selector}"
    os.environ.update(AWS_PROFILE="work", PULUMI_BACKEND_URL=f"s3://state?use_path_style=true&{options}")
    (tmp_path / "Pulumi.yaml").write_text("{name: shop, runtime: python}")
    with pytest.raises(Failed, match=REFUSAL):
        output_of(["pulumi", "whoami", "--non-interactive", "--cwd", tmp_path])

    with open_stack(tmp_path, "prod", print) as pulumi:
        pulumi.run("stack", "init", f"--secrets-provider=awskms://{key}?{options}")
        pulumi.run("config", "set", "--secret", "password", "value")
        pulumi.apply("destroy", removed_clusters=1)
        assert pulumi.state().exists

    assert prompt.call_count == 1
    (session,) = (Path.home() / ".aws/cli/cache").iterdir()
    role_secret = json.loads(session.read_text())["Credentials"]["SecretAccessKey"]
    stored = (tmp_path / "Pulumi.prod.yaml").read_text()
    assert "encryptedkey" in stored
    for entry in s3.list_objects_v2(Bucket="state")["Contents"]:
        stored += s3.get_object(Bucket="state", Key=entry["Key"])["Body"].read().decode(errors="replace")
    assert SECRET not in stored and role_secret not in stored
