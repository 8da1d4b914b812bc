"""A lab on a stock Debian 13 in a VM, which has systemd, cgroup v2, AppArmor and its own Docker container."""

import re
import shutil

import pytest

from quorate_lab.hosts.engines import IMAGE_ENGINE
from quorate_lab.hosts.subprocesses import run
from quorate_lab.vms.qemu import Qemu, VmSpec

from ...workstation import CLONE, create_workstation

STOCK_PACKAGES = (
    *("apparmor", "dbus", "docker-cli", "docker.io", "e2fsprogs", "initramfs-tools", "iproute2", "kmod"),
    *("linux-image-amd64", "procps", "udev", "zstd"),
)
COMMAND_SECONDS = 1200
PREPARE = """
make venv system
scripts/lab start
scripts/lab env
scripts/lab down
.venv/bin/python -m compileall -qq -j2 -x '/(pulumi_aws|mypyc?|ansible\\w*)/' infra lab .venv/lib || true
"""
"""Runs in the chroot. Starting a lab downloads its programs. The VM would need minutes to compile Python."""
OWN_CONTAINER = """
tar -chf - /usr/bin/busybox /etc/hostname $(ldd /usr/bin/busybox | grep -o '/[^ ]*') | docker import - own &&
docker run --detach --name own --publish 8080:80 own busybox httpd -f -h /etc
"""
STATE = {
    "container": "docker inspect own --format '{{.State.Status}} {{.State.Pid}} {{.AppArmorProfile}}'",
    "page": "curl --silent --show-error --fail http://127.0.0.1:8080/hostname",
    "engine": "docker info --format '{{.ID}} {{.Containers}} {{.Images}} {{.Swarm.LocalNodeState}}'",
    "firewall": "nft --stateless list ruleset",
    "mounts": "findmnt --raw --output TARGET,SOURCE,OPTIONS,PROPAGATION",
    "network": "ip -brief link; ip route; ip netns",
    "listeners": "ss --listening --tcp --udp --numeric --no-header | awk '{print $5}' | sort",
    "control groups": "ls -d /sys/fs/cgroup/*/",
    "AppArmor profiles": "sort /sys/kernel/security/apparmor/profiles",
    "failed units": "systemctl --failed --no-legend --no-pager",
}
"""The commands whose output a lab must not change."""
UP = """scripts/lab up --config managers=1 --config survive=none --config 'zones=["use1-az1"]' \
--config 'workers=[{"name": "general", "min": 1, "max": 1, "desired": 1, "instanceTypes": ["t3.small"]}]'"""
DEPLOY = """eval "$(scripts/lab env)" && HELLO_IMAGE=$(scripts/lab image busybox) \
scripts/cluster deploy hello docs/examples/hello.yaml"""


def prepare_disk(folder):
    workstation = create_workstation(folder / "root", packages=STOCK_PACKAGES)
    workstation.run(PREPARE)
    workstation.write("etc/hostname", "workstation\n")
    workstation.write("etc/hosts", "127.0.0.1 localhost workstation\n")
    workstation.write("etc/resolv.conf", "")
    workstation.run("systemd-machine-id-setup")  # A first boot would enable every installed service.
    kernel = shutil.copy(next(workstation.root.glob("boot/vmlinuz-*")), folder / "kernel")
    initrd = shutil.copy(next(workstation.root.glob("boot/initrd.img-*")), folder / "initrd")
    raw = folder / "disk.raw"
    disk = folder / "disk.qcow2"
    run(["mkfs.ext4", "-q", "-d", str(workstation.root), str(raw), "20G"], timeout=COMMAND_SECONDS)
    run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", str(raw), str(disk)])
    return VmSpec(disk, kernel, initrd, memory_mib=4096, processors=2, slow_clock=True)


@pytest.fixture
def shell(tmp_path_factory):
    """Yield a function that runs a script in the VM's clone. The VM's network card leads nowhere."""
    folder = tmp_path_factory.mktemp("workstation")
    vm = Qemu(folder / "vm", prepare_disk(folder), ["unshare", "--net"], "tap0", "06:00:00:00:00:01")

    def run_script(script):
        code, output = vm.console.attempt(f"(export HOME=/root; cd {CLONE}; {script})", COMMAND_SECONDS)
        print(f"$ {script}\n{output}", flush=True)
        if code != 0:
            _, logs = vm.console.attempt(f"tail -n 20 {CLONE}/.lab/log/*.log {CLONE}/.lab/hosts/*/log/*")
            pytest.fail(f"`{script}` exited with {code}:\n{output}\n{logs}")
        return output

    vm.power_on()
    yield run_script
    vm.power_off()
    shutil.rmtree(folder)


def machine_state(shell):
    return {name: shell(command) for name, command in STATE.items()}


def test_a_lab_runs_a_service_and_leaves_the_machine_as_it_was(shell):
    shell("systemctl is-system-running --wait")
    shell(OWN_CONTAINER)
    before = machine_state(shell)
    assert re.fullmatch(r"running \d+ docker-default\n", before["container"])
    assert shell("docker info --format '{{.CgroupDriver}} {{.CgroupVersion}}'") == "systemd 2\n"
    assert "libc.so" in shell("ldd /usr/bin/busybox")
    assert not re.search(r":(22|5000)$", before["listeners"], re.MULTILINE)

    summary = shell(f"scripts/setup check && {UP}")
    assert "healthy  1 manager" in summary
    assert f"Docker Engine {IMAGE_ENGINE}" in summary and "this machine's" not in summary
    shell(DEPLOY)
    shell("systemctl daemon-reload")  # As after any package update. systemd then reapplies its cgroups.
    manager = re.search(r"(ip-[\d-]+) +manager", summary)[1]
    visits = f"scripts/lab exec {manager} -- docker service logs --raw --tail 2 hello_visitor"
    shell(f"for attempt in $(seq 10); do {visits} | grep 'hello from' && exit; sleep 3; done; false")
    for name in ("container", "page", "firewall"):
        assert shell(STATE[name]) == before[name]

    shell("make down")
    assert machine_state(shell) == before
