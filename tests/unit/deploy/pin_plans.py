"""Plans the pins of a deployment on a fake swarm."""

from quorate.deploy.plan.pinning import Pinning, plan_pins
from quorate.swarm.state.pins import Pin
from quorate.swarm.state.stacks import StackState

PIN = Pin("quorate.instance", "i-w1")


def plan(swarm, *specs, pinning=None):
    snapshot = swarm.snapshot()
    return plan_pins(
        swarm,
        pinning=pinning or Pinning(snapshot.plan, snapshot.inventories.nodes),
        specs={spec["Name"]: spec for spec in specs},
        before=StackState(snapshot.workload.services, snapshot.workload.tasks),
        networks={},
    )
