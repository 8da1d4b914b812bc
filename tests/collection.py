"""A pytest plugin that reduces the cost of collection, which every worker repeats.

In a fresh checkout, most of that cost is filling the caches of Python, pytest and Hypothesis. Workers take
turns, so that one fills each cache and the others read it.
"""

import fcntl
import gc
from contextlib import contextmanager
from pathlib import Path

import pytest


@contextmanager
def _locked(path):
    with path.open() as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector):
    if not isinstance(collector, pytest.Module):
        return (yield)
    with _locked(collector.path):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems():
    """In this hook, Hypothesis parses each of the project's modules to find its constants."""
    with _locked(Path(__file__)):
        return (yield)


def pytest_collection_finish():
    """Modules and tests live as long as the process, so the garbage collector need not scan them."""
    gc.freeze()
