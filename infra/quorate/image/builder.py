"""Secure the instance that builds an AMI: allow SSH only from the caller, and require IMDSv2.

Packer 1.6.6 can neither detect the caller's address nor set instance metadata options. Quorate detects the
address, and the template's first provisioner sets the options by running:

`python -m quorate.image.builder REGION BUILD`
"""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence
from contextlib import suppress
from ipaddress import IPv4Address, IPv4Network

from quorate.client.waiting import polls
from quorate.errors import Failed, QuorateError, Refused
from quorate.image.amis import ImageRegion
from quorate.image.downloads import download

CHECK_IP = "https://checkip.amazonaws.com"
"""Returns the caller's public IP address. Current Packer versions use the same service."""
WIDEST = 16
"""The widest allowed caller network, which is the size of the largest VPC."""
APPLIED_WITHIN = 120.0  # seconds
PAUSE = 2.0
SET_NETWORK_HINT = (
    "Set caller_cidr with `export QUORATE_CALLER_CIDR=ADDRESS/32`, using this machine's address"
)


def caller_network(given: str, ssh_interface: str, check_ip: str = CHECK_IP) -> IPv4Network:
    """Return the network that gets SSH access to the builder: `given`, or this machine's public address.

    Raises Refused for an invalid value, and Failed if the address cannot be detected.
    """
    if given:
        return _given_network(given)
    if ssh_interface.startswith("private"):
        raise Refused(
            f"ssh_interface {ssh_interface!r:.60}",
            "needs caller_cidr",
            "the builder sees this machine's private address, which cannot be detected automatically",
            SET_NETWORK_HINT,
        )
    text = download(check_ip, SET_NETWORK_HINT).decode(errors="replace").strip()
    try:
        return IPv4Network(IPv4Address(text))
    except ValueError:
        raise Failed(
            f"{check_ip} returned {text!r:.60}, which is not an IPv4 address. {SET_NETWORK_HINT}"
        ) from None


def _given_network(given: str) -> IPv4Network:
    with suppress(ValueError):
        if (network := IPv4Network(given)).prefixlen >= WIDEST:
            return network
    raise Refused(
        f"caller_cidr {given!r:.60}",
        f"must be an IPv4 network from /{WIDEST} to /32, no host bits set",
        "the entire range gets SSH access to the builder",
        SET_NETWORK_HINT,
    )


def imds_v2_command(region: str, build: str) -> str:
    """Return the shell command that Packer runs to call `require_tokens` for this build."""
    return shlex.join([sys.executable, "-P", "-m", __name__, region, build])


def require_tokens(region: ImageRegion, build: str) -> None:
    """Require IMDSv2 on the build's instance, and wait for EC2 to confirm it.

    Raises Failed on timeout, and Unknown if EC2 does not respond.
    """
    requested: set[str] = set()
    for _ in polls(PAUSE, APPLIED_WITHIN):
        instances = region.token_requirements(build)
        if instances and all(instances.values()):
            return
        for instance in sorted(instances.keys() - requested):
            if not instances[instance]:
                region.require_tokens_of(instance)
                requested.add(instance)
    raise Failed(
        f"EC2 in {region.name} did not confirm within {APPLIED_WITHIN:.0f} s that the instance of "
        f"build {build} requires IMDSv2. Nothing was installed on it; run the build again"
    )


def main(words: Sequence[str]) -> int:
    """Return the exit code for Packer, which aborts the build if it is nonzero."""
    region, build = words
    try:
        require_tokens(ImageRegion.of(region), build)
    except QuorateError as error:
        sys.stderr.write(f"Error: {error}\n")
        return error.exit_code
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
