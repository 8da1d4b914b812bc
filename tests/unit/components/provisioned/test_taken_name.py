"""A stack whose cluster name is taken creates, owns and changes nothing of the other cluster."""

from __future__ import annotations

import json

import pytest

from quorate.components.iam.policies import trust_ec2
from quorate.project.adopt.created_resources import CreatedResources
from quorate.project.adopt.interrupted_creates import repair
from quorate.project.lifecycle.pulumi_stack import StackState
from quorate_lab.cloud import Fault

from ....provisioning.account import ENGINES, ProjectAccount, new_account
from ....provisioning.running_cluster import delete_hooks

KEYS = {
    "cluster": "shop",
    "managers": 1,
    "survive": "none",
    "zones": ["use1-az1"],
    "workers": [],
    "protect": False,
    "monitoring": True,
}
TAKEN = "the account already has a cluster named shop"
OWN_PROGRAM = """\
from quorate.components import Cluster

Cluster(
    "shop", zones=["use1-az1"], managers=1, survive="none", image="ami-785db401",
    manager_instance_type="t3.small", protect=False, monitoring=True,
)
"""


def writes_since(account, before):
    return {name for name, count in account.writes().items() if count != before.get(name)}


@pytest.mark.parametrize("engine", ENGINES)
def test_a_second_stack_fails_at_the_role_and_its_destroy_deletes_nothing(engine, tmp_path):
    with new_account(tmp_path, engine) as first:
        first.warned("up", **KEYS)
        (tmp_path / "second").mkdir()
        second = ProjectAccount(first.cloud, tmp_path / "second", engine)
        before = first.writes()

        outcome = second.run("up", **KEYS)
        second.warned("destroy", **KEYS)

        assert "EntityAlreadyExists" in " ".join(outcome.errors)
        assert TAKEN in " ".join(outcome.warnings)
        assert writes_since(first, before) == {"iam:CreateRole"}
        assert len(first.aws("sns").list_topics()["Topics"]) == 1
        assert TAKEN not in " ".join(first.warned(**KEYS))


@pytest.mark.part("components")
@pytest.mark.timeout(900)
def test_a_users_own_program_fails_without_a_traceback_and_keeps_no_cluster(tmp_path):
    with new_account(tmp_path, "by the CLI") as account:
        account.aws("iam").create_role(RoleName="shop-manager", AssumeRolePolicyDocument=trust_ec2())
        project = tmp_path / "project"
        (project / "__main__.py").write_text(OWN_PROGRAM)
        manifest = project / "Pulumi.yaml"
        manifest.write_text(manifest.read_text().replace("main: infra/\n", ""))

        assert "EntityAlreadyExists" in " ".join(account.run("up", **KEYS).errors)

        state = json.loads((project / ".pulumi/stacks/quorate/lab.json").read_text())
        failed = StackState({"deployment": state["checkpoint"]["latest"]})
        assert (failed.clusters, failed.outputs) == ([], {})


def test_the_preview_needs_no_permission_to_read_the_role(tmp_path):
    with new_account(tmp_path, "in process") as account:
        account.deny("iam:GetRole")
        assert TAKEN not in " ".join(account.warned(**KEYS))


def test_a_name_that_is_taken_in_another_region_creates_nothing_until_it_is_changed(tmp_path):
    with new_account(tmp_path, "in process") as account:
        account.aws("iam").create_role(RoleName="shop-manager", AssumeRolePolicyDocument=trust_ec2())
        before = account.writes()

        assert account.run("up", **KEYS).errors

        assert writes_since(account, before) == {"iam:CreateRole"}
        assert account.run("up", **KEYS | {"cluster": "shop-eu"}).errors == []


def test_a_table_takes_the_name_too_and_survives_the_failed_stack(tmp_path):
    with new_account(tmp_path, "in process") as account:
        account.aws("dynamodb").create_table(
            TableName="shop",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )
        before = account.writes()

        assert account.run("up", **KEYS).errors

        assert writes_since(account, before) == {"iam:CreateRole", "dynamodb:CreateTable"}
        account.warned("destroy", **KEYS)
        assert account.aws("dynamodb").list_tables()["TableNames"] == ["shop"]


def test_an_unfinished_first_update_continues_and_retained_data_frees_the_name(tmp_path):
    keys = KEYS | {"efs": True, "efsRetain": True, "backup": True, "durableVolumes": True}
    with new_account(tmp_path, "in process") as account:
        account.cloud.faults.add(Fault("error", "sns:CreateTopic", code="AuthorizationError", status=403))
        assert account.run("up", **keys).errors
        account.cloud.faults.clear()

        account.warned("up", **keys)
        delete_hooks(account.aws)
        account.warned("destroy", **keys)

        assert TAKEN not in " ".join(account.warned("up", **keys))


def test_an_update_that_was_killed_at_a_taken_name_adopts_neither_role_nor_table(tmp_path):
    creates = [
        {"urn": "role", "type": "aws:iam/role:Role", "inputs": {"name": "shop-manager"}},
        {"urn": "table", "type": "aws:dynamodb/table:Table", "inputs": {"name": "shop"}},
    ]
    state = {"deployment": {"pending_operations": [{"type": "creating", "resource": r} for r in creates]}}
    with new_account(tmp_path, "in process") as account:
        find = CreatedResources(account.aws).find
        account.warned("up", **KEYS)

        assert repair(state, find).absent == ("role", "table")

        account.aws("iam").delete_role_policy(RoleName="shop-manager", PolicyName="shop-manager")
        account.aws("dynamodb").delete_item(TableName="shop", Key={"id": {"S": "plan"}})
        assert repair(state, find).found == {"role": "shop-manager", "table": "shop"}
