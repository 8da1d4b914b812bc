"""A service with data gets ten minutes to pass its health check, when its tasks are next replaced."""

import pytest

from ....memory_swarm.cluster import service
from ....memory_swarm.site import routed
from ..release_services import DATA, container

SECOND = 10**9
CHECK = {"test": "true", "interval": "5s", "retries": 5}
STORED = {"volumes": ["data:/data"], "healthcheck": CHECK}
AUTOSCALED = {"labels": {"quorate.scale.max": "3"}, "resources": {"reservations": {"cpus": "0.1"}}}


def seconds(shop, name, setting="StartPeriod"):
    return (container(shop, name).get("Healthcheck") or {}).get(setting, 0) / SECOND


def database(version="1", **keys):
    return service(version, **STORED | keys)


def test_only_a_checked_writer_without_a_route_or_autoscaling_gets_ten_minutes(shop, site):
    expected = {
        "db": (database(), 600),
        "own": (database(healthcheck=CHECK | {"start_period": "20s"}), 20),
        "disabled": (database(healthcheck={"disable": True}), 0),
        "unchecked": (service(volumes=["data:/data"]), 0),
        "reader": (database(volumes=["data:/data:ro"]), 0),
        "stateless": (service(healthcheck=CHECK), 0),
        "scaled": (database(deploy=AUTOSCALED), 0),
        "web": (routed(**STORED), 10),
    }

    shop.given({name: keys for name, (keys, _) in expected.items()}, **DATA)

    for name, (_, period) in expected.items():
        assert seconds(shop, name) == period, name
    assert seconds(shop, "db", "StartInterval") == 5


def test_the_check_of_an_image_counts_and_its_longer_period_stays(shop):
    for name, period in (("short", 5), ("long", 3600)):
        check = {"Test": ["CMD", "true"], "Interval": 60 * SECOND, "StartPeriod": period * SECOND}
        shop.swarm.registry.push(f"{name}:1", healthcheck=check)

    shop.given(
        {name: service(image=f"{name}:1", volumes=["data:/data"]) for name in ("short", "long")}, **DATA
    )

    assert seconds(shop, "short") == 600
    assert seconds(shop, "short", "StartInterval") == 0  # The engine's 5 seconds still apply.
    assert not container(shop, "long").get("Healthcheck")


def test_the_default_alone_restarts_nothing(shop):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.app.prepare.task_defaults.needs_recovery_period", lambda _: False)
        shop.given({"db": database()}, **DATA)

    shop.given({"db": database()}, **DATA)
    assert (len(shop.swarm.history), seconds(shop, "db")) == (1, 0)

    for _ in range(2):
        shop.given({"db": database("2")}, **DATA)
    assert (len(shop.swarm.history), seconds(shop, "db")) == (2, 600)


@pytest.mark.slow
def test_a_service_that_becomes_autoscaled_loses_the_default(shop):
    shop.given({"worker": database(deploy={"resources": AUTOSCALED["resources"]})}, **DATA)

    shop.given({"worker": database(deploy=AUTOSCALED)}, **DATA)

    assert seconds(shop, "worker") == 0
