"""Makes each mistake in mistakes.py on one running cluster, alone and after a manager termination."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from ..timers import shorten_timers
from ..waiting import eventually
from .boots import Boots
from .cluster import MemberWatch, cluster_in
from .mistakes import MISTAKES, PATIENCE, Mistake, make

pytestmark = pytest.mark.part("membership")

BESIDE = [pytest.param(None, id="alone"), pytest.param(4, id="after-a-termination")]


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Boots]:
    """Form one cluster of five managers and a worker. Every test leaves it healthy."""
    with cluster_in(tmp_path_factory.mktemp("lab")) as cluster:
        boots = Boots(cluster, with_mistakes=True)
        boots.prepare()
        shorten_timers(cluster.lab, cluster.layout.image, unresponsive=45, handover=30)
        cluster.layout.launch()
        yield boots


@pytest.mark.parametrize("ended", BESIDE)
@pytest.mark.parametrize("name", MISTAKES)
def test_a_cluster_recovers_from_an_operator_mistake_without_losing_quorum(
    running: Boots, name: str, ended: int | None
) -> None:
    """After an operator mistake, the cluster becomes healthy again without ever losing quorum."""
    cluster = running.cluster
    eventually(running.is_whole, PATIENCE)
    before = cluster.cluster_ids()
    with MemberWatch(cluster) as watch:
        make(Mistake(name, list(MISTAKES).index(name) % 4, ended), cluster)
        eventually(running.is_whole, PATIENCE)
    assert watch.lost_quorum == []
    assert cluster.cluster_ids() == before and len(before) == 1
