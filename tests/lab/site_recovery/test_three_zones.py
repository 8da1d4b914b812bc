"""A site on three nodes in three zones. With one manager, Swarm still acts while the other two are down."""

import json
import os
import re
import subprocess
import time

import pytest

from quorate.app.routes.ingress_specs import HEALTH, PROXY, ROUTER
from quorate.app.routes.publishing import ensure_ingress
from quorate.cli.app.common import open_leader
from quorate.client.request_table import RequestTable
from quorate.swarm.docker.client import Engine
from quorate_lab.hosts.registry import ADDRESS, busybox_rootfs
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from .. import engine_api
from ..app.conftest import CONFIG, Developer
from ..app.shared_host import release, server
from ..app.weekly_patch import PATCH_ROLE, publish_haproxy, renew_as_the_workflow, running_images
from ..cluster.conftest import Witness, folder
from ..cluster.operator_user import CLUSTER
from ..debian_13 import compose_environment
from ..docker_cli import docker
from ..https.stand_in_images import haproxy_rootfs
from ..https.trust import trust_certificate
from ..timers import shorten_timers
from ..waiting import eventually

pytestmark = [pytest.mark.part("applications"), pytest.mark.timeout(1500)]

HOST, WORKER_ZONES = "shop.example.com", ["use1-az2", "use1-az4"]
KEYS = {
    "zones": ["use1-az1", *WORKER_ZONES],
    "workers": [
        {"name": "general", "min": 2, "max": 2, "zones": WORKER_ZONES, "instanceTypes": ["t3.small"]}
    ],
    "deregistrationDelay": 5,
    **dict.fromkeys(["autoRebalance", "managerReserve", "crossZone", "logs", "monitoring"], True),
}
DATABASE = {
    "image": "busybox",
    "command": ["sleep", "9999"],
    "stop_signal": "SIGKILL",
    "healthcheck": {"test": ["CMD", "true"], "interval": "5s"},
    "restart": "always",
    "volumes": ["data:/data"],
}


def push_official_haproxy(lab, scratch):
    """Give the lab's mirror of Docker Hub a haproxy:3.0 whose arm64 variant cannot run HAProxy."""
    engine, name = Witness(lab).manager(), f"{ADDRESS}/library/haproxy"
    (scratch / "arm64.tar").write_bytes(busybox_rootfs())
    for architecture, rootfs in (("amd64", haproxy_rootfs(scratch)), ("arm64", scratch / "arm64.tar")):
        docker(engine, "import", f"--platform=linux/{architecture}", str(rootfs), f"{name}:{architecture}")
        docker(engine, "push", f"{name}:{architecture}")
    for step in (["create", f"{name}:3.0", f"{name}:amd64", f"{name}:arm64"], ["push", f"{name}:3.0"]):
        result = lab.exec(
            lab.hosts()[0].name, ["docker", "--config=/run/manifests", "manifest", *step, "--insecure"]
        )
        assert result.returncode == 0, result.stderr


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    home = tmp_path_factory.mktemp("site")
    with folder() as directory, pytest.MonkeyPatch.context() as patch:
        lab = Lab(directory)
        lab.start()
        shorten_timers(lab, unresponsive=900)  # The nodes must return, and not be replaced.
        lab.deploy(CONFIG | PATCH_ROLE | {f"quorate:{key}": json.dumps(value) for key, value in KEYS.items()})
        lab.wait_healthy(600)
        lab.image("library/busybox")
        push_official_haproxy(lab, home)
        for environment in (lambda: compose_environment(home / "docker"), lab.environment):
            for name, value in environment().items():
                patch.setenv(name, value)
        shop = Developer(lab, home / "shop", {**os.environ, "QUORATE_CLUSTER": CLUSTER})
        patch.delenv("QUORATE_LAB_HELPER")
        assert install_ingress()
        deploy(shop)
        yield shop


def install_ingress():
    with open_leader(table := RequestTable(CLUSTER, None)) as leader:
        return ensure_ingress(leader, table.plan(), print)


def deploy(shop, web="web 1", api="api 1", hosts=HOST):
    services = {
        "web": server(web, hosts, replicas=2),
        "api": server(api, f"{HOST}/api", replicas=2, timeout="15m"),
    }
    volume = {"driver": "quorate-ebs", "driver_opts": {"size": "1", "zone": WORKER_ZONES[0]}}
    release(shop, services | {"db": DATABASE}, volumes={"data": volume})


def curl(shop, path):
    command = ["curl", "-fsSN", *trust_certificate(shop.lab, shop.root.parent), f"https://{HOST}{path}"]
    return subprocess.Popen(OutsideClient(shop.lab.names).argv(command), stdout=subprocess.PIPE, text=True)


def running(shop, service, desired="running"):
    tasks = engine_api.ask(shop.engine, "/tasks", service=[service])
    return [t["NodeID"] for t in tasks if (t["Status"]["State"], t["DesiredState"]) == ("running", desired)]


def alarm_state(shop):
    found = shop.lab.aws.client("cloudwatch").describe_alarms(AlarmNames=[f"{CLUSTER}-site-errors"])
    return found["MetricAlarms"][0]["StateValue"]


def test_every_node_runs_the_proxy_from_one_digest_in_ecr(shop):
    image = engine_api.ask(shop.engine, f"/services/{PROXY}")["Spec"]["TaskTemplate"]["ContainerSpec"][
        "Image"
    ]
    assert re.search(r"\.dkr\.ecr\..*/quorate-ingress/haproxy@sha256:", image)
    eventually(lambda: len(running(shop, PROXY)) == 3)
    assert not install_ingress()


def test_the_weekly_patch_renews_haproxy_in_three_zones_without_a_failed_request(shop):
    eventually(lambda: len(running(shop, HEALTH)) == 3)
    eventually(lambda: shop.quorate("cluster", "renew", "--check").stdout.count(" is due") == 2, pause=3)
    before = running_images(shop, ROUTER)
    publish_haproxy(shop.lab, shop.root.parent / "haproxy.tar")

    with (
        shop.steady_requests(f"https://{HOST}/", rate=5) as pages,
        shop.steady_requests(f"https://{HOST}/api", rate=5) as calls,
    ):
        lines = renew_as_the_workflow(shop)

    print(pages.tally(), calls.tally())
    assert lines == [f"{name} is renewed" for name in (ROUTER, PROXY)]
    assert (pages.tally().failures, calls.tally().failures) == ((), ())
    assert (set(pages.tally().answers), set(calls.tally().answers)) == ({"web 1"}, {"api 1"})
    images = [image for name in (ROUTER, PROXY) for image in running_images(shop, name)]
    assert images == 5 * images[:1] and images[0] not in before


def test_either_service_is_released_without_a_failed_request(shop):
    with (
        shop.steady_requests(f"https://{HOST}/") as pages,
        shop.steady_requests(f"https://{HOST}/api") as calls,
    ):
        deploy(shop, api="api 2")
        deploy(shop, web="web 2", api="api 2")
    print(pages.tally(), calls.tally())
    assert (pages.tally().failures, set(pages.tally().answers)) == ((), {"web 1", "web 2"})
    assert (calls.tally().failures, set(calls.tally().answers)) == ((), {"api 1", "api 2"})


def test_long_requests_outlast_a_route_change_and_404_raises_no_alarm(shop):
    deploy(shop, web="web 2", api="api 2")
    with (
        shop.steady_requests(f"https://{HOST}/api/status?404", rate=1),
        curl(shop, "/api/slow?70") as slow,
        curl(shop, "/api/events?210") as events,
    ):
        assert events.stdout.readline() == "data: first\n"
        deploy(shop, web="web 2", api="api 2", hosts=f"{HOST},*.example.com")
        assert shop.get("https://tenant.example.com") == "web 2"
        assert events.poll() is None and running(shop, ROUTER, "shutdown")
        engine = Engine(shop.engine)
        eventually(lambda: any(task.alive and not task.occupies for task in engine.tasks()), pause=5)
        assert (slow.stdout.read(), events.stdout.read()) == ("api 2", "\ndata: last\n\n")
    assert alarm_state(shop) == "OK"
    shop.quorate("logs", "--requests", "--tail=5")


def test_services_are_spread_again_after_two_zones_return_and_500_raises_the_alarm(shop):
    def zones_per_service():
        placed = [running(shop, name) for name in ("shop_web", "shop_api", ROUTER)]
        return [len(set(nodes)) for nodes in placed if len(nodes) == 2]

    shop.quorate("cluster", "volume", "snapshot", "shop_data")
    for zone in WORKER_ZONES:
        shop.lab.switches.zone_down(zone)
    eventually(lambda: zones_per_service() == [1, 1, 1], pause=2)
    advice = r"snapshot of .* ago.*volume restore shop_data --zone use1-az1"
    eventually(lambda: re.search(advice, shop.quorate("ps").stdout), pause=10)
    risks = rf"(?s)would stop all tasks of {ROUTER}.*{advice}"
    eventually(lambda: re.search(risks, shop.quorate("cluster", "status").stdout), pause=10)
    eventually(lambda: all(shop.get(f"https://{HOST}") for _ in range(10)))

    with (
        shop.steady_requests(f"https://{HOST}/api/status?500", rate=1),
        shop.steady_requests(f"https://{HOST}/") as pages,
        shop.steady_requests(f"https://{HOST}/api") as calls,
    ):
        returned = time.monotonic()
        for zone in WORKER_ZONES:
            shop.lab.switches.zone_up(zone)
        eventually(lambda: zones_per_service() == [2, 2, 2], 600, pause=2)
        print(f"spread after {time.monotonic() - returned:.0f} s")
        eventually(lambda: alarm_state(shop) == "ALARM", pause=5)

    print(pages.tally(), calls.tally())
    assert (pages.tally().failures, calls.tally().failures) == ((), ())
    assert "alarm site-errors is firing" in shop.quorate("cluster", "status").stdout
