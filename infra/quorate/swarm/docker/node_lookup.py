"""Ask a swarm's managers whether a node is still a member.

An engine does not report that its node was removed. It stays `active` until it restarts, and then becomes
`pending` with the same error as a node that cannot reach its managers (observed on 20.10). However, Swarm's
NodeCA service returns the status of a node's certificate to any client on the manager port, and only the
leader serves that call (NodeCertificateStatus in SwarmKit's ca/server.go). A NOT_FOUND response therefore
comes from a swarm that has quorum.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from quorate.errors import Unknown
from quorate.swarm.docker.manager_rpc import NOT_FOUND, OK, bytes_field, call


def has_node(managers: Sequence[str], root: Path, node_id: str) -> bool:
    """Return whether the node is a member. Raises Unknown if no manager (`ip:port`) reaches a leader.

    `root` is the path of the swarm's CA certificate.
    """
    problem = "no manager is known"
    for manager in managers:
        try:
            status, _ = call(manager, root, "NodeCA/NodeCertificateStatus", bytes_field(1, node_id.encode()))
        except Unknown as error:
            problem = str(error)
            continue
        if status in {OK, NOT_FOUND}:
            return status == OK
        problem = f"{manager} has no leader (gRPC status {status})"
    raise Unknown(f"cannot determine whether node {node_id} is a member: {problem}")
