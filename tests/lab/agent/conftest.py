"""Gives each join and steward test its own lab, provisioned with boto3."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from .cluster import Cluster, cluster_in


@pytest.fixture
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with cluster_in(tmp_path_factory.mktemp("lab")) as cluster:
        yield cluster
