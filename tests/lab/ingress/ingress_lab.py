"""Starts a lab whose stack has `ingress`, with an external client for its load balancer."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from quorate_lab.hosts.example_images import push_example_image
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.outside.steady_load import SteadyLoad

from ..cluster.conftest import Witness, folder
from ..example_stacks import deploy_ingress, deploy_web, wait_running
from ..waiting import PATIENCE, eventually

SMALL = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:ingress": json.dumps([{"name": "http", "port": 80}]),
    "quorate:deregistrationDelay": "5",
}
"""Overrides for Pulumi.lab.yaml, which has a worker in each of three zones."""


@dataclass
class IngressSite:
    """A healthy cluster behind its load balancer. `config` is the currently deployed configuration."""

    lab: Lab
    witness: Witness
    client: OutsideClient
    config: dict[str, str]
    outputs: dict[str, Any]

    @property
    def dns_name(self) -> str:
        return self.outputs["ingress"]["dnsName"]

    def url(self, port: int = 80, path: str = "/") -> str:
        return f"http://{self.dns_name}:{port}{path}"

    def targets(self, port: int = 80) -> dict[str, str]:
        """Return the state of each of a listener's targets by instance ID, from the AWS API."""
        elb = self.lab.aws.client("elbv2")
        (group,) = (
            listener["DefaultActions"][0]["TargetGroupArn"]
            for balancer in elb.describe_load_balancers()["LoadBalancers"]
            for listener in elb.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]
            if listener["Port"] == port
        )
        found = elb.describe_target_health(TargetGroupArn=group)["TargetHealthDescriptions"]
        return {target["Target"]["Id"]: target["TargetHealth"]["State"] for target in found}

    def wait_healthy(self, port: int = 80, count: int | None = None) -> set[str]:
        """Wait until `count` targets of a listener, or by default all, are healthy, and return them."""

        def healthy() -> set[str]:
            targets = self.targets(port)
            found = {instance for instance, state in targets.items() if state == "healthy"}
            assert len(found) == (len(targets) if count is None else count), targets
            # Load balancer nodes start forwarding shortly after the API reports it, and DNS follows.
            zones = {host.zone for host in self.lab.hosts() if host.instance_id in found}
            for balancer in self.lab.balancers()["balancers"]:
                if [listener["port"] for listener in balancer["listeners"]] == [port]:
                    listed = {node["zone"] for node in balancer["nodes"] if node["in_dns"]}
                    assert listed == zones or self.config.get("quorate:crossZone") == "true", balancer
            return found

        return eventually(healthy, pause=0.3)

    def serve_web(self, replicas: int = 1, **ingress_variables: object) -> str:
        """Deploy the stacks `ingress` and `web`, and return their image once every zone responds."""
        engine = self.witness.manager()
        image = push_example_image(engine, "web")
        deploy_ingress(engine, image, **ingress_variables)
        deploy_web(engine, image, replicas)
        wait_running(engine, "web_web", replicas)
        self.wait_healthy()

        def all_zones_respond() -> bool:
            nodes = self.client.resolve(self.dns_name)
            return bool(nodes) and all(self.client.get(f"http://{node}/who")[0] == 200 for node in nodes * 5)

        eventually(all_zones_respond)
        return image

    def load(self, port: int = 80, path: str = "/", rate: float = 100.0, **more: Any) -> SteadyLoad:
        """Return a context manager that sends requests at `rate`. `more` is passed to `SteadyLoad`."""
        return SteadyLoad(self.client, self.url(port, path), rate, **more)


@contextmanager
def ingress_lab(config: Mapping[str, str] | None = None) -> Iterator[IngressSite]:
    """Yield a private lab provisioned with `SMALL` and `config`, without any services."""
    merged = {**SMALL, **(config or {})}
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        outputs = lab.deploy(merged)
        lab.wait_healthy(PATIENCE)
        yield IngressSite(lab, Witness(lab), OutsideClient(lab.names), merged, outputs)
