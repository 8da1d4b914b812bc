"""Compares a node disk's size and build time with the same base disk plus Docker installed over SSH."""

from __future__ import annotations

import subprocess
import tempfile
import time
from pathlib import Path

from quorate.operations.image.base import USER, base_disk
from quorate.operations.image.build import Workshop, build_disk
from quorate.operations.image.build_paths import BuildPaths
from quorate.operations.image.packer import Packer
from quorate.operations.programs import output_of
from quorate.swarm.retry import Deadline
from quorate_lab.vms.qemu import EMULATED_CPU, EMULATED_KERNEL, REBOOT_ON_PANIC

PORT = 22522
BOOT_SECONDS = 300
STOCK = "with-docker.qcow2"
"""The baseline's disk. It is stored with the base disk, so that a new base discards it."""
BY_HAND = (
    "sudo apt-get update -qq && sudo DEBIAN_FRONTEND=noninteractive apt-get install -y -qq docker.io "
    "&& sudo apt-get clean && sudo rm -rf /var/lib/apt/lists/* && sync && sudo fstrim -a"
)


def by_hand(paths: BuildPaths, folder: Path) -> tuple[int, float]:
    """Build the baseline disk. Return its compressed size in bytes and the seconds since power-on."""
    base = base_disk(paths, print)
    disk, compressed = folder / "hand.qcow2", base.folder / "with-docker.new"
    output_of(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "qcow2", "-b", base.image, disk])
    start = time.monotonic()
    argv = [
        "nice",
        "-n",
        "15",
        "qemu-system-x86_64",
        "-machine",
        "q35,accel=tcg",
        "-cpu",
        EMULATED_CPU,
        "-smp",
        "2",
    ]
    argv += ["-m", "1536", "-display", "none", "-kernel", str(base.kernel), "-initrd", str(base.initrd)]
    console = folder / "console.log"
    argv += ["-vga", "none", "-serial", f"file:{console}"]
    argv += [
        "-append",
        f"root=/dev/vda rw console=ttyS0 net.ifnames=0 no_timer_check {EMULATED_KERNEL} {REBOOT_ON_PANIC}",
        "-netdev",
        f"user,id=n,hostfwd=tcp:127.0.0.1:{PORT}-:22",
    ]
    argv += [
        "-device",
        "virtio-net-pci,netdev=n",
        "-drive",
        f"file={disk},if=virtio,cache=unsafe,discard=unmap",
    ]
    ssh = ["ssh", "-q", "-i", str(base.key), "-p", str(PORT), "-o", "StrictHostKeyChecking=no"]
    ssh += ["-o", "UserKnownHostsFile=/dev/null", "-o", "ConnectTimeout=5", f"{USER}@127.0.0.1"]
    with subprocess.Popen(argv) as vm:
        try:
            deadline = Deadline(BOOT_SECONDS)
            while subprocess.run([*ssh, "true"], check=False).returncode != 0:
                if deadline.passed or vm.poll() is not None:
                    output = console.read_text(errors="replace")[-3000:]
                    raise RuntimeError(f"the baseline VM did not boot within {BOOT_SECONDS} s:\n{output}")
                time.sleep(1)
            output_of([*ssh, BY_HAND])
            subprocess.run([*ssh, "sudo systemctl poweroff"], check=False)
            vm.wait(timeout=180)
        finally:
            vm.kill()
    output_of(["qemu-img", "convert", "-c", "-O", "qcow2", disk, compressed])
    return compressed.replace(base.folder / STOCK).stat().st_size, time.monotonic() - start


def stock_disk(paths: BuildPaths, folder: Path) -> dict[str, Path]:
    """Return the boot files of plain Debian with Docker installed, building the disk if necessary."""
    with paths.one_build():
        base = base_disk(paths, print)
        if not (base.folder / STOCK).exists():
            by_hand(paths, folder)
    return {"disk": base.folder / STOCK, "kernel": base.kernel, "initrd": base.initrd}


def by_quorate(paths: BuildPaths) -> tuple[int, float]:
    """Build a manager disk as `scripts/build-image disk manager` does. Return its bytes and seconds."""
    start = time.monotonic()
    disk = build_disk(Workshop(paths, Packer(), print), "manager")
    return disk.image.stat().st_size, time.monotonic() - start


def main() -> None:
    """Print the size and build time of both disks, and their ratios."""
    paths = BuildPaths()
    with tempfile.TemporaryDirectory() as folder:
        hand_bytes, hand_seconds = by_hand(paths, Path(folder))
    own_bytes, own_seconds = by_quorate(paths)
    size, seconds = own_bytes / hand_bytes, own_seconds / hand_seconds
    print(f"size   {own_bytes / 2**20:.0f} MiB, baseline {hand_bytes / 2**20:.0f} MiB: {size:.2f}")
    print(f"time   {own_seconds:.0f} s, baseline {hand_seconds:.0f} s: {seconds:.2f}")


if __name__ == "__main__":
    main()
