"""Build the base disk for local builds: plain Debian, configured like its cloud images.

The disk is an ext4 filesystem without a partition table. The kernel and initrd are separate files.
"""

from __future__ import annotations

import contextlib
import os
import shutil
from collections.abc import Callable, Iterable
from pathlib import Path

from quorate.client.programs import output_of
from quorate.errors import Failed, Refused
from quorate.image.build_paths import BaseDisk, BuildPaths
from quorate.image.platforms import DEFAULT_PLATFORM, Platform

SUITE = DEFAULT_PLATFORM.suite
MIRROR = "http://deb.debian.org/debian"
SECURITY_MIRROR = "http://deb.debian.org/debian-security"
PACKAGES = [
    "ca-certificates",
    "dbus",
    "e2fsprogs",
    "initramfs-tools",
    "iproute2",
    "kmod",
    "libnss-myhostname",  # Otherwise, every sudo waits for a DNS lookup of the host name.
    "linux-image-cloud-amd64",
    "openssh-server",
    "procps",
    "python3",
    "python3-apt",
    "sudo",
    "systemd-resolved",
    "systemd-sysv",
    "systemd-timesyncd",
    "udev",
    "zstd",
]
SIZE = "6G"
USER = "admin"
"""The account of Debian's own AMIs."""

FILES = {
    "etc/fstab": "/dev/vda / ext4 errors=remount-ro,x-systemd.growfs 0 1\n",
    "etc/hostname": "base\n",
    "etc/machine-id": "",
    "etc/systemd/network/10-build.network": "[Match]\nName=en* eth*\n\n[Network]\nDHCP=ipv4\n",
    "etc/sudoers.d/90-cloud-init-users": f"{USER} ALL=(ALL) NOPASSWD:ALL\n",
}


def base_disk(
    paths: BuildPaths,
    say: Callable[[str], None],
    *,
    fresh: bool = False,
    platform: Platform = DEFAULT_PLATFORM,
) -> BaseDisk:
    """Return the base disk. Build it if it is missing, its recipe has changed, or `fresh` is set."""
    require_local_architecture(platform)
    base = BaseDisk(paths.base)
    recipe = repr((platform.suite, MIRROR, SECURITY_MIRROR, PACKAGES, SIZE, USER, FILES))
    if not fresh and base.recipe.exists() and base.recipe.read_text() == recipe:
        return base
    if os.geteuid() != 0:
        raise Failed("building a base disk requires root. Run: sudo quorate image base")
    say(f"base disk: {platform.suite} from {MIRROR}")
    making = BaseDisk(paths.work / "base")
    making.folder.mkdir(parents=True)
    root = making.folder / "root"
    install_debian(root, platform.suite, PACKAGES)
    output_of(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "build", "-f", making.key])
    configure_root(root, making.key.with_suffix(".pub").read_text())
    shutil.copy(next(root.glob("boot/vmlinuz-*")), making.kernel)
    shutil.copy(next(root.glob("boot/initrd.img-*")), making.initrd)
    raw = making.folder / "base.raw"
    output_of(["mkfs.ext4", "-q", "-L", "root", "-d", root, raw, SIZE])
    shutil.rmtree(root)
    output_of(["qemu-img", "convert", "-O", "qcow2", raw, making.image])
    raw.unlink()
    making.recipe.write_text(recipe)
    shutil.rmtree(base.folder, ignore_errors=True)
    making.folder.rename(base.folder)
    return base


def require_local_architecture(platform: Platform) -> None:
    """Raise Refused unless the lab's VMs can boot a disk for this platform."""
    if platform.architecture != "x86_64":
        raise Refused(
            f"a local disk for {platform.architecture}",
            "must be for x86_64",
            "the lab's VMs emulate no other architecture",
            "Build an AMI with `quorate image build`",
        )


def install_debian(root: Path, suite: str, packages: Iterable[str]) -> None:
    """Install a Debian release and these packages into a directory. Raises Failed on error."""
    sources = [
        f"deb {MIRROR} {suite} main",
        f"deb {MIRROR} {suite}-updates main",
        f"deb {SECURITY_MIRROR} {suite}-security main",
    ]
    try:
        # Use a private mount namespace, so that the mounts disappear when mmdebstrap exits.
        output_of(
            [
                *("unshare", "--mount", "--"),
                "mmdebstrap",
                "--quiet",
                "--variant=minbase",
                f"--include={','.join(packages)}",
                suite,
                str(root),
                *sources,
            ]
        )
    except Failed as error:
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(root)
        raise Failed(
            f"cannot build the base disk: failed to install Debian {suite} from {MIRROR}. Check that the "
            f"mirror is reachable. {error}"
        ) from error


def configure_root(root: Path, public_key: str) -> None:
    """Set up networking and the login account in a Debian root filesystem, as in Debian's AMIs."""
    for path, text in FILES.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    (root / "etc/sudoers.d/90-cloud-init-users").chmod(0o440)
    output_of(["chroot", root, "useradd", "--create-home", "--shell", "/bin/bash", USER])
    output_of(
        ["chroot", root, "systemctl", "--quiet", "enable", "systemd-networkd", "systemd-resolved", "ssh"]
    )
    folder = root / "home" / USER / ".ssh"
    folder.mkdir(mode=0o700)
    (folder / "authorized_keys").write_text(public_key)
    output_of(["chroot", root, "chown", "-R", f"{USER}:{USER}", f"/home/{USER}/.ssh"])
