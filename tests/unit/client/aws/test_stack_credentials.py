"""Commands act on the stack's account. A loopback STS maps each access key to an account."""

import json
import os
import re
from pathlib import Path
from unittest import mock

import boto3
import pytest

from quorate.cli import main
from quorate.client.aws.credentials import caller_account
from quorate.client.find_cluster import find_target
from quorate.errors import Failed, QuorateError, Unknown

from ....loopback import QuietHandler, http_server

PROD, OTHER = "111111111111", "222222222222"
ACCOUNTS = {"prod": PROD, "operator": PROD, "other": OTHER}
COMMANDS = [
    "cluster status",
    "cluster cancel",
    "cluster cancel --cluster shop-prod --region eu-west-1",
    "cluster drain node",
    "image build",
    "image prune --yes",
    "image unpublish",
    "stack adopt --yes",
]


class Handler(QuietHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        key = re.search(r"Credential=(\w+)", self.headers["Authorization"])[1]
        if b"GetCallerIdentity" in body and key in ACCOUNTS:
            status = 200
            account = f"<Account>{ACCOUNTS[key]}</Account>"
            text = f"<R><GetCallerIdentityResult>{account}</GetCallerIdentityResult></R>"
        else:
            self.server.other_calls.append(key)
            status, text = 403, "<R><Errors><Error><Code>ExpiredToken</Code></Error></Errors></R>"
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())


@pytest.fixture(scope="module")
def server():
    with http_server(Handler) as running:
        yield running


@pytest.fixture(autouse=True)
def other_calls(server, tmp_path, monkeypatch):
    """Set up a project and a profile per key. Return the keys that signed any call other than to STS."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(boto3, "DEFAULT_SESSION", None)
    Path("Pulumi.yaml").write_text("name: shop\n")
    Path("image.pkrvars.hcl").touch()
    Path("keys").write_text(
        "".join(f"[{key}]\naws_access_key_id={key}\naws_secret_access_key=s\n" for key in ACCOUNTS)
    )
    configure({"aws:profile": "prod"})
    install_pulumi(PROD)
    server.other_calls = []
    environment = {
        "PATH": str(tmp_path),
        "HOME": str(tmp_path),
        "AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "keys"),
        "AWS_ENDPOINT_URL": server.url,
        "AWS_EC2_METADATA_DISABLED": "true",
    }
    with mock.patch.dict(os.environ, environment, clear=True):
        yield server.other_calls


def configure(keys):
    config = {"aws:region": "eu-west-1", "quorate:managers": 3, **keys}
    Path("Pulumi.prod.yaml").write_text(json.dumps({"config": config}))


def install_pulumi(account):
    table = {"urn": "a", "outputs": {"arn": f"arn:aws:dynamodb:eu-west-1:{account}:table/shop-prod"}}
    state = json.dumps({"deployment": {"resources": [table]}})
    Path("pulumi").write_text(f"#!/bin/sh\n[ $2 = config ] && echo eu-west-1 || echo '{state}'\n")
    Path("pulumi").chmod(0o755)


def export_key(key):
    os.environ.update(AWS_ACCESS_KEY_ID=key, AWS_SECRET_ACCESS_KEY="s")


@pytest.mark.parametrize("command", COMMANDS)
def test_commands_refuse_exported_keys_of_another_account_and_name_both(command, other_calls):
    export_key("other")
    with pytest.raises(Failed, match=f"account {PROD} .aws:profile prod.*{OTHER} .AWS_ACCESS_KEY_ID.. Unset"):
        main.run(command.split())
    assert other_calls == []


@pytest.mark.parametrize("variable", ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"])
def test_commands_refuse_an_exported_profile_of_another_account(variable):
    os.environ[variable] = "other"
    with pytest.raises(Failed, match=f"{PROD}.*{OTHER} .{variable}"):
        find_target(None, None)


@pytest.mark.parametrize(
    "keys",
    [
        {"aws:assumeRoles": [{"roleArn": f"arn:aws:iam::{name}:role/a"} for name in (OTHER, PROD)]},
        {"aws:assumeRole": json.dumps({"roleArn": f"arn:aws:iam::{PROD}:role/a"}), "aws:profile": "other"},
        {"aws:allowedAccountIds": [PROD], "aws:profile": "missing"},
    ],
)
def test_commands_accept_only_the_account_that_the_stack_names(keys):
    configure(keys)
    export_key("other")
    with pytest.raises(Failed, match=f"{PROD}.*{OTHER}"):
        find_target(None, None)
    export_key("operator")
    assert find_target(None, None) == ("shop-prod", "eu-west-1")


@pytest.mark.parametrize("stack_profile", ["prod", "missing"])
def test_an_operators_own_profile_still_applies_to_a_stack_with_a_profile(stack_profile, other_calls):
    configure({"aws:profile": stack_profile})
    os.environ["AWS_PROFILE"] = "operator"
    with pytest.raises(Unknown):
        main.run(["cluster", "cancel"])
    assert set(other_calls) == {"operator"}


def test_commands_change_nothing_if_the_exported_keys_cannot_be_identified():
    export_key("expired")
    with pytest.raises(Unknown, match="cannot compare the account of AWS_ACCESS_KEY_ID with stack prod"):
        find_target(None, None)


def test_stack_adopt_uses_the_stacks_profile_and_refuses_a_state_of_another_account(capsys):
    assert main.run(["stack", "adopt", "--yes"]) == 0
    install_pulumi(OTHER)
    with pytest.raises(Failed, match=f"resources are in AWS account {OTHER}.*account {PROD}"):
        main.run(["stack", "adopt", "--yes"])


@pytest.mark.parametrize(
    ("command", "announced"),
    [
        ("cluster cancel", True),
        ("cluster backup", True),
        ("image unpublish", True),
        ("cluster cancel --check", False),
        ("cluster backup --list", False),
    ],
)
def test_only_commands_that_change_something_name_the_account_and_region(command, announced, capsys):
    with pytest.raises(QuorateError):
        main.run(command.split())
    assert (f"account {PROD}, region eu-west-1" in capsys.readouterr().err) is announced


@pytest.mark.parametrize("account", [PROD, "012345670123"])
def test_an_allowed_account_that_yaml_reads_as_a_number_is_enforced(account, monkeypatch):
    monkeypatch.setitem(ACCOUNTS, "prod", account)
    Path("Pulumi.prod.yaml").write_text(
        f"config: {{quorate:managers: 3, aws:allowedAccountIds: [{account}]}}"
    )
    export_key("other")
    with pytest.raises(Failed, match=f"{account}.*{OTHER}"):
        find_target(None, None)
    export_key("prod")
    assert find_target(None, None)[0] == "shop-prod"


def test_aws_profile_overrides_aws_default_profile_as_in_pulumi():
    configure({})
    os.environ.update(AWS_PROFILE="prod", AWS_DEFAULT_PROFILE="other")
    assert caller_account(find_target(None, None)[1])[0] == PROD


def test_the_region_option_keeps_the_profile_of_a_stack_without_a_region():
    configure({"aws:profile": "prod", "aws:region": None})
    export_key("other")
    with pytest.raises(Failed, match=f"{PROD}.*{OTHER}"):
        find_target("shop-prod", "eu-west-1")


@pytest.mark.parametrize(
    ("profile", "keys"),
    [("region=eu-west-1", {}), ("credential_process=/missing", {"aws:allowedAccountIds": [PROD]})],
    ids=["no credentials", "one allowed account"],
)
def test_exported_keys_work_although_the_stacks_profile_cannot_log_in(profile, keys):
    Path(".aws").mkdir()
    Path(".aws/config").write_text(f"[profile deploy]\n{profile}\n")
    configure({"aws:profile": "deploy", **keys})
    export_key("operator")
    assert caller_account(find_target(None, None)[1])[0] == PROD


def test_stack_adopt_checks_only_the_state_if_the_stacks_profile_is_encrypted():
    configure({"aws:profile": {"secure": "v1:abc"}})
    export_key("prod")
    assert main.run(["stack", "adopt", "--yes"]) == 0
    export_key("other")
    with pytest.raises(Failed, match=f"resources are in AWS account {PROD}"):
        main.run(["stack", "adopt", "--yes"])


def test_a_command_without_a_stack_option_suggests_the_variable():
    Path("Pulumi.staging.yaml").touch()
    Path("pulumi").write_text("#!/bin/sh\nexit 1\n")
    with pytest.raises(QuorateError, match=r"none as selected\. Set PULUMI_STACK, or run"):
        main.run(["image", "prune"])
