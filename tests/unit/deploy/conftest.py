from dataclasses import replace

import pytest

from quorate.deploy import deploy_stack

from ...memory_swarm.cluster import MemoryCluster


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    # Start at the longest pause, because polls take most of a test's time.
    monkeypatch.setattr(deploy_stack, "POLLS", replace(deploy_stack.POLLS, first=deploy_stack.POLLS.most))
    return MemoryCluster(tmp_path, monkeypatch)
