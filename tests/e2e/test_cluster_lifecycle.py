"""One cluster from `up` to `down` on real engines, driven through the `quorate` command."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from quorate_lab.lab import Lab

from ..lab import debian_13
from ..lab.cluster.conftest import folder
from ..lab.hosts.conftest import found_by_others
from ..lab.outages.conftest import OutageWitness
from ..lab.waiting import PATIENCE, eventually

ROOT = Path(__file__).parents[2]


@pytest.fixture
def lab():
    with folder() as directory:
        yield Lab(directory)


def quorate(*arguments, **environment):
    result = subprocess.run(
        [sys.executable, "-m", "quorate", *arguments],
        cwd=ROOT,
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
        timeout=PATIENCE,
        check=False,
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def test_a_service_survives_a_drain_and_the_loss_of_the_leaders_zone(lab):
    directory = ("--directory", lab.directory)
    cluster = OutageWitness(lab)

    quorate("lab", "up", *directory)
    assert sorted(cluster.zones().values()) == [1, 2, 2]

    shell = {**lab.environment(), "QUORATE_CLUSTER": "quorate-lab", "HELLO_IMAGE": cluster.push_image()}
    shell["PATH"] = f"{debian_13.cli_folder()}:{shell['PATH']}"  # Debian 12's docker CLI is too old to deploy
    quorate("cluster", "deploy", "hello", "docs/examples/hello.yaml", **shell)
    assert sorted(cluster.running("hello_web").values()) == [1, 1, 1]

    # The drained worker is outside the leader's zone, so the outage takes a worker that has tasks.
    lost = cluster.zone_of(eventually(cluster.led))
    drained = next(host for host in lab.hosts() if host.role == "worker" and host.zone != lost)
    quorate("cluster", "drain", drained.name, "--interrupt", **shell)
    assert cluster.at_work("hello_web", drained.zone) == 3

    quorate("lab", "zone", "down", lost, *directory)
    eventually(lambda: cluster.led(lost))
    eventually(lambda: cluster.at_work("hello_web", lost) == 3, pause=1)

    quorate("lab", "down", *directory)
    assert not any(found_by_others(lab.names).values())
