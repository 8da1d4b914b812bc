"""The deployment contract against the in-memory engine. tests/lab/agent runs it against real engines."""

import pytest

from ...engine_contract import ContractStack, DeploymentContract
from ...memory_swarm.cluster import DOCKER_HOST, IMAGE


@pytest.fixture
def stack(cluster):
    def wait(condition):
        for _ in range(60):
            cluster.sleep(0.5)
            if found := condition():
                return found
        raise AssertionError("timed out")

    probe = {"Test": ["CMD-SHELL", "exit 1"], "Interval": 10**9, "Retries": 1}
    cluster.swarm.registry.push("unhealthy", healthcheck=probe)
    cluster.swarm.registry.missing.add("registry.example.com/missing:1")
    return ContractStack(cluster.engine, DOCKER_HOST, IMAGE, "unhealthy", wait)


class TestMemoryEngine(DeploymentContract):
    pass
