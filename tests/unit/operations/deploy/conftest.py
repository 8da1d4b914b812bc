import pytest

from ....memory_swarm.cluster import MemoryCluster


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    return MemoryCluster(tmp_path, monkeypatch)
