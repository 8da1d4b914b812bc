"""The removal of a release's old services is safe to interrupt."""

import pytest

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import routed


def application(version):
    web = routed(version, environment={"VERSION": version, "CALLS_HOST": f"cache{version}"})
    return {f"cache{version}": service(), f"web{version}": web}


@pytest.mark.parametrize("removed", ["shop_web1", "shop_cache1"])
@pytest.mark.parametrize("command", [("deploy",), pytest.param(("rollback", 1), marks=pytest.mark.slow)])
def test_no_request_reaches_an_old_service_whose_dependency_is_removed(shop, site, command, removed):
    shop.given(application("1"))
    failures = site.watch()
    shop.write(application("2"))
    run_until(shop, lambda: ("remove", "service", removed) in shop.swarm.writes, "kill", "deploy")
    shop.sleep(120)

    shop.succeed(*command)

    assert not failures
