"""Guards the builder, the instance on which an AMI is made: ssh from its caller alone, and IMDSv2 only.

Packer 1.6.6 can neither find its own address nor set an instance's metadata options. So the build works out
the first, and the template's first provisioner runs this module for the second:

    python -m quorate.operations.image.builder REGION BUILD
"""

from __future__ import annotations

import shlex
import sys
import time
from collections.abc import Sequence
from ipaddress import IPv4Address, IPv4Network

from quorate.errors import Failed, QuorateError, Refused
from quorate.operations.image.amis import ImageRegion
from quorate.operations.image.downloads import download

CHECK_IP = "https://checkip.amazonaws.com"
"""Answers with the address from which it was asked; current Packer asks there as well."""
WIDEST = 16
"""The prefix length of the largest VPC: a caller's network is no larger."""
APPLIED_WITHIN = 120.0  # seconds
PAUSE = 2.0
SET_IT = "Set caller_cidr in the image variables to this machine's address, as a /32"


def caller_network(given: str, ssh_interface: str, check_ip: str = CHECK_IP) -> IPv4Network:
    """Returns the network from which ssh reaches the builder: `given`, or this machine's public address.

    Raises Refused for a value that cannot be used, and Failed where the address cannot be found.
    """
    if given:
        return _given_network(given)
    if ssh_interface.startswith("private"):
        raise Refused(
            f"ssh_interface {ssh_interface!r:.60}",
            "needs caller_cidr",
            "the builder sees this machine's private address, which cannot be detected automatically",
            SET_IT,
        )
    answer = download(check_ip, SET_IT).decode(errors="replace").strip()
    try:
        return IPv4Network(IPv4Address(answer))
    except ValueError:
        raise Failed(f"{check_ip} returned {answer!r:.60}, which is not an IPv4 address. {SET_IT}") from None


def _given_network(given: str) -> IPv4Network:
    try:
        network = IPv4Network(given)
    except ValueError:
        network = None
    if network is None or network.prefixlen < WIDEST:
        raise Refused(
            f"caller_cidr {given!r:.60}",
            f"must be an IPv4 network from /{WIDEST} to /32, no host bits set",
            "the entire range gets SSH access to the builder",
            SET_IT,
        )
    return network


def imds_v2_command(region: str, build: str) -> str:
    """Returns the shell command by which Packer has `require_tokens` called for this build."""
    return shlex.join([sys.executable, "-P", "-m", __name__, region, build])


def require_tokens(region: ImageRegion, build: str) -> None:
    """Has this build's instance answer IMDSv2 only, and returns once EC2 says that it does.

    Raises Failed if EC2 does not say so in time, and Unknown if it gives no answer.
    """
    deadline = time.monotonic() + APPLIED_WITHIN
    asked: set[str] = set()
    while True:
        instances = region.token_requirements(build)
        if instances and all(instances.values()):
            return
        if time.monotonic() > deadline:
            raise Failed(
                f"EC2 in {region.name} did not confirm within {APPLIED_WITHIN:.0f} s that the instance of "
                f"build {build} requires IMDSv2. Nothing was installed on it; run the build again"
            )
        if lax := {instance for instance, required in instances.items() if not required} - asked:
            for instance in sorted(lax):
                region.require_tokens_of(instance)
            asked |= lax
        else:
            time.sleep(PAUSE)


def main(words: Sequence[str]) -> int:
    """Returns the exit code for Packer, which ends the build on any but 0."""
    region, build = words
    try:
        require_tokens(ImageRegion.of(region), build)
    except QuorateError as error:
        sys.stderr.write(f"Error: {error}\n")
        return error.exit_code
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
