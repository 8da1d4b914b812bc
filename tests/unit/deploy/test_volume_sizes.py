"""A durable volume's size may have a unit in a Compose file, but reaches the nodes as a number."""

import pytest

from quorate.deploy.read.volume_sizes import with_plain_sizes
from quorate.deploy.stack_specs import StackSpecs, container_of

from ...memory_swarm.cluster import service


def specs(size, driver="quorate-ebs"):
    options = {"DriverConfig": {"Name": driver, "Options": {"size": size, "type": "gp3"}}}
    mounts = [{"Type": "bind"}, {"Type": "volume", "VolumeOptions": options}]
    return StackSpecs(
        {"db": {"TaskTemplate": {"ContainerSpec": {"Mounts": mounts}}}, "web": {"TaskTemplate": {}}}
    )


@pytest.mark.parametrize("size", ["20GiB", "20 GiB", "20Gi", "20g", "20GB"])
def test_a_unit_is_removed(size):
    assert with_plain_sizes(specs(size)) == specs("20")


def test_terabytes_are_converted():
    assert with_plain_sizes(specs("2TiB")) == specs("2048")


@pytest.mark.parametrize("given", [specs("20"), specs("20MiB"), specs("1.5G"), specs("20g", "local")])
def test_other_sizes_and_drivers_are_left_alone(given):
    assert with_plain_sizes(given) == given


def test_deploy_writes_the_size_as_a_number(cluster):
    volume = {"driver": "quorate-ebs", "driver_opts": {"size": "20GiB"}}
    file = cluster.file({"db": service("1", volumes=["data:/data"])}, volumes={"data": volume})
    result = cluster.deploy(file, "--force", "--timeout=10s")
    assert "invalid size" not in result.output
    (mount,) = container_of(cluster.swarm.service("shop_db").spec)["Mounts"]
    assert mount["VolumeOptions"]["DriverConfig"]["Options"] == {"size": "20"}
