import pytest

from ....memory_swarm.repository import open_repository


@pytest.fixture
def shop(tmp_path, monkeypatch, real_compose):
    with open_repository(tmp_path / "shop", monkeypatch) as repository:
        yield repository
