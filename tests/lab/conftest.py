"""Sets up the tests on real engines, and shows the hosts' logs when one fails."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate_lab.daemon import spawn
from quorate_lab.hosts.engines import ENGINE_VARIABLE, IMAGE_ENGINE
from quorate_lab.hosts.fork_server import AGENTS, DAEMON, ForkServer
from quorate_lab.lab import Lab

from ..parts import ENGINE_JOBS
from .diagnostics import dump_diagnostics
from .engine_version import check_healthy_labs
from .folder_labs import end_labs_of_folder
from .guard import watch
from .scheduling import APPLICATION_TESTS, SharedLabScheduling
from .scratch import DISK_VARIABLE, scratch_directory

LONG = {
    "outages",
    "test_operators",
    "test_traces",
    "test_boots",
    "test_manager_power_loss",
    "test_application_story",
}
ENVIRONMENT = pytest.StashKey[pytest.MonkeyPatch]()


@pytest.fixture(scope="session", autouse=True)
def _fork_server() -> Iterator[None]:
    """Fork the daemon and agents of every lab that a test starts in this process.

    Labs started by `scripts/lab` start normally.
    """
    spawn.fork_server = daemons = ForkServer.start(DAEMON)
    spawn.agent_fork_server = agents = ForkServer.start(AGENTS)
    yield
    spawn.fork_server = None
    spawn.agent_fork_server = None
    daemons.close()
    agents.close()


@pytest.fixture(scope="session", autouse=True)
def _guard() -> Iterator[None]:
    """Take the labs down even if this process is killed."""
    with pytest.MonkeyPatch.context() as patch:
        end = watch(patch)
        yield
        end()


@pytest.fixture(scope="session", autouse=True)
def _engine_check() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        check_healthy_labs(patch)
        yield


@pytest.fixture(scope="session", autouse=True)
def _last_folder(_fork_server: None, _guard: None) -> Iterator[None]:
    """Stop the last folder's labs before the fork server and guard, even in an interrupted run."""
    yield
    end_labs_of_folder()


@pytest.fixture
def scratch() -> Iterator[Path]:
    with scratch_directory() as directory:
        yield directory


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item):
    """Selects the engine of the labs that this test starts. It defaults to the node image's."""
    item.stash[ENVIRONMENT] = patch = pytest.MonkeyPatch()
    engine = ENGINE_JOBS.get(item.config.getoption("part")) or os.environ.get(ENGINE_VARIABLE)
    if item.path.stem == "test_frozen_engines":
        engine = "26.1"  # These tests have to freeze an engine, which they cannot do to 29.
    patch.setenv(ENGINE_VARIABLE, engine or IMAGE_ENGINE)
    if item.get_closest_marker("part"):
        patch.setenv(DISK_VARIABLE, "1")  # Long tests may write more than fits in memory.
    return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(item: pytest.Item, nextitem: pytest.Item | None):
    """Stop a folder's labs after its last test's fixtures, which may still use them."""
    try:
        return (yield)
    finally:
        item.stash[ENVIRONMENT].undo()
        if nextitem is None or nextitem.path.parent != item.path.parent:
            end_labs_of_folder()


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Put the longest work first: the application tests, then those that wait for elections and rolls.

    The files that use the `shared` cluster follow, so that it does not idle beside their folder's other labs.
    """
    sharing = {item.path for item in items if "shared" in item.fixturenames}
    items.sort(key=lambda item: item.path not in sharing)
    items.sort(key=lambda item: not LONG.intersection((*item.path.parts, item.path.stem)))
    items.sort(key=lambda item: not item.nodeid.startswith(APPLICATION_TESTS))


def pytest_xdist_make_scheduler(config: pytest.Config, log) -> SharedLabScheduling | None:
    """Group the files of `make test-lab`. Those of a part are long enough to be worth a lab each."""
    if config.getoption("dist") != "loadfile" or config.getoption("part") or config.getoption("any_part"):
        return None
    return SharedLabScheduling(config, log)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]):
    """Adds the last log lines of the lab's hosts to the report of a failure, before they are gone."""
    outcome = yield
    report = outcome.get_result()
    if call.when != "call" or not report.failed:
        return
    for value in getattr(item, "funcargs", {}).values():
        lab = getattr(value, "lab", value)
        if isinstance(lab, Lab):
            report.sections.append((f"hosts of {lab.directory}", "\n".join(dump_diagnostics(lab))))
