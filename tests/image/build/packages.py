"""Builds Debian packages and a signed apt repository for tests."""

from __future__ import annotations

import gzip
import hashlib
from collections.abc import Mapping
from pathlib import Path

from quorate.client.programs import output_of
from quorate.image.base import SUITE

CONTROL = """Package: {name}
Version: {version}
Architecture: amd64
Maintainer: Test <test@example.invalid>
Description: {name} for a test
"""


def make_package(folder: Path, name: str, version: str, files: Mapping[str, str]) -> Path:
    """Build a .deb with this name, version and files."""
    tree = folder / f"{name}-tree"
    for path, text in {**files, "DEBIAN/control": CONTROL.format(name=name, version=version)}.items():
        (tree / path).parent.mkdir(parents=True, exist_ok=True)
        (tree / path).write_text(text)
    package = folder / f"{name}.deb"
    output_of(["dpkg-deb", "--root-owner-group", "-b", tree, package])
    return package


def make_repository(top: Path, *packages: Path) -> str:
    """Create a signed repository in `top`, with its key as key.asc. Return the key's fingerprint."""
    home = top.parent / "gpg"
    home.mkdir(mode=0o700)
    gpg = ["gpg", "--homedir", home, "--batch", "--quiet", "--pinentry-mode", "loopback", "--passphrase", ""]
    output_of([*gpg, "--quick-generate-key", "test@example.invalid", "ed25519", "sign", "never"])
    keys = output_of([*gpg, "--list-keys", "--with-colons"])
    fingerprint = next(line.split(":")[9] for line in keys.splitlines() if line.startswith("fpr:"))
    index = top / f"dists/{SUITE}/stable/binary-amd64"
    index.mkdir(parents=True)
    (top / "key.asc").write_text(output_of([*gpg, "--armor", "--export", fingerprint]))
    entry = ""
    for package in packages:
        body = package.read_bytes()
        (top / package.name).write_bytes(body)
        entry += output_of(["dpkg-deb", "-f", package]).strip()
        entry += (
            f"\nFilename: {package.name}\nSize: {len(body)}\nSHA256: {hashlib.sha256(body).hexdigest()}\n\n"
        )
    (index / "Packages").write_text(entry)
    (index / "Packages.gz").write_bytes(gzip.compress(entry.encode()))
    release = f"Suite: {SUITE}\nCodename: {SUITE}\nArchitectures: amd64\nComponents: stable\nSHA256:\n"
    for name in ("Packages", "Packages.gz"):
        body = (index / name).read_bytes()
        release += f" {hashlib.sha256(body).hexdigest()} {len(body)} stable/binary-amd64/{name}\n"
    (top / "Release").write_text(release)
    signed = top / f"dists/{SUITE}/InRelease"
    output_of([*gpg, "--clearsign", "--output", signed, top / "Release"])
    output_of(["gpgconf", "--homedir", home, "--kill", "gpg-agent"])
    return fingerprint
