"""Lint and measure the IAM policies of the largest stack. The lab's provider is enough to render them."""

import json
from collections import Counter

import pytest

from quorate_lab.cloud import Cloud

from .configurations import EVERY_FEATURE, GITHUB, POOL
from .conftest import ProviderAccount
from .prerequisites import image

ROLE_LIMIT, MANAGED_POLICY_LIMIT = 10_240, 6_144
HEADROOM = 0.9
"""Leaves room for longer ARNs in the configuration."""
ROLE_POLICY = "aws:iam/rolePolicy:RolePolicy"
POOLS = [POOL | {"name": f"{'p' * 30}{number:02}", "min": 0, "autoscale": True} for number in range(19)]
LARGEST = EVERY_FEATURE | {"cluster": "c" * 56, "workers": [POOL, *POOLS]}


@pytest.fixture(scope="module")
def state(tmp_path_factory):
    with Cloud() as cloud:
        account = ProviderAccount(cloud, None, tmp_path_factory.mktemp("policies"))
        account.run("up", LARGEST)
    return json.loads(account.state_path(LARGEST).read_text())


def size(policy):
    """Count as IAM does, without whitespace, in a partition and a region with the longest names."""
    return len(
        "".join(policy.replace(":aws:", ":aws-us-gov:").replace("us-east-1", "ap-southeast-2").split())
    )


def test_the_inline_policies_of_each_role_fit_the_combined_size_limit(state):
    totals = Counter()
    for resource in state["resources"]:
        if resource["type"] == ROLE_POLICY:
            totals[resource["inputs"]["role"]] += size(resource["inputs"]["policy"])

    print(f"largest role: {max(totals.values())} of {ROLE_LIMIT} characters")
    assert len(totals) > len(LARGEST["workers"])
    assert {role: total for role, total in totals.items() if total > HEADROOM * ROLE_LIMIT} == {}


@pytest.mark.part("components")
@pytest.mark.parametrize("renews", [False, True])
def test_the_policy_of_a_restricted_patch_role_fits_the_size_limit(tmp_path, renews):
    keys = LARGEST | {"github": GITHUB | {"patchWorkflow": "quorate-patch.yml", "renewHaproxy": renews}}
    with Cloud() as cloud:
        account = ProviderAccount(cloud, None, tmp_path)
        for key, role in (("image", "manager"), ("workerImage", "worker")):
            name = f"/quorate/{keys['cluster']}/images/{role}"
            account.aws("ssm").put_parameter(Name=name, Value=account.get(image), Type="String")
            keys[key] = f"resolve:ssm:{name}"
        account.run("up", keys)

    (policy,) = [
        resource["inputs"]["policy"]
        for resource in account.resources(keys)
        if resource["urn"].endswith(f"{ROLE_POLICY}::github-patch")
    ]
    print(f"patch role: {size(policy)} of {ROLE_LIMIT} characters")
    assert size(policy) <= ROLE_LIMIT


def exported_policies(state):
    return [value for name, value in state["outputs"].items() if name.endswith("Policy")]


def test_each_exported_iam_policy_fits_the_size_limit_of_a_managed_policy(state):
    assert max(map(size, exported_policies(state))) <= MANAGED_POLICY_LIMIT


def test_the_flow_logs_role_may_not_recreate_its_log_group(state):
    policies = [
        resource for resource in state["resources"] if resource["urn"].endswith(f"{ROLE_POLICY}::flow-logs")
    ]

    assert ["logs:CreateLogGroup" in policy["inputs"]["policy"] for policy in policies] == [False]


@pytest.mark.part("components")
def test_cfn_lint_accepts_every_iam_policy_and_detects_deliberately_added_mistakes(state):
    operator = state["outputs"]["operatorPolicy"]
    resources = [
        *map(managed_policy, exported_policies(state)),
        *filter(None, map(in_cloudformation, state["resources"])),
    ]

    assert [str(match) for match in lint(resources)] == []

    for right, wrong, rule in (
        ("ssm:StartSession", "ssm:StartSesion", "W3037"),
        ("StringEquals", "StringEqual", "E3510"),
        (":table/", ":tables/", "I3510"),
    ):
        assert rule in {match.rule.id for match in lint([managed_policy(operator.replace(right, wrong))])}


def managed_policy(policy):
    return "AWS::IAM::ManagedPolicy", {"PolicyDocument": json.loads(policy)}


def in_cloudformation(resource):
    """Return the type and properties that hold a resource's policy, or None if it has none."""
    policy = resource["inputs"].get("policy") or resource["inputs"].get("assumeRolePolicy")
    if not policy:
        return None
    type_, key, required = {
        "Role": ("IAM::Role", "AssumeRolePolicyDocument", {}),
        "RolePolicy": ("IAM::Policy", "PolicyDocument", {"PolicyName": "name", "Roles": ["role"]}),
        "Policy": ("IAM::ManagedPolicy", "PolicyDocument", {}),
        "BucketPolicy": ("S3::BucketPolicy", "PolicyDocument", {"Bucket": resource["inputs"].get("bucket")}),
        # Any other resource policy has the grammar of a key policy.
    }.get(resource["type"].rpartition(":")[2], ("KMS::Key", "KeyPolicy", {}))
    return f"AWS::{type_}", {key: json.loads(policy), **required}


def lint(resources):
    from cfnlint import api

    template = {f"R{n}": {"Type": type_, "Properties": given} for n, (type_, given) in enumerate(resources)}
    # I3510 matches actions to resource types. E1029 mistakes policy variables for CloudFormation's.
    config = {"regions": ["us-east-1"], "include_checks": ["I3510"], "ignore_checks": ["E1029"]}
    return api.lint(json.dumps({"Resources": template}), config=config)
