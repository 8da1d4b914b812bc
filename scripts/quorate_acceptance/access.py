"""Run commands with only the stack's exported policies, as its operators would."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from contextlib import contextmanager

from botocore.exceptions import ClientError

from quorate_acceptance import lab, leftovers
from quorate_acceptance.run import POLL_SECONDS, Run, aws_errors

OPERATOR, RECOVERY = "operator", "recovery"
_PROPAGATION_SECONDS = 60  # until STS knows a new role


def create_roles(run: Run) -> None:
    """Create a role for each kind of operator. Both can also read the run's secret."""
    outputs = json.loads(run.execute("pulumi", "stack", "output", "--json"))
    with aws_errors():
        _, partition, _, _, account, _ = run.client("sts").get_caller_identity()["Arn"].split(":", 5)
        secret = f"arn:{partition}:ssm:{run.region}:{account}:parameter{run.secret_parameter}"
        documents = {
            OPERATOR: outputs["operatorPolicy"],
            RECOVERY: outputs["recoveryPolicy"],
            "secret": _document(Action="ssm:GetParameter", Resource=secret),
        }
        if "databasePolicy" in outputs:
            documents["database"] = outputs["databasePolicy"]
        if "transferPolicy" in outputs:
            documents["transfer"] = outputs["transferPolicy"]
        iam = run.client("iam")
        arns = {
            name: iam.create_policy(PolicyName=_name(run, name), PolicyDocument=document)["Policy"]["Arn"]
            for name, document in documents.items()
        }
        trust = _document(Action="sts:AssumeRole", Principal={"AWS": f"arn:{partition}:iam::{account}:root"})
        for role, policies in ((OPERATOR, arns.keys() - {RECOVERY}), (RECOVERY, arns)):
            iam.create_role(RoleName=_name(run, role), AssumeRolePolicyDocument=trust)
            for policy in policies:
                iam.attach_role_policy(RoleName=_name(run, role), PolicyArn=arns[policy])


@contextmanager
def acting_as(run: Run, role: str) -> Iterator[None]:
    """Run the block's commands in a new session of the role, which lasts an hour."""
    with aws_errors():
        credentials = _assume(run, run.client("iam").get_role(RoleName=_name(run, role))["Role"]["Arn"])
    run.session = {
        "AWS_ACCESS_KEY_ID": credentials["AccessKeyId"],
        "AWS_SECRET_ACCESS_KEY": credentials["SecretAccessKey"],
        "AWS_SESSION_TOKEN": credentials["SessionToken"],
        "AWS_REGION": run.region,
        "QUORATE_CLUSTER": run.cluster,
    }
    try:
        yield
    finally:
        run.session = {}


def remove_roles(run: Run) -> None:
    iam, prefix = run.client("iam"), _name(run, "")
    for role in leftovers.roles(run):
        if role.startswith(prefix):
            for policy in iam.list_attached_role_policies(RoleName=role)["AttachedPolicies"]:
                iam.detach_role_policy(RoleName=role, PolicyArn=policy["PolicyArn"])
            iam.delete_role(RoleName=role)
    for arn in leftovers.managed_policies(run):
        if arn.rpartition("/")[2].startswith(prefix):
            iam.delete_policy(PolicyArn=arn)


def _assume(run: Run, arn: str) -> dict[str, str]:
    sts = run.client("sts") if run.account else lab.user_sts(run)
    deadline = time.monotonic() + _PROPAGATION_SECONDS
    while True:
        try:
            return dict(sts.assume_role(RoleArn=arn, RoleSessionName="acceptance")["Credentials"])
        except ClientError as error:
            if error.response["Error"]["Code"] != "AccessDenied" or time.monotonic() >= deadline:
                raise
        time.sleep(POLL_SECONDS)


def _name(run: Run, name: str) -> str:
    return f"{run.name}-access-{name}"


def _document(**statement: object) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})
