"""Tasks get keepalives, fresh lookups on EFS and a relay's graceful stop when they are next replaced."""

import json
from pathlib import Path

import pytest

from ....compat import record_managed_data
from ....compat.record_managed_data import SERVICES, provision
from ....compat.recorded_repository import recorded_repository
from ....memory_swarm.cluster import service
from ..release_services import container

KEEPALIVE = "net.ipv4.tcp_keepalive_time"
VOLUMES = {"uploads": {"x-quorate": {"storage": "efs"}}}


def test_tasks_send_keepalives_unless_they_have_their_own_or_the_host_network(shop):
    services = {
        "web": service(),
        "own": service(sysctls={KEEPALIVE: "60"}),
        "host": service(networks=["node"], deploy={"placement": {"constraints": ["node.role == worker"]}}),
    }

    shop.given(services, networks={"node": {"external": True, "name": "host"}})

    sysctls = [container(shop, name).get("Sysctls") or {} for name in services]
    assert sysctls == [{KEEPALIVE: "300"}, {KEEPALIVE: "60"}, {}]


@pytest.mark.slow
def test_only_the_replaced_tasks_get_keepalives_and_fresh_lookups(shop):
    def services(version):
        mounts = {"volumes": ["uploads:/uploads"]}
        migrated = {"migrate": {"condition": "service_completed_successfully"}}
        return {
            "web": service(version, depends_on=migrated, **mounts),
            "worker": service(**mounts),
            "migrate": service(script="exit 0", **mounts),
        }

    provision(shop, {record_managed_data.FILE_SYSTEM_ITEM: "fs-1.test"})
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.app.prepare.task_defaults._with_keepalive", lambda spec: spec)
        patch.setattr("quorate.app.storage.efs._with_fresh_lookups", dict)
        shop.given(services("1"), volumes=VOLUMES)
    before = len(shop.swarm.history)

    for version in ("1", "2", "2"):
        shop.given(services(version), volumes=VOLUMES)

    (task,) = shop.swarm.history[before:]
    assert task.name == "shop_web"
    assert task.container["Sysctls"] == {KEEPALIVE: "300"}
    assert "lookupcache=positive" in json.dumps(task.container["Mounts"])


@pytest.mark.slow
def test_a_relay_of_0_5_0_gets_its_minute_when_it_is_replaced(real_compose, tmp_path, monkeypatch):
    stored = json.loads((Path(record_managed_data.__file__).parent / "managed_data/0.5.0.json").read_text())
    with recorded_repository(stored, tmp_path / "shop", monkeypatch) as shop:
        provision(shop, stored["items"])
        services = SERVICES | {"web": SERVICES["web"] | {"image": "registry.example.com/shop:2"}}
        before = len(shop.swarm.history)
        shop.given(services, volumes=VOLUMES)
        assert [task.name for task in shop.swarm.history[before:]] == ["shop_web"]

        services["db"] = SERVICES["db"] | {"networks": {"default": {"aliases": ["postgres"]}}}
        for _ in range(2):
            shop.given(services, volumes=VOLUMES)

        assert len(shop.runs("shop_db")) == 4
        assert container(shop, "db")["StopGracePeriod"] > 60e9
        assert "tasks.shop_db" in container(shop, "db")["Command"]
