"""An AWS failure during provisioning gives a one-line error, keeps the state, and can be resumed."""

from __future__ import annotations

import json

import pytest

from quorate.errors import QuorateError
from quorate_lab.lab import Lab

from .conftest import Witness

FAILURES = {
    "errors": {"kind": "error", "action": "autoscaling:CreateAutoScalingGroup", "status": 500},
    "throttling": {"kind": "throttle", "action": "iam:PutRolePolicy"},
    "connections that break": {"kind": "cut", "action": "ec2:CreateLaunchTemplate"},
    "a refusal": {
        "kind": "error",
        "action": "kms:CreateKey",
        "code": "AccessDeniedException",
        "message": "not authorized to perform kms:CreateKey",
        "status": 400,
    },
}


ONE = {"quorate:managers": "1", "quorate:survive": "none", "quorate:workers": "[]"}


def own_vpcs(cloud: Witness) -> list[str]:
    own = [{"Name": "tag-key", "Values": ["quorate:cluster"]}]
    return [vpc["VpcId"] for vpc in cloud.aws("ec2").describe_vpcs(Filters=own)["Vpcs"]]


@pytest.mark.parametrize("failure", FAILURES)
def test_an_aws_failure_during_pulumi_up_is_one_error_line_and_a_rerun_resumes(empty: Lab, failure: str):
    empty.start()
    cloud = Witness(empty)
    with cloud.fault(**FAILURES[failure]), pytest.raises(QuorateError) as raised:
        empty.deploy(ONE)
    assert "\n" not in str(raised.value).strip()
    assert "Traceback" not in str(raised.value)
    state = json.loads((empty.directory / "state.json").read_text())
    assert state
    before = own_vpcs(cloud)
    empty.deploy(ONE)
    after = own_vpcs(cloud)
    assert len(after) == 1
    assert before in ([], after), "the next run began anew"
    assert [c for c in empty.preview(ONE) if c.custom and c.action != "same"] == []
