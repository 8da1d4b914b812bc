"""Reused connections lose no request and repeat no POST, on two real engines with HAProxy 3.0."""

import json
import time
from collections import Counter
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

import pytest
import yaml

from quorate.app.routes.ingress import Ingress
from quorate.app.routes.ingress_specs import (
    HEALTH,
    PROXY,
    ROUTER,
    IngressService,
    node_services,
    router_service,
)
from quorate.app.routes.labels import Route
from quorate.app.routes.planning import plan_routes
from quorate.app.routes.publishing import ensure_ingress
from quorate_lab.hosts.registry import ADDRESS

from ..cluster.operator_user import operator_of
from ..docker_cli import docker
from ..example_stacks import wait_running
from ..https.stand_in_images import push_haproxy
from ..ingress.steps_under_load import drain_and_undrain, workers
from ..waiting import eventually
from . import keep_alive_server
from .base_images import push_base_images
from .http2_load import Http2Load
from .keep_alive_load import KeepAliveLoad
from .two_nodes import TwoNodes

pytestmark = pytest.mark.part("ingress")

KINDS = ("closing", "serial")
SERVERS = {f"shop_{kind}" for kind in KINDS}
HOST = "{kind}.example.com"
TWO_HOSTS = f"{HOST},other-{HOST}"
PLAIN_LISTENER = {"name": "plain", "port": 8080, "target": 80}
"""A second way to the TLS listener's target. The lab terminates TLS too slowly for this load."""
RATE = 200
"""Requests a second, for both kinds of server together."""
MARGIN_SECONDS = 4
"""How long the load runs before and after each change."""


def services(version, hosts=HOST):
    source = Path(keep_alive_server.__file__).read_text()
    return {
        kind: {
            "image": f"{ADDRESS}/library/python:3.11-slim",
            "command": ["python", "-c", source, kind, version],
            "deploy": {
                "replicas": 2,
                "labels": {
                    "quorate.port": str(keep_alive_server.PORT),
                    "quorate.host": hosts.format(kind=kind),
                    "quorate.keepalive": "true" if kind == "closing" else "false",
                },
                "update_config": {"order": "start-first"},
            },
        }
        for kind in KINDS
    }


@dataclass
class Step:
    """A change of the cluster under load. `replaced` names the services that got new tasks."""

    name: str
    loads: dict[str, KeepAliveLoad] = field(default_factory=dict)
    replaced: set[str] = field(default_factory=set)
    post_arrivals: Counter[str] = field(default_factory=Counter)

    def faults(self):
        faults = Counter()
        for kind, load in self.loads.items():
            for exchange in load.exchanges:
                if fault := self._fault(exchange):
                    second = time.strftime("%T", time.gmtime(exchange.sent_at))
                    faults[f"{second} {exchange.method} to {kind}: {fault}"] += 1
        return dict(faults)

    def _fault(self, exchange):
        arrivals = self.post_arrivals[exchange.id]
        if exchange.method == "POST" and arrivals != 1:
            return f"arrived {arrivals} times {exchange.error}"
        return exchange.error

    def versions(self, kind):
        return {exchange.response.split()[0] for exchange in self.loads[kind].exchanges}

    def reuses(self, kind):
        """Count, by method, the requests that were not the first on their connection to a task."""
        served = [exchange for exchange in self.loads[kind].exchanges if not exchange.error]
        return Counter(exchange.method for exchange in served if int(exchange.response.split()[1]))

    def report(self):
        for kind, load in self.loads.items():
            seconds = sorted(exchange.seconds for exchange in load.exchanges)
            resent = sum(exchange.is_resent for exchange in load.exchanges)
            print(
                f"{self.name}, {kind}: {len(seconds)} requests, {self.reuses(kind).total()} reuses, "
                f"{resent} resent, median {seconds[len(seconds) // 2]:.3f} s, "
                f"p99 {seconds[len(seconds) * 99 // 100]:.3f} s, slowest {seconds[-1]:.3f} s"
            )
        print(f"{self.name}: replaced {sorted(self.replaced)}, faults {self.faults()}")


class Site(TwoNodes):
    def planned(self, stack, **services):
        draft = self.draft(stack, **services)
        (note,) = plan_routes(draft)
        assert "without encryption" in note.cause
        return draft

    def settled_tasks(self):
        """Wait until the replaced tasks have exited and both nodes serve. Return each service's task IDs."""
        engine = self.ingress.witness.manager()
        names = (PROXY, HEALTH, ROUTER, *SERVERS)
        tasks = {name: {task["ID"] for task in wait_running(engine, name, 2)} for name in names}
        self.wait_healthy()
        return tasks

    def logged_posts(self):
        for engine in self.ingress.witness.engines():
            for container in docker(engine, "ps", "--all", "--quiet", "--filter=name=shop_").split():
                yield from docker(engine, "logs", container).split()

    def add_listener_keys(self, **keys):
        listeners = json.loads(self.ingress.config["quorate:ingress"])
        listeners[0] |= keys
        self.ingress.lab.deploy({**self.ingress.config, "quorate:ingress": json.dumps(listeners)})

    def negotiated_version(self):
        command = ["curl", "-fsSko", "/dev/null", "-w", "%{http_version}", "https://serial.example.com/"]
        return self.ingress.client.run(command).stdout

    def router_connections(self):
        """Count the TCP connections that the running routers have accepted."""
        lab = self.ingress.lab
        accepted = 0
        for host in lab.hosts():
            for container in docker(host.docker_host, "ps", "--quiet", f"--filter=name={ROUTER}").split():
                pid = docker(host.docker_host, "inspect", "--format={{.State.Pid}}", container)
                table = lab.exec(host.name, ["grep", "^Tcp:", f"/proc/{pid}/net/snmp"]).stdout
                names, values = map(str.split, table.splitlines())
                accepted += int(values[names.index("PassiveOpens")])
        return accepted

    @contextmanager
    def under_load(self, name, *, resends=False, clients=(KeepAliveLoad, KeepAliveLoad)):
        """Yield a step, which has its results after the block. Each kind of server has its own client."""
        client = self.ingress.client
        (address,) = client.resolve(self.ingress.dns_name)
        step = Step(name)
        before = self.settled_tasks()
        with ExitStack() as stack:
            for kind, client_type in zip(KINDS, clients, strict=True):
                load = client_type(
                    HOST.format(kind=kind), (address, PLAIN_LISTENER["port"]), RATE / len(KINDS), resends
                )
                step.loads[kind] = stack.enter_context(load.running(client.netns))
            time.sleep(MARGIN_SECONDS)
            yield step
            after = self.settled_tasks()
            time.sleep(MARGIN_SECONDS)
        step.replaced = {service for service in before if before[service] != after[service]}
        step.post_arrivals.update(self.logged_posts())
        step.report()


def released_ingress(version, image, plan):
    if version == "0.7.0":  # A unit test of `strictChecks` holds these to that version's digests.
        routes = [
            Route(
                HOST.format(kind=kind),
                f"shop_{kind}",
                keep_alive_server.PORT,
                "shop",
                reuses_connections=kind == "closing",
            )
            for kind in KINDS
        ]
        listeners = tuple(replace(listener, strict_checks=False) for listener in plan.listeners)
        return [router_service(image, routes), *node_services(image, replace(plan, listeners=listeners))]
    recorded = yaml.safe_load(Path(__file__).with_name(f"ingress-{version}.yaml").read_text())
    return [IngressService(image=image, **fields) for fields in recorded]


@pytest.fixture
def site(request, tmp_path):
    """Yield a cluster that runs both servers behind the ingress of a released version."""
    with Site.start(tmp_path, [PLAIN_LISTENER]) as site:
        push_base_images(site.ingress.lab)
        image = push_haproxy(site.ingress.witness.manager(), tmp_path)
        Ingress(site.leader, print).apply(released_ingress(request.param, image, site.table.plan()))
        assert site.deploy(site.planned("shop", **services("first"))) == {"converged"}
        yield site


@pytest.mark.timeout(1200)
@pytest.mark.parametrize("site", ["0.5.0"], indirect=True)
def test_no_request_is_lost_through_an_upgrade_a_drain_and_releases(site):
    ingress = site.ingress
    (worker,) = workers(ingress)

    with site.under_load("new routers") as routers:
        assert site.release("shop", **services("first")) == {"converged"}
    # A proxy of version 0.5.0 closes its clients' connections without notice when it exits.
    with site.under_load("new proxies", resends=True) as proxies:
        assert ensure_ingress(site.leader, site.table.plan(), print)
    with (
        operator_of(ingress.witness, ingress.outputs["operatorPolicy"]) as operator,
        site.under_load("drain") as drain,
    ):
        drain_and_undrain(ingress, operator, worker)
    with site.under_load("route change") as route_change:
        assert site.release("shop", **services("first", TWO_HOSTS)) == {"converged"}
    earlier_connections = site.router_connections()
    with site.under_load("release") as release:
        assert site.release("shop", **services("second", TWO_HOSTS)) == {"converged"}
    connections = site.router_connections() - earlier_connections

    steps = (routers, proxies, drain, route_change, release)
    assert {step.name: step.faults() for step in steps if step.faults()} == {}
    assert routers.replaced == {ROUTER}
    assert ROUTER in route_change.replaced
    assert PROXY in proxies.replaced
    assert drain.replaced >= {PROXY, *SERVERS}
    for kind in KINDS:
        assert release.versions(kind) == {"first", "second"}
    for step in steps:
        assert not step.reuses("serial"), step.name
        assert not step.reuses("closing")["POST"], step.name
    for step in (drain, route_change, release):
        assert step.reuses("closing")["GET"], step.name
    # The proxies reuse their connections to the routers, for the half of the requests that are GETs.
    requests = sum(len(load.exchanges) for load in release.loads.values())
    print(f"release: {connections} connections to the routers for {requests} requests")
    assert 0.5 < connections / requests < 0.9


@pytest.mark.timeout(1500)
@pytest.mark.parametrize("site", ["0.6.0"], indirect=True)
def test_neither_protocol_loses_a_request_through_the_change_to_http2_a_drain_and_a_release(site):
    ingress = site.ingress
    (worker,) = workers(ingress)
    under_load = partial(site.under_load, clients=(Http2Load, KeepAliveLoad))
    assert site.negotiated_version() == "1.1"

    # `quorate up` changes the listener first, so the old proxies get HTTP/2 too.
    with under_load("change to HTTP/2") as change:
        site.add_listener_keys(http2=True)
        eventually(lambda: site.negotiated_version() == "2")
        assert ensure_ingress(site.leader, site.table.plan(), print)
    with (
        operator_of(ingress.witness, ingress.outputs["operatorPolicy"]) as operator,
        under_load("drain") as drain,
    ):
        drain_and_undrain(ingress, operator, worker)
    with under_load("release") as release:
        assert site.release("shop", **services("second", TWO_HOSTS)) == {"converged"}

    assert {step.name: step.faults() for step in (change, drain, release) if step.faults()} == {}
    assert change.replaced == {HEALTH, PROXY, ROUTER}
    assert drain.replaced >= {PROXY, *SERVERS}
    assert release.replaced >= {ROUTER, *SERVERS}
    assert release.versions("closing") == release.versions("serial") == {"first", "second"}
    assert release.reuses("closing").keys() == {"GET"}
    assert site.negotiated_version() == "2"


@pytest.mark.timeout(1200)
@pytest.mark.parametrize("site", ["0.7.0"], indirect=True)
def test_no_request_is_lost_through_the_change_to_strict_checks_and_a_release(site):
    instances = {host.name for host in site.ingress.lab.hosts()}

    with site.under_load("change to strict checks") as change:
        assert ensure_ingress(site.leader, site.table.plan(), print)
    with site.under_load("release") as release:
        assert site.release("shop", **services("second", TWO_HOSTS)) == {"converged"}

    assert {step.name: step.faults() for step in (change, release) if step.faults()} == {}
    assert change.replaced == {HEALTH, PROXY, ROUTER}
    assert release.replaced == {ROUTER, *SERVERS}
    assert release.versions("closing") == release.versions("serial") == {"first", "second"}
    assert {host.name for host in site.ingress.lab.hosts()} == instances
    for engine in site.ingress.witness.engines():
        for container in docker(engine, "ps", "--quiet", "--filter=name=quorate-ingress_").split():
            assert "quorate-avoided" not in docker(engine, "logs", container)
