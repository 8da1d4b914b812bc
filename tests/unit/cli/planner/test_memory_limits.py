"""`pool` names memory limits that the recommended node cannot provide."""

import pytest

POOL = "pool --zones 3 --compose base"


def analyzer(resources):
    return f"services: {{analyzer: {{image: analyzer, deploy: {{resources: {resources}}}}}}}"


@pytest.mark.parametrize(
    ("resources", "exceeds"),
    [
        ("{limits: {memory: 4G}}", True),
        ("{limits: {memory: 512M}}", False),
        ("{limits: {memory: 4G}, reservations: {memory: 4G}}", False),
        ("{limits: {memory: '${UNSET}'}}", False),
    ],
)
def test_a_limit_above_the_recommended_nodes_memory_is_named(planner, resources, exceeds):
    result = planner(POOL, base=analyzer(resources))
    assert result["code"] == 0
    assert any("limit exceeds" in line and "analyzer (4 GiB)" in line for line in result["advice"]) == exceeds


def test_an_override_replaces_the_limit(planner):
    files = {"base": analyzer("{limits: {memory: 512M}}"), "prod": analyzer("{limits: {memory: 4G}}")}
    assert "analyzer (4 GiB)" in planner(f"{POOL} --compose prod", **files)["advice"][-1]
