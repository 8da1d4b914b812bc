"""Volumes as loop devices on real hosts: visibility, power cuts, snapshots and cleanup."""

import os
import signal

from quorate_lab.hosts import loop_device, sweep
from quorate_lab.lab import Lab

from ..waiting import eventually

ZONE = "use1-az1"
FIND = "device=/dev/$(ls /sys/block); mkdir -p /opt/v"


class Account:
    """Two bare instances in a lab, and shell access to their hosts."""

    def __init__(self, lab):
        self.lab, self.ec2 = lab, lab.aws.client("ec2")
        vpc = self.ec2.create_vpc(CidrBlock="10.20.0.0/16")["Vpc"]["VpcId"]
        subnet = self.ec2.create_subnet(VpcId=vpc, CidrBlock="10.20.1.0/24", AvailabilityZoneId=ZONE)
        launched = self.ec2.run_instances(
            ImageId="ami-0123456789abcdef0", MinCount=2, MaxCount=2, SubnetId=subnet["Subnet"]["SubnetId"]
        )
        self.instances = [instance["InstanceId"] for instance in launched["Instances"]]
        eventually(lambda: sum(bool(host.pid) for host in lab.hosts()) == 2)

    def shell(self, instance, script):
        result = self.lab.exec(instance, ["sh", "-ec", f"{FIND}; {script}"])
        assert result.returncode == 0, result.stderr
        return result.stdout.split()

    def wait_for(self, volume, state):
        def current():
            (found,) = self.ec2.describe_volumes(VolumeIds=[volume])["Volumes"]
            return (found["Attachments"] or [found])[0]["State"]

        eventually(lambda: current() == state)

    def attach(self, volume, instance):
        self.wait_for(volume, "available")
        self.ec2.attach_volume(VolumeId=volume, InstanceId=instance, Device="/dev/sdf")
        self.wait_for(volume, "attached")


def test_a_lab_ebs_volume_keeps_only_synced_writes_and_lab_down_removes_its_devices(tmp_path):
    lab = Lab(tmp_path / "lab")
    try:
        lab.start()
        account = Account(lab)
        ec2, shell, (first, second) = account.ec2, account.shell, account.instances
        volume = ec2.create_volume(AvailabilityZoneId=ZONE, Size=1)["VolumeId"]
        write = "echo {0} >>/opt/v/log; sync /opt/v/log; echo unsynced >>/opt/v/log"
        mount, read = "mount $device /opt/v; ", "cat /opt/v/log; "

        # Only the attached host sees the volume.
        account.attach(volume, first)
        assert shell(first, "cat /sys/block/*/device/serial") == [volume.replace("-", "")]
        assert shell(second, "ls /sys/block") == []
        shell(first, "mkfs.ext4 -q $device; " + mount + write.format("one"))
        snapshot = ec2.create_snapshot(VolumeId=volume)["SnapshotId"]

        # A mounted volume detaches only by force, and the old host can write no more.
        ec2.detach_volume(VolumeId=volume)
        account.wait_for(volume, "busy")
        ec2.detach_volume(VolumeId=volume, Force=True)
        account.attach(volume, second)
        assert shell(first, "ls /sys/block; (echo late >>/opt/v/log && sync /opt/v/log) || echo cut") == [
            "cut"
        ]
        assert shell(second, mount + read + write.format("two")) == ["one"]

        # A power cut loses unsynced writes, and the volume is there after the next boot.
        lab.switches.host_kill(second)
        lab.switches.host_start(second)
        assert shell(second, mount + read) == ["one", "two"]

        ec2.modify_volume(VolumeId=volume, Size=2)
        eventually(lambda: shell(second, "blockdev --getsize64 $device") == [str(2 << 30)])

        # The snapshot has what was synced when it was taken.
        ec2.get_waiter("snapshot_completed").wait(SnapshotIds=[snapshot], WaiterConfig={"Delay": 1})
        account.attach(ec2.create_volume(AvailabilityZoneId=ZONE, SnapshotId=snapshot)["VolumeId"], first)
        assert shell(first, mount + read) == ["one"]

        os.kill(lab.daemon.pid, signal.SIGKILL)
        assert sweep.find(lab.names).loop_devices
    finally:
        lab.down()
    assert loop_device.backed_from(tmp_path) == []
