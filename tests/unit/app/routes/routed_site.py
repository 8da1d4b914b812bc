"""An in-memory cluster with an HTTPS listener, for planning and applying routes."""

import base64
import re
from types import SimpleNamespace

import pytest

from quorate.app.routes import planning
from quorate.app.routes.ingress_specs import ROUTER
from quorate.app.routes.planning import draft_routes, plan_routes
from quorate.app.routes.publishing import ensure_ingress
from quorate.cli.app.common import open_leader
from quorate.contract.listeners import PlannedListener

from ....memory_swarm.cluster import IMAGE, MemoryCluster, service
from ....routed_release import Releases

HTTPS = PlannedListener(
    name="https",
    port=443,
    protocol="tls",
    target=80,
    target_group="",
    balancer="",
    groups=(),
    sources=(),
    client_address="preserve",
    health_port=8404,
    health_path="/health",
    own_health=False,
)


class RoutedSite(Releases):
    listeners = (HTTPS,)
    slots = ("a", "b", "c")
    domains = ("example.com", "*.example.com")

    def plan(self, stack="shop", **services):
        """Return the findings' codes, or else the hosts."""
        draft = self.draft(stack, **services)
        return [f.code for f in plan_routes(draft)] or [r.host for r in draft_routes(draft)]

    def create(self, stack, host="shop.example.com", port="8000", **spec):
        labels = {"com.docker.stack.namespace": stack, "quorate.host": host, "quorate.port": port}
        spec |= {
            "Name": f"{stack}_web",
            "Labels": labels,
            "TaskTemplate": {"ContainerSpec": {"Image": IMAGE}},
        }
        self.cluster.engine.create_service(spec)
        self.cluster.sleep(1)

    def ensure(self):
        return ensure_ingress(self.leader, self.table.plan(), print)

    def destinations(self):
        name = self.cluster.engine.service(ROUTER).template["ContainerSpec"]["Configs"][-1]["ConfigName"]
        text = base64.b64decode(self.cluster.engine.objects("config")[name]["Spec"]["Data"]).decode()
        main = "".join(part for part in text.split("\nbackend ") if not part.split()[0].endswith(":get"))
        return [":".join(found) for found in re.findall(r" tasks\.(\w+)\S*:(\d+)", main)]


@pytest.fixture
def site(tmp_path, monkeypatch):
    cluster = MemoryCluster(tmp_path, monkeypatch)
    with open_leader(cluster.table) as leader:
        site = RoutedSite(leader, cluster.table, tmp_path)
        site.cluster = cluster
        monkeypatch.setattr(
            cluster.table,
            "plan",
            lambda: SimpleNamespace(
                ecr_registry="", listeners=site.listeners, trusted_proxies=(), slots=site.slots, pools=()
            ),
        )
        monkeypatch.setattr(planning, "certificate_domains", lambda *_: site.domains)
        yield site


def web(host=None, port="8000", **keys):
    labels = {key: value for key, value in {"quorate.host": host, "quorate.port": port}.items() if value}
    return service(deploy={"labels": labels, "update_config": {"order": "start-first"}}, **keys)
