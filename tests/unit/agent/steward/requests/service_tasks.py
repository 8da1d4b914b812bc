"""A global service and a task builder, for tests of node replacement."""

from quorate.swarm.state.services import ServiceTask, SwarmService

PROXY = SwarmService("g", 1, {"Name": "proxy", "Mode": {"Global": {}}})


def task(service, host, state="running"):
    error = "No such image" if state == "rejected" else ""
    return ServiceTask(
        f"{service.id}-{host}", service.id, f"n-{host}", service.replicas or 0, state, error=error
    )
