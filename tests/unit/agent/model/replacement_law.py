"""The invariant of automatic replacement, checked against the world's own state and across leaders.

No steward replaces a worker that an operator drained, or one whose pool still awaits the successor of the
last worker that a steward replaced.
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
        pool = [member for member in world.cloud.instances.values() if member.group == group.name]
        serving = {member.id for member in pool if member.lifecycle == "InService" and member.healthy} | {
            instance
        }
        previous, before = self.last.get(group.name, (instance, set()))
        joined = {member.id for member in pool if member.id in world.hosts and world.hosts[member.id].node}
        if previous != instance and len(serving) < group.desired and not (joined | serving) - before:
            raise Violation(f"{instance} is replaced before a successor of {previous} has joined")
        self.last[group.name] = instance, serving | {member.id for member in pool if not member.counts}
