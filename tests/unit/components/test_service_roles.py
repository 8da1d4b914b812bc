"""The resources, permissions and documents of the `serviceRoles` key."""

import base64
import json

import pulumi
import pulumi_aws as aws

from quorate.components import Cluster
from quorate.components.iam.perimeter import vpc_only_policy
from quorate.contract.plan import read_plan
from quorate.contract.user_data import read_user_data
from quorate.settings.validation.service_roles import LONGEST_POLICY

from .conftest import ACCOUNT
from .own_program import TRIAL, deployed

ROLE, POLICY = "aws:iam/role:Role", "aws:iam/rolePolicy:RolePolicy"
ATTACHMENT = "aws:iam/rolePolicyAttachment:RolePolicyAttachment"
MANAGED, BOUNDARY = (f"arn:aws:iam::{ACCOUNT}:policy/{name}" for name in ("queues", "boundary"))
READ = {"Action": "s3:GetObject", "Resource": "arn:aws:s3:::uploads/*"}
KEYS = {
    "serviceRoles": {"uploads": {"policies": [MANAGED], "statements": [READ]}, "empty": {}},
    "permissionsBoundary": BOUNDARY,
    "egress": "endpoints",
}


def policies_of(stack, role):
    return {
        policy.inputs["name"]: json.loads(policy.inputs["policy"])["Statement"]
        for policy in stack.of(POLICY)
        if policy.inputs["role"] == role
    }


def test_a_stack_without_service_roles_has_no_trace_of_them(deploy):
    stack = deploy(egress="endpoints")
    declared = json.dumps([resource.inputs for resource in stack.custom if resource.type != ROLE])
    user_data = [
        base64.b64decode(template.inputs["userData"]).decode()
        for template in stack.of("aws:ec2/launchTemplate:LaunchTemplate")
    ]

    for trace in ("9378", "sts:", ".sts", "service_roles"):
        assert trace not in declared + str(user_data)
    assert "serviceRoles" not in stack.outputs


def test_a_service_role_has_its_policies_and_trusts_only_the_managers(deploy):
    stack = deploy(**KEYS)

    for name in KEYS["serviceRoles"]:
        role = stack.one(ROLE, f"identity-service-{name}").inputs
        (trust,) = json.loads(role["assumeRolePolicy"])["Statement"]
        assert trust["Principal"] == {"AWS": f"arn:aws:iam::{ACCOUNT}:role/quorate-lab-manager"}
        assert (role["name"], role["permissionsBoundary"]) == (f"quorate-lab-service-{name}", BOUNDARY)
    uploads = policies_of(stack, "quorate-lab-service-uploads")
    assert uploads["quorate-lab-service-uploads"] == [{"Effect": "Allow", **READ}]
    assert uploads["quorate-lab-service-uploads-vpc-only"][0]["Effect"] == "Deny"
    assert list(policies_of(stack, "quorate-lab-service-empty")) == ["quorate-lab-service-empty-vpc-only"]
    assert [attachment.inputs for attachment in stack.of(ATTACHMENT)] == [
        {"role": "quorate-lab-service-uploads", "policyArn": MANAGED}
    ]


def test_only_managers_may_call_sts_and_only_they_accept_the_credentials_port(deploy):
    stack = deploy(**KEYS)

    assert [policy.inputs["role"] for policy in stack.of(POLICY) if "sts:" in policy.inputs["policy"]] == [
        "quorate-lab-manager"
    ]
    assert [
        (rule.inputs["securityGroupId"], rule.inputs["referencedSecurityGroupId"])
        for rule in stack.of("aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule")
        if rule.inputs.get("fromPort") == 9378
    ] == [("SecurityGroup/firewall-managers", "SecurityGroup/firewall-nodes")]
    endpoints = {endpoint.inputs["serviceName"] for endpoint in stack.of("aws:ec2/vpcEndpoint:VpcEndpoint")}
    assert "com.amazonaws.us-east-1.sts" in endpoints


def test_the_plan_lists_service_roles_only_once_they_have_their_policies(deploy):
    stack = deploy(**KEYS)
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")

    plan = read_plan(json.loads(item.inputs["item"])["document"]["S"])

    assert {role.name: role.arn for role in plan.service_roles} == stack.outputs["serviceRoles"]
    assert plan.role_arn("uploads") == "arn:of:Role/quorate-lab-service-uploads"
    assert {resource.urn for resource in stack.custom if "-service-" in resource.name} <= item.dependencies


def test_user_data_enables_service_roles_without_naming_them(deploy):
    for template in deploy(**KEYS).of("aws:ec2/launchTemplate:LaunchTemplate"):
        document = base64.b64decode(template.inputs["userData"])
        assert read_user_data(document).serves_roles and b"uploads" not in document


def test_the_longest_inline_policy_leaves_room_for_the_vpc_restriction():
    assert LONGEST_POLICY + len("".join(vpc_only_policy("vpc-0123456789abcdef0").split())) <= 10_240


def test_a_program_can_pass_outputs_to_a_service_role_and_attach_policies_to_it():
    def program():
        queue = aws.iam.Policy("queue", name="queue", policy="{}")
        arn = queue.name.apply(lambda name: f"arn:aws:sqs:us-east-1:{ACCOUNT}:{name}")
        roles = {"uploads": {"statements": [{"Action": "sqs:SendMessage", "Resource": [arn]}]}}
        cluster = Cluster("c" * 56, service_roles=roles, **TRIAL)
        aws.iam.RolePolicyAttachment("own", role=cluster.service_role_names["uploads"], policy_arn=MANAGED)
        pulumi.export("arns", cluster.service_role_arns)

    stack = deployed(program)

    name = stack.one(ATTACHMENT, "own").inputs["role"]
    (inline,) = [policy for policy in stack.of(POLICY) if policy.inputs["role"] == name]
    assert len(name) == 64 and stack.outputs["arns"] == {"uploads": f"arn:of:Role/{name}"}
    assert f"{ACCOUNT}:queue" in inline.inputs["policy"]
    assert stack.one("aws:iam/policy:Policy", "queue").urn in inline.dependencies
    manager = policies_of(stack, "c" * 56 + "-manager")["c" * 56 + "-manager"]
    (pattern,) = [entry["Resource"] for entry in manager if entry["Action"] == ["sts:AssumeRole"]]
    assert f"arn:aws:iam::{ACCOUNT}:role/{name}".startswith(pattern.removesuffix("*"))
