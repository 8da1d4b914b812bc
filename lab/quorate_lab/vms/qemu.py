"""Run one QEMU virtual machine, managing its overlay disk, serial ports and power state."""

from __future__ import annotations

import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts.subprocesses import run
from quorate_lab.vms import console, ramdisk
from quorate_lab.vms.nvme import NvmePorts

# no_timer_check: a busy machine delivers timer interrupts late, which the kernel would treat as a fault.
COMMAND_LINE = "root={root} rw console=ttyS0 net.ifnames=0 quiet loglevel=3 no_timer_check"
EMULATED_CPU, EMULATED_KERNEL = "Nehalem", "mitigations=off norandmaps clearcpuid=cx16"
"""The CPU model and kernel options for running without KVM.

QEMU emulates newer instructions slowly, and retranslates a program for each address that it is loaded at.
These options make dockerd, which re-executes itself for every container, start four times as fast.
The kernel avoids cmpxchg16b, after which QEMU 7.2 was seen to corrupt the flags register and panic the guest.
The CPU keeps the instruction, because HAProxy cannot run without it.
"""
REBOOT_ON_PANIC = "panic=1"
"""With several emulated CPUs, QEMU 7.2 occasionally runs stale code while the booting kernel patches itself.
The kernel then panics with "Oops: int3"."""
SLOW_CLOCK = "tsc_early_khz=6000000 tsc=reliable"
"""Kernel options that count six billion CPU cycles as a second, which is two or three real seconds."""


@dataclass(frozen=True)
class VmSpec:
    """A VM's boot files and virtual hardware.

    `files` appear under /run. `clock` is QEMU's `-rtc base`, which can give the VM a wrong time. `root` is
    the root filesystem's device: the disk or one of its partitions. `slow_clock` slows the VM's time to match
    its emulated CPU, so that timeouts such as those of Swarm's gossip do not expire.
    """

    disk: Path
    kernel: Path
    initrd: Path
    files: Mapping[str, str] = field(default_factory=dict)
    clock: str = "utc"
    memory_mib: int = 1024
    processors: int = 1
    accelerator: str = "tcg"
    niceness: int = 15
    root: str = "/dev/vda"
    slow_clock: bool = False
    nvme_ports: int = 0
    """How many EBS volumes can be attached."""


class Qemu:
    """A QEMU VM attached to the simulated VPC. Its disk survives power loss, like an EBS volume."""

    def __init__(self, folder: Path, spec: VmSpec, enter: Sequence[str], tap: str, mac: str) -> None:
        self.folder = folder
        self.spec = spec
        self._enter = enter
        self._tap = tap
        self._mac = mac
        self._process: subprocess.Popen[bytes] | None = None
        self.console = console.Console(folder / "shell")
        self.nvme = NvmePorts(folder / "qmp", spec.nvme_ports)

    @property
    def is_on(self) -> bool:
        return self._process is not None and self._process.poll() is None

    @property
    def log(self) -> str:
        """The VM's output on its first serial port, across all of its boots."""
        path = self.folder / "console.log"
        return path.read_text(errors="replace") if path.exists() else ""

    def power_on(self) -> None:
        """Boot the VM from its disk. Raises Failed if it is already on or its disk cannot be created."""
        if self.is_on:
            raise Failed(f"the VM in {self.folder} is already on")
        self.folder.mkdir(parents=True, exist_ok=True)
        disk = self.folder / "disk.qcow2"
        if not disk.exists():
            backing = ("-F", "qcow2", "-b", str(self.spec.disk))
            run(["qemu-img", "create", "-q", "-f", "qcow2", *backing, str(disk)])
        files = {**console.FILES, **self.spec.files}
        initrd = ramdisk.with_files(self.spec.initrd, self.folder / "initrd", files)
        with (self.folder / "qemu.log").open("ab") as log:
            self._process = subprocess.Popen(
                [*self._enter, "nice", "-n", str(self.spec.niceness), *self._argv(disk, initrd)],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def power_off(self) -> None:
        """Power off the VM abruptly. Safe to call more than once."""
        self.console.close()
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def _argv(self, disk: Path, initrd: Path) -> list[str]:
        spec = self.spec
        emulated = spec.accelerator == "tcg"
        kernel_options = [COMMAND_LINE.format(root=spec.root)]
        kernel_options += [EMULATED_KERNEL] if emulated else []
        kernel_options += [REBOOT_ON_PANIC] if emulated and spec.processors > 1 else []
        kernel_options += [SLOW_CLOCK] if spec.slow_clock else []
        return [
            "qemu-system-x86_64",
            *("-machine", f"q35,accel={spec.accelerator},usb=off"),
            *("-cpu", EMULATED_CPU if emulated else "max"),
            *("-smp", str(spec.processors), "-m", str(spec.memory_mib), "-rtc", f"base={spec.clock}"),
            *("-nodefaults", "-display", "none", "-vga", "none"),
            *("-kernel", str(spec.kernel), "-initrd", str(initrd)),
            *("-append", " ".join(kernel_options)),
            *("-drive", f"file={disk},if=virtio,cache=unsafe,discard=unmap"),
            *("-netdev", f"tap,id=net,ifname={self._tap},script=no,downscript=no"),
            *("-device", f"virtio-net-pci,netdev=net,mac={self._mac}", "-device", "virtio-rng-pci"),
            *(
                "-chardev",
                f"file,id=log,path={self.folder / 'console.log'},append=on",
                "-serial",
                "chardev:log",
            ),
            *("-chardev", f"socket,id=shell,path={self.folder / 'shell'},server=on,wait=off"),
            *("-serial", "chardev:shell"),
            *self.nvme.argv(),
        ]
