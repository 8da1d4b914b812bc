"""The generated workflow deploys under its role, and an operator under the exported policy."""

import shlex
from dataclasses import replace

import pytest
import yaml

from quorate.project.github.workflows import Workflow, workflow_files
from quorate_lab.clients import REGION

from ...github_tokens import assume
from ..cloud_records import recorded
from ..cluster.conftest import Witness
from ..cluster.operator_user import CLUSTER, operator_of
from .conftest import CONFIG
from .weekly_patch import PATCH_ROLE

DOCKERFILE = """FROM busybox
COPY version /
CMD mkdir /www && echo $GREETING $(cat /version) > /www/index.html && exec httpd -f -p 8080 -h /www
"""
WEB = {
    "build": ".",
    "ports": ["8080:8080"],
    "environment": ["GREETING=${GREETING}"],
    "stop_grace_period": "1s",
}
STORE = {"image": "busybox", "command": "sleep 100000", "volumes": ["rows:/rows"], "stop_grace_period": "1s"}
COMPOSE = {"services": {"web": WEB, "store": STORE}, "volumes": {"rows": {}}}
UNCOUNTED = {
    # Implied by a push, and by CreateRepository with tags.
    *("ecr:InitiateLayerUpload", "ecr:UploadLayerPart", "ecr:CompleteLayerUpload", "ecr:PutImage"),
    *("ecr:BatchCheckLayerAvailability", "ecr:TagResource"),
    # Used by AWS's Session Manager plugin, which the lab replaces.
    *("ssmmessages:OpenDataChannel", "ssm:ResumeSession"),
    # Implied by PutParameter, if the stack has `tags`.
    "ssm:AddTagsToResource",
    # Needed only if a variable names an outside host.
    "ec2:DescribeSecurityGroupRules",
    # Needed only for expired revisions, and if the first lookup of the nodes fails.
    *("ecr:BatchDeleteImage", "autoscaling:DescribeAutoScalingGroups"),
}


def run_job(developer):
    """Assume the workflow's role as its action does, and run the steps that follow."""
    workflow = Workflow(CLUSTER, REGION, "123456789012", "requirements.txt")
    text = workflow_files(workflow)[".github/workflows/quorate-deploy.yml"]
    _checkout, _install, login, *steps = yaml.safe_load(text)["jobs"]["deploy"]["steps"]
    role, seconds = login["with"]["role-to-assume"], login["with"]["role-duration-seconds"]
    keys = assume(Witness(developer.lab).aws("sts"), role, seconds)
    runner = replace(developer, environment=developer.environment | keys)
    for step in steps:
        runner.quorate(*shlex.split(step["run"].removeprefix("quorate ")))


@pytest.mark.part("applications")
def test_the_workflow_and_an_operator_deploy_without_a_denied_call(developer):
    lab, url = developer.lab, f"https://{developer.stack}.example.com/"
    outputs = lab.deploy(CONFIG | PATCH_ROLE)
    developer.write({"Dockerfile": DOCKERFILE, "version": "1", "compose.yaml": COMPOSE})
    earlier = recorded(lab, "denials")
    with operator_of(Witness(lab), outputs["operatorPolicy"]) as user:
        operator = replace(developer, environment=developer.environment | user.keys)
        operator.init()
        operator.quorate("variables", "set", "GREETING", stdin="hello")

        run_job(developer)
        assert developer.get(url) == "hello 1\n"
        developer.write({"version": "2"})
        operator.quorate("deploy")
        developer.write({"version": "3"})
        run_job(developer)

    assert developer.get(url) == "hello 3\n"
    assert recorded(lab, "denials") == earlier
    calls = recorded(lab, "calls")
    made = {call["action"] for call in calls if "github-deploy/" in call["principal"]}
    role = f"{CLUSTER}-github-deploy"
    policy = Witness(lab).aws("iam").get_role_policy(RoleName=role, PolicyName=role)["PolicyDocument"]
    assert {action for statement in policy["Statement"] for action in statement["Action"]} <= made | UNCOUNTED
