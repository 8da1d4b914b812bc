from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
import testinfra
from testinfra.host import Host

from quorate.image.build_paths import BuildPaths, NodeDisk
from quorate.image.contents import mounted


@pytest.fixture(scope="session", params=["manager", "worker"])
def role(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="session")
def disk(role: str) -> NodeDisk:
    built = BuildPaths().disk(role)
    if not built.image.exists():
        pytest.fail(f"{built.image} is not there. Build it: make image")
    return built


@pytest.fixture(scope="session")
def root(disk: NodeDisk, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    with mounted(disk.image, tmp_path_factory.mktemp("disk")) as folder:
        yield folder


@pytest.fixture(scope="session")
def node(root: Path) -> Host:
    return testinfra.get_host(str(root), connection="chroot")
