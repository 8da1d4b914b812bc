"""`pool` names memory limits that the recommended node cannot provide."""

import pytest

POOL = "pool --zones 3 --compose base"


def analyzer(resources):
    service = f"{{image: analyzer, deploy: {{resources: {resources}}}}}"
    return f"services: {{analyzer: {service}, web: {{image: web, mem_reservation: 64m}}}}"


@pytest.mark.parametrize(
    ("resources", "exceeds"),
    [
        ("{limits: {memory: 4G}}", True),
        ("{limits: {memory: 512M}}", False),
        ("{limits: {memory: 4G}, reservations: {memory: 4G}}", False),
        ("{limits: {memory: '${UNSET}'}}", False),
    ],
)
def test_the_planner_names_a_memory_limit_that_exceeds_the_recommended_node_size(planner, resources, exceeds):
    result = planner(POOL, base=analyzer(resources))
    assert result["code"] == 0
    assert any("limit exceeds" in line and "analyzer (4 GiB)" in line for line in result["advice"]) == exceeds


def test_the_planner_takes_a_memory_limit_from_the_compose_override_file(planner):
    files = {"base": analyzer("{limits: {memory: 512M}}"), "prod": analyzer("{limits: {memory: 4G}}")}
    assert "analyzer (4 GiB)" in planner(f"{POOL} --compose prod", **files)["advice"][-1]
