"""Remember the tasks whose nodes went down during a command. This module performs no I/O."""

from __future__ import annotations

from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState


class LostTasks:
    """The lost tasks of a stack, in the state in which their nodes have left them.

    One poll is not enough: a node that returns reports an end for them, and a removed node has no name.
    """

    def __init__(self, before: StackState) -> None:
        self._earlier = {task.id: task for task in before.tasks if before.is_lost(task)}
        self._tasks: dict[str, ServiceTask] = {}
        self._hostnames = dict(before.hostnames)

    def look(self, state: StackState) -> None:
        self._hostnames |= state.hostnames
        for task in filter(state.is_lost, state.tasks):
            # An updater may still wait for an earlier task, unless its node has been removed.
            if task.id not in self._earlier or self._earlier[task.id].state != "orphaned":
                self._tasks.setdefault(task.id, task)

    def of(self, service: SwarmService) -> list[ServiceTask]:
        return [task for task in self._tasks.values() if task.service == service.id]

    def recent(self, service: SwarmService) -> list[ServiceTask]:
        """Return those that the service has lost since the command began."""
        return [task for task in self.of(service) if task.id not in self._earlier]

    def blamed(self, service: SwarmService) -> list[ServiceTask]:
        """Return the lost task for whose end Swarm has paused the update, or is rolling it back, if any."""
        return [task for task in self.of(service) if task.id in service.update_says]

    def describe(self, tasks: list[ServiceTask]) -> str:
        """Say which nodes these tasks were lost with."""
        names = sorted({self._hostnames.get(task.node, task.node) for task in tasks})
        return f"{'nodes' if len(names) > 1 else 'node'} {', '.join(names)} went down"
