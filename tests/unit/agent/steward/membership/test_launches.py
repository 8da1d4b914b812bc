"""The steward's completion of launch hooks that nodes have left pending."""

from dataclasses import replace

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import CompleteLaunch
from quorate.agent.steward.state.memory import Memory

from ...scenes import changed, snapshot_of, whole


def test_the_steward_completes_overdue_launch_hooks_one_per_pass_and_in_turn():
    scene = whole(workers=3)
    workers = [name for name, host in scene.hosts.items() if not host.manages]
    snapshot = snapshot_of(
        changed(scene, {"hosts": {name: {"lifecycle": "Pending:Wait"} for name in workers}})
    )
    memory, passes = Memory(), []

    for second in range(0, 65, 2):
        decision = decide(replace(snapshot, now=snapshot.now + second), memory)
        memory = decision.memory
        passes.append([action.instance for action in decision.actions if isinstance(action, CompleteLaunch)])

    assert [len(instances) for instances in passes] == [0] * 30 + [1] * 3
    assert len({instance for instances in passes for instance in instances}) == 3
