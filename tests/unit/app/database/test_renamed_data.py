"""A service and its volume that are renamed together would start without their data."""

import pytest

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ....memory_swarm.cluster import service
from ....memory_swarm.site import routed
from .managed_databases import assert_refused


def test_renaming_a_service_with_its_efs_volume_needs_consent(shop, site):
    def release(name):
        web = routed(volumes=[f"{name}-uploads:/uploads"], deploy={"replicas": 2})
        return shop.release({name: web}, volumes={f"{name}-uploads": {"x-quorate": {"storage": "efs"}}})

    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    assert release("web").code == 0

    assert_refused(release("app"), "volume-replaced")


def test_renaming_a_database_with_its_volume_needs_consent(shop, site):
    def release(name):
        db = {"image": "postgres:17", "volumes": [f"{name}-data:/var/lib/postgresql/data"]}
        volumes = {f"{name}-data": {"x-quorate": {"storage": "pinned"}}}
        return shop.release(
            {name: db, "web": routed(depends_on=[name])}, "--allow=not-pinned", volumes=volumes
        )

    assert release("db").code == 0

    assert_refused(release("postgres"), "volume-replaced")


def test_a_renamed_nfs_volume_needs_consent_only_for_another_directory(shop):
    def release(name, device):
        volume = {"driver_opts": {"type": "nfs", "o": "addr=nas.test", "device": device}}
        return shop.release({name: service(volumes=[f"{name}:/uploads"])}, volumes={name: volume})

    assert release("web", ":/shop_web").code == 0

    result = release("app", ":/shop_web")

    assert result.code == 0, result.output
    shop.succeed("rollback")
    assert_refused(release("app", ":/empty"), "volume-replaced")


def test_a_volume_that_is_left_for_an_unrelated_one_stays_protected(shop):
    pinned = {"x-quorate": {"storage": "pinned"}}
    before = {"web": service(), "beat": service(volumes=["beat:/var/run/beat"])}
    shop.given(before, "--allow=not-pinned", volumes={"beat": pinned})

    after = {"web": service(volumes=["uploads:/app/uploads"])}
    assert_refused(shop.release(after, "--allow=not-pinned", volumes={"uploads": pinned}), "volume-replaced")
    shop.succeed("deploy", "--allow=not-pinned", "--allow=volume-replaced")

    assert "similar-volume" not in shop.succeed("deploy", "--check", "--allow=not-pinned").output
    renamed = after | {"beat": service(volumes=["state:/var/run/beat"])}
    volumes = {"uploads": pinned, "state": pinned}
    assert_refused(shop.release(renamed, "--allow=not-pinned", volumes=volumes), "volume-replaced")


def test_a_cache_that_follows_a_removed_one_only_warns(shop):
    def release(name):
        services = {"web": service(), name: service(volumes=[f"{name}:/data"])}
        return shop.given(
            services, "--allow=not-pinned", volumes={name: {"x-quorate": {"storage": "pinned"}}}
        )

    release("cache")
    shop.given({"web": service()})

    assert "similar-volume" in release("queue").output


@pytest.mark.parametrize(
    "mounts",
    [
        pytest.param({"web": [], "worker": ["state:/state"]}, id="renamed service"),
        pytest.param({"web": ["assets:/assets"], "worker": ["state:/state"]}, id="beside a new volume"),
        pytest.param({"web": ["state:/var/run/beat"]}, id="same path"),
        pytest.param({"web": [], "beat": ["state:/state"]}, id="same service"),
    ],
)
def test_more_than_an_equal_image_needs_consent(shop, mounts):
    def release(mounts):
        services = {name: service(volumes=own) for name, own in mounts.items()}
        volumes = {name: {"x-quorate": {"storage": "pinned"}} for name in ("assets", "beat", "state")}
        return shop.release(services, "--allow=not-pinned", volumes=volumes)

    assert release({"web": [], "beat": ["beat:/var/run/beat"]}).code == 0

    assert_refused(release(mounts), "volume-replaced")
