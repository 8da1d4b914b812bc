"""Shares one cluster behind a load balancer among the tests that leave it unchanged."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from quorate_lab.hosts.requirements import check_machine

from ..folder_labs import lab_of_folder
from .ingress_lab import IngressSite, ingress_lab


@pytest.fixture(scope="session", autouse=True)
def _machine() -> None:
    check_machine()


@contextmanager
def _serving_site() -> Iterator[IngressSite]:
    with ingress_lab() as started:
        started.serve_web()
        yield started


@pytest.fixture(scope="module")
def site() -> IngressSite:
    """Starts one manager and a worker in each of three zones, with the stacks `ingress` and `web`."""
    return lab_of_folder(_serving_site)
