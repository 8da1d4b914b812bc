"""A durable volume on one VM: the image's units, NVMe hot-plug, a reboot and an online resize."""

import time

import pytest

from quorate.contract.durable_volumes import TAG_VOLUME
from quorate_lab.clients import OperatorClients
from quorate_lab.hosts.registry import busybox_rootfs

from ...lab.docker_cli import docker
from ..vms.conftest import PATIENCE
from .vm_cluster import vm_cluster, wait

IMAGE = "127.0.0.1:1/busybox:1"
WRITER = "echo start >>/data/starts && busybox sync /data/starts && exec sleep 86400"
MOUNT = "source=data,target=/data,volume-driver=quorate-ebs,volume-opt=size={}"
MOUNT_POINTS = "/var/lib/quorate/volumes/mounts/*/*"
GIB = 1 << 30


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with vm_cluster(tmp_path_factory.mktemp("vms"), workers=0, durableVolumes=True) as cluster:
        try:
            yield cluster
        finally:
            print(cluster.manager.vm.qemu.console.attempt("journalctl -n 60 -u quorate-volumes")[1])


def test_a_durable_volume_on_a_vm_attaches_survives_a_reboot_grows_and_detaches(cluster, tmp_path):
    vm, started = cluster.manager.vm, time.monotonic()
    ec2 = OperatorClients(cluster.fleet.cloud.endpoint).client("ec2")

    def shell(command):
        return vm.qemu.console.attempt(f"({command}) 2>/dev/null", PATIENCE)[1].split()

    def volume():
        (found,) = ec2.describe_volumes(Filters=[{"Name": f"tag:{TAG_VOLUME}", "Values": ["data"]}])[
            "Volumes"
        ]
        return found

    def serials():
        return shell("cat /sys/block/nvme*/device/serial")

    def starts():
        return len(shell(f"cat {MOUNT_POINTS}/data/starts"))

    def file_system_bytes():
        return sum(map(int, shell(f"df -B1 --output=size {MOUNT_POINTS} | tail -n +2")))

    def passed(step):
        print(f"{time.monotonic() - started:.0f} s: {step}", flush=True)

    (tmp_path / "busybox.tar").write_bytes(busybox_rootfs())
    docker(cluster.engine, "import", str(tmp_path / "busybox.tar"), IMAGE, timeout=PATIENCE)
    assert serials() == []

    create = ("service", "create", "--detach", "--no-resolve-image", "--name=db", "--stop-signal=KILL")
    docker(cluster.engine, *create, "--network=host", f"--mount={MOUNT.format(1)}", IMAGE, "sh", "-c", WRITER)
    wait(lambda: starts() == 1)
    assert serials() == [volume()["VolumeId"].replace("-", "")]
    assert shell("systemctl is-active quorate-volumes.socket quorate-volumes.service") == ["active"] * 2
    assert int(shell("cat /sys/block/nvme*/queue/io_timeout")[0]) > 30_000
    assert 0.8 * GIB < file_system_bytes() <= GIB
    passed("hot-plugged, formatted and mounted")

    update = ("service", "update", "--detach", "--no-resolve-image")
    docker(cluster.engine, *update, f"--mount-add={MOUNT.format(2)}", "db")
    wait(lambda: volume()["Size"] == 2 and starts() == 2)
    passed("modified")

    # QEMU shows the new size after the reboot. The plugin grows a file system only while it is mounted.
    cluster.fleet.reboot(vm)
    wait(lambda: starts() >= 3)
    passed("mounted after a power cut")
    wait(lambda: file_system_bytes() > 1.8 * GIB)
    assert shell("dmesg | grep -c 'EXT4-fs.*resized filesystem'") != ["0"]
    assert shell("systemctl show --value -p NRestarts quorate-volumes") == ["0"]
    passed("grown online")

    docker(cluster.engine, "service", "rm", "db")
    wait(lambda: volume()["State"] == "available")
    assert serials() == []
    assert not cluster.fleet.cloud.denials.all()
    passed("ejected")
