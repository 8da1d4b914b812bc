"""A cluster's full lifecycle under stale reads, short pages and throttling, including a zone outage."""

import json
import os
import subprocess
from urllib.request import Request, urlopen

import pytest

from quorate.aws_pages import all_pages

from ..waiting import eventually
from .conftest import IMAGE, Witness
from .operator_user import CLUSTER, REPOSITORY, operator_of

pytestmark = pytest.mark.part("operations")

ZONES = ["use1-az1", "use1-az2"]
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:zones": json.dumps(ZONES),
    "quorate:workerImage": "resolve:ssm:/quorate/images/worker",
    "quorate:workers": json.dumps([{"name": "general", "min": 1, "max": 4, "instanceTypes": ["t3.small"]}]),
}
SERVICE = {"image": IMAGE, "command": "/bin/busybox sleep 1d", "stop_grace_period": "1s"}


def publish(witness, manifest):
    ec2 = witness.aws("ec2")
    image = ec2.register_image(Name=manifest.name, Architecture="x86_64", RootDeviceName="/dev/xvda")[
        "ImageId"
    ]
    ec2.create_tags(Resources=[image], Tags=[{"Key": "quorate:image", "Value": "worker"}])
    manifest.write_text(json.dumps({"schema": 1, "role": "worker", "amis": {"us-east-1": image}}))
    command = [REPOSITORY / "scripts/build-image", "publish", manifest, "--cluster", CLUSTER]
    subprocess.run(command, env={**os.environ, **witness.lab.environment()}, cwd=manifest.parent, check=True)
    return image


def workers(witness):
    """Return the zone of each schedulable worker by instance ID."""
    ready = (node["Spec"] for node in witness.nodes() if node["Status"]["State"] == "ready")
    labels = (
        spec["Labels"] for spec in ready if (spec["Role"], spec["Availability"]) == ("worker", "active")
    )
    return {node["quorate.instance"]: node["quorate.zone"] for node in labels}


def test_cluster_commands_work_when_aws_is_eventually_consistent(empty, tmp_path):
    empty.start()
    urlopen(Request(f"{empty.endpoint}/quorate-lab/consistency", b"{}", method="PUT")).close()
    witness = Witness(empty)
    ec2, compose = all_pages(witness.aws("ec2")), tmp_path / "compose.yaml"
    publish(witness, tmp_path / "first")
    policy = empty.deploy(CONFIG)["operatorPolicy"]
    empty.wait_healthy()
    witness.push_image()

    with operator_of(witness, policy) as operator:

        def run(command):
            result = operator.cluster(*command.split())
            print(f"$ {command}\n{result.stderr}{result.stdout}")
            assert result.returncode == 0
            return result.stdout

        def deploy(replicas):
            service = {**SERVICE, "deploy": {"replicas": replicas, "update_config": {"order": "start-first"}}}
            compose.write_text(json.dumps({"version": "3.8", "services": {"web": service}}))
            run(f"deploy shop {compose}")
            assert witness.running("shop_web").total() == replicas

        deploy(1)
        image = publish(witness, tmp_path / "second")
        run("roll general --bake-time 1")
        (rolled,) = workers(witness)
        (reservation,) = ec2.describe_instances(InstanceIds=[rolled])["Reservations"]
        assert reservation["Instances"][0]["ImageId"] == image

        run("scale general=2")
        assert sorted(workers(witness).values()) == ZONES
        run(f"drain {rolled}")
        assert rolled not in workers(witness) and witness.running("shop_web").total() == 1
        run(f"undrain {rolled}")
        eventually(lambda: run("status"), pause=2)

        (healthy,) = witness.zones()
        (lost,) = set(ZONES) - {healthy}
        before = workers(witness)
        empty.switches.zone_down(lost)
        group = f"{CLUSTER}-worker-general"
        witness.aws("autoscaling").set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=3)
        replacement, *_ = eventually(lambda: workers(witness).keys() - before.keys())
        assert run(f"shell {replacement} -- echo reached") == "reached\n"
        assert "Leader" in run("docker -- node ls")
        eventually(lambda: lost not in workers(witness).values())
        deploy(2)
        empty.switches.zone_up(lost)
        eventually(lambda: len(workers(witness)) == 3)
        eventually(lambda: run("scale general=2 --accept-exposure --check"), pause=5)
        run("scale general=2 --accept-exposure")
        assert len(workers(witness)) == 2

    empty.destroy()
    assert ec2.describe_vpcs(Filters=[{"Name": "tag-key", "Values": ["quorate:cluster"]}])["Vpcs"] == []
