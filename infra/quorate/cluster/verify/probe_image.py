"""The probes' image, which holds only probe.py and three links. Probes run the Python in the node's /usr."""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from quorate.contract.verification import LABEL_VERIFY

PROBE_SOURCE = Path(__file__).with_name("probe.py").read_bytes()
PYTHON = ("/usr/bin/python3", "-I", "-S")
PROBE_COMMAND = (*PYTHON, "/probe.py")
NODE_DIRECTORIES = ("/usr", "/etc/ssl/certs")
"""Mounted read-only in every probe."""
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


def image_archive(run: str, machine: str) -> bytes:
    """Return an archive for `docker load`. `machine` is the architecture that the Swarm node reports."""
    layer = _archive({"probe.py": PROBE_SOURCE}, links=("bin", "lib", "lib64"))
    config = {
        "architecture": _ARCHITECTURES.get(machine, machine),
        "os": "linux",
        "config": {"Labels": {LABEL_VERIFY: run}},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    }
    manifest = [{"Config": "config.json", "Layers": ["layer.tar"]}]
    documents = {"config.json": json.dumps(config).encode(), "manifest.json": json.dumps(manifest).encode()}
    return _archive({"layer.tar": layer, **documents})


def _archive(files: Mapping[str, bytes], links: Sequence[str] = ()) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name in links:
            entry = tarfile.TarInfo(name)
            entry.type = tarfile.SYMTYPE
            entry.linkname = f"usr/{name}"
            archive.addfile(entry)
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()
