"""A site as `quorate init` creates it, with RDS and HAProxy 3.0, for faults that impair one zone.

The runbook's test and `make bench ONLY=lossy-zone` share it.
"""

import os
import re
import shutil
import subprocess
import sys
import time
from collections import Counter
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from quorate.app.routes.ingress_specs import ROUTER
from quorate_lab.hosts.engines import ENGINE_VARIABLE, IMAGE_ENGINE
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from ..app.base_images import push_base_images
from ..debian_13 import compose_environment
from ..docker_cli import docker
from ..engine_api import ask
from ..https.stand_in_images import haproxy_rootfs
from ..project_steps import merge
from ..uncompressed_images import upload_image, upload_layer
from ..waiting import eventually
from .visitors import Visitors

WEB = "shop_web"
RELAY = "shop_db"
DEREGISTRATION_SECONDS = 10
_QUIET_SECONDS = 5
_PASSWORD = "5d1c0b7e94aa3f62"
_DOCKERFILE = 'FROM python:3.11-slim\nCOPY pooled_app.py /\nCMD ["python", "/pooled_app.py"]\n'
_SERVICES = {
    "web": {
        "build": ".",
        "init": True,
        "ports": ["8000:8000"],
        "environment": {"PGHOST": "db", "PGUSER": "shop", "PGPASSWORD": _PASSWORD},
        "depends_on": ["db"],
    },
    "db": {
        "image": "postgres:15",
        "environment": {"POSTGRES_USER": "shop", "POSTGRES_PASSWORD": _PASSWORD},
        "volumes": ["data:/var/lib/postgresql/data"],
    },
}


@dataclass(frozen=True)
class RunningTask:
    id: str
    zone: str
    engine: str
    container: str
    addresses: frozenset[str]


class LossySite:
    def __init__(self, root):
        self.root = root
        self.lab = Lab(root / ".quorate/.lab")
        self.environment = os.environ | compose_environment(root.parent / "docker")
        self.environment["PATH"] = f"{Path(sys.executable).parent}:{self.environment['PATH']}"
        self.environment["QUORATE_LAB_OFFLINE"] = "1"
        self.environment["AWS_EC2_METADATA_DISABLED"] = "true"
        self.environment[ENGINE_VARIABLE] = IMAGE_ENGINE

    def run(self, script, **variables):
        """Run shell commands in the repository, and return their output. They must succeed."""
        result = subprocess.run(
            ["bash", "-euc", script],
            cwd=self.root,
            env=self.environment | variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        assert result.returncode == 0, f"{script}\n{result.stdout}"
        return result.stdout

    def visitors(self):
        acm = self.lab.aws.client("acm")
        (summary,) = acm.list_certificates()["CertificateSummaryList"]
        certificate = acm.get_certificate(CertificateArn=summary["CertificateArn"])["Certificate"]
        addresses = {node["zone"]: node["address"] for node in self._balancer()["nodes"]}
        return Visitors(OutsideClient(self.lab.names), "shop.example.com", addresses, certificate)

    def healthy_zones(self):
        """Return the zones that have a healthy HTTPS target."""
        (https,) = (listener for listener in self._balancer()["listeners"] if listener["port"] == 443)
        return {target["zone"] for target in https["targets"] if target["state"] == "healthy"}

    def leader_zone(self):
        (leader,) = (node for node in self._ask("/nodes") if node.get("ManagerStatus", {}).get("Leader"))
        return self.lab.host(leader["Description"]["Hostname"]).zone

    def follower_zone(self):
        """Return the zone without the leader that needs the fewest moves to get a router and a relay."""
        counts = Counter(task.zone for service in (ROUTER, RELAY) for task in self.tasks(service))
        return max(sorted(set(self.lab.switches.zones()) - {self.leader_zone()}), key=counts.__getitem__)

    def tasks(self, service):
        hosts = {host.name: host for host in self.lab.hosts()}
        nodes = {node["ID"]: hosts.get(node["Description"]["Hostname"]) for node in self._ask("/nodes")}
        return [
            _running_task(task, nodes[task["NodeID"]])
            for task in self._ask("/tasks", service=[service])
            if task["DesiredState"] == task["Status"]["State"] == "running"
        ]

    def prepare(self, zone):
        """Give every zone a task of the application, and this zone one of the two routers and relays."""
        zones = set(self.lab.switches.zones())
        self._place(WEB, zones)
        for service in (ROUTER, RELAY):
            others = {task.zone for task in self.tasks(service)} - {zone}
            self._place(service, {zone, min(others or zones - {zone})})
        for task in self.tasks(WEB):
            docker(task.engine, "kill", "--signal=HUP", task.container)

    def wait_until_all_serve(self, visitors):
        """Wait until all targets are healthy, each router uses each task, and requests are fast."""

        def all_serve():
            assert self.healthy_zones() == set(self.lab.switches.zones())
            recent = visitors.between(time.time() - _QUIET_SECONDS, time.time())
            assert not any(visit.is_bad for visit in recent)
            paths = Counter(visit.servers for visit in recent)
            assert len(paths) == 3 * 2, paths
            return True

        time.sleep(_QUIET_SECONDS)
        eventually(all_serve, 300)

    def _place(self, service, zones):
        """Fill every zone, then remove the surplus. A scale-in first removes the tasks that do not run."""
        for _ in range(3):
            tasks = self.tasks(service)
            if sorted(task.zone for task in tasks) == sorted(zones):
                return
            empty = set(self.lab.switches.zones()) - {task.zone for task in tasks}
            self._scale(service, len(tasks) + len(empty))
            tasks = self.tasks(service)
            kept = {task.zone: task for task in tasks if task.zone in zones}
            surplus = {task for task in tasks if task not in kept.values()}
            for task in surplus:
                docker(task.engine, "kill", task.container)
            eventually(lambda surplus=surplus: surplus.isdisjoint(self.tasks(service)), pause=0.05)
            self._scale(service, len(zones))
        raise AssertionError(f"{service} does not run in {sorted(zones)}: {self.tasks(service)}")

    def _scale(self, service, replicas):
        docker(self._manager(), "service", "scale", "--detach", f"{service}={replicas}")
        eventually(lambda: len(self.tasks(service)) == replicas, pause=0.5)

    def _manager(self):
        return next(host.docker_host for host in self.lab.hosts() if host.role == "manager")

    def _ask(self, path, **filters):
        return ask(self._manager(), path, **filters)

    def _balancer(self):
        (balancer,) = self.lab.balancers()["balancers"]
        return balancer


def _running_task(task, host):
    addresses = (address for network in task["NetworksAttachments"] for address in network["Addresses"])
    return RunningTask(
        id=task["ID"],
        zone=host.zone,
        engine=host.docker_host,
        container=task["Status"]["ContainerStatus"]["ContainerID"],
        addresses=frozenset(address.partition("/")[0] for address in addresses),
    )


def nodes_to_drain(status):
    """Return the arguments of the drain command that `quorate status` has printed."""
    found = re.search(r"^ +quorate cluster drain (.+?) --", status, re.MULTILINE)
    assert found, status
    return found[1]


@contextmanager
def lossy_site(size="small"):
    """Yield a released site of this size. Its deregistration delay is short, which only speeds up a drain."""
    with TemporaryDirectory(prefix="ql-") as folder:
        root = Path(folder, "shop")
        root.mkdir()
        shutil.copy(Path(__file__).with_name("pooled_app.py"), root)
        (root / "Dockerfile").write_text(_DOCKERFILE)
        (root / "compose.yaml").write_text(yaml.safe_dump({"services": _SERVICES, "volumes": {"data": {}}}))
        site = LossySite(root)
        site.run(f"quorate init . --lab --size {size} --domain example.com")
        merge(root / "compose.quorate.yaml", ["services", "web", "deploy"], {"replicas": 3})
        delay = {"quorate:deregistrationDelay": DEREGISTRATION_SECONDS}
        merge(root / ".quorate/Pulumi.lab.yaml", ["config"], delay)
        try:
            site.run("quorate lab start")
            push_base_images(site.lab)
            with haproxy_rootfs(Path(folder)).open("rb") as archive:
                image = upload_image(site.lab, "haproxy:3.0", [upload_layer(site.lab, archive)], {})
            site.environment["QUORATE_INGRESS_IMAGE"] = image
            site.run("quorate up --yes")
            yield site
        finally:
            site.lab.down()
