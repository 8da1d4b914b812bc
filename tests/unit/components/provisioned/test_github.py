"""Which tokens get the deploy role, what it allows, and who can read variables."""

import boto3
import pytest
from botocore.exceptions import ClientError

from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.judge.role_policy_judge import RolePolicyJudge
from quorate_lab.cloud.principals import Principal

from ....github_tokens import GITHUB, assume
from ....provisioning.account import new_account, session
from ....provisioning.optional_types import managed_policy
from ....provisioning.running_cluster import delete_hooks

SMALL = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "ecr": True, "egress": "public"}
ROLE = "arn:aws:iam::123456789012:role/quorate-lab-github-deploy"
URL = "https://token.actions.githubusercontent.com"
VARIABLES = "/quorate/quorate-lab/variables/shop"
OTHER_CLUSTERS = "/quorate/other/variables/shop/KEY"
PULL_REQUEST = "refs/pull/7/merge"


@pytest.fixture
def account(tmp_path):
    with new_account(tmp_path, "in process") as made:
        yield made


def outcome(call, *arguments, **keywords):
    try:
        call(*arguments, **keywords)
    except ClientError as error:
        return error.response["Error"]["Code"]
    return "allowed"


def test_only_the_branch_gets_the_role_and_the_provider_outlives_the_stack(account, tmp_path):
    def attempt(**claims):
        return outcome(assume, account.aws("sts"), ROLE, **claims)

    assert account.warned("up", **SMALL, github=GITHUB) == []

    assert attempt() == attempt(repository="example/shop") == "allowed"
    for claims in (
        {"repository": "example@11/blog@23", "repository_id": "23"},
        {"repository": "fork/shop", "repository_id": "24"},
        {"repository": "example/shop", "repository_id": "25"},
        {"ref": PULL_REQUEST},  # A fork's pull request runs in the name of the base repository.
        {"ref": PULL_REQUEST, "repository": "example/shop"},
        {"ref": "refs/heads/main-2"},
        {"ref": "refs/tags/main"},
        {"environment": "production"},
    ):
        assert attempt(**claims) == "AccessDenied", claims
    assert attempt(aud="other") == attempt(iss="https://issuer.example") == "InvalidIdentityToken"
    assert attempt(exp=1) == "ExpiredTokenException"
    assert attempt(seconds=7201) == "ValidationError"

    account.warned("up", **SMALL, github=GITHUB | {"environment": "production"})

    assert "OpenIdConnectProvider" in (tmp_path / "state.json").read_text()
    assert attempt(environment="production") == "allowed"
    assert attempt() == attempt(environment="staging") == "AccessDenied"
    assert attempt(environment="production", ref=PULL_REQUEST) == "AccessDenied"
    delete_hooks(account.aws)
    account.warned("destroy", **SMALL)
    assert len(account.aws("iam").list_open_id_connect_providers()["OpenIDConnectProviderList"]) == 1


def test_an_unusable_or_unreadable_provider_is_reported_before_any_change(account):
    account.aws("iam").create_open_id_connect_provider(Url=URL, ClientIDList=["other"])
    assert "add-client-id-to-open-id-connect-provider" in account.refused(**SMALL, github=GITHUB)[0]

    account.deny("iam:GetOpenIDConnectProvider")
    assert "could not read the identity provider" in account.refused(**SMALL, github=GITHUB)[0]


def test_with_an_existing_provider_the_role_reads_variables_and_nodes_cannot(account):
    account.aws("iam").create_open_id_connect_provider(Url=URL, ClientIDList=["other", "sts.amazonaws.com"])
    for name in (f"{VARIABLES}/KEY", OTHER_CLUSTERS, "/shop/key"):
        account.aws("ssm").put_parameter(Name=name, Value="hidden", Type="SecureString")
    broad = [managed_policy(account.aws, "parameters", "ssm:Get*")]
    pool = {"name": "plain", "min": 0, "max": 1, "instanceTypes": ["t3.small"]}
    pools = [pool, pool | {"name": "broad", "workerPolicies": broad}]
    github = GITHUB | {"secrets": ["arn:aws:ssm:us-east-1:123456789012:parameter/shop/*"]}

    account.warned("up", **SMALL, github=github, workers=pools)
    for role in ("manager", "worker-plain"):
        account.aws("iam").attach_role_policy(RoleName=f"quorate-lab-{role}", PolicyArn=broad[0])

    assert [count for name, count in account.writes().items() if "OpenID" in name] == [1]
    keys = {name.lower(): value for name, value in assume(account.aws("sts"), ROLE).items()}
    ssm, ec2, iam, table = (
        session().client(service, "us-east-1", endpoint_url=account.cloud.endpoint, **keys)
        for service in ("ssm", "ec2", "iam", "dynamodb")
    )
    assert (
        ssm.get_parameters_by_path(Path=VARIABLES, WithDecryption=True)["Parameters"][0]["Value"] == "hidden"
    )
    assert outcome(ssm.get_parameter, Name="/shop/key", WithDecryption=True) == "allowed"
    records = "/quorate/quorate-lab/variables/_data"
    tags = [{"Key": "team", "Value": "shop"}]
    assert (
        outcome(ssm.put_parameter, Name=f"{records}/shop", Value="{}", Type="String", Tags=tags) == "allowed"
    )
    assert outcome(ssm.get_parameters_by_path, Path=records) == "allowed"
    assert {
        outcome(ssm.get_parameters_by_path, Path="/quorate/other/variables/shop"),
        outcome(ssm.get_parameter, Name="/quorate-lab/worker-token"),
        outcome(ssm.put_parameter, Name=f"{VARIABLES}/KEY", Value="new", Overwrite=True),
        outcome(table.put_item, TableName="quorate-lab", Item={"id": {"S": "plan"}}),
        outcome(ec2.create_vpc, CidrBlock="10.0.0.0/16"),
        outcome(iam.delete_role, RoleName="quorate-lab-manager"),
    } <= {"AccessDenied", "AccessDeniedException", "UnauthorizedOperation"}
    for role in ("manager", "worker-plain", "worker-broad"):
        assert not node_reads(role, "GetParameter", Name=OTHER_CLUSTERS)
        assert not node_reads(role, "GetParameter", Name=f"{VARIABLES}/KEY")
        assert not node_reads(role, "GetParametersByPath", Path="/quorate", Recursive=True)
        assert node_reads(role, "GetParameter", Name="/shop/key")


def node_reads(role, action, **parameters):
    call = Call("ssm", action, "us-east-1", "key", "json", parameters=parameters | {"WithDecryption": True})
    return RolePolicyJudge()(Principal("key", "i-1", f"quorate-lab-{role}"), call) is None


def test_only_the_patch_workflow_gets_a_role_that_is_limited_to_its_own_images(account):
    keys, own = GITHUB | {"patchWorkflow": "quorate-patch.yml"}, "/quorate/quorate-lab/images/manager"
    shared, other = "/quorate/images/manager", "/quorate/other/images/manager"
    for name in (own, shared, other):
        account.aws("ssm").put_parameter(Name=name, Type="String", Value="ami-785db401")
    assert (
        "another cluster's images" in account.refused(**SMALL, github=keys, image=f"resolve:ssm:{shared}")[0]
    )
    account.warned("up", **SMALL, github=keys, image=f"resolve:ssm:{own}")

    def log_in(workflow):
        reference = f"example/shop/.github/workflows/quorate-{workflow}.yml@refs/heads/main"
        return assume(account.aws("sts"), ROLE.replace("deploy", "patch"), job_workflow_ref=reference)

    assert outcome(log_in, "deploy") == "AccessDenied"
    session = boto3.Session(
        region_name="us-east-1", **{name.lower(): key for name, key in log_in("patch").items()}
    )
    ssm, ec2 = (session.client(name, endpoint_url=account.cloud.endpoint) for name in ("ssm", "ec2"))
    labelled = [
        outcome(ssm.label_parameter_version, Name=name, Labels=["stack.other"])
        for name in (own, shared, other)
    ]
    assert labelled == ["allowed", "AccessDeniedException", "AccessDeniedException"]

    def image_for(cluster):
        image = account.aws("ec2").register_image(Name=cluster, RootDeviceName="/dev/xvda")["ImageId"]
        tags = [{"Key": "quorate:image", "Value": "manager"}, {"Key": "quorate:for", "Value": cluster}]
        account.aws("ec2").create_tags(Resources=[image], Tags=tags)
        return image

    image, denied = image_for("quorate-lab"), "UnauthorizedOperation"
    assert outcome(ec2.modify_image_attribute, ImageId=image, ImdsSupport={"Value": "v2.0"}) == "allowed"
    sharing = {"Add": [{"UserId": "210987654321"}]}
    assert outcome(ec2.modify_image_attribute, ImageId=image, LaunchPermission=sharing) == denied
    assert outcome(ec2.deregister_image, ImageId=image_for("other")) == denied
    assert outcome(ec2.deregister_image, ImageId=image) == "allowed"


def test_a_patch_role_needs_its_workflow_and_only_an_empty_value_removes_it(account):
    def roles():
        names = (role["RoleName"] for role in account.aws("iam").list_roles()["Roles"])
        return sorted(name.rpartition("-")[2] for name in names if "-github-" in name)

    account.warned("up", **SMALL, github=GITHUB)
    assert roles() == ["deploy"]
    account.warned("up", **SMALL, github=GITHUB | {"patchWorkflow": "quorate-patch.yml"})
    assert roles() == ["deploy", "patch"]

    (error,) = account.refused(**SMALL, github=GITHUB)
    assert "quorate:github.patchWorkflow" in error and "--built-for quorate-lab" in error

    account.warned("up", **SMALL, github=GITHUB | {"patchWorkflow": ""})
    assert roles() == ["deploy"]
    account.warned("preview", **SMALL, github=GITHUB)
