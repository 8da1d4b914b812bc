"""A lab cluster with one worker pool, and an operator who runs commands on it."""

from __future__ import annotations

import itertools
import json

from .. import engine_api
from ..waiting import eventually
from .conftest import IMAGE
from .operator_user import CLUSTER

GROUP = f"{CLUSTER}-worker-general"
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:pinVolumes": "false",  # A drain can leave data behind only if its service may move.
    "quorate:workers": json.dumps([{"name": "general", "min": 1, "max": 5, "instanceTypes": ["t3.small"]}]),
}
IMAGES = itertools.cycle(["ami-0900d0900d0900d09", "ami-785db401"])


class PoolCluster:
    """One manager and two workers, operated with the stack's operator policy."""

    def __init__(self, witness, operator):
        self.witness, self.operator = witness, operator

    def run(self, command, exit_code=0):
        result = self.operator.cluster(*command.split())
        print(f"$ {command}\n{result.stderr}{result.stdout}")
        assert result.returncode == exit_code
        return result.stderr + result.stdout

    def docker(self, command, *more):
        return self.witness.docker(self.witness.manager(), *command.split(), *more)

    def create(self, name, options, *more, tasks=1):
        common = "service create --detach --no-resolve-image --stop-grace-period 1s"
        self.docker(f"{common} --name {name} {options}", *more, IMAGE, "/bin/busybox", "sleep", "1d")
        eventually(lambda: self.witness.running(name).total() == tasks)

    def spec(self, name):
        return engine_api.ask(self.witness.manager(), f"/services/{name}")["Spec"]

    def tasks(self, name):
        """Return the state of each task that Swarm wants to run, by ID."""
        tasks = engine_api.ask(self.witness.manager(), "/tasks", service=[name])
        return {task["ID"]: task["Status"]["State"] for task in tasks if task["DesiredState"] == "running"}

    def instances(self):
        group = self.witness.groups()[GROUP]
        found = {
            instance["InstanceId"]
            for instance in group["Instances"]
            if "Terminat" not in instance["LifecycleState"]
        }
        assert group["DesiredCapacity"] == len(found)
        return found

    def workers(self):
        instances = self.instances()
        return [n for n in self.witness.nodes() if n["Spec"]["Labels"].get("quorate.instance") in instances]

    def publish_image(self):
        self.witness.lab.deploy({**CONFIG, "quorate:workerImage": next(IMAGES)})
