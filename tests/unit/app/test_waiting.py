"""A release spends no time that its rules do not need."""

import pytest

from ...memory_swarm.cluster import service
from ...memory_swarm.site import routed

pytestmark = pytest.mark.slow

MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}


def test_a_dependent_starts_while_swarm_still_monitors_the_completed_migration(shop):
    monitored = {"update_config": {"monitor": "60s"}}
    for version in "1223":
        migrate, start = service(version, "true", deploy=monitored), shop.swarm.now
        shop.given({"migrate": migrate, "web": service(version, depends_on=MIGRATED, restart="always")})
        assert shop.swarm.now - start < 30

    shop.sleep(300)
    assert shop.runs("shop_migrate") == ["1 complete", "2 complete", "3 complete"]


def test_an_unchanged_release_needs_few_round_trips(shop, site):
    shop.given({"web": routed()})
    shop.round_trips = 0

    shop.succeed("deploy")

    assert shop.round_trips <= 22
