"""User programs with `Cluster`, run by the lab's engine and by the Pulumi CLI."""

import json
import re

import pytest
import yaml

from quorate.client.stack_clusters import clusters_in, other_resources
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
        re.search(r"```python\n(.*?)```", (ROOT / "docs/clusters/pulumi.md").read_text(), re.DOTALL)[1]
    )
    assert set(project.preview()) == {"create"}
    outputs = project.up()
    assert outputs["hostname"].startswith("shop-lab-public-")
    assert json.loads(outputs["operatorPolicy"])["Statement"]
    assert project.preview() == {}
    assert [(found.name, found.region) for found in clusters_in(project.resources())] == [
        ("shop-lab", "us-east-1")
    ]
    assert [entry["type"] for entry in other_resources(project.resources())] == [
        "aws:iam/rolePolicy:RolePolicy"
    ]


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
    assert [found.name for found in clusters_in(project.resources())] == ["blue", "green"]
    assert other_resources(project.resources()) == []
    project.write(HEADER + 'Cluster("green", **SMALL)')
    assert set(project.preview()) == {"delete"}


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
def test_a_stack_key_that_the_program_ignores_is_refused_before_any_change(project):
    project.write(HEADER + 'Cluster("blue", **SMALL)')
    file = project.folder / "Pulumi.lab.yaml"
    document = yaml.safe_load(file.read_text())
    document["config"] |= {"quorate:efs": True, "quorate:managers": 1}
    file.write_text(yaml.safe_dump(document))
    for command in ("preview", "up"):
        assert re.findall(r"Set `(\w+)=`", project.refusal(command)) == ["efs"]
    iam = session().client("iam", "us-east-1", endpoint_url=project.cloud.endpoint)
    assert [role for role in iam.list_roles()["Roles"] if role["RoleName"].startswith("blue")] == []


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


PRIVATE_NETWORK = """
ec2 = aws.ec2
vpc = ec2.Vpc("main", cidr_block="10.0.0.0/16")
def routed(name, block, **target):
    subnet = ec2.Subnet(name, vpc_id=vpc.id, availability_zone_id="use1-az1", cidr_block=block)
    table = ec2.RouteTable(name, vpc_id=vpc.id)
    route = ec2.Route(name, route_table_id=table.id, destination_cidr_block="0.0.0.0/0", **target)
    return subnet.id, [route, ec2.RouteTableAssociation(name, subnet_id=subnet.id, route_table_id=table.id)]
public, inbound = routed("public", "10.0.0.0/24", gateway_id=ec2.InternetGateway("main", vpc_id=vpc.id).id)
address = ec2.Eip("nat", domain="vpc", opts=pulumi.ResourceOptions(depends_on=inbound))
nat = ec2.NatGateway("nat", subnet_id=public, allocation_id=address.id)
private, outbound = routed("private", "10.0.1.0/24", nat_gateway_id=nat.id)
"""
IN_PRIVATE_NETWORK = """
network = {"vpc_id": vpc.id, "subnets": {"use1-az1": {"private": private, "public": public}}}
ingress = [{"name": "web", "port": 80}, {"name": "api", "port": 81, "sources": ["vpc"]}]
opts = pulumi.ResourceOptions(depends_on=inbound + outbound)
Cluster("blue", **SMALL, managers_schedulable=True, network=network, ingress=ingress, opts=opts)
"""


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
def test_one_update_creates_nat_gateways_and_a_cluster_whose_subnet_then_stays(project):
    program = HEADER + PRIVATE_NETWORK + IN_PRIVATE_NETWORK
    project.write(program)
    assert set(project.preview()) == {"create"}
    assert project.up()["quorate_cluster_blue"]["vpcCidr"] == "10.0.0.0/16"
    assert project.preview() == {}

    project.write(program.replace("10.0.1.0/24", "10.0.2.0/24"))
    assert "use1-az1.private = (unknown): must be known during a preview" in project.refusal("preview")
    for _ in range(2):
        assert re.search(r"use1-az1.private = subnet-\w+: must stay", project.refusal("up"))


def test_a_preview_accepts_new_routes_in_a_vpc_from_an_earlier_update(project):
    project.write(HEADER + re.sub(r"route = .*", "route = table", PRIVATE_NETWORK))
    project.up()
    project.write(HEADER + PRIVATE_NETWORK + IN_PRIVATE_NETWORK)
    assert set(project.preview()) == {"create"}


CRASH_AFTER_GROUPS = """
import os
groups = pulumi.Output.from_input(cluster.exports["groupArns"])
pulumi.export("never", groups.apply(lambda _: os._exit(1)))
"""


@pytest.mark.parametrize("project", ENGINES[1:], indirect=True)
def test_a_subnet_that_is_replaced_after_an_interrupted_update_is_refused_and_restored(project):
    program = HEADER + PRIVATE_NETWORK + IN_PRIVATE_NETWORK.replace('Cluster("', 'cluster = Cluster("')
    project.write(program + CRASH_AFTER_GROUPS)
    project.cli.fails("up", "--yes", "--skip-preview")
    assert project.cli.outputs() == {}
    ec2 = session().client("ec2", "us-east-1", endpoint_url=project.cloud.endpoint)
    subnets = {subnet["SubnetId"] for subnet in ec2.describe_subnets()["Subnets"]}

    project.write(program.replace("10.0.1.0/24", "10.0.2.0/24"))
    assert re.search(r"private = subnet-\w+: must stay .*undo-a-replacement", project.refusal("up"))

    # Follow that section of the manual.
    project.write(program)
    state = json.loads(project.cli("stack", "export"))
    resources = state["deployment"]["resources"]
    for position, original in enumerate(list(resources)):
        if original.pop("delete", False):
            first = [resource["urn"] for resource in resources].index(original["urn"])
            resources[first], resources[position] = original, resources[first] | {"delete": True}
    (project.folder / "state.json").write_text(json.dumps(state))
    project.cli("stack", "import", "--file", "state.json")
    project.up()
    assert project.preview() == {}
    assert {subnet["SubnetId"] for subnet in ec2.describe_subnets()["Subnets"]} == subnets
