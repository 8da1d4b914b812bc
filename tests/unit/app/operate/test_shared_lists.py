"""`quorate logs` and `ps` take the tasks of all services from one list."""

import pytest

from ....memory_swarm.cluster import service

pytestmark = pytest.mark.slow


def test_each_service_gets_only_its_own_tasks_and_lines(shop):
    shop.given({name: service(script=f"echo from {name}; sleep 9999") for name in ("api", "web")})

    for selected, names in (([], ["api", "web"]), (["web"], ["web"])):
        lines = shop.succeed("logs", *selected, "--json").document["lines"]
        assert sorted((line["service"], line["text"]) for line in lines) == [(n, f"from {n}") for n in names]
        rows = shop.succeed("ps", *selected, "--json").document["services"]
        assert [(row["service"], row["ready"]) for row in rows] == [(name, 1) for name in names]
