"""Each host runs the engine of its image."""

import pytest
from docker import APIClient

from quorate.image.engine_versions import TESTED_ENGINES
from quorate_lab.hosts.engines import SUITES, install_engine

from ..waiting import eventually


@pytest.mark.part("membership")
def test_every_tested_engine_joins_one_swarm_and_runs_a_container(cluster):
    layout = cluster.layout
    layout.spread, layout.survive, layout.pools = (1,), "none", {"middle": 1, "newest": 1}
    layout.write_plan()
    ((slot, zone),) = layout.slots()
    for number, (version, home) in enumerate(zip(SUITES, [slot, *layout.pools], strict=True)):
        layout.image = f"ami-{number:017x}"
        install_engine(cluster.lab.names.image(layout.image), version)
        layout.group("manager" if home == slot else "worker", home, [layout.subnets[zone]], 1)

    eventually(cluster.is_whole)

    image, versions = cluster.lab.image("busybox"), set()
    for host in cluster.lab.hosts():
        versions.add(APIClient(host.docker_host).version()["Version"].partition("+")[0])
        result = cluster.lab.exec(host.instance_id, ["docker", "run", "--rm", image, "echo", "ok"])
        assert result.returncode == 0, result.stderr
    assert versions == set(TESTED_ENGINES)
