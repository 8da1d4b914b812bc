"""Commit the end of a survivor's Raft log, which forcing a new cluster would otherwise discard.

The engine keeps only the entries up to the commit index on disk (`loadAndStart` in SwarmKit's storage.go).
That index can exclude acknowledged writes: a follower learns it late, and does not flush it. An election
would commit the survivor's whole log. Without a quorum for one, a Raft heartbeat has the same effect.
"""

from __future__ import annotations

from pathlib import Path

from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Unknown
from quorate.swarm.backup.archive import ROOT_CERTIFICATE, SNAPSHOTS, WAL
from quorate.swarm.backup.wal import (
    LogTail,
    has_uncommitted_entries,
    last_entry,
    last_snapshot,
    uncommitted_tail,
)
from quorate.swarm.docker import manager_rpc
from quorate.swarm.retry import Backoff, Deadline

COMMIT_SECONDS = 20.0
HEARTBEAT = 8  # MsgHeartbeat in etcd's raft.proto
TYPE, RECIPIENT, TERM, COMMIT = 1, 2, 4, 8  # field numbers of its Message


def commit_log_tail(swarm: Path, address: str) -> None:
    """Commit this manager's stored writes. Every other manager must be terminated. Raises Unknown."""
    if last_snapshot(swarm / SNAPSHOTS) >= last_entry(swarm / WAL):
        return  # The snapshot has replaced the entries.
    problem = ""
    for _ in Backoff(first=0.2, most=2.0).rounds(Deadline(COMMIT_SECONDS)):
        if (tail := uncommitted_tail(swarm / WAL)) is None:
            problem = "a membership change is pending"
            break
        try:
            status = _send_heartbeat(swarm, address, tail)
            problem = f"gRPC status {status}" if status else "the engine did not store the commit index"
        except Unknown as error:
            problem = str(error)
    if has_uncommitted_entries(swarm / WAL):
        raise Unknown(problem)


def _send_heartbeat(swarm: Path, address: str, tail: LogTail) -> int:
    # A new term makes the engine flush its state. Without a sender, it still knows no leader.
    fields = {TYPE: HEARTBEAT, RECIPIENT: tail.member, TERM: tail.term + 1, COMMIT: tail.end}
    request = manager_rpc.bytes_field(
        1, b"".join(manager_rpc.integer_field(*field) for field in fields.items())
    )
    manager = f"{address}:{MANAGER_PORT}"
    root = swarm / ROOT_CERTIFICATE
    return manager_rpc.call(manager, root, "Raft/ProcessRaftMessage", request, as_node=True)[0]
