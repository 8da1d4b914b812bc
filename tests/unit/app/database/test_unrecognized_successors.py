"""A release that leaves one volume and starts an empty one needs consent, whatever their names are."""

from ....memory_swarm.cluster import service
from .managed_databases import assert_refused

PINNED = {"x-quorate": {"storage": "pinned"}}


def release(shop, name, image, mount):
    volume, _, _ = mount.partition(":")
    services = {"web": service(), name: {"image": image, "volumes": [mount]}}
    return shop.release(services, "--allow=not-pinned", volumes={volume: PINNED})


def test_replacing_redis_with_valkey_does_not_empty_the_queue(shop, site):
    assert release(shop, "redis", "redis:7", "redis-data:/data").code == 0

    assert_refused(release(shop, "valkey", "valkey/valkey:8", "valkey-data:/data"), "volume-replaced")


def test_another_packaging_of_mysql_does_not_start_an_empty_database(shop, site):
    assert release(shop, "mysql", "bitnami/mysql:8", "mysql-data:/bitnami/mysql/data").code == 0

    assert_refused(release(shop, "db", "mariadb:11", "db-data:/var/lib/mysql"), "volume-replaced")


def test_another_nfs_directory_under_the_same_name_needs_consent(shop, site):
    def mount(device):
        volume = {"driver_opts": {"type": "nfs", "o": "addr=nas.test", "device": device}}
        return shop.release({"web": service(volumes=["files:/uploads"])}, volumes={"files": volume})

    assert mount(":/shop").code == 0

    assert_refused(mount(":/empty"), "volume-replaced")


def test_adding_a_volume_beside_the_others_needs_no_consent(shop, site):
    assert release(shop, "redis", "redis:7", "redis-data:/data").code == 0
    services = {"web": service(volumes=["up:/uploads"]), "redis": {"image": "redis:7"}}
    services["redis"]["volumes"] = ["redis-data:/data"]

    shop.given(services, "--allow=not-pinned", volumes={"redis-data": PINNED, "up": PINNED})


def test_the_rollback_of_an_accepted_replacement_needs_no_consent(shop, site):
    assert release(shop, "redis", "redis:7", "redis-data:/data").code == 0
    assert release(shop, "valkey", "valkey/valkey:8", "valkey-data:/data").code == 1
    shop.succeed("deploy", "--allow=not-pinned", "--allow=volume-replaced")

    shop.succeed("rollback", "--allow=not-pinned")

    assert "shop_redis" in shop.names("service")
