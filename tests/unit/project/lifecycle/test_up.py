"""`quorate up` checks everything first, asks, and leaves the updates of others alone."""

import json
import os
import socket
import sys
from pathlib import Path
from unittest import mock

import pytest
import yaml

from quorate.cli.lifecycle import up
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.client.request_table import RequestTable
from quorate.components.iam.policies import trust_ec2
from quorate.contract.items import DISSOLVE_ITEM
from quorate.errors import Failed, QuorateError
from quorate.project.doctor import build_tools
from quorate.project.github.repository import Repository
from quorate.project.lifecycle import prerequisites
from quorate.project.lifecycle.pulumi_stack import open_stack

from .account_resources import publish

slow = pytest.mark.slow
OVERLAY = "x-quorate: {cluster: shop-trial, stack: shop, project: a, rules: 2}"
NO_PROCESS = 2**22 + 1


def test_up_reports_everything_that_is_missing_and_creates_nothing(operator, capsys):
    Path("../packer").unlink()
    del os.environ["PULUMI_CONFIG_PASSPHRASE"]
    Path("compose.quorate.yaml").write_text(OVERLAY)
    with pytest.raises(Failed, match="5 checks did not pass"):
        up.run(["--yes"])
    lines = capsys.readouterr().out.splitlines()
    failed = {line.partition(":")[0].split()[-1] for line in lines if line.startswith("failed")}
    assert failed == {"packer", "session-manager-plugin", "compose", "buildx", "passphrase"}
    assert (operator.writes(), operator.pulumi_calls()) == ({}, [])


@pytest.mark.parametrize(("version", "status"), [("1.2.497.0", "failed"), ("1.2.814.0", "warning")])
def test_up_refuses_an_old_plugin_only_if_it_cannot_log_in(operator, capsys, version, status):
    plugin = Path("../session-manager-plugin")
    plugin.write_text(f"#!/bin/sh\necho {version}\n")
    plugin.chmod(0o755)
    Path("compose.quorate.yaml").write_text(OVERLAY)
    with pytest.raises(Failed):  # Docker is missing.
        up.run(["--check"])
    (line,) = (line for line in capsys.readouterr().out.splitlines() if version in line)
    assert line.startswith(status)


def test_up_refuses_an_application_without_rules_before_it_changes_the_cluster(operator):
    publish(operator)
    Path("compose.quorate.yaml").write_text(OVERLAY.replace(", rules: 2", ""))
    before = operator.writes()
    with pytest.raises(Failed, match=r"3\. Set `rules: 2`.*--no-deploy"):
        up.run(["--yes"])
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])
    assert up.run(["--check", "--no-deploy"]) == 0


def test_up_shows_the_cost_and_creates_nothing_before_it_is_confirmed(operator, capsys):
    publish(operator)
    Path("../packer").unlink()
    operator.client("iam").delete_service_linked_role(RoleName="AWSServiceRoleForAutoScaling")
    before = operator.writes()
    up.run(["--check", "--yes"])
    with pytest.raises(Failed, match="Pass --yes"):
        up.run([])
    assert "25.23 USD" in capsys.readouterr().out
    assert "allowedAccountIds" not in Path("Pulumi.trial.yaml").read_text()
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])

    with pytest.raises(Failed, match="nodes are not ready"):
        up.run(["--yes", "--timeout=1"])
    assert operator.pulumi_calls() == ["stack", "up"]
    assert operator.client("iam").get_role(RoleName="AWSServiceRoleForAutoScaling")
    assert operator.client("ssm").get_parameter(Name="/quorate/images/manager:stack.shop-trial")
    config = yaml.safe_load(Path("Pulumi.trial.yaml").read_text())["config"]
    assert config["aws:allowedAccountIds"] == ["123456789012"]


def test_up_refuses_a_name_that_is_taken_in_another_region_before_it_builds(operator):
    operator.client("iam").create_role(RoleName="shop-trial-manager", AssumeRolePolicyDocument=trust_ec2())
    before = operator.writes()
    with pytest.raises(Failed, match="the cluster name shop-trial is taken"):
        up.run(["--yes"])
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])


def test_up_lists_the_changes_to_an_existing_cluster_and_asks(operator, capsys):
    publish(operator)
    table = operator.create_table("shop-trial")
    with pytest.raises(Failed, match="not in this stack's state"):
        up.run(["--yes", "--timeout=1"])
    operator.set_state(table, cluster="shop-trial")
    Path("preview.json").write_text(json.dumps({"steps": [{"op": "delete", "urn": "a::b::Group::pool"}]}))
    with pytest.raises(Failed, match="Pass --yes"):
        up.run([])
    assert "delete Group pool" in capsys.readouterr().out and not operator.pulumi_calls()


def apply():
    with open_stack(Path.cwd(), "trial", print) as pulumi:
        pulumi.apply("up")


def test_only_the_lock_of_a_dead_update_on_this_machine_is_cancelled(operator):
    operator.set_state(pending=[{"type": "aws:ec2/vpc:Vpc"}])
    with pytest.raises(Failed, match=r"elsewhere.*cancel --stack trial.*adopt --yes --stack trial"):
        apply()
    operator.set_state()
    here = socket.gethostname()
    lock = "created by root@{} (pid {})".format
    Path("locked").write_text("error: [409] Conflict: Another update is currently in progress.")
    with pytest.raises(Failed, match="run `pulumi cancel --stack trial`"):
        apply()
    Path("locked").write_text(lock(here, NO_PROCESS))
    with pytest.raises(Failed, match="exit code 1"):  # A failure is no evidence of a kill.
        apply()
    Path("kill").touch()
    with pytest.raises(Failed, match="exit code -9"):
        apply()
    for error in (lock("elsewhere", NO_PROCESS), lock(here, os.getpid())):
        Path("locked").write_text(error)
        with pytest.raises(Failed, match="exit code 1"):
            apply()
    Path("locked").write_text(lock(here, NO_PROCESS))
    apply()
    assert operator.pulumi_calls() == ["cancel", "up"]


@pytest.mark.parametrize(
    ("output", "status"),
    [
        ("Platforms: linux/arm64, linux/amd64", "ok"),
        ("Platforms: linux/arm64", "warning"),
        ("Status: inactive", "skipped"),
        ("Error: Cannot connect to the Docker daemon", "failed"),
    ],
)
def test_the_builder_must_run_and_should_emulate_the_nodes(tmp_path, monkeypatch, output, status):
    monkeypatch.setattr(build_tools, "run_tool", lambda _: (True, output))
    *_, builder = build_tools.check_build_tools(tmp_path, "x86_64")
    assert (builder.name, builder.status) == ("builder", status)


@slow
def test_a_missing_image_is_built_first_and_a_failed_build_creates_no_cluster(operator):
    with pytest.raises(QuorateError, match="AMI"):  # The account has no Debian image to build from.
        up.run(["--yes"])
    assert operator.pulumi_calls() == ["stack"]


@slow
def test_changes_that_are_known_only_after_an_image_build_need_consent(operator, monkeypatch, capsys):
    operator.set_state(operator.create_table("shop-trial"), cluster="shop-trial")
    Path("preview.json").write_text(json.dumps({"steps": [{"op": "delete", "urn": "a::b::Group::pool"}]}))
    monkeypatch.setattr(InProcessCommands, "build_image", lambda *_: publish(operator))
    monkeypatch.setattr("sys.stdin", mock.Mock(**{"readline.side_effect": ["y\n", "n\n"]}))
    with pytest.raises(Failed, match="The cluster was not updated"):
        up.run(["--timeout=1"])
    assert "delete Group pool" in capsys.readouterr().out and not operator.pulumi_calls()


@slow
def test_up_withdraws_the_consent_that_a_killed_down_has_left(operator):
    publish(operator)
    operator.set_state(operator.create_table("shop-trial"))
    (table := RequestTable("shop-trial", "us-east-1")).write(DISSOLVE_ITEM, cluster_id="swarm")
    with pytest.raises(Failed, match="nodes are not ready"):
        up.run(["--yes", "--timeout=1"])
    assert not table.get(DISSOLVE_ITEM)


@slow
def test_up_warns_if_the_roles_do_not_trust_the_default_branch(operator, monkeypatch, capsys):
    publish(operator)
    with Path("Pulumi.trial.yaml").open("a") as file:
        file.write("  quorate:github: {repository: acme/shop, branch: try-quorate}\n")
    monkeypatch.setattr(prerequisites, "resolve_repository", lambda name: Repository(name, 1, 2, "main"))
    up.run(["--check"])
    assert "try-quorate deploy, but the default branch is main" in capsys.readouterr().out


@slow
def test_pulumi_gets_the_running_interpreter_if_python3_is_too_old(operator):
    Path("../python3").write_text("#!/bin/sh\necho Python 3.9.6\n")
    assert up.run(["--check"]) == 0
    assert os.environ["PULUMI_PYTHON_CMD"] == sys.executable
