"""Times one steward decision for a swarm of 1,000 nodes, against a target of 50 ms.

PYTHONPATH=infra .venv/bin/python benchmarks/decide_thousand.py
"""

from __future__ import annotations

import sys
import time

from pairs import HEAD, Figure
from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.memory import Memory
from quorate.contract.plan import Plan, PlannedPool, PlannedSlot
from quorate.swarm.state.snapshot import Claim, Group, GroupInstance, Instance, Node, Snapshot

NODES, BOUND, RUNS = 1000, 0.050, 101
ZONES = ("use1-az1", "use1-az2", "use1-az4")
SPREAD = (2, 2, 1)


def swarm(nodes: int = NODES) -> Snapshot:
    """Return a cluster of five managers and many workers, with nodes in every state that needs an action.

    Every 10th worker is new and unlabelled, every 50th is down and terminated, and every 70th is waiting in
    its termination hook. One manager is down and terminated.
    """
    slots = tuple(
        PlannedSlot(f"manager-{zone}-{n}", zone, f"q-manager-{zone}-{n}")
        for zone, count in zip(ZONES, SPREAD, strict=True)
        for n in range(1, count + 1)
    )
    pool = PlannedPool("general", "q-worker-general", {"tier": "general"})
    listed: list[Node] = []
    groups: dict[str, list[GroupInstance]] = {slot.group: [] for slot in slots} | {pool.group: []}
    zones: dict[str, dict[str, Instance]] = {zone: {} for zone in ZONES}
    tasks: dict[str, int] = {}
    for number in range(nodes):
        slot = slots[number] if number < len(slots) else None
        zone = slot.zone if slot else ZONES[number % 3]
        instance, address = f"i-{number:04}", f"10.0.{number // 200}.{number % 200 + 4}"
        dead = number == 4 or (slot is None and number % 50 == 0)
        terminating = slot is None and number % 70 == 1
        new = slot is None and number % 10 == 3
        group_labels = {"quorate.slot": slot.name} if slot else {"quorate.pool": "general", "tier": "general"}
        labels = {
            "quorate.instance": instance,
            "quorate.zone": zone,
            "quorate.role": "manager" if slot else "worker",
            **({"quorate.schedulable": "false"} if slot else {}),
            **group_labels,
        }
        reachability = ("unreachable" if dead else "reachable") if slot else None
        listed.append(
            Node(
                id=f"n-{number:04}",
                address=address,
                role="manager" if slot else "worker",
                state="down" if dead else "ready",
                availability="drain" if slot or new or terminating else "active",
                labels={} if new else labels,
                reachability=reachability,
                leader=number == 0,
            )
        )
        zones[zone][instance] = Instance(
            instance, "terminated" if dead else "running", None if dead else address, zone
        )
        if not dead:
            state = "Terminating:Wait" if terminating else "InService"
            groups[slot.group if slot else pool.group].append(GroupInstance(instance, state, zone=zone))
        if terminating:
            tasks[f"n-{number:04}"] = 2
    return Snapshot(
        now=0.0,
        node_id="n-0000",
        instance_id="i-0000",
        cluster_id="cluster",
        nodes=tuple(listed),
        plan=Plan(
            cluster="q",
            survive="zone",
            zones=ZONES,
            slots=slots,
            pools=(pool,),
            launch_hook="quorate-launch",
            termination_hook="quorate-termination",
            token_parameter="/q/worker-token",
            token_key="key",
        ),
        groups={name: Group(name, max(1, len(members)), tuple(members)) for name, members in groups.items()},
        zones=zones,
        instances_at={},
        tasks=tasks,
        claim=Claim("READY", cluster_id="cluster", addresses=()),
        claim_known=True,
        token_published=True,
    )


def one_decision(snapshot: Snapshot) -> float:
    """Return the duration of one `decide` call in seconds."""
    start = time.perf_counter()
    decision = decide(snapshot, Memory())
    end = time.perf_counter()
    assert decision.actions
    return end - start


def figures() -> list[Figure]:
    """Compare each decision with its 50 ms budget, so the target ratio is at most 1."""
    snapshot = swarm()
    times = tuple(one_decision(snapshot) for _ in range(RUNS))
    return [Figure(f"Membership decision, {NODES} nodes / {1000 * BOUND:.0f} ms", times, (BOUND,) * RUNS, 1)]


def main() -> int:
    print(HEAD)
    results = figures()
    for figure in results:
        print(figure.row())
        print(f"median {1000 * sorted(figure.ours)[RUNS // 2]:.1f} ms", file=sys.stderr)
    return 0 if all(figure.ratio <= figure.bound for figure in results) else 1


if __name__ == "__main__":
    sys.exit(main())
