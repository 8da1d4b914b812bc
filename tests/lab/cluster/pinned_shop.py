"""A lab cluster with a database whose local volume pins it to a node."""

import json
import shlex
import time
from contextlib import contextmanager

from quorate_lab.lab import Lab

from ..engine_api import ask
from ..waiting import eventually
from .conftest import folder
from .deploying import PINNED, Deployer
from .restoring import RestoreWitness

DB = "shop_db"
PIN = "node.labels.quorate.instance=="


class PinnedShop:
    """A stack with a database, on a cluster with one manager."""

    def __init__(self, site, directory, image):
        self.site, self.directory, self.image = site, directory, image
        self.deployer = Deployer(site.operator, directory, image)

    def file(self, version, **others):
        db = self.deployer.service(version, restart_policy={"delay": "1s"}, labels=PINNED)
        db["volumes"] = ["rows:/data"]
        volumes = {"rows": {}, "marks": {}}
        path = self.directory / "shop.yaml"
        path.write_text(json.dumps({"version": "3.9", "services": {"db": db, **others}, "volumes": volumes}))
        return str(path)

    def deploy(self, *arguments):
        result = self.deployer.deploy(*arguments, "--json")
        assert result.code == 0, result.said
        return result.document

    def deploy_with_docker(self, path):
        self.site.docker(self.site.manager(), "stack", "deploy", "--resolve-image=never", "-c", path, "shop")

    def run(self, *arguments):
        result = self.site.operator.cluster(*arguments)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout + result.stderr

    def pinned_to(self, service=DB):
        placement = ask(self.site.manager(), f"/services/{service}")["Spec"]["TaskTemplate"]["Placement"]
        found = [
            constraint.replace(" ", "").removeprefix(PIN) for constraint in placement.get("Constraints", ())
        ]
        return next((value for value in found if value.startswith("i-")), None)

    def task(self):
        return self.site.tasks(DB, 1)[1]

    def write_rows(self):
        self.site.run_in(self.task(), "echo rows >/data/rows; sync")
        return self.site.host_of(self.task()).instance_id

    def rows(self):
        return eventually(lambda: [self.site.run_in(self.task(), "cat /data/rows 2>/dev/null || true")])[0]

    def other_worker(self, instance):
        return next(host for host in self.site.hosts("worker") if host.instance_id != instance)

    def warning(self, code):
        def find():
            warnings = json.loads(self.site.operator.cluster("status", "--json").stdout)["warnings"]
            return next((warning["message"] for warning in warnings if warning["code"] == code), None)

        return eventually(find, pause=2)

    def follow_advice(self, message):
        program, group, *arguments = shlex.split(message.split("`")[-2])
        assert (program, group) == ("quorate", "cluster")
        return self.run(*arguments)

    def assert_stays_stopped(self):
        eventually(lambda: not self.site.running(DB))
        time.sleep(3)
        assert not self.site.running(DB)


@contextmanager
def running_shop(directory, workers=2, **keys):
    with folder() as lab_directory:
        site = RestoreWitness(Lab(lab_directory))
        site.lab.start()
        site.provision(1, workers, access="session-manager", **{"pinVolumes": True, **keys})
        site.lab.wait_healthy()
        yield PinnedShop(site, directory, site.push_image())
