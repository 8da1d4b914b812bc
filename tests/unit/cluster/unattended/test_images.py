"""Which images an unattended upgrade withdraws, and which it restores. moto mocks AWS."""

import secrets
import time
from types import SimpleNamespace

import boto3
import pytest
from moto import mock_aws

from quorate.cluster.pools.group import Launch
from quorate.cluster.unattended.images import ClusterImages
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.reports import Report, ReportedManager, ReportedPool, ReportedVersions
from quorate.errors import Failed
from quorate.image.amis import ImageRegion
from quorate.image.publish import prune
from quorate.image.retention import RetentionRule

ROLES = {None: "manager", "general": "worker"}


class OutdatedCluster:
    """Stands in for the table of a cluster with one old node per role. A build maps roles to images."""

    cluster, names, engine = "shop", ClusterNames("shop"), "26.1.5"

    def __init__(self, session):
        self.session, self.ec2 = session, session.client("ec2")
        self.region = ImageRegion("us-east-1", self.ec2, session.client("ssm"))
        self.nodes, self.old = {"manager": [], "worker": []}, self.publish()
        for role in ROLES.values():
            self.launch(role, self.old)

    def publish(self, revision="1.0"):
        for role in ROLES.values():
            image, name = self.ec2.register_image(Name=secrets.token_hex(4))["ImageId"], f"/images/{role}"
            tags = {"quorate:image": role, "quorate:git": revision, "quorate:engine": self.engine}
            self.ec2.create_tags(Resources=[image], Tags=[{"Key": k, "Value": v} for k, v in tags.items()])
            version = self.region.publish(name, image, self.region.published(name))
            self.region.give_to_stack(name, version, "shop", self.region.published(name, "shop"))
        return self.published()

    def published(self, stack="shop"):
        return {role: self.region.published(f"/images/{role}", stack).current for role in ROLES.values()}

    def launch(self, role, build, count=1):
        instances = self.ec2.run_instances(ImageId=build[role], MinCount=count, MaxCount=count)["Instances"]
        self.nodes[role] += [instance["InstanceId"] for instance in instances]

    def report(self):
        managers = tuple(ReportedManager(name, "", "", True, name) for name in self.nodes["manager"])
        pools = (ReportedPool("general", dict.fromkeys(self.nodes["worker"], True)),)
        versions = (ReportedVersions(self.engine, "1.0", tuple(self.nodes["manager"])),)
        return Report(time.time(), "", "", 1, 1, "", managers=managers, pools=pools, versions=versions)

    def images(self, label=":stack.shop"):
        def group(role):
            return SimpleNamespace(
                configured_launch=lambda: Launch(f"resolve:ssm:/images/{role}{label}", "1"),
                next_launch=lambda: Launch(self.published()[role], "1"),
            )

        return ClusterImages(self, {name: group(role) for name, role in ROLES.items()})


@pytest.fixture(scope="module")
def session():
    with pytest.MonkeyPatch.context() as patch, mock_aws():
        patch.setenv("MOTO_EC2_LOAD_DEFAULT_AMIS", "false")
        boto3.setup_default_session(region_name="us-east-1")
        yield boto3.DEFAULT_SESSION


@pytest.fixture
def cluster(session):
    return OutdatedCluster(session)


def test_a_rollback_restores_the_images_that_the_nodes_run_for_this_cluster_only(cluster):
    _untested, bad = cluster.publish(), cluster.publish()
    cluster.launch("worker", bad)

    steps = list(cluster.images().roll_back("general"))

    assert steps == [(bad[role], cluster.old[role]) for role in ("manager", "worker")]
    assert not list(cluster.images().roll_back("general"))
    assert (cluster.published(), cluster.published(stack="")) == (cluster.old, bad)


def test_a_rollback_leaves_a_pool_with_an_ami_id_alone(cluster):
    bad, fixed = cluster.publish(), Launch(cluster.old["worker"], "1")
    managers = SimpleNamespace(
        configured_launch=lambda: Launch("resolve:ssm:/images/manager:stack.shop", "1"),
        next_launch=lambda: Launch(bad["manager"], "1"),
    )
    pool = SimpleNamespace(configured_launch=lambda: fixed, next_launch=lambda: fixed)

    steps = list(ClusterImages(cluster, {None: managers, "general": pool}).roll_back(None))

    assert steps == [(bad["manager"], cluster.old["manager"])]


def test_an_image_that_most_nodes_run_is_not_withdrawn(cluster):
    new = cluster.publish()
    cluster.launch("manager", new, 2)
    assert not list(cluster.images().roll_back(None))
    assert dict(cluster.images().roll_back("general")) == {new["worker"]: cluster.old["worker"]}


def test_a_shared_parameter_and_a_later_publication_are_left_alone(cluster):
    cluster.publish()
    assert not list(cluster.images(label="").roll_back("general"))
    images, fixed = cluster.images(), cluster.publish()
    assert (list(images.roll_back("general")), cluster.published()) == ([], fixed)


def test_the_managers_do_not_return_to_an_older_major_engine_version(cluster):
    cluster.engine = "29.7.2"
    new = cluster.publish()
    with pytest.raises(Failed, match="cannot return"):
        list(cluster.images().roll_back(None))
    assert cluster.published()["manager"] == new["manager"]


def test_a_new_agent_is_recognized_by_the_images_revision(cluster):
    for revision, changes in (("1.0", False), ("1.1", True)):
        cluster.publish(revision)
        assert cluster.images().agent_changes() is changes


@pytest.mark.slow
def test_an_image_that_was_withdrawn_is_not_restored_because_a_node_still_runs_it(cluster):
    cluster.launch("worker", cluster.publish())
    list(cluster.images().roll_back("general"))
    cluster.publish()

    list(cluster.images().roll_back("general"))

    assert cluster.published() == cluster.old


def test_pruning_keeps_the_images_of_a_cluster_with_another_prefix(cluster):
    expired, _, _ = (cluster.publish()["worker"] for _ in range(3))
    other = cluster.ec2.register_image(Name="other")["ImageId"]
    cluster.ec2.create_tags(Resources=[other], Tags=[{"Key": "quorate:image", "Value": "worker"}])

    def deletable_with(source):
        data = {"ImageId": f"resolve:ssm:{source}"}
        cluster.ec2.create_launch_template(LaunchTemplateName=secrets.token_hex(4), LaunchTemplateData=data)
        decisions = prune(cluster.region, list(ROLES.values()), RetentionRule(0, 0), prefix="/images")
        return {decision.image.id for decision in decisions if not decision.stays} & {expired, other}

    assert deletable_with("/images/worker:stack.shop") == deletable_with("/aws/debian") == {expired, other}
    assert deletable_with("/arm/worker:stack.blog") == {expired}
