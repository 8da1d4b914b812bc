"""User programs with `Cluster`, run by the lab's engine and by the Pulumi CLI."""

import re

import pytest

from quorate_lab.cloud import Cloud

from ....provisioning.account import ENGINES, session
from ....pulumi_cli.command import ROOT
from .user_project import HEADER, UserProject

pytestmark = pytest.mark.slow


@pytest.fixture(params=ENGINES)
def project(request, tmp_path):
    with Cloud() as cloud:
        yield UserProject(tmp_path, cloud, request.param)


def test_the_custom_pulumi_program_in_the_docs_deploys(project):
    project.write(
        re.search(r"```python\n(.*?)```", (ROOT / "docs/guides/pulumi.md").read_text(), re.DOTALL)[1]
    )
    assert set(project.preview()) == {"create"}
    assert project.up()["hostname"].startswith("shop-lab-public-")
    assert project.preview() == {}


# Pulumi abandons its pending Outputs when a program fails.
@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
def test_a_custom_pulumi_program_can_add_or_remove_a_cluster_but_not_rename_it(project):
    project.write(HEADER + 'Cluster("blue", **SMALL)')
    project.up()
    project.write(HEADER + 'Cluster("blue", **SMALL, vpc_cidr="10.30.0.0/16")')
    assert "must stay 10.20.0.0/16" in project.refusal("up")
    project.write(HEADER + 'Cluster("green", **SMALL)')
    for command in ("up", "preview"):
        assert "green would replace blue" in project.refusal(command)
    project.write(HEADER + 'Cluster("green", **SMALL); Cluster("blue", **SMALL)')
    assert set(project.preview()) == {"create"}
    project.up()
    project.write(HEADER + 'Cluster("green", **SMALL)')
    assert set(project.preview()) == {"delete"}


def test_the_cluster_accepts_unresolved_pulumi_outputs_where_no_preview_needs_them(project):
    header = HEADER + 'vpc = aws.ec2.Vpc("other", cidr_block="10.9.0.0/16")\n'
    project.write(header + 'Cluster("blue", **SMALL, vpc_cidr=vpc.id)')
    assert "must be known during a preview" in project.refusal("preview")
    project.write(
        header + 'SMALL["image"] = vpc.id.apply(lambda _: "ami-785db401")\n'
        'Cluster("blue", **SMALL, tags={"peer": vpc.id}); pulumi.export("peer", vpc.id)'
    )
    assert set(project.preview()) == {"create"}
    peer = project.up()["peer"]
    ec2 = session().client("ec2", "us-east-1", endpoint_url=project.cloud.endpoint)
    versions = ec2.describe_launch_template_versions(LaunchTemplateName="blue-manager-use1-az1-1")
    template = versions["LaunchTemplateVersions"][0]["LaunchTemplateData"]
    assert template["ImageId"] == "ami-785db401"
    assert {"Key": "peer", "Value": peer} in template["TagSpecifications"][0]["Tags"]
    assert project.preview() == {}
