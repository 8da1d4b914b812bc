"""A service and its volume that are renamed together would start without their data."""

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from .....memory_swarm.site import routed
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
