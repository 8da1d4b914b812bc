"""One QEMU virtual machine: its overlay disk, serial ports and power state."""

from __future__ import annotations

import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts.subprocesses import run
from quorate_lab.vms import console, ramdisk

# no_timer_check: a busy machine delivers a VM's timer late, and the kernel would take it for a broken one
COMMAND_LINE = "root={root} rw console=ttyS0 net.ifnames=0 quiet loglevel=3 no_timer_check"
EMULATED_CPU, EMULATED_KERNEL = "Nehalem", "mitigations=off norandmaps"
"""Without KVM. Qemu is slow at newer instructions, and translates a program again for each address at which
it is loaded. With these dockerd, which runs itself again for every container, starts four times as fast."""
REBOOT_ON_PANIC = "panic=1"
"""With several emulated CPUs, QEMU 7.2 occasionally runs stale code while the booting kernel patches itself.
The kernel then panics with "Oops: int3"."""
SLOW_CLOCK = "tsc_early_khz=6000000 tsc=reliable"
"""The guest counts the processor's cycles and takes six billion for a second: two or three real ones."""


@dataclass(frozen=True)
class VmSpec:
    """Everything that a VM boots from.

    `files` appear below /run; `clock` is qemu's -rtc base, by which a VM gets a wrong one; `root` is the
    device of its root filesystem: the disk itself, or a partition of it. With `slow_clock` its seconds are
    longer, as its processor is slower: timeouts inside it, such as those of Swarm's gossip, then suffice.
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


class Qemu:
    """A VM on a tap of the fabric. Its disk outlives power cuts, as a volume does."""

    def __init__(self, folder: Path, spec: VmSpec, enter: Sequence[str], tap: str, mac: str) -> None:
        self.folder = folder
        self.spec = spec
        self._enter = enter
        self._tap = tap
        self._mac = mac
        self._process: subprocess.Popen[bytes] | None = None
        self.console = console.Console(folder / "shell")

    @property
    def is_on(self) -> bool:
        return self._process is not None and self._process.poll() is None

    @property
    def log(self) -> str:
        """The text that the VM wrote to its first serial port, from its first boot on."""
        path = self.folder / "console.log"
        return path.read_text(errors="replace") if path.exists() else ""

    def power_on(self) -> None:
        """Boots the VM from its disk. Raises Failed when it is on already, or its disk cannot be made."""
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
        """Cuts the power. May be repeated."""
        self.console.close()
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def _argv(self, disk: Path, initrd: Path) -> list[str]:
        spec = self.spec
        emulated = spec.accelerator == "tcg"
        kernel_words = [COMMAND_LINE.format(root=spec.root)]
        kernel_words += [EMULATED_KERNEL] if emulated else []
        kernel_words += [REBOOT_ON_PANIC] if emulated and spec.processors > 1 else []
        kernel_words += [SLOW_CLOCK] if spec.slow_clock else []
        return [
            "qemu-system-x86_64",
            *("-machine", f"q35,accel={spec.accelerator},usb=off"),
            *("-cpu", EMULATED_CPU if emulated else "max"),
            *("-smp", str(spec.processors), "-m", str(spec.memory_mib), "-rtc", f"base={spec.clock}"),
            *("-nodefaults", "-display", "none", "-vga", "none"),
            *("-kernel", str(spec.kernel), "-initrd", str(initrd)),
            *("-append", " ".join(kernel_words)),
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
        ]
