"""A lab cluster with a web application and PostgreSQL, patched with only the patch role's permissions."""

import json
import subprocess
import sys
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta

from quorate.contract.cluster_names import ClusterNames
from quorate.contract.items import ROLL_ITEM
from quorate_lab.hosts.engines import install_engine, requested_engine
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from ...github_tokens import GITHUB, PATCH_WORKFLOW, assume_patch_role
from ..cluster.broken_engine import break_engine
from ..cluster.conftest import folder
from ..cluster.database_cluster import ZONE
from ..cluster.operator_user import CLUSTER, OperatorUser
from ..cluster.postgres import DATA, RecordingClient, push_postgres
from ..cluster.upgrading import UpgradeSite
from ..ingress.ingress_lab import IngressSite
from ..ingress.steps_under_load import TIMEOUT
from ..waiting import eventually

ROLES = ("manager", "worker")
PREFIX = f"/quorate/{CLUSTER}/images"
PRUNE = f"image prune --newest 0 --days 0 --yes --region us-east-1 --built-for {CLUSTER} --prefix {PREFIX}"
NEEDED = "/usr/local/sbin/needed-by-monitor"
"""A file of every good image. The global service `monitor` mounts it."""
UPGRADE = f"cluster upgrade --unattended --bake-time 3s --timeout 6m --json --cluster {CLUSTER}"


def good(image):
    breaks_monitor(image)
    (image / NEEDED[1:]).touch()


def breaks_monitor(image):
    install_engine(image, requested_engine())


cannot_join = break_engine


class PatchedCluster(UpgradeSite):
    def build(self, role, content, days_old=0):
        """Register an AMI as Packer would, and return its ID."""
        ec2, built = self.aws("ec2"), datetime.now(UTC) - timedelta(days=days_old)
        name = f"quorate-{role}-{built:%Y%m%dT%H%M%SZ}"
        image = ec2.copy_image(Name=name, SourceImageId="ami-785db401", SourceRegion="us-east-1")["ImageId"]
        (block,) = ec2.describe_images(ImageIds=[image])["Images"][0]["BlockDeviceMappings"]
        tags = [{"Key": "quorate:image", "Value": role}, {"Key": "quorate:for", "Value": CLUSTER}]
        ec2.create_tags(Resources=[image, block["Ebs"]["SnapshotId"]], Tags=tags)
        content(self.lab.names.image(image))
        return image

    def publish_images(self, content):
        """Publish new images with `quorate image publish`, and return their IDs."""
        images = {role: self.build(role, content) for role in ROLES}
        for role, image in images.items():
            manifest = {"schema": 1, "role": role, "amis": {"us-east-1": image}}
            (self.directory / role).write_text(json.dumps(manifest))
        self.quorate(f"image publish manager worker --cluster {CLUSTER} --prefix {PREFIX}")
        return set(images.values())

    def quorate(self, command, exit_code=0, kill_at=None):
        """Run a command in the patch role, and return its JSON result, if any."""
        print(f"$ quorate {command}")
        argv, result = [sys.executable, "-m", "quorate", *command.split()], None
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        with subprocess.Popen(argv, env=self.operator.environment, cwd=self.directory, **pipes) as process:
            try:
                for line in process.stdout:
                    print(line.rstrip(), flush=True)
                    result = json.loads(line) if line.startswith("{") else result
                    if kill_at and kill_at in line:
                        process.kill()
                assert process.wait() == exit_code
            finally:
                process.kill()
        return result

    def upgrade(self, exit_code=0):
        return self.quorate(UPGRADE, exit_code)

    def kill_upgrade(self, at):
        """Kill a run when it prints this text, and backdate its last heartbeat by three minutes."""
        self.quorate(UPGRADE, -9, kill_at=at)
        table, dynamodb = ClusterNames(CLUSTER).table, self.aws("dynamodb")
        if item := dynamodb.get_item(TableName=table, Key={"id": {"S": ROLL_ITEM}}, ConsistentRead=True).get(
            "Item"
        ):
            record = json.loads(item["document"]["S"])
            record["renewed"] -= 180
            dynamodb.put_item(TableName=table, Item=item | {"document": {"S": json.dumps(record)}})

    def published(self):
        names = [f"{PREFIX}/{role}:{ClusterNames(CLUSTER).image_label}" for role in ROLES]
        return {self.aws("ssm").get_parameter(Name=name)["Parameter"]["Value"] for name in names}

    def images(self, count):
        """Wait until exactly `count` instances run, and return their images by instance ID."""
        found = eventually(lambda: len(instances := self.instances()) == count and instances, pause=1)
        return {instance["InstanceId"]: instance["ImageId"] for instance in found}

    def create_service(self, options):
        common = "service create --detach --no-resolve-image --network host --restart-delay 1s"
        self.docker(self.manager(), *f"{common} {options}".split())

    @contextmanager
    def under_traffic(self):
        """Deploy the application. No request and no acknowledged commit may be lost during the block."""
        web = IngressSite(self.lab, self, OutsideClient(self.lab.names), self.config, self.outputs)
        postgres = push_postgres(self.manager())
        volume = f"src=data,dst={DATA},volume-driver=quorate-ebs,volume-opt=size=1,volume-opt=zone={ZONE}"
        self.create_service(f"--name db --label quorate.maintenance=interrupt --mount {volume} {postgres}")
        needs = f"--mount type=bind,src={NEEDED},dst=/needed,ro --stop-grace-period 1s"
        self.create_service(f"--name monitor --mode global {needs} {self.push_image()} /bin/busybox sleep 1d")
        web.serve_web(2)
        with RecordingClient(self.lab) as client:
            client.wait_for_commit()
            with web.load(path="/who", rate=10, timeout=TIMEOUT) as load:
                yield
            print(f"{load.tally()}, {len(client.commits)} commits")
            client.assert_safe()
        assert not load.tally().failures


@contextmanager
def patched_cluster(tmp_path, managers, workers):
    """Yield a cluster whose images are 50 days old. Without workers, the managers run the tasks."""
    pool = {"name": "general", "min": 1, "desired": workers, "max": 4, "instanceTypes": ["t3.small"]}
    config = {
        "managers": str(managers),
        "survive": "zone" if managers > 1 else "none",
        "workers": json.dumps([pool | {"zones": [ZONE]}] if workers else []),
        "managersSchedulable": json.dumps(not workers),
        "attachManagers": json.dumps(managers + workers > 1),
        "image": f"resolve:ssm:{PREFIX}/manager",
        "workerImage": f"resolve:ssm:{PREFIX}/worker",
        "ingress": json.dumps([{"name": "http", "port": 80}]),
        "github": json.dumps(GITHUB | {"patchWorkflow": PATCH_WORKFLOW}),
        "deregistrationDelay": "5",
        **dict.fromkeys(("backup", "crossZone", "durableVolumes", "ecr", "monitoring"), "true"),
    }
    with folder() as directory:
        cluster = PatchedCluster(Lab(directory))
        cluster.directory = tmp_path
        cluster.lab.start()
        for role in ROLES:
            ssm, name = cluster.aws("ssm"), f"{PREFIX}/{role}"
            image = cluster.build(role, good, days_old=50)
            ssm.put_parameter(Name=name, Value=image, Type="String", DataType="aws:ec2:image")
            ssm.label_parameter_version(Name=name, Labels=[ClusterNames(CLUSTER).image_label])
        cluster.config = {f"quorate:{key}": value for key, value in config.items()}
        cluster.outputs = cluster.lab.deploy(cluster.config)
        cluster.lab.wait_healthy(480)
        keys = assume_patch_role(cluster.aws("sts"), cluster.outputs["github"]["patchRole"])
        cluster.operator = OperatorUser(cluster, keys)
        yield cluster
