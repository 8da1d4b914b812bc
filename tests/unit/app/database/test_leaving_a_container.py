"""A move from a container to RDS needs consent and the lock."""

from quorate.app.database import switch

from ..release.test_lost_lock import assert_lost, suspend_before, take_over
from .managed_databases import CONSENT, _databases, assert_refused, hosts, services

__all__ = ["_databases", "suspend_before"]


def test_a_server_whose_image_sets_its_data_directory_is_not_left_without_consent(shop):
    before = services(database="")
    before["db"] |= {"image": "acme/shop-postgres:17", "volumes": ["rows:/pgdata"]}
    shop.given(
        before,
        "--allow=not-pinned",
        "--allow=sample-secret",
        volumes={"rows": {"x-quorate": {"storage": "pinned"}}},
    )

    assert_refused(shop.release(services()))
    assert hosts(shop) == {None}

    shop.given(services(), CONSENT)
    assert hosts(shop) == {"main.test"}


def test_a_laptop_that_wakes_without_its_lock_leaves_the_server_running(shop, suspend_before):
    before = services(database="")
    shop.given(before)
    server = shop.engine.stack("shop").specs["shop_db"]
    suspend_before(switch, "_stop", lambda: take_over(shop))

    assert_lost(shop.release(services(), CONSENT))
    assert shop.engine.stack("shop").specs.get("shop_db") == server
