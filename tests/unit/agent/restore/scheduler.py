"""An engine with the parts of Swarm's orchestrator and scheduler that decide where a restored task runs."""

from collections import Counter
from dataclasses import replace
from itertools import count

from quorate.placement.filters import satisfies
from quorate.placement.inputs import NodeInfo
from quorate.swarm.state.services import ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.snapshot import Node

RUN_SECONDS = 3.0  # how long a task that fails or completes runs


class RestoreScheduler:
    """Like Swarm after repeated failures, it prefers another node for a failed task's replacement.

    `fails_until` and `completes` describe the services' programs. `runs` lists every task that was started.
    """

    def __init__(self, *workers):
        self.now, self._ids = 0.0, count()
        self._nodes = {name: Node(name, "", labels={"quorate.instance": f"i-{name}"}) for name in workers}
        self._nodes["manager"] = Node("manager", "", availability="drain")
        self._services, self._tasks, self._started, self._avoid = {}, {}, {}, {}
        self.fails_until, self.completes, self.runs = {}, set(), []
        self._stranded = set()  # Swarm stops retrying a pending task once its service is updated.

    def add(self, spec, *nodes, **fields):
        """Add a service to the backup, with a task on each of these nodes."""
        name = spec["Name"]
        self._services[name] = SwarmService(name, 1, spec)
        for slot, node in enumerate(nodes, start=1):
            self._tasks[name, slot] = ServiceTask(f"old-{name}-{slot}", name, node, slot, **fields)

    def placement(self, service):
        return [task.node for (name, _), task in sorted(self._tasks.items()) if name == service]

    def sleep(self, seconds):
        self.now += seconds
        for key, task in self._tasks.items():
            if task.state == "running" and self.now - self._started.get(key, self.now) >= RUN_SECONDS:
                if self._started[key] < self.fails_until.get(task.service, 0):
                    self._avoid[key] = task.node
                    self._create(key)
                elif task.service in self.completes:
                    self._tasks[key] = replace(task, state="complete", wanted="shutdown")
        self._schedule()

    def nodes(self):
        return tuple(self._nodes.values())

    def read_node(self, node):
        return self._nodes[node]

    def update_node(self, node, *, availability):
        self._nodes[node.id] = replace(node, availability=availability)
        self._schedule()

    def remove_node(self, node):
        self._nodes.pop(node, None)

    def services(self):
        return list(self._services.values())

    def read_service(self, service):
        return self._services[service]

    def tasks(self, *, services=(), wanted=""):
        listed = (task for task in self._tasks.values() if not wanted or task.wanted in wanted.split())
        return [task for task in listed if not services or task.service in services]

    def update_service(self, service, spec):
        assert service == self._services[service.id], "update out of sequence"
        self._services[service.id] = new = replace(
            service, version=service.version + 1, spec=spec, former_spec=service.spec
        )
        self._stranded |= {
            task.id for task in self._tasks.values() if task.service == new.id and not task.node
        }
        for key, task in list(self._tasks.items()):
            if task.service != new.id:
                continue
            if task.slot > new.replicas:
                del self._tasks[key]
            elif {**task.template, "Placement": None} != {**new.template, "Placement": None} or (
                task.template != new.template and not self._matches(new, task.node)
            ):
                self._create(key)
        for slot in range(1, new.replicas + 1):
            if (new.id, slot) not in self._tasks:
                self._create((new.id, slot))
        self._schedule()

    def remove_task(self, task_id):
        (key,) = (key for key, task in self._tasks.items() if task.id == task_id)
        self._create(key)
        self._schedule()

    def _create(self, key):
        template = self._services[key[0]].template
        self._tasks[key] = ServiceTask(
            f"t{next(self._ids)}", key[0], "", key[1], "pending", template=template
        )

    def _matches(self, service, name):
        if (node := self._nodes.get(name)) is None:
            return False
        info = NodeInfo(node.id, node.hostname, node.address, node.role, labels=node.labels)
        return all(satisfies(info, constraint) for constraint in constraints_of(service.spec))

    def _schedule(self):
        for key, task in self._tasks.items():
            if task.node or task.id in self._stranded:
                continue
            service, counts = self._services[task.service], Counter(self.placement(task.service))
            limit = (service.template.get("Placement") or {}).get("MaxReplicas") or float("inf")
            suitable = [
                (name == self._avoid.get(key), counts[name], name)
                for name, node in self._nodes.items()
                if node.availability == "active" and counts[name] < limit and self._matches(service, name)
            ]
            if suitable:
                self._tasks[key] = replace(task, node=min(suitable)[-1], state="running")
                self._started[key] = self.now
                self.runs.append(self._tasks[key])
