"""`python -m quorate.agent.volumes.receive NAME DIGEST` fills a new volume from a tar stream on stdin.

It runs as root on the node that the leader has granted the import to, and is safe to kill and repeat. The
plugin formats and mounts the volume beforehand, and reports it as prepared afterwards.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from pathlib import Path

from quorate.agent.environment import read_environment
from quorate.agent.volumes.grants import read_cached_grants
from quorate.agent.volumes.importing import copy_stream
from quorate.agent.volumes.volume import MOUNTS_DIRECTORY, PREPARE_POINT, STATE_DIRECTORY
from quorate.contract.volume_grants import FROM_STREAM, GrantState
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, Failed, QuorateError
from quorate.swarm.retry import Backoff, Deadline

WAIT_SECONDS = 120.0


def main(argv: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="quorate.agent.volumes.receive", description=__doc__)
    parser.add_argument("name", help="the volume")
    parser.add_argument("digest", help="the digest of the original")
    arguments = parser.parse_args(argv)
    try:
        root = _wait_for_mount(read_environment().state / STATE_DIRECTORY, arguments.name)
        copy_stream(sys.stdin.buffer, arguments.digest, root)
    except (QuorateError, OSError) as error:
        sys.stderr.write(f"cannot import {arguments.name}: {error}\n")
        return EXIT_FAILURE
    return EXIT_SUCCESS


def _wait_for_mount(directory: Path, name: str) -> Path:
    for _ in Backoff(first=0.1, most=1.0).rounds(Deadline(WAIT_SECONDS)):
        grants = read_cached_grants(directory)
        for grant in grants.grants if grants else ():
            root = directory / MOUNTS_DIRECTORY / grant.volume_id / PREPARE_POINT
            if (grant.name, grant.state, grant.source) == (
                name,
                GrantState.PREPARE,
                FROM_STREAM,
            ) and root.is_mount():
                return root
    raise Failed(
        f"no volume on this node was ready for the data within {WAIT_SECONDS:.0f} s. "
        "Check `quorate cluster volume list`, and repeat the import"
    )


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
