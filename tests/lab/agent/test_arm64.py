"""The arm64 bundle runs on Debian 13's arm64 Python, under user-mode emulation. The engine is native."""

import shutil
import tempfile
import zipfile
from pathlib import Path

import pytest

from quorate.client.programs import output_of
from quorate.image.base import MIRROR
from quorate.image.bundle import make_bundle
from quorate.image.contents import unpacked
from quorate.image.platforms import Platform
from quorate_lab.hosts.engines import CACHE

from ..waiting import eventually

PLATFORM = Platform("13", "arm64")
PYTHON = """#!/bin/sh
export PYTHONHOME={root}/usr PYTHONPATH={root}/agent
exec qemu-aarch64 -cpu cortex-a72 -L {root} -0 "$0" {root}/usr/bin/python3 "$@"
"""


@pytest.fixture
def python(tmp_path):
    """A script that runs Python from an arm64 root file system, in a directory that lab hosts can see."""
    assert shutil.which("qemu-aarch64"), "qemu-user is missing. Run scripts/setup tests"
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE) as folder:
        root = Path(folder) / "root"
        options = ["--quiet", "--variant=extract", "--architectures=arm64", "--include=python3,base-files"]
        source = f"deb {MIRROR} {PLATFORM.suite} main"
        output_of(["unshare", "--mount", "mmdebstrap", *options, PLATFORM.suite, root, source])
        agent = Path(shutil.move(unpacked(make_bundle(tmp_path, platform=PLATFORM).archive), root / "agent"))
        for wheel in agent.glob("wheels/*.whl"):
            assert wheel.name.endswith(("-any.whl", "_aarch64.whl"))
            with zipfile.ZipFile(wheel) as archive:
                archive.extractall(agent)
        script = root / "python"
        script.write_text(PYTHON.format(root=root))
        script.chmod(0o755)
        yield script


@pytest.mark.part("membership")
def test_arm64_agents_form_a_swarm(python, cluster):
    probe = "import os, sys, quorate.agent.join.__main__; print(os.uname().machine, sys.version)"
    assert output_of([python, "-c", probe]).startswith(f"aarch64 {PLATFORM.python}.")
    # The lab starts each unit with its own Python, which hands over when it imports the package.
    agent = cluster.lab.names.image(cluster.layout.image) / "opt/quorate"
    shutil.copytree(python.parent / "agent/quorate", agent / "quorate")
    (agent / "quorate/__init__.py").write_text(f"import os, sys\nos.execv({str(python)!r}, sys.orig_argv)\n")
    cluster.layout.spread, cluster.layout.survive, cluster.layout.pools = (1,), "none", {"general": 1}

    cluster.layout.launch()

    eventually(cluster.is_whole, 600)
    (manager,) = cluster.managers()
    emulated = set(cluster.processes(manager, "qemu-aarch64"))
    for unit in ("steward", "sampler"):
        assert emulated.intersection(cluster.processes(manager, f"quorate.agent.{unit}"))
        assert "Traceback" not in cluster.said(unit)
