"""Inspect a finished disk by mounting it read-only, without running anything on it."""

from __future__ import annotations

import contextlib
import json
import re
import shutil
import tarfile
import uuid
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

from quorate.client.programs import output_of
from quorate.errors import Failed


@contextlib.contextmanager
def mounted(image: Path, work: Path) -> Iterator[Path]:
    """Mount the root filesystem of a qcow2 disk read-only."""
    raw = work / f"{image.stem}-{uuid.uuid4().hex[:8]}.raw"
    root = work / f"root-{uuid.uuid4().hex[:8]}"
    root.mkdir(parents=True)
    try:
        output_of(["qemu-img", "convert", "-O", "raw", image, raw])
        output_of(["mount", "-o", "loop,ro,noload,nosuid,nodev", raw, root])
        try:
            yield root
        finally:
            output_of(["umount", root])
    finally:
        root.rmdir()
        raw.unlink(missing_ok=True)


def unpacked(lists: Path) -> Path:
    """Unpack a node's package metadata into an otherwise empty root directory."""
    root = lists.with_suffix("")
    with tarfile.open(lists) as tar:
        # Debian 12's Python predates the extraction filters of tarfile.
        for member in tar:
            target = (root / member.name).resolve()
            if (
                member.isfile()
                and target.is_relative_to(root.resolve())
                and (body := tar.extractfile(member))
            ):
                target.parent.mkdir(parents=True, exist_ok=True)
                target.write_bytes(body.read())
    return root


def take_kernel(root: Path, folder: Path) -> None:
    """Copy the newest kernel and its initial ramdisk beside the disk as `vmlinuz` and `initrd`."""
    kernels = sorted(root.glob("boot/vmlinuz-*"), key=lambda path: path.stat().st_mtime)
    if not kernels:
        raise Failed(f"{root}: no kernel in /boot")
    version = kernels[-1].name.removeprefix("vmlinuz-")
    shutil.copy(kernels[-1], folder / "vmlinuz")
    shutil.copy(root / "boot" / f"initrd.img-{version}", folder / "initrd")


def bill_of_materials(root: Path, name: str, version: str) -> dict[str, Any]:
    """Returns, as CycloneDX 1.5, every Debian package and Python distribution under /opt/quorate."""
    components = [*debian_packages(root), *python_distributions(root)]
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "serialNumber": f"urn:uuid:{uuid.uuid5(uuid.NAMESPACE_URL, f'{name}/{version}')}",
        "version": 1,
        "metadata": {"component": {"type": "operating-system", "name": name, "version": version}},
        "components": sorted(components, key=lambda component: str(component["purl"])),
    }


def write_json(path: Path, document: Mapping[str, Any]) -> None:
    path.write_text(json.dumps(document, indent=2) + "\n")


def debian_packages(root: Path) -> Iterator[dict[str, Any]]:
    """Yield the packages that dpkg lists as installed, from the disk's own database."""
    database = (root / "var/lib/dpkg/status").read_text(encoding="utf-8", errors="replace")
    number = root / "etc/debian_version"
    distro = f"debian-{number.read_text().strip().partition('.')[0]}" if number.exists() else "debian"
    for paragraph in database.split("\n\n"):
        fields = dict(re.findall(r"^([\w-]+): (.*)$", paragraph, re.MULTILINE))
        if fields.get("Status", "").endswith(" installed"):
            package = fields["Package"]
            version = fields["Version"]
            architecture = fields["Architecture"]
            release = quote(version, safe="")
            purl = f"pkg:deb/debian/{quote(package)}@{release}?arch={architecture}&distro={distro}"
            yield {"type": "library", "name": package, "version": version, "purl": purl, "bom-ref": purl}


def python_distributions(root: Path) -> Iterator[dict[str, Any]]:
    """Yield the packages in the agent's virtual environment, from the names of its dist-info folders."""
    for folder in sorted(root.glob("opt/quorate/lib/python3*/site-packages/*.dist-info")):
        name, _, version = folder.name.removesuffix(".dist-info").rpartition("-")
        purl = f"pkg:pypi/{quote(name.lower().replace('_', '-'))}@{quote(version, safe='')}"
        yield {"type": "library", "name": name, "version": version, "purl": purl, "bom-ref": purl}
