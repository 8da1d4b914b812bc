"""An application that 0.4.0 deployed keeps serving through an upgrade to 0.8.0, and can be restored."""

import json
import os

import pytest

from quorate.app.routes.publishing import ensure_ingress
from quorate.cli.app.common import open_leader
from quorate.client.request_table import RequestTable
from quorate_lab.hosts.engines import IMAGE_ENGINE
from quorate_lab.lab import Lab

from ..app.conftest import CONFIG, Developer
from ..app.shared_host import server
from ..debian_13 import compose_environment
from ..waiting import eventually
from .conftest import folder
from .operator_user import CLUSTER
from .released_checkout import ReleasedCheckout
from .upgrading import PARAMETERS, UpgradeSite

pytestmark = [pytest.mark.part("releases"), pytest.mark.timeout(1800)]

HOST = "shop.example.com"
URL = f"https://{HOST}/"
LISTENERS = [
    {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "*.example.com"},
    {"name": "http", "port": 80, "target": 81},
]
"""Without `http2`, which 0.4.0 rejects."""
SMALL = CONFIG | {
    "quorate:managers": "3",
    "quorate:survive": "zone",
    "quorate:zones": '["use1-az1", "use1-az2", "use1-az4"]',
    "quorate:image": f"resolve:ssm:{PARAMETERS['image']}",
    "quorate:crossZone": "true",
    "quorate:backup": "true",
    "quorate:deregistrationDelay": "10",
    "quorate:ingress": json.dumps(LISTENERS),
}


def write_application(shop, **keys):
    web = server("${VERSION}", HOST, replicas=2)
    del web["deploy"]["labels"]["quorate.timeout"]
    store = {
        "image": "busybox",
        "command": ["sleep", "9999"],
        "stop_signal": "SIGKILL",
        "restart": "always",
        "volumes": ["data:/data"],
    }
    settings = {"cluster": CLUSTER, "region": "us-east-1", "stack": shop.stack, "project": "upgrade"}
    volumes = {"data": {"driver": "quorate-ebs", "driver_opts": {"size": "1", "zone": "use1-az1"}}}
    shop.write(
        {
            "compose.yaml": {"services": {"web": web, "store": store}, "volumes": volumes},
            "compose.quorate.yaml": {"x-quorate": settings | keys},
        }
    )


@pytest.fixture
def site():
    with folder() as directory:
        site = UpgradeSite(Lab(directory))
        site.lab.start()
        yield site


def test_a_0_4_0_application_is_upgraded_rolled_back_and_restored(site, tmp_path, monkeypatch):
    lab, release = site.lab, ReleasedCheckout("0.4.0", tmp_path / "release")
    release.install_agent(site.publish(IMAGE_ENGINE))
    release.provision(lab, SMALL)
    lab.wait_healthy(600)
    lab.image("library/busybox")
    for environment in (lambda: compose_environment(tmp_path / "docker"), lab.environment):
        for name, value in environment().items():
            monkeypatch.setenv(name, value)
    shop = Developer(lab, tmp_path / "shop", {**os.environ, "QUORATE_CLUSTER": CLUSTER})
    write_application(shop)
    for version in ("first", "second"):
        release.quorate(shop, "variables", "set", f"VERSION={version}")
        release.quorate(shop, "deploy")
    release.quorate(shop, "exec", "store", "--", "sh", "-c", "echo kept >/data/file && sync")
    backup = json.loads(release.quorate(shop, "cluster", "backup", "--json"))["backup"]["id"]
    old_hosts = {host.instance_id for host in lab.hosts()}

    with shop.steady_requests(URL, rate=5) as requests:
        previous = ReleasedCheckout("0.8.0", tmp_path / "previous")
        previous.provision(lab, SMALL)
        previous.install_agent(site.publish(IMAGE_ENGINE))
        previous.quorate(shop, "cluster", "upgrade", "--interrupt")
        eventually(lambda: lab.deploy(SMALL), pause=5)  # The report may still list a terminated node.
        write_application(shop, rules=2)
        with open_leader(table := RequestTable(CLUSTER, None)) as leader:  # as `quorate up` does
            assert ensure_ingress(leader, table.plan(), print)
        shop.quorate("deploy")
        assert shop.get(URL) == "second"
        shop.quorate("rollback", "1")
        assert shop.get(URL) == "first"
    print(requests.tally())
    assert requests.tally().failures == ()
    nodes = json.loads(shop.quorate("cluster", "nodes", "--json").stdout)["nodes"]
    assert [node["agent"] for node in nodes] == ["0.8.0"] * 3
    new_hosts = {host.instance_id for host in lab.hosts()}
    assert not new_hosts & old_hosts

    site.publish(IMAGE_ENGINE)
    site.aws("ec2").terminate_instances(InstanceIds=sorted(new_hosts))
    eventually(lambda: shop.quorate("cluster", "restore", backup, "--check"), pause=10)
    shop.quorate("cluster", "restore", backup, "--yes")
    assert eventually(lambda: shop.get(URL), pause=2) == "second"
    read = eventually(lambda: shop.quorate("exec", "store", "--", "cat", "/data/file"), pause=10)
    assert read.stdout == "kept\n"
