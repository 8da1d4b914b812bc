"""User programs with `Cluster`, run by the lab's engine and by the Pulumi CLI."""

import re

import pytest
import yaml

from quorate.errors import QuorateError
from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.cloud import Cloud

from ....provisioning.account import ENGINES, session
from ....provisioning.stack import Stack
from ....pulumi_cli.command import ROOT, PulumiCli

pytestmark = pytest.mark.slow
HEADER = """
import pulumi
import pulumi_aws as aws
from quorate.components import Cluster
SMALL = dict(zones=["use1-az1"], image="ami-785db401", managers=1, survive="none", protect=False)
pulumi.export("cluster", pulumi.Output.secret("the user's own"))
"""


class Project:
    def __init__(self, folder, cloud, engine):
        self.cloud, self.folder, self.cli = cloud, folder, None
        endpoints = [dict.fromkeys(AWS_SERVICES, cloud.endpoint)]
        config = {"aws:region": "us-east-1", "shop:ami": "ami-785db401", "shop:awsEndpoints": endpoints}
        (folder / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")
        (folder / "Pulumi.lab.yaml").write_text(yaml.safe_dump({"config": config}))
        self.stack = Stack(folder, folder / "state.json", cloud)
        if engine == "by the CLI":
            self.cli = PulumiCli(folder, folder / "copy", cloud.endpoint, cloud.nonce)
            self.folder = self.cli.directory

    def write(self, program):
        (self.folder / "__main__.py").write_text(program)

    def preview(self):
        return self.cli.plan() if self.cli else self.stack.preview()

    def up(self):
        if not self.cli:
            return self.stack.run().up()
        self.cli.up()
        return self.cli.outputs()

    def refusal(self, command):
        if self.cli:
            failed, lines = self.cli.diagnostics(command)
            assert failed and "Traceback" not in str(lines), lines
            return str(lines)
        with pytest.raises(QuorateError) as error:
            getattr(self.stack, command)()
        return str(error.value)


@pytest.fixture(params=ENGINES)
def project(request, tmp_path):
    with Cloud() as cloud:
        yield Project(tmp_path, cloud, request.param)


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
