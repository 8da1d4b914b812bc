"""Launch templates drop removed disk settings, and stay as they are if they match the configuration."""

import pytest

from quorate.settings.changes.disks import DeployedDisk, template_disk, template_suffix
from quorate.settings.schema.disks import Disk

FAST, PLAIN = DeployedDisk(6000, 500), DeployedDisk(None, None)
GP2, IO2 = Disk(type="gp2"), Disk(type="io2", iops=1000)


@pytest.mark.parametrize("disk", [Disk(), Disk(iops=6000), Disk(iops=6000, throughput=500), GP2, IO2])
def test_pulumi_up_keeps_a_launch_template_whose_disk_has_the_configured_settings(disk):
    deployed = DeployedDisk(disk.iops, disk.throughput)

    assert (template_disk(disk, deployed), template_suffix(disk, deployed)) == (disk, "")


def test_removing_iops_or_throughput_from_a_gp3_disk_resets_them_to_the_defaults():
    assert template_disk(Disk(), FAST) == Disk(iops=3000, throughput=125)
    assert template_disk(Disk(iops=4000), FAST) == Disk(iops=4000, throughput=125)
    assert template_suffix(Disk(), FAST) == template_suffix(Disk(), None) == ""


@pytest.mark.parametrize(
    ("disk", "deployed", "suffix"),
    [
        (GP2, FAST, "/gp2"),
        (GP2, DeployedDisk(1000, None), "/gp2"),
        (IO2, FAST, "/io2"),
        (IO2, None, "/io2"),
        (IO2, PLAIN, ""),
    ],
)
def test_a_disk_type_that_rejects_the_old_iops_or_throughput_gets_a_new_template(disk, deployed, suffix):
    assert (template_disk(disk, deployed), template_suffix(disk, deployed)) == (disk, suffix)
