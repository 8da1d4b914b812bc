"""The ports between nodes, and the health service's; `quorate.components.vpc.security_groups` opens them.

https://docs.docker.com/engine/swarm/swarm-tutorial/#open-protocols-and-ports-between-the-hosts
"""

from __future__ import annotations

MANAGER_PORT = 2377
"""TCP, on managers alone: joining and raft."""
GOSSIP_PORT = 7946
"""TCP and UDP."""
OVERLAY_PORT = 4789
"""UDP: VXLAN packets of overlay networks."""
SAMPLES_PORT = 9377
"""TCP, Quorate's own: every node's sampler answers the managers here."""

HEALTH_PORT = 8404
"""TCP: load balancers ask the health service there whether its node takes connections."""
PROXY_HEALTH_PORT = 8405
"""TCP: the same for target groups with the PROXY protocol, whose health checks begin with its header too."""
