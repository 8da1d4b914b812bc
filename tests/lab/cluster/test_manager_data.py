"""A manager that runs tasks keeps its disk until an operator consents."""

import re
import time

import pytest

from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import folder
from .restoring import RestoreWitness

pytestmark = pytest.mark.part("data")


@pytest.fixture
def site():
    with folder() as directory:
        site = RestoreWitness(Lab(directory))
        site.lab.start()
        site.provision(1, 1, managersSchedulable=True)
        site.lab.wait_healthy()
        site.image = site.push_image()
        site.docker(site.manager(), "network", "create", "--driver=overlay", "inside")
        yield site


def set_hook_timeout(site, group, seconds):
    scaling = site.aws("autoscaling")
    for hook in scaling.describe_lifecycle_hooks(AutoScalingGroupName=group)["LifecycleHooks"]:
        if hook["LifecycleTransition"].endswith("TERMINATING"):
            keys = {key: hook[key] for key in ("LifecycleHookName", "LifecycleTransition", "DefaultResult")}
            scaling.put_lifecycle_hook(AutoScalingGroupName=group, HeartbeatTimeout=seconds, **keys)


def test_a_stopped_and_started_manager_keeps_its_volume(site):
    (old,), ec2 = site.hosts("manager"), site.aws("ec2")
    (group,) = (name for name in site.groups() if "-manager-" in name)
    home = f"node.labels.quorate.instance=={old.instance_id}"
    site.create_service("db", "--mount=src=rows,dst=/data", f"--constraint={home}")
    site.run_in(site.tasks("db", 1)[1], "echo rows >/data/file")

    def states():
        return {
            instance["InstanceId"]: instance["LifecycleState"]
            for instance in site.groups()[group]["Instances"]
        }

    set_hook_timeout(site, group, 30)
    ec2.stop_instances(InstanceIds=[old.instance_id])
    eventually(lambda: states()[old.instance_id] == "Terminating:Retained")
    set_hook_timeout(site, group, 900)
    ec2.start_instances(InstanceIds=[old.instance_id])

    def suggested_remedy():
        status = site.operator.cluster("status")
        found = re.search(r"replace \S+ --interrupt --delete-volumes", status.stdout)
        assert found, status.stdout + status.stderr
        return found[0].split()

    remedy = eventually(suggested_remedy, 150)
    assert remedy[1] in {old.name, old.instance_id}
    time.sleep(15)  # An ungated termination follows the demotion within seconds.
    status = site.operator.cluster("status")
    print(status.stdout)
    assert status.returncode == 0 and states()[old.instance_id] == "Terminating:Retained"
    assert site.run_in(site.tasks("db", 1)[1], "cat /data/file") == "rows"
    assert "holds volume rows" in " ".join(site.operator.cluster(*remedy[:-1]).stderr.split())

    site.docker(site.manager(), "service", "update", "--detach", f"--constraint-rm={home}", "db")
    result = site.operator.cluster(*remedy)
    print(result.stdout, result.stderr)
    assert result.returncode == 0
    eventually(lambda: list(states().values()) == ["InService"])
