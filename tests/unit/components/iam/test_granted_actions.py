"""Each role is granted exactly the AWS calls that the code makes with it."""

from __future__ import annotations

import ast
import json
import re
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import botocore.session
import pytest
from botocore import xform_name

from quorate.components.iam.deploy_policies import deploy_statements
from quorate.components.iam_reference import ARNS, MINIMAL
from quorate.contract import items
from quorate.image.bundle import OPERATOR_ONLY
from quorate.settings import Settings

ROOT = Path(__file__).resolve().parents[4]
PACKAGE = ROOT / "infra/quorate"
GATEWAY = PACKAGE / "swarm/cloud/aws.py"
TABLE_CLIENT = PACKAGE / "swarm/cloud/table.py"
INGRESS_CHECK = [
    PACKAGE / f"cluster/{name}.py"
    for name in ("ingress/load_balancers", "ingress/certificates", "status/target_health")
]

# Parameter Store uses the key in the caller's name:
# https://docs.aws.amazon.com/systems-manager/latest/userguide/secure-string-parameter-kms-encryption.html
BY_PARAMETER_STORE = {
    "ssm:GetParameter": {"kms:Decrypt"},
    "ssm:PutParameter": {"kms:Encrypt", "kms:GenerateDataKey"},
}


OF_MONITORING = {"cloudwatch:PutMetricData", "ec2:DescribeImages"}
# The calls that only a stack with `ingress` makes.
OF_TARGETS = {
    f"elasticloadbalancing:{call}"
    for call in ("RegisterTargets", "DeregisterTargets", "DescribeTargetHealth")
}
OF_INGRESS_CHECK = {
    *(f"elasticloadbalancing:Describe{what}" for what in ("LoadBalancers", "Listeners", "TargetHealth")),
    "acm:DescribeCertificate",
    "ec2:DescribeSecurityGroupRules",
}


def called(*files: Path) -> set[str]:
    """Return every action that these files call, or by default the agent's gateway."""
    if not files:
        # The agent describes only EC2's images, but ECR has an operation of the same name.
        return called(GATEWAY, TABLE_CLIENT) - {"dynamodb:DeleteItem", "ecr:DescribeImages"}
    nodes = [node for file in files for node in ast.walk(ast.parse(file.read_text()))]
    texts = {
        node.attr if isinstance(node, ast.Attribute) else node.value
        for node in nodes
        if isinstance(node, ast.Attribute) or (isinstance(node, ast.Constant) and isinstance(node.value, str))
    }
    # Many ordinary words, such as events and connect, are also the names of AWS services.
    services = {
        node.args[0].value
        for node in nodes
        if isinstance(node, ast.Call) and getattr(node.func, "attr", "") in {"client", "_call"}
        if node.args and isinstance(node.args[0], ast.Constant)
    }
    session = botocore.session.Session()
    actions = {
        f"{service.replace('elbv2', 'elasticloadbalancing')}:{operation}"
        for service in services & set(session.get_available_services())
        for operation in session.get_service_model(service).operation_names
        if xform_name(operation) in texts
    }
    return actions.union(*(BY_PARAMETER_STORE.get(action, set()) for action in actions))


def statements(deploy: Any, role: str) -> list[dict[str, Any]]:
    """Return a role's statements, except the SSM agent's, which test_access_policies.py covers."""
    (document,) = [
        policy.inputs["policy"]
        for policy in deploy(access="none").of("aws:iam/rolePolicy:RolePolicy")
        if policy.inputs["name"] == f"quorate-lab-{role}"
    ]
    return list(json.loads(document)["Statement"])


def operator_statements(deploy: Any) -> list[dict[str, Any]]:
    policy = deploy(workerImage="resolve:ssm:/images/worker:3").outputs["operatorPolicy"]
    return list(json.loads(policy)["Statement"])


def granted(deploy: Any, role: str) -> set[str]:
    return {action for statement in statements(deploy, role) for action in statement["Action"]}


def test_managers_are_granted_exactly_the_aws_calls_that_the_agent_makes(deploy: Any) -> None:
    assert len(called()) > 10
    assert granted(deploy, "manager") == called() - {"ecr:GetAuthorizationToken"} - OF_MONITORING - OF_TARGETS


def test_the_agent_never_deletes_a_coordination_table_item() -> None:
    files = {*(PACKAGE / "agent").rglob("*.py"), *(PACKAGE / "swarm").rglob("*.py")} - {TABLE_CLIENT}
    deletion = re.compile(r"\.(delete_item|swap)\(|\.delete\(.*(_ITEM|when\()")
    assert [file for file in files if deletion.search(file.read_text())] == []


def test_workers_are_granted_only_aws_calls_that_the_agent_makes(deploy: Any) -> None:
    assert granted(deploy, "worker-general") < called()


@pytest.mark.slow
def test_operators_are_granted_exactly_the_aws_calls_of_commands_and_playbooks(deploy: Any) -> None:
    folders = [PACKAGE / "cluster", PACKAGE / "client/access", PACKAGE / "client/logs", ROOT / "ansible"]
    files = [file for folder in folders for file in folder.rglob("*.py") if file not in INGRESS_CHECK]
    files += [PACKAGE / f"client/{name}.py" for name in ("request_table", "aws/instances", "aws/zone_ids")]
    assert not any("set_attributes" in file.read_text() for file in files)
    # This call does not fit in the operators' policy. Without it, `renew` skips the proxies and says why.
    assert called(*INGRESS_CHECK) == OF_INGRESS_CHECK | {
        "elasticloadbalancing:DescribeLoadBalancerAttributes"
    }
    # The inventory plugin describes instances. GetCallerIdentity needs no permission.
    needed = (called(*files) | {"ec2:DescribeInstances"}) - {"sts:GetCallerIdentity"}
    needed |= called(TABLE_CLIENT) - {"dynamodb:UpdateItem"}
    needed.discard("dynamodb:Query")  # `query` is an attribute of a URL.
    needed.discard("ecr:DescribeImages")  # Commands call only EC2's operation of that name.
    stack = deploy(
        durableVolumes=True, ecr=True, efs=True, logs=True, monitoring=True, databases={"db": {"version": 16}}
    )
    databases = json.loads(stack.outputs["databasePolicy"])["Statement"]
    assert any("rds:DescribeDBInstances" in statement["Action"] for statement in databases)
    needed.remove("rds:DescribeDBInstances")
    recovery = json.loads(stack.outputs["recoveryPolicy"])["Statement"]
    for action in ("ec2:TerminateInstances", "ec2:DeleteVolume", "ec2:CreateTags"):
        assert any(action in statement["Action"] for statement in recovery)
        needed.remove(action)
    # The calls of AWS's session-manager-plugin.
    needed |= {"ssmmessages:OpenDataChannel", "ssm:ResumeSession"}
    needed |= {"ssm:GetParametersByPath", "ssm:PutParameter", "ssm:AddTagsToResource"}  # `quorate variables`
    always = {action for statement in operator_statements(deploy) for action in statement["Action"]}
    features = json.loads(stack.outputs["operatorPolicy"])
    assert always <= needed
    assert needed - always <= {
        action for statement in features["Statement"] for action in statement["Action"]
    }


def test_ingress_adds_permissions_to_managers_and_operators_but_not_workers(deploy: Any) -> None:
    def actions(stack: Any) -> dict[str, set[str]]:
        roles = stack.of("aws:iam/rolePolicy:RolePolicy")
        policies = {role.inputs["name"]: role.inputs["policy"] for role in roles}
        return {
            name: {action for statement in json.loads(policy)["Statement"] for action in statement["Action"]}
            for name, policy in (policies | {"operator": stack.outputs["operatorPolicy"]}).items()
        }

    before, after = actions(deploy()), actions(deploy(ingress=[{"name": "web", "port": 80}]))
    added = {name: after[name] - before[name] for name in after if after[name] != before[name]}
    assert added == {"quorate-lab-manager": OF_TARGETS, "operator": OF_INGRESS_CHECK}
    assert called() > OF_TARGETS


def test_an_operator_may_read_only_the_ami_parameters_and_the_variables(deploy: Any) -> None:
    policy = deploy(image="resolve:ssm:/manager", workerImage="resolve:ssm:/worker:3").outputs[
        "operatorPolicy"
    ]
    (read,) = [
        statement
        for statement in json.loads(policy)["Statement"]
        if "ssm:GetParameters" in statement["Action"]
    ]
    assert [arn.rpartition(":")[2] for arn in read["Resource"]] == ["parameter/manager", "parameter/worker"]
    policy = deploy(workerImage="ami-12345678").outputs["operatorPolicy"]
    assert re.findall(r':parameter(/[^"]*)', policy) == ["/quorate/quorate-lab/variables/*"]


def test_dynamodb_permissions_cover_exactly_the_table_items_that_quorate_uses(deploy: Any) -> None:
    defined = {value for name, value in vars(items).items() if name.endswith("_ITEM")}
    named = [
        set(statement["Condition"]["ForAllValues:StringLike"]["dynamodb:LeadingKeys"])
        for granted_to in (
            *(statements(deploy, role) for role in ("manager", "worker-general")),
            operator_statements(deploy),
        )
        for statement in granted_to
        if any(action.startswith("dynamodb:") for action in statement["Action"])
    ]
    own = "report#${ec2:SourceInstanceARN}"
    defined |= {"request#restore", "answer#restore", "request#recover", "rejoin#*", "report#events#*"}
    defined |= {"report#nodes", "volumes"}
    defined |= {own.replace("report", prefix) for prefix in ("rejoin", "survivor")}
    assert set.union(*named) == defined | {own, "report#*", "hold#*"}
    assert [own in keys for keys in named].count(True) == 3, "both put their own, and a manager updates it"


@pytest.mark.slow
def test_the_agent_calls_aws_only_through_the_designated_client_modules() -> None:
    files = [
        path
        for path in PACKAGE.rglob("*.py")
        if path.relative_to(PACKAGE).parts[0] not in (*OPERATOR_ONLY, "cli")
    ]
    using = {
        path
        for path in files
        if "boto" in path.read_text()
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Import | ast.ImportFrom) and "boto" in ast.unparse(node)
        if getattr(node, "module", "")
        not in {"botocore.exceptions", "botocore.parsers"}  # they make no calls
    }
    assert using == {GATEWAY, PACKAGE / "swarm/backup/store.py"}


def test_with_ecr_only_managers_get_pull_permissions_and_the_plan_names_the_registry(
    deploy: Any,
) -> None:
    stack = deploy(ecr=True)
    found = [
        (policy.inputs["name"], statement["Action"], statement["Resource"])
        for policy in stack.of("aws:iam/rolePolicy:RolePolicy")
        for statement in json.loads(policy.inputs["policy"])["Statement"]
        if "ecr:" in str(statement["Action"])
    ]
    pulls = ["ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"]
    assert found == [
        ("quorate-lab-manager", ["ecr:GetAuthorizationToken"], "*"),
        ("quorate-lab-manager", pulls, "arn:aws:ecr:us-east-1:123456789012:repository/*"),
    ]
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    plan = json.loads(json.loads(item.inputs["item"])["document"]["S"])
    assert plan["ecr_registry"] == "123456789012.dkr.ecr.us-east-1.amazonaws.com" and "requires" not in plan


def test_an_operator_may_read_every_item_that_the_deploy_role_reads(deploy):
    def readable(granted_to):
        return {
            item
            for statement in granted_to
            if "dynamodb:GetItem" in statement["Action"]
            for item in statement["Condition"]["ForAllValues:StringLike"]["dynamodb:LeadingKeys"]
        }

    needed = readable(deploy_statements(ARNS, Settings.model_validate(MINIMAL)))
    patterns = readable(operator_statements(deploy))

    assert {item for item in needed if any(fnmatchcase(item, pattern) for pattern in patterns)} == needed


def test_an_operator_may_only_read_the_volume_registry(deploy):
    actions = {
        action
        for statement in operator_statements(deploy)
        if '"volumes"' in json.dumps(statement.get("Condition"))
        for action in statement["Action"]
    }

    assert actions == {"dynamodb:GetItem"}
