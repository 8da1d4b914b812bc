"""Labels that the leader's steward puts on the swarm's nodes, and that services may place by."""

from __future__ import annotations

LABEL_PREFIX = "quorate."
LABEL_ZONE = "quorate.zone"
LABEL_INSTANCE = "quorate.instance"
LABEL_ROLE = "quorate.role"
LABEL_SLOT = "quorate.slot"
LABEL_POOL = "quorate.pool"
LABEL_SCHEDULABLE = "quorate.schedulable"

LABEL_INGRESS = "quorate.ingress"
"""With the value INGRESS_IN on a node that load balancers are to send to: the health service runs there."""
INGRESS_IN = "in"
LABEL_INGRESS_LEFT = "quorate.ingress-left"
"""In its place on a node that is to get no connections: since when, in seconds since 1970."""

LABEL_AWS_QUESTION = "quorate.aws-question"
"""On every other manager's node, by a leader that AWS does not answer: a nonce, new for each question."""
LABEL_AWS_ANSWER = "quorate.aws-answer"
"""On a manager's own node, once AWS has answered it: the nonce of the question."""
LABEL_HANDED_OVER = "quorate.handed-over"
"""The time in UTC at which this node, as the leader, last gave up the lead because AWS did not answer it."""

LABEL_DRAIN_UNTIL = "quorate.drain-until"
"""On a node whose tasks are being moved: the time in UTC at which that has to be done."""
LABEL_UNNEEDED = "quorate.unneeded"
"""On a node that the leader drains in order to give it back; the value is `true`."""
LABEL_MOVING = "quorate.moving"
"""On a service that leaves nodes, is levelled or resized: which nodes, and its own settings until then."""

LABEL_DRAIN_RULE = "quorate.drain"
"""Set by people on a service: `hold` has a drain wait for it, `ignore` has its tasks end with the node."""
LABEL_DRAIN_ORDER = "quorate.drain.order"
"""Set by people on a service: `start-first` or `stop-first`, for the time of a drain."""
LABEL_DRAIN_PARALLEL = "quorate.drain.parallel"
"""Set by people on a service: how many of its tasks may move at a time."""

LABEL_SCALE = "quorate.scale."
"""Set by people on a service that is to follow its load, before `min`, `max`, `cpu` and the others."""

LABEL_DISPOSABLE = "quorate.volumes.disposable"
"""Set by users on a service: `true`, or patterns of the mounts that may be deleted with a node."""
LABEL_REPLICATED = "quorate.volumes.replicated"
"""Set by users on a service: `true`, or patterns of the mounts that its tasks replicate among themselves."""
