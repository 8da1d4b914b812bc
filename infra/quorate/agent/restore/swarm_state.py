"""Manage the engine's swarm directory, and move a restored manager to its new address."""

from __future__ import annotations

import shutil
from pathlib import Path

from quorate.errors import Unknown
from quorate.swarm.backup.archive import ROOT_CERTIFICATE, SNAPSHOTS
from quorate.swarm.docker import manager_rpc
from quorate.swarm.docker.recovery_client import RecoveryEngine
from quorate.swarm.retry import Backoff, Deadline

SNAPSHOT_SECONDS = 60.0
EAGER_SNAPSHOTS = {"SnapshotInterval": 1, "LogEntriesForSlowFollowers": 1}


def discard_state(engine: RecoveryEngine, swarm: Path) -> None:
    """Leave the swarm, and delete any state that was unpacked but not started."""
    engine.leave_if_member()
    for directory in (swarm / "certificates", swarm / "raft"):
        if directory.exists():
            shutil.rmtree(directory)


def announce_address(swarm: Path, address: str) -> None:
    """Replace this manager's Raft address, which is still that of the manager that was backed up.

    Docker has no call for this, but SwarmKit updates the address of a member that joins again. Raises Unknown
    until the engine has renewed an expired certificate.
    """
    message = manager_rpc.bytes_field(1, address.encode())
    status, _ = manager_rpc.call(
        address, swarm / ROOT_CERTIFICATE, "RaftMembership/Join", message, as_node=True
    )
    if status:
        raise Unknown(f"cannot change the Raft address to {address}: gRPC status {status}")


def compact_log(engine: RecoveryEngine, swarm: Path) -> None:
    """Replace the Raft log with a snapshot, so that new managers do not replay the old address.

    The caller must restore the Raft settings afterwards.
    """
    engine.reconfigure(EAGER_SNAPSHOTS)
    index = engine.reconfigure()
    for _ in Backoff(first=0.05, most=1.0).rounds(Deadline(SNAPSHOT_SECONDS)):
        # A snapshot is named TERM-INDEX in hexadecimal.
        if any(int(file.stem.partition("-")[2], 16) > index for file in (swarm / SNAPSHOTS).glob("*.snap")):
            return
        engine.reconfigure()
    raise Unknown(f"the engine wrote no Raft snapshot within {SNAPSHOT_SECONDS:.0f} s")
