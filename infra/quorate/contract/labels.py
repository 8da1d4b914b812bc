"""Node and service labels. Services can use the node labels in placement constraints."""

from __future__ import annotations

LABEL_PREFIX = "quorate."
LABEL_ZONE = "quorate.zone"
LABEL_INSTANCE = "quorate.instance"
LABEL_ROLE = "quorate.role"
LABEL_SLOT = "quorate.slot"
LABEL_POOL = "quorate.pool"
LABEL_SCHEDULABLE = "quorate.schedulable"

LABEL_INGRESS = "quorate.ingress"
"""Set to INGRESS_IN on nodes that should receive traffic. The health service runs on those nodes."""
INGRESS_IN = "in"
LABEL_INGRESS_LEFT = "quorate.ingress-left"
"""Replaces the ingress label when a node is taken out of service. The value is a Unix time."""

LABEL_AWS_QUESTION = "quorate.aws-question"
"""A nonce that a leader without AWS access sets on the other managers, to probe their access."""
LABEL_AWS_ANSWER = "quorate.aws-answer"
"""The probe's nonce, which a manager sets on its own node after it has reached AWS."""
LABEL_HANDED_OVER = "quorate.handed-over"
"""The UTC time at which this node last gave up leadership because it could not reach AWS."""

LABEL_SNAPSHOT_INTERVAL = "quorate.snapshot-interval"
"""Set on the swarm while the steward overrides Raft's snapshot interval. Stores the user's value."""

LABEL_DRAIN_UNTIL = "quorate.drain-until"
"""The UTC deadline of a drain, set on the node being drained."""
LABEL_UNNEEDED = "quorate.unneeded"
"""Set to `true` on a node that the leader is draining for scale-in."""
LABEL_MOVING = "quorate.moving"
"""Set on a service during a drain, rebalance or resize. Stores the nodes and its original settings."""
LABEL_REDUCED = "quorate.reduced"
"""Set on a service while it is scaled in by its pending tasks: `REDUCED/ORIGINAL` replica counts."""

LABEL_DRAIN_RULE = "quorate.drain"
"""Set by users on a service: `hold` makes a drain wait for it, `ignore` stops its tasks with the node."""
LABEL_DRAIN_ORDER = "quorate.drain.order"
"""Set by users on a service: the update order during a drain, `start-first` or `stop-first`."""
LABEL_DRAIN_PARALLEL = "quorate.drain.parallel"
"""Set by users on a service: the number of tasks that may move concurrently."""

LABEL_SCALE = "quorate.scale."
"""The prefix of a service's autoscaling labels, such as `min`, `max` and `cpu`."""

LABEL_DISPOSABLE = "quorate.volumes.disposable"
"""Set by users on a service: `true`, or patterns of the mounts that may be deleted with a node."""
LABEL_REPLICATED = "quorate.volumes.replicated"
"""Set by users on a service: `true`, or patterns of the mounts that its tasks replicate among themselves."""

LABEL_PIN = "quorate.pin"
"""Set on a service that is pinned to its data. Records what the pin added to the service's placement."""
LABEL_HOME = "quorate.home"
"""Set on the config that stores a service's home. The value is the node label that its pin requires."""
LABEL_HOME_RECORD = "quorate.home.record"
"""The home itself, as JSON. It is a label because the content of a config cannot change."""
