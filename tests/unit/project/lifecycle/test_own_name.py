"""The check for a taken name lets a stack's own role pass, and needs no permission."""

import pytest

from quorate.cli.lifecycle import up
from quorate.client.request_table import RequestTable
from quorate.components.iam.policies import trust_ec2
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.pulumi_stack import StackState
from quorate.project.lifecycle.taken_name import require_free_name
from quorate_lab.cloud import Fault

from .account_resources import publish
from .program_state import declared

ROLE = declared("aws:iam/role:Role", "identity-manager", inputs={"name": "shop-trial-manager"})


@pytest.fixture(autouse=True)
def _role(operator):
    operator.client("iam").create_role(RoleName="shop-trial-manager", AssumeRolePolicyDocument=trust_ec2())


@pytest.mark.slow
def test_up_continues_with_the_role_that_the_state_has(operator):
    publish(operator)
    operator.set_state(ROLE)
    assert up.run(["--check"]) == 0


def test_a_denied_lookup_leaves_the_decision_to_aws(operator):
    operator.cloud.faults.add(Fault("error", "iam:GetRole", code="AccessDenied", status=403))
    account = Account(RequestTable("shop-trial", "us-east-1"))

    require_free_name(account, StackState({"deployment": {}}))

    assert "iam:GetRole" in [action for _, action in operator.cloud.calls()]
