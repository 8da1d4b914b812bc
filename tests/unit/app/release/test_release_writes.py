"""The engine writes of a release, in their order. A change here changes what a running site goes through."""

import re

import pytest

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ....memory_swarm.site import routed

pytestmark = pytest.mark.slow

LOCK = "create config quorate-lock.shop"
UNLOCK = "remove config quorate-lock.shop"
LOCK_INGRESS = "create config quorate-lock.quorate-ingress"
UNLOCK_INGRESS = "remove config quorate-lock.quorate-ingress"
LOG = "update config quorate-deployments.shop"
MARK_GOOD = MARK_ENDED = "update config quorate-revision.shop.2"
UPDATE_ROUTER = [
    "create config quorate-ingress_router-*-common.cfg",
    "create config quorate-ingress_router-*-unavailable.html",
    "create config quorate-ingress_router-*-routes.map",
    "create config quorate-ingress_router-*-router.cfg",
    "update service quorate-ingress_router",
]
WRITE_RELEASE = [
    "update service shop_migrate",
    "remove service shop_worker",
    "update service shop_web",
    "create config quorate-revision.shop.2",
]
RESTORE = [
    LOG,
    "update service shop_web",
    "create service shop_worker",
    "create config quorate-revision.shop.3",
    "update config quorate-revision.shop.3",
    LOG,
]


def application(version, script="serve 200", port=8000):
    migrated = {"migrate": {"condition": "service_completed_successfully"}}
    return {
        "migrate": service(version, "sleep 2"),
        "web": routed(version, f"{script} {port}", port=port, depends_on=migrated),
    }


@pytest.fixture(autouse=True)
def first_release(shop, site):
    shop.given({**application("1"), "worker": service(restart="always")})
    shop.swarm.writes.clear()


def take_writes(shop):
    """Return the writes since the last call, without digests, random names and the renewals of locks."""
    writes = [re.sub(r"[0-9a-f]{8,}", "*", " ".join(write)) for write in shop.swarm.writes]
    shop.swarm.writes.clear()
    return [write for write in writes if not write.startswith("update config quorate-lock.")]


def test_a_good_release_adds_its_route_first_and_removes_the_old_one_last(shop):
    shop.given(application("2", port=3000))

    record_routes = [LOCK_INGRESS, "create config quorate-routes.*", UNLOCK_INGRESS]
    add_route = [*record_routes, LOCK_INGRESS, *UPDATE_ROUTER, UNLOCK_INGRESS]
    remove_route = [
        "remove config quorate-routes.*",
        LOCK_INGRESS,
        *UPDATE_ROUTER,
        "remove config quorate-ingress_router-*-common.cfg",
        "remove config quorate-ingress_router-*-unavailable.html",
        "remove config quorate-ingress_router-*-routes.map",
        "remove config quorate-ingress_router-*-router.cfg",
        UNLOCK_INGRESS,
    ]
    assert take_writes(shop) == [LOCK, *add_route, LOG, *WRITE_RELEASE, *remove_route, MARK_GOOD, LOG, UNLOCK]


def test_a_failed_release_restores_all_but_its_migration_under_the_same_lock(shop):
    assert shop.release(application("2", "serve 500")).code == 1
    assert take_writes(shop) == [LOCK, LOG, *WRITE_RELEASE, LOG, MARK_ENDED, *RESTORE, UNLOCK]


@pytest.mark.parametrize(
    ("script", "code", "ending"),
    [("serve 200", 0, [MARK_GOOD, LOG]), ("serve 500", 1, [LOG, MARK_ENDED, *RESTORE])],
    ids=["good", "failed"],
)
def test_a_repeated_release_writes_only_what_the_interrupted_one_has_left(shop, script, code, ending):
    shop.write(application("2", script))
    assert run_until(shop, has_task(shop, "shop_web", "2", "starting"), "ctrl-c", "deploy").code == 130
    assert take_writes(shop) == [LOCK, LOG, *WRITE_RELEASE, LOG, MARK_ENDED, UNLOCK]

    assert shop.run("deploy").code == code
    assert take_writes(shop) == [LOCK, LOG, *ending, UNLOCK]
