"""The ports between nodes, and the health service's; `quorate.components.vpc.security_groups` opens them.

https://docs.docker.com/engine/swarm/swarm-tutorial/#open-protocols-and-ports-between-the-hosts
"""

from __future__ import annotations

MANAGER_PORT = 2377
"""TCP, managers only: joins and Raft."""
GOSSIP_PORT = 7946
"""TCP and UDP."""
OVERLAY_PORT = 4789
"""UDP: VXLAN packets of overlay networks."""
SAMPLES_PORT = 9377
"""TCP: each node's sampler serves metrics to the managers."""
CREDENTIALS_PORT = 9378
"""TCP, with `serviceRoles`: managers issue credentials to nodes, which serve them on each task's loopback."""

HEALTH_PORT = 8404
"""TCP: the health service responds to load balancer health checks."""
PROXY_HEALTH_PORT = 8405
"""TCP: the health port for target groups with the PROXY protocol, whose checks also send its header."""
