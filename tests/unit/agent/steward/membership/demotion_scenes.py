"""Builds scenes in which managers are replaced, and records when the steward acts."""

from dataclasses import replace

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import Demote, ExtendHeartbeatPeriod, RestoreHeartbeatPeriod
from quorate.agent.steward.state.memory import Memory
from quorate.swarm.state.swarm_spec import SwarmSpec

from ...scenes import changed, snapshot_of, whole

EXTEND, RESTORE = ExtendHeartbeatPeriod(), RestoreHeartbeatPeriod()


def spec_with(seconds, labels=None):
    return SwarmSpec(1, {"Labels": labels or {}, "Dispatcher": {"HeartbeatPeriod": seconds * 10**9}})


def replacing(*names, **fields):
    """Return a scene in which these managers are terminating, and their successors are members."""
    hosts = {}
    for name in names:
        hosts[name] = {"lifecycle": "Terminating:Wait", "availability": "active", **fields}
        slot = {"assignment": f"manager-{name[0]}-1", "zone": name[0]}
        hosts[f"{name}x"] = {**slot, "role": "manager", "reach": "reachable"}
    return changed(whole((1, 1, 1)), {"schedulable": True, "hosts": hosts})


def timeline(scene, spec, *, writable=True):
    """Poll every second until a demotion or a restore, and return when each action first appeared."""
    memory, times = Memory(), {}
    for second in range(60):
        decision = decide(replace(snapshot_of(replace(scene, at=second)), swarm_spec=spec), memory)
        memory = decision.memory
        for action in decision.actions:
            if action == EXTEND:
                times.setdefault(action, second)
                spec = spec.with_extended_heartbeat() if writable else spec
            elif action == RESTORE or isinstance(action, Demote):
                return times | {action: second}
    return times
