"""Lists and removes Raft members through the leader's own engine. The Docker API needs a node for both."""

from __future__ import annotations

from pathlib import Path

from quorate.errors import Failed, Unknown
from quorate.swarm.docker import manager_rpc
from quorate.swarm.docker.manager_rpc import (
    bytes_field,
    integer_field,
    read_bytes,
    read_integer,
    read_repeated,
)

_MEMBERS = 2  # a field of JoinResponse in SwarmKit's raft.proto
_RAFT_ID = 1  # fields of RaftMember
_NODE_ID = 2


def read_raft_ids(own_address: str, root: Path) -> dict[str, int]:
    """Return the members' Raft IDs by node ID. Raises Failed unless this node leads, or Unknown.

    SwarmKit lists them only in response to a join, which changes nothing for a member that gives its current
    address. The call is never forwarded, because another leader would add a demoted caller back.
    """
    response = _call(own_address, root, "Join", bytes_field(1, own_address.encode()))
    try:
        members = read_repeated(response, _MEMBERS)
        return {read_bytes(member, _NODE_ID).decode(): read_integer(member, _RAFT_ID) for member in members}
    except ValueError as error:
        raise Unknown(f"Raft members: {error}") from error


def remove_member(own_address: str, root: Path, raft_id: int) -> None:
    """Remove a member. Swarm refuses unless this node leads and the remaining members have a quorum."""
    _call(own_address, root, "Leave", bytes_field(1, integer_field(_RAFT_ID, raft_id)))


def _call(address: str, root: Path, method: str, request: bytes) -> bytes:
    name = f"RaftMembership/{method}"
    status, response = manager_rpc.call(address, root, name, request, as_node=True, forward=False)
    if status != manager_rpc.OK:
        raise Failed(f"{name}: the manager returned gRPC status {status}")
    return response
