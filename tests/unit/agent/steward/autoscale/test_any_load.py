"""After any load, no task that a pool could host stays pending, and a steady load causes no churn."""

from __future__ import annotations

import random
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from .played_pools import BOOT_SECONDS, Fleet, PlayedPools
from .reservation_swarm import Member

SERVICES = st.fixed_dictionaries(
    {
        "cpus": st.sampled_from([0, 0.25, 0.5, 1, 1.5, 3, 9]),
        "memory": st.sampled_from([0, 0.5, 2, 5, 12]),
        "most_a_node": st.sampled_from([0, 0, 1, 3]),
        "constraint": st.sampled_from(
            ["", "", "node.labels.disk==ssd", "node.labels.disk!=ssd", "node.labels.quorate.zone==b"]
        ),
    }
)


def two_pools(small: int, big: int, most: int, **headrooms: Any) -> tuple[Fleet, Fleet]:
    return (
        Fleet("small", small, most=most, **headrooms),
        Fleet("big", big, most=most, cpus=8, memory=32, price=0.45, labels={"disk": "ssd"}),
    )


def schedulable_on_new_node(cluster: PlayedPools) -> list[str]:
    """Return the pending services that would fit on a new node, according to the simulated scheduler."""
    found = []
    for name in cluster.swarm.pending():
        app = cluster.swarm.apps[name]
        for fleet in cluster.fleets.values():
            sizes = [
                sum(machine.zone == zone for machine in cluster.staying(fleet.name)) for zone in fleet.zones
            ]
            # Auto Scaling fills the emptier zones first, so a zone's next node may be several nodes away.
            for zone, size in zip(fleet.zones, sizes, strict=True):
                needed = sum(max(0, size + 1 - other) for other in sizes)
                node = Member(
                    "new", "", fleet.cpus, fleet.memory * 0.9, {**fleet.labels, "quorate.zone": zone}
                )
                if fleet.desired + needed <= fleet.most and app.suits(node) and app.fits(node):
                    found.append(name)
    return found


@pytest.mark.slow
@settings(max_examples=settings().max_examples // 5)
@given(
    services=st.lists(SERVICES, min_size=1, max_size=4),
    loads=st.lists(
        st.tuples(st.lists(st.integers(0, 12), min_size=4), st.sampled_from([3, 40, 700])), max_size=3
    ),
    most=st.sampled_from([4, 30]),
    headrooms=st.fixed_dictionaries({"headroom": st.booleans(), "zone_headroom": st.booleans()}),
    seed=st.integers(0, 99),
)
def test_autoscaled_pools_fit_any_load_and_stabilize_without_stopping_a_task(
    services: list[dict[str, Any]],
    loads: list[tuple[list[int], int]],
    most: int,
    headrooms: dict[str, bool],
    seed: int,
) -> None:
    cluster = PlayedPools(*two_pools(2, 0, most, **headrooms), seed=seed)
    for number, service in enumerate(services):
        cluster.swarm.deploy(f"s{number}", 3, **service)
    for counts, seconds in loads:
        for name, replicas in zip(cluster.swarm.apps, counts, strict=False):
            cluster.swarm.scale(name, replicas)
        cluster.run(seconds)
    cluster.run(60 + 5 * BOOT_SECONDS)
    assert not schedulable_on_new_node(cluster)
    scale_outs = [call for call in cluster.calls if isinstance(call[2], int)]
    cluster.run(1300)
    assert [call for call in cluster.calls if isinstance(call[2], int)] == scale_outs, (
        "it buys what it gave back"
    )
    assert cluster.swarm.stopped == 0


EVENTS = ["volume", "protect", "sampler fails", "node fails", "election", "load", "zones"]


@pytest.mark.slow
@settings(max_examples=settings().max_examples // 5)
@given(
    autoscale=st.booleans(),
    events=st.lists(
        st.tuples(st.sampled_from(EVENTS), st.integers(0, 11), st.sampled_from([1, 4, 50, 150])), max_size=8
    ),
)
@example(autoscale=False, events=[("node fails", 0, 1), ("election", 0, 1)])
@example(autoscale=True, events=[("sampler fails", 3, 1), ("protect", 4, 1), ("zones", 2, 150)])
def test_the_leader_never_terminates_an_instance_with_data_or_protection(autoscale, events) -> None:
    cluster = PlayedPools(Fleet(desired=7, least=2, unneeded=20, autoscale=autoscale))
    cluster.swarm.deploy("web", 4, cpus=0.5)
    cluster.workers()[0].volumes["first"] = "removed"
    cluster.run(75)
    for event, number, seconds in events:
        if not (ready := [node for node in cluster.workers() if node.ready and not node.sampler]):
            break
        node = ready[number % len(ready)]
        if event == "volume":
            node.volumes[f"data-{number}"] = "removed"
        elif event == "protect":
            cluster.machines[node.id].protected = True
        elif event == "sampler fails":
            node.sampler, node.volumes["unseen"] = "connection refused", "removed"
        elif event == "node fails":
            cluster.run(45)  # a volume that no task uses is known from the next routine poll
            cluster.silence([node])
        elif event == "election":
            cluster.elect()
        elif event == "load":
            cluster.swarm.scale("web", 2 * number + 2)
        else:
            cluster.fleets["web"].zones = ("a", "b", "c")[number % 3 :]
        cluster.run(seconds)
    cluster.run(300)
    assert not cluster.deleted and cluster.swarm.stopped == 0


def thousand_nodes(seed: int) -> PlayedPools:
    """Return 1,000 workers with 20,000 tasks of 200 services, under a leader past its warm-up."""
    draw = random.Random(seed)
    cluster = PlayedPools(*two_pools(900, 100, 2000, headroom=True, zone_headroom=True), seed=seed)
    for number in range(200):
        cluster.swarm.deploy(
            f"s{number}",
            100,
            cpus=draw.choice([0.025, 0.05, 0.05, 0.125]),
            memory=draw.choice([0.125, 0.25, 0.5]),
            most_a_node=draw.choice([0, 0, 0, 2]),
            constraint="node.labels.disk==ssd" if number % 20 == 0 else "",
        )
    cluster.run(61)
    return cluster


@pytest.mark.part("pools")
@pytest.mark.parametrize("seed", [1, 2])
def test_autoscaling_grows_to_a_thousand_nodes_until_every_schedulable_task_runs(seed: int) -> None:
    cluster, draw = thousand_nodes(seed), random.Random(seed)
    assert sum(len(node.tasks) for node in cluster.workers()) == 20_000
    for name in draw.sample(sorted(cluster.swarm.apps), 60):
        cluster.swarm.scale(name, draw.randint(0, 900))
    cluster.swarm.deploy("wide", 1100, most_a_node=1)
    cluster.swarm.deploy("heavy", draw.randint(20, 60), cpus=3)
    cluster.swarm.deploy("huge", 2, memory=64)
    cluster.run(1)
    assert len(cluster.swarm.pending()) >= 3
    cluster.run(3 * BOOT_SECONDS)
    assert cluster.swarm.pending() == {"huge": 2} and "needs 64 GiB" in cluster.said()
