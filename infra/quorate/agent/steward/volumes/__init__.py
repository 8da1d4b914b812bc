"""Moves each durable volume to the node of its task.

Nodes never ask for a volume: a task that Swarm has assigned to a node is both the request and the
authorization. The rules preserve these invariants:

1. At most one instance and one container use a volume.
2. A volume is formatted only under a `prepare` grant, and no task gets it before it is recorded as ready.
3. No blank volume is created for a name that has data: in the registry, in EC2's tags, or on a node.
4. Nothing here deletes a volume or a snapshot.
5. A responsive node loses a volume only after it has answered the current grant, or if an operator forces it.
6. Each EC2 write follows its record in the registry and a proof of leadership.
7. Termination hooks wait for the release (see `drain/terminating_nodes.py`).

Start with `mover.py` for the loop, and `rules.py` for the decisions.
"""
