"""The patch role can change the resources of image builds, but no node and no data."""

import pytest

from quorate.components.iam.arns import Arns
from quorate.components.iam.patch_policies import patch_policies
from quorate.components.iam.statements import policy_document
from quorate.components.naming import Naming
from quorate.contract.databases import instance_identifier
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.settings import Settings
from quorate.settings.validation.region import Region
from quorate_lab.cloud.judge.access_request import AccessRequest, context
from quorate_lab.cloud.judge.evaluation import decide
from quorate_lab.cloud.judge.statements import read

ARNS = Arns(Naming("shop"), Region("us-east-1", "aws", "123456789012", {}))
STACK = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "managersSchedulable": True}
SETTINGS = Settings.model_validate(STACK | {"image": "resolve:ssm:/quorate/images/manager"})
POLICY = read(policy_document(patch_policies(ARNS, SETTINGS, None)))
BUILD, IMAGE, NODE, OWN = (f"aws:ResourceTag/quorate:{tag}" for tag in ("build", "image", "cluster", "for"))
DATA = f"aws:ResourceTag/{TAG_DATA_OF}"


def allows(action, resource, key="unrelated"):
    arn = f"{ARNS.regional(action.partition(':')[0])}:{resource}"
    return decide(
        POLICY,
        AccessRequest(
            action, arn, context([(key, "shop"), ("ec2:InstanceType", "t3.small")]), frozenset("*")
        ),
    ).allowed


@pytest.mark.parametrize(
    ("action", "resource", "own", "foreign"),
    [
        ("RunInstances", "instance", "aws:RequestTag/quorate:build", "aws:RequestTag/Name"),
        ("RunInstances", "security-group", OWN, NODE),
        ("AuthorizeSecurityGroupIngress", "security-group", OWN, NODE),
        ("TerminateInstances", "instance", OWN, NODE),
        ("TerminateInstances", "instance", OWN, BUILD),
        ("CreateImage", "instance", OWN, NODE),
        ("DeleteVolume", "volume", OWN, DATA),
        ("DeregisterImage", "image", OWN, IMAGE),
        ("DeleteSnapshot", "snapshot", OWN, DATA),
    ],
)
def test_ec2_changes_are_limited_by_tag(action, resource, own, foreign):
    assert [allows(f"ec2:{action}", f"{resource}/x", key) for key in (own, foreign)] == [True, False]


def test_the_role_writes_only_its_image_parameter_and_cannot_retag_a_node():
    assert allows("ssm:PutParameter", "parameter/quorate/images/manager")
    assert allows("ssm:GetParameterHistory", "parameter/quorate/images/worker")
    assert not allows("ssm:PutParameter", "parameter/quorate/images/worker")
    assert not allows("ec2:CreateTags", "instance/x", NODE)
    assert not allows("iam:PassRole", "role/x")


def test_only_an_untagged_encrypted_copy_can_get_the_tag_that_allows_its_deletion():
    def may_tag(volume="vol-ffffffff", encrypted="true", tag="unrelated"):
        ec2 = ARNS.regional("ec2")
        keys = [("ec2:ParentVolume", f"{ec2}:volume/{volume}"), ("ec2:Encrypted", encrypted), (tag, "shop")]
        request = AccessRequest("ec2:CreateTags", f"{ec2}:snapshot/x", context(keys), frozenset("*"))
        return decide(POLICY, request).allowed

    assert may_tag()
    assert not may_tag(volume="vol-0123456789abcdef0")
    assert not may_tag(encrypted="false")
    assert not may_tag(tag=DATA)


def test_the_role_can_verify_only_its_own_databases_and_cannot_read_their_logs():
    keys = {"zones": ["use1-az1", "use1-az2"], "image": "ami-12345678", "databases": {"db": {"version": 17}}}
    policy = read(policy_document(patch_policies(ARNS, Settings.model_validate(STACK | keys), None)))

    def may(action, cluster="shop"):
        arn = f"{ARNS.regional('rds')}:db:{instance_identifier(cluster, 'db')}"
        return decide(policy, AccessRequest(f"rds:{action}", arn, context([]), frozenset("*"))).allowed

    assert may("DescribeDBInstances")
    assert not may("DescribeDBInstances", "shop-two")
    assert not may("DownloadDBLogFilePortion")


@pytest.mark.parametrize(
    ("renews", "action", "repository", "is_allowed"),
    [
        (True, "PutImage", "shop/quorate-ingress/haproxy", True),
        (True, "BatchDeleteImage", "shop/quorate-ingress/haproxy", False),
        (True, "PutImage", "shop/shop/web", False),
        (True, "InitiateLayerUpload", "other/quorate-ingress/haproxy", False),
        (False, "PutImage", "shop/quorate-ingress/haproxy", False),
    ],
)
def test_only_renew_haproxy_allows_a_push_and_only_of_haproxy(renews, action, repository, is_allowed):
    github = {"repository": "example/shop", **({"renewHaproxy": True} if renews else {})}
    settings = Settings.model_validate(STACK | {"image": "ami-785db401", "ecr": True, "github": github})
    policy = read(policy_document(patch_policies(ARNS, settings, None)))
    arn = f"{ARNS.regional('ecr')}:repository/{repository}"
    request = AccessRequest(f"ecr:{action}", arn, context([]), frozenset("*"))
    assert decide(policy, request).allowed == is_allowed


def test_a_stack_without_renew_haproxy_does_not_get_a_compacted_policy():
    assert any("Sid" in statement for statement in patch_policies(ARNS, SETTINGS, None))
