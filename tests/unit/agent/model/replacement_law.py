"""The law of automatic replacement, checked against the world's own state and across leaders.

No steward replaces a worker that an operator drained, or one whose pool is still short of the successor of
the last worker that a steward replaced.
"""

from dataclasses import dataclass, field

from .processes import Violation


@dataclass
class ReplacementLaw:
    last: dict[str, tuple[str, set[str]]] = field(default_factory=dict)
    """By group: the worker that was replaced last, and the instances that were in service then."""

    def marked(self, world, instance):
        """Check a SetInstanceHealth call that took effect."""
        group = world.cloud.groups[world.cloud.instances[instance].group]
        nodes = world.cluster().nodes.values()
        own = [node for node in nodes if node.instance == instance]
        if group.role != "worker" or any(node.raft for node in own):
            return
        if any(node.drained and node.availability == "drain" and node.name for node in own):
            raise Violation(f"{instance} was drained by an operator, and is replaced")
        pool = [one for one in world.cloud.instances.values() if one.group == group.name]
        serving = {one.id for one in pool if one.lifecycle == "InService" and one.healthy} | {instance}
        previous, before = self.last.get(group.name, (instance, set()))
        joined = {one.id for one in pool if one.id in world.hosts and world.hosts[one.id].node}
        if previous != instance and len(serving) < group.desired and not (joined | serving) - before:
            raise Violation(f"{instance} is replaced before a successor of {previous} has joined")
        self.last[group.name] = instance, serving | {one.id for one in pool if not one.counts}
