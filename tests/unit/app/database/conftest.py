import pytest

from .real_rds import create_template, open_rds


@pytest.fixture(scope="session")
def empty_instance(tmp_path_factory):
    return create_template(tmp_path_factory.mktemp("pg"))


@pytest.fixture
def rds(shop, site, empty_instance, tmp_path_factory, monkeypatch):
    # After `up`, the proxy's image has a digest, and so the relay is the same in every release.
    monkeypatch.setenv("QUORATE_INGRESS_IMAGE", f"registry.example.com/haproxy@sha256:{'a' * 64}")
    with open_rds(shop, tmp_path_factory.mktemp("pg"), empty_instance) as instances:
        yield instances
