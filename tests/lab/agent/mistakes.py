"""Makes seeded random operator mistakes on a running cluster.

The operator fixes only what the steward cannot: a deleted plan is rewritten, a detached instance is
terminated once it is no longer a manager, and a promoted worker that joined Raft after its drain is
activated. The steward must repair everything else.
"""

from __future__ import annotations

import random
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from quorate.contract.labels import LABEL_HANDED_OVER
from quorate.swarm.state.snapshot import Node

from ..waiting import eventually
from .cluster import AgentCluster
from .manual_layout import CLUSTER

PATIENCE = 400.0
"""Seconds allowed for one repair. An instance without a responsive node is replaced after 120 s."""


@dataclass(frozen=True)
class Mistake:
    """One mistake, by its name in MISTAKES. `slot` is the index of the affected manager.

    If `ended` is set, the manager in that slot is terminated `before` seconds earlier.
    """

    name: str
    slot: int
    ended: int | None = None
    before: float = 0.0

    def __str__(self) -> str:
        beside = "" if self.ended is None else f", {self.before:.1f} s after slot {self.ended} was terminated"
        return f"mistake: {self.name} (slot {self.slot}{beside})"


def draw_mistakes(draw: random.Random) -> tuple[Mistake, ...]:
    """Draws one or two mistakes, to be made one after the other."""
    return tuple(_draw_mistake(name, draw) for name in draw.sample(list(MISTAKES), draw.choice((1, 2))))


def _draw_mistake(name: str, draw: random.Random) -> Mistake:
    slot, other = draw.sample(range(5), 2)
    if draw.random() < 0.5:
        return Mistake(name, slot)
    return Mistake(name, slot, other, round(draw.choice((0.0, draw.uniform(0, 15))), 1))


def make(mistake: Mistake, cluster: AgentCluster) -> None:
    """Make a mistake, and return once it is visible and the operator has done any manual repair.

    A manager that is terminated alongside has left Raft by then. Otherwise Swarm would list it as reachable
    for a few seconds, and the cluster would appear healthy.
    """
    if mistake.ended is None:
        MISTAKES[mistake.name](Scene(cluster, mistake.slot))
        return
    ended = Scene(cluster, mistake.ended).manager()
    cluster.terminate(ended.labels["quorate.instance"])
    time.sleep(mistake.before)
    MISTAKES[mistake.name](Scene(cluster, mistake.slot))
    eventually(lambda: not any(n.member and n.id == ended.id for n in cluster.nodes_now()), PATIENCE)


@dataclass(frozen=True)
class Scene:
    """A healthy cluster, and the index of one of its slots."""

    cluster: AgentCluster
    number: int

    @property
    def slot(self) -> str:
        return self.cluster.layout.slots()[self.number][0]

    def manager(self) -> Node:
        """Returns the member in the slot."""
        return self._labelled("quorate.slot", self.slot)

    def worker(self) -> Node:
        return self._labelled("quorate.pool", "general")

    def _labelled(self, name: str, value: str) -> Node:
        return eventually(
            lambda: next((n for n in self.cluster.nodes_now() if n.labels.get(name) == value), None)
        )

    def node(self, node_id: str) -> Node:
        return eventually(
            lambda: next((node for node in self.cluster.nodes_now() if node.id == node_id), None)
        )

    def docker(self, *arguments: str) -> None:
        """Run a Docker command on the leader, retrying if Swarm updates the same node concurrently."""

        def succeeded() -> bool:
            engine = self.cluster.leading_host().docker_host
            command = ["docker", "-H", str(engine), *arguments]
            return subprocess.run(command, capture_output=True, timeout=60, check=False).returncode == 0

        eventually(succeeded)

    def delete(self, item: str) -> None:
        """Deletes an item of the table."""
        table = self.cluster.layout.aws("dynamodb")
        table.delete_item(TableName=CLUSTER, Key={"id": {"S": item}})

    def write(self, item: str, attributes: dict[str, Any]) -> None:
        """Writes these attributes over those of an item of the table."""
        layout = self.cluster.layout
        current = layout.item(item) or {"id": {"S": item}}
        layout.aws("dynamodb").put_item(TableName=CLUSTER, Item=current | attributes)


def promote_worker(scene: Scene) -> None:
    """Promote the worker, and activate it if the steward advises that."""
    cluster, worker = scene.cluster, scene.worker()
    scene.docker("node", "promote", worker.id)
    eventually(lambda: scene.node(worker.id).member)

    def settled_nodes() -> tuple[Node, ...]:
        nodes = cluster.nodes_now()
        return () if any(node.id == worker.id and node.member for node in nodes) else nodes

    nodes = eventually(settled_nodes, PATIENCE)
    if any(node.id == worker.id and node.availability == "drain" for node in nodes):
        assert f"quorate cluster undrain {worker.instance}" in cluster.said("steward")
        scene.docker("node", "update", "--availability", "active", worker.id)


def demote_and_remove(scene: Scene) -> None:
    node = scene.manager().id
    scene.docker("node", "demote", node)
    scene.docker("node", "rm", "--force", node)


def leave(scene: Scene) -> None:
    scene.cluster.lab.exec(
        scene.manager().labels["quorate.instance"], ["docker", "swarm", "leave", "--force"]
    )
    eventually(lambda: not scene.cluster.is_whole())


def join_again(scene: Scene) -> None:
    """Make an engine leave and rejoin as a manager. It is listed twice until its old node is demoted."""
    cluster, former = scene.cluster, scene.manager()

    def docker(*arguments: str) -> str:
        result = cluster.lab.exec(former.labels["quorate.instance"], ["docker", "swarm", *arguments])
        assert result.returncode == 0, result.stderr
        return result.stdout.strip()

    token = eventually(lambda: docker("join-token", "--quiet", "manager"))
    docker("leave", "--force")
    own = ["--advertise-addr", former.address, "--token", token]
    eventually(lambda: docker("join", *own, f"{cluster.leading_host().address}:2377"), PATIENCE)
    eventually(lambda: former.id not in {node.id for node in cluster.nodes_now()}, PATIENCE)


def unlabel(scene: Scene) -> None:
    names = ("quorate.instance", "quorate.slot")
    scene.docker(
        "node", "update", *(word for name in names for word in ("--label-rm", name)), scene.manager().id
    )


def unlabel_drained(scene: Scene) -> None:
    """An operator drained the worker, so it stays drained until an operator activates it."""
    worker = scene.worker()
    removed = [word for name in worker.labels for word in ("--label-rm", name)]
    scene.docker("node", "update", "--availability", "drain", *removed, worker.id)
    eventually(lambda: scene.node(worker.id).labels == worker.labels)
    assert scene.node(worker.id).availability == "drain", "the steward undid what a person did"
    scene.docker("node", "update", "--availability", "active", worker.id)


def swap_label(scene: Scene) -> None:
    other = Scene(scene.cluster, (scene.number + 1) % 5).slot
    scene.docker("node", "update", "--label-add", f"quorate.slot={other}", scene.manager().id)


def edit_claim(scene: Scene) -> None:
    scene.write("claim", {"addresses": {"L": [{"S": "10.20.0.99:2377"}]}})


def spoil_claim(scene: Scene) -> None:
    scene.write("claim", {"state": {"S": "redy"}})
    eventually(lambda: "claim: invalid table item" in scene.cluster.said("steward"))
    scene.delete("claim")


def lose_plan(scene: Scene) -> None:
    scene.delete("plan")
    eventually(lambda: "AWS did not return the plan" in scene.cluster.said("steward"))
    scene.cluster.layout.write_plan()


def empty_group(scene: Scene) -> None:
    """Scale a slot's group to 0, and back to 1 when the steward advises it."""
    cluster, group = scene.cluster, f"{CLUSTER}-{scene.slot}"
    instance = scene.manager().labels["quorate.instance"]
    cluster.layout.scale(group, 0)
    advice = f"{instance} is pending termination: it stays a manager until it has a successor: set the"
    eventually(lambda: advice in cluster.said("steward"), PATIENCE)
    cluster.layout.scale(group, 1)
    eventually(lambda: instance not in cluster.layout.instances(group), PATIENCE)


def detach(scene: Scene) -> None:
    cluster, slot, instance = scene.cluster, scene.slot, scene.manager().labels["quorate.instance"]
    cluster.layout.aws("autoscaling").detach_instances(
        AutoScalingGroupName=f"{CLUSTER}-{slot}", InstanceIds=[instance], ShouldDecrementDesiredCapacity=False
    )

    eventually(lambda: not any(n.member and n.instance == instance for n in cluster.nodes_now()), PATIENCE)
    cluster.terminate(instance)


def suspend(scene: Scene) -> None:
    """Suspend an engine, as a forgotten debugger would."""
    instance = scene.manager().labels["quorate.instance"]
    scene.cluster.freeze(scene.cluster.lab.host(instance))
    eventually(lambda: not scene.cluster.is_whole())


def deny_aws(scene: Scene) -> None:
    """Deny the leader all AWS calls until another manager leads."""
    cluster = scene.cluster
    for node in eventually(cluster.nodes_now):
        if LABEL_HANDED_OVER in node.labels:  # An earlier handover would delay this one by 30 minutes.
            scene.docker("node", "update", "--label-rm", LABEL_HANDED_OVER, node.id)
    denied = eventually(cluster.leading_host).instance_id
    fault = cluster.fault("error", code="AccessDenied", status=403, principal=f"*{denied}")
    eventually(lambda: cluster.leading_host().instance_id != denied, PATIENCE)
    cluster.end_fault(fault)


MISTAKES: dict[str, Callable[[Scene], None]] = {
    "promote a worker": promote_worker,
    "demote a manager": lambda scene: scene.docker("node", "demote", scene.manager().id),
    "demote and remove a manager": demote_and_remove,
    "remove a worker": lambda scene: scene.docker("node", "rm", "--force", scene.worker().id),
    "leave --force on a manager": leave,
    "leave --force on a manager, and join again": join_again,
    "take a manager's labels away": unlabel,
    "give a manager another slot's label": swap_label,
    "pause a manager": lambda scene: scene.docker(
        "node", "update", "--availability", "pause", scene.manager().id
    ),
    "drain a worker and take its labels away": unlabel_drained,
    "rotate the worker token": lambda scene: scene.docker("swarm", "join-token", "--rotate", "worker"),
    "delete the claim": lambda scene: scene.delete("claim"),
    "edit the claim": edit_claim,
    "make the claim unreadable": spoil_claim,
    "delete the epoch": lambda scene: scene.delete("epoch"),
    "edit the epoch": lambda scene: scene.write("epoch", {"number": {"N": "1"}, "holder": {"S": "nobody"}}),
    "delete the plan": lose_plan,
    "empty a slot's group for a while": empty_group,
    "detach a manager's instance": detach,
    "suspend a manager's engine": suspend,
    "deny the leader AWS": deny_aws,
}
