"""Builds service specs, and runs the hold that a restore puts on them."""

from quorate.agent.restore.hold import SchedulingHold

OWN = {"Constraints": ["node.role==worker"]}


def spec(name, volume=None, replicas=1, **labels):
    mounts = [] if volume is None else [{"Type": "volume", "Source": volume, "Target": "/data"}]
    template = {"ContainerSpec": {"Mounts": mounts}, "Placement": OWN}
    return {
        "Name": name,
        "Labels": labels,
        "Mode": {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": template,
    }


def start(swarm, survivors="abc", reported=None, outdated=(), skipped=""):
    hold = SchedulingHold(
        swarm, "manager", lambda: None, swarm.remove_task, clock=lambda: swarm.now, sleep=swarm.sleep
    )
    hold.begin({f"i-{node}" for node in (*survivors, *skipped)}, outdated)
    for node in survivors:
        hold.admit(f"i-{node}", node, {}, (reported or {}).get(node, ()))
    hold.place_stateful_tasks()
    hold.release()
    return hold


def restore(swarm, *arguments, **options):
    hold = start(swarm, *arguments, **options)
    while not hold.await_steady_tasks():
        pass
    hold.release_stateful_tasks()
    hold.check_placement()
    return sorted(hold.warnings)
