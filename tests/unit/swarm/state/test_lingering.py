"""A drain waits for a replaced router's ordinary requests, but not for its WebSockets."""

from collections import defaultdict

import pytest

from quorate.app.routes.ingress_specs import router_service
from quorate.swarm.state.lingering import read_task_at

ROUTER = router_service("haproxy", []).spec(defaultdict(str))["TaskTemplate"]


@pytest.mark.parametrize(
    ("template", "desired", "seconds", "occupies"),
    [
        (ROUTER, "shutdown", 89, True),
        (ROUTER, "shutdown", 90, False),
        (ROUTER, "remove", 90, False),
        (ROUTER, "running", 900, True),
        ({"ContainerSpec": {"Image": "db"}}, "shutdown", 900, True),
    ],
)
def test_only_a_router_stops_counting_while_it_shuts_down(template, desired, seconds, occupies):
    raw = {"ID": "t", "Spec": template, "DesiredState": desired, "Status": {"State": "running"}}
    assert read_task_at(raw | {"UpdatedAt": "1970-01-02T00:00:00Z"}, 86400 + seconds).occupies == occupies
