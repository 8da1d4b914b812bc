"""A simulated pool whose nodes also run a global service."""

from dataclasses import replace

from quorate.swarm.state.services import ServiceTask, SwarmService, Workload

from .simulated_pool import ORIGINAL, SimulatedPool

TEMPLATE = {"ContainerSpec": {"Image": "proxy"}}
PROXY = SwarmService("g", 1, {"Name": "proxy", "Mode": {"Global": {}}, "TaskTemplate": TEMPLATE})
ERRORS = {"rejected": "No such image: proxy", "pending": "unsupported platform"}


class GlobalServicePool(SimulatedPool):
    """`old` and `new` are the states of the proxy's task on each kind of node; None means no task."""

    old, new, service = "running", "running", PROXY

    def snapshot(self):
        found = super().snapshot()
        tasks = [
            ServiceTask(
                f"g-{node}", "g", node, 0, state, error=ERRORS.get(state, ""), template=TEMPLATE, changed=900
            )
            for node, availability in self.swarm.available.items()
            if availability != "drain" and (state := self.old if f"i-{node[2:]}" in ORIGINAL else self.new)
        ]
        workload = Workload((*found.workload.services, self.service), (*found.workload.tasks, *tasks))
        return replace(found, workload=workload)
