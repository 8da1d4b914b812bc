"""Rules for every test: in CI nothing that the machine can provide may be skipped. Speeds up all of them."""

from __future__ import annotations

import gc
import os
import shutil
from collections.abc import Iterator
from contextlib import suppress
from functools import cache, lru_cache
from pathlib import Path
from shlex import quote

import botocore.client
import botocore.hooks
import botocore.loaders
import botocore.regions
import botocore.session
import pytest
from hypothesis import HealthCheck, settings

import quorate_lab.hosts.node_python.sitecustomize  # noqa: F401 - tests run the agent's code in this process
from quorate import suggestions
from quorate.errors import Failed
from quorate_lab.hosts.engines import cli_plugins
from quorate_lab.hosts.node_programs import node_programs
from quorate_lab.hosts.requirements import search_path

from . import collection
from .lab.debian_13 import cli_folder, compose_environment
from .parts import ENGINE_JOBS, PARTS
from .shared_methods import shared, shared_endpoints, shared_model

PROPERTIES = "properties"
"""The part in which all property tests of `make test` run again, with many more examples."""

SLOW_FOLDERS = ("tests/lab/", "tests/unit/lab/", "tests/unit/components/provisioned/")
"""The tests that run in a lab, or test it."""

SIMULATOR = "simulator"
"""The marker and the part of the tests of the lab's own machinery, which CI leaves out."""
SIMULATOR_PATHS = (
    *(f"tests/unit/lab/{name}/" for name in ("cloud", "packet_filter", "provider", "pulumi_engine", "vms")),
    *(
        f"tests/lab/hosts/test_{name}.py"
        for name in ("disks", "engines", "fork_server", "guard", "hosts", "lab")
    ),
    "tests/lab/ingress/test_forwarding.py",
)
PRODUCT_PATHS = tuple(
    f"tests/unit/lab/cloud/test_{name}.py" for name in ("destroy_commands", "quorate_clients")
)
"""Tests of the product among SIMULATOR_PATHS."""

# moto, botocore and pulumi_aws leave 800,000 objects for the life of the process. By Python's own thresholds,
# looking through them for garbage takes a fifth of the time of a test on the lab's cloud.
gc.set_threshold(50_000, 10, 10)

# Pytest shows the values of a failed `assert` only in test files, conftest files and these modules.
pytest.register_assert_rewrite(
    "tests.lab.cluster.autoscaling",
    "tests.lab.cluster.broken_engine",
    "tests.lab.cluster.host_calls",
    "tests.lab.cluster.pinned_shop",
    "tests.lab.cluster.pool_cluster",
    "tests.lab.cluster.shop",
    "tests.lab.project_steps",
    "tests.unit.agent.model.upgrade_steps",
    "tests.unit.agent.steward.drain.fake_cluster",
    "tests.unit.agent.steward.jobs.job_steward",
    "tests.unit.agent.steward.volumes.command_steps",
    "tests.unit.components.provisioned.instance_account",
    "tests.unit.components.provisioned.user_project",
    "tests.unit.components.vpc.reachability",
    "tests.unit.app.database.managed_databases",
    "tests.unit.cluster.moto_commands",
    "tests.unit.cluster.pools.roll_checks",
    "tests.unit.deploy.release_steps",
    "tests.upload_restore",
)

# A lab would otherwise build and pull with this machine's own Docker.
os.environ["QUORATE_LAB_OFFLINE"] = "1"

# moto would otherwise create its public AMIs twice for each test that uses EC2.
os.environ["MOTO_EC2_LOAD_DEFAULT_AMIS"] = "false"

# How long an example takes says more about the machine's other work than about the thing tested.
# `make test` tries the same examples at each run, so that it answers for the change alone; the long search
# draws new ones each time.
settings.register_profile(
    "default",
    max_examples=25,
    derandomize=True,
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow],
)
settings.register_profile("thorough", settings.get_profile("default"), derandomize=False, max_examples=1000)
settings.load_profile("default")


def pytest_configure(config: pytest.Config) -> None:
    """Searches longer in the part that repeats every property test; a --hypothesis-profile wins over this."""
    config.pluginmanager.register(collection)
    config.addinivalue_line("markers", "slow: runs in `make test-lab` instead of `make test`")
    config.addinivalue_line("markers", f"{SIMULATOR}: runs in that part instead of `make test-lab`")
    config.addinivalue_line("markers", "needs(program): is left out where setup cannot install the program")
    if config.getoption("part") == PROPERTIES:
        settings.load_profile("thorough")


def tests_a_property(item: pytest.Item) -> bool:
    """Says whether hypothesis draws what the test runs on."""
    drawn = getattr(getattr(item, "obj", None), "is_hypothesis_test", False)
    return drawn or item.get_closest_marker("hypothesis") is not None


def part_of(item: pytest.Item) -> str | None:
    """Returns the part of `make test-all` that a test belongs to, or None for a test of `make test`."""
    marker = item.get_closest_marker("part")
    if marker is None:
        return None
    (name,) = marker.args
    if name not in PARTS and name not in ENGINE_JOBS:
        raise pytest.UsageError(f"{item.nodeid}: part {name!r} is not listed in tests/parts.py")
    return name


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options that select the long tests, for `make test-all` and `make test-release`."""
    parser.addoption("--part", metavar="NAME", help="run only the tests marked part(NAME)")
    parser.addoption("--shard", metavar="K/N", default="1/1", help="run every Nth test, from the Kth")
    parser.addoption("--any-part", action="store_true", help="run only the tests that belong to a part")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Do not import a folder whose tests would all be deselected."""
    if config.getoption("markexpr") != "not slow":
        return None
    return any(collection_path == config.rootpath / folder for folder in SLOW_FOLDERS) or None


def pytest_itemcollected(item: pytest.Item) -> None:
    """Mark the tests that run in a lab, or test it, as slow. That marker selects `make test-lab`."""
    if item.nodeid.startswith(SLOW_FOLDERS):
        item.add_marker("slow")
    if item.nodeid.startswith(SIMULATOR_PATHS) and not item.nodeid.startswith(PRODUCT_PATHS):
        item.add_marker(SIMULATOR)


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Leaves out the tests of other parts and shards."""
    wanted, any_part = config.getoption("part"), config.getoption("any_part")

    def is_wanted(item: pytest.Item) -> bool:
        part = part_of(item)
        if any_part:
            return part is not None
        if wanted in ENGINE_JOBS and item.get_closest_marker("every_engine"):
            return True
        if wanted == SIMULATOR:
            return part is None and item.get_closest_marker(SIMULATOR) is not None
        return part == wanted or (part is None and wanted == PROPERTIES and tests_a_property(item))

    # A test that is named by its node id runs, whatever part it belongs to.
    if wanted or any_part or not any("::" in argument for argument in config.args):
        number, shards = map(int, config.getoption("shard").split("/"))
        selected = [item for item in items if is_wanted(item)][number - 1 :: shards]
        config.hook.pytest_deselected(items=list(set(items) - set(selected)))
        items[:] = selected


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Without root, `make test` cannot install programs. It lists the tests that need them."""
    for marker in item.iter_markers("needs"):
        (program,) = marker.args
        if not shutil.which(program):
            pytest.skip(f"{item.originalname} needs {program}, which is not installed")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]):
    """A skip hides a missing part."""
    outcome = yield
    report = outcome.get_result()
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"skipped in CI, where nothing may be skipped: {report.longrepr}"


def pytest_unconfigure() -> None:
    """Collects garbage once. Pytest does it five times after this, and finds what is left alone frozen."""
    gc.collect()
    gc.freeze()


@pytest.fixture(scope="session", autouse=True)
def _service_models() -> Iterator[None]:
    """Lets all boto3 sessions share AWS's service models, large files, and the methods made from them."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(botocore.session, "create_loader", cache(botocore.loaders.create_loader))
        patch.setattr(botocore.client.ClientCreator, "_create_methods", shared)
        # Each client would otherwise build a model of every operation, and inspect the same handlers.
        patch.setattr(botocore.client.ClientCreator, "_load_service_model", shared_model)
        patch.setattr(botocore.regions, "EndpointProvider", shared_endpoints)
        patch.setattr(botocore.hooks, "accepts_kwargs", lru_cache(512)(botocore.hooks.accepts_kwargs))
        # Each session and client would otherwise derive the same event names from a constant table.
        aliaser = botocore.hooks.EventAliaser(None)
        patch.setattr(botocore.hooks.EventAliaser, "_alias_event_name", aliaser._alias_event_name)
        yield


@pytest.fixture(scope="session", autouse=True)
def _node_programs() -> None:
    """Provide BusyBox, runc and the Docker CLI on a machine that lacks them."""
    with suppress(Failed):  # Most tests need none of them.
        os.environ["PATH"] = os.pathsep.join([search_path(), str(node_programs())])


@pytest.fixture(autouse=True)
def _no_target() -> None:
    """Forget the target that an earlier test's command has selected for this process."""
    suggestions.select_target(**vars(suggestions.Target()))


@pytest.fixture
def real_compose(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> None:
    """Provide Debian 13's Docker CLI with Compose and buildx, and no engine."""
    config = tmp_path_factory.mktemp("docker")
    for name, value in compose_environment(config).items():
        monkeypatch.setenv(name, value)
    _write_docker_wrapper(config / "docker")
    monkeypatch.setenv("PATH", str(config), prepend=os.pathsep)
    monkeypatch.setenv("DOCKER_HOST", f"unix://{config}/none")


def _write_docker_wrapper(path: Path) -> None:
    """Write a `docker` that runs Compose in a third of the time. Tests on real engines use the plain CLI.

    The CLI would start Compose twice, first for its metadata. GOGC delays Go's first garbage collection.
    """
    compose = quote(str(cli_plugins() / "docker-compose"))
    docker = quote(str(cli_folder() / "docker"))
    path.write_text(f"""\
#!/bin/sh
export GOGC=1000
if [ "$1" = compose ]; then shift; exec {compose} "$@"; fi
exec {docker} "$@"
""")
    path.chmod(0o755)
