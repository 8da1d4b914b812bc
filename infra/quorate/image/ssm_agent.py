"""Download the pinned SSM agent package from AWS, because Debian does not package it."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from pathlib import Path

from quorate.errors import Failed, Refused
from quorate.image.downloads import download

NOT_BUILT = "The image was not built. To build without the SSM agent, pass --without-ssm-agent"


def fetch_ssm_agent(pin: Mapping[str, str], folder: Path) -> Path:
    """Download the package to `folder`. Raises Refused without a pin, and Failed on a checksum mismatch."""
    version = pin.get("ssm_agent_version", "")
    checksum = pin.get("ssm_agent_sha256", "")
    if not version or not checksum:
        raise Refused(
            "an image with the SSM agent",
            "its version and checksum must be pinned in the image variables",
            "the download cannot be verified otherwise",
            "Run quorate image pin, or build with --without-ssm-agent",
        )
    url = pin["ssm_agent_url"].replace("{architecture}", pin.get("ssm_agent_architecture", "amd64"))
    body = download(url.replace("{version}", version), NOT_BUILT)
    found = hashlib.sha256(body).hexdigest()
    if found != checksum:
        raise Failed(
            f"checksum mismatch for SSM agent {version}: its SHA-256 is {found}, but {checksum} is pinned. "
            "Investigate the cause before you run `quorate image pin`"
        )
    folder.mkdir(parents=True, exist_ok=True)
    package = folder / "amazon-ssm-agent.deb"
    package.write_bytes(body)
    return package
