import pytest

from ...memory_swarm.repository import open_repository
from ...memory_swarm.site import Site


@pytest.fixture
def shop(tmp_path, monkeypatch, real_compose):
    with open_repository(tmp_path / "shop", monkeypatch) as repository:
        yield repository


@pytest.fixture
def site(shop, monkeypatch):
    return Site(shop, monkeypatch)
