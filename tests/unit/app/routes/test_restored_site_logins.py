"""A login while a restore retires the service that had it."""

import pytest

from quorate.app.routes.labels import required_logins

from ....memory_swarm.site import HOST, routed
from ..protected_site import SLOW_START, TWO, protected, route_records, store

pytestmark = pytest.mark.slow

ADMIN = "admin.example.com"


@pytest.fixture(autouse=True)
def _public_site(shop, site):
    shop.given({"web": routed("1", host=HOST)})
    store(shop)


def watch_visits(shop, site):
    """Collect each (version, whether it needs a login) that any router serves, at any moment.

    Routers are replaced one at a time, so one router's login must not be paired with another's destination.
    """
    visits = set()

    def visit(*_):
        for routes in site._routers():
            logins = required_logins(routes)
            for route in routes:
                for task in shop.swarm.in_dns(route.service):
                    visits.add((task.env["VERSION"], route.address in logins))

    shop.after_call.append(visit)
    shop.swarm.on_step.append(visit)
    return visits


def public_versions(visits):
    return {version for version, needs_login in visits if not needs_login}


def fail_behind_the_router(site, patch, version):
    def status(route):
        return 500 if (200, version) in site.responses(route.address) else real_status(route)

    real_status = site._status
    patch.setattr(site, "_status", status)


@pytest.mark.parametrize("host", [HOST, ADMIN])
def test_a_restore_keeps_the_login_of_a_service_until_it_is_retired(shop, site, monkeypatch, host):
    visits = watch_visits(shop, site)
    fail_behind_the_router(site, monkeypatch, "2")

    result = shop.release({"admin": protected("2", host=host)})

    assert (result.code, "shop_admin  removed" in result.output) == (1, True), result.output
    assert (("2", True) in visits, public_versions(visits)) == (True, {"1"}), result.output
    assert (site.responses(), site.admits(""), route_records(shop)) == ({(200, "1")}, True, [])


def test_a_restore_keeps_the_login_of_a_half_updated_service_until_it_is_retired(shop, site):
    unready = protected("2", "sleep 9000", host=ADMIN, **TWO)
    shop.release({"web": routed("1", host=HOST), "admin": unready}, "--no-rollback", "--timeout", "10")
    visits = watch_visits(shop, site)

    result = shop.release({"admin": protected("3", SLOW_START, host=HOST, **TWO)}, "--timeout", "35")

    assert (result.code, "shop_admin  removed" in result.output) == (1, True), result.output
    assert (("3", True) in visits, public_versions(visits)) == (True, {"1"}), result.output
    assert (site.responses(), site.admits(""), route_records(shop)) == ({(200, "1")}, True, [])
