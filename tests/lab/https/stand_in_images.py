"""Stand-ins for the official HAProxy and Traefik images, which lab nodes cannot pull."""

import shutil
import tarfile

from quorate.client.programs import output_of
from quorate.image.base import MIRROR
from quorate_lab.hosts.example_images import example_rootfs
from quorate_lab.hosts.registry import ADDRESS, push_rootfs

from ...conda_packages import conda_prefix

SUITE = "trixie"
HAPROXY_VERSION = "3.0"
TRAEFIK_VERSION = "3.7.1"
ENTRYPOINT = '#!/usr/bin/dash\n[ "$1" = haproxy ] || exec "$@"\nshift\nexec haproxy -W -db "$@"\n'


def push_haproxy(engine, scratch):
    changes = ["USER 99:99", "WORKDIR /var/lib/haproxy", 'ENTRYPOINT ["/entrypoint"]']
    return push(engine, haproxy_rootfs(scratch), changes)


def haproxy_rootfs(scratch):
    """Archive Debian 13's HAProxy with the official image's entrypoint flags.

    The image has no other program than a shell, and no /etc/haproxy.
    """
    root, archive = scratch / "haproxy", scratch / "haproxy.tar"
    extract = ["mmdebstrap", "--quiet", "--variant=extract", "--include=haproxy,dash", SUITE, root]
    output_of(["unshare", "--mount", "--", *extract, f"deb {MIRROR} {SUITE} main"])
    for name in ("lib", "lib64"):
        if not (root / name).exists():
            (root / name).symlink_to(f"usr/{name}")
    assert f"version {HAPROXY_VERSION}." in output_of(["chroot", root, "/usr/sbin/haproxy", "-v"])
    (root / "entrypoint").write_text(ENTRYPOINT)
    (root / "entrypoint").chmod(0o755)
    with tarfile.open(archive, "w") as image:
        for name in ("entrypoint", "lib", "lib64", "usr/lib64", "usr/bin/dash", "var/lib/haproxy"):
            image.add(root / name, name)
        for library in root.glob("usr/lib/*-linux-gnu/*.so*"):
            image.add(library, library.relative_to(root))
        image.add(root / "usr/sbin/haproxy", "usr/local/sbin/haproxy")
        image.add(root / "usr/bin/dash", "bin/sh")
    shutil.rmtree(root)
    return archive


def push_traefik(engine, scratch):
    """Push conda-forge's Traefik on top of the `web` image, which provides BusyBox."""
    program, archive = conda_prefix(f"traefik={TRAEFIK_VERSION}") / "bin/traefik", scratch / "traefik.tar"
    shutil.copy(example_rootfs("web"), archive)
    with tarfile.open(archive, "a", dereference=True) as image:
        image.add(program, "bin/traefik")
    return push(engine, archive)


def push(engine, archive, changes=()):
    with archive.open("rb") as rootfs:
        digest = push_rootfs(engine, rootfs, archive.stem, "latest", changes)
    archive.unlink()
    return f"{ADDRESS}/{archive.stem}@{digest}"
