"""An in-memory swarm for jobs and their runs, with unique names and versioned updates."""

from dataclasses import replace
from itertools import count

from quorate.contract.labels import LABEL_JOB_SCHEDULE, LABEL_JOB_TIMEOUT
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import SwarmConfig
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.timestamps import parse_timestamp

MIDNIGHT = parse_timestamp("2026-01-05T00:00:00Z").timestamp()
HOUR = 3600.0


def job_spec(schedule="0 3 * * *", name="report", completions=0, timeout=None, **container):
    labels = {LABEL_JOB_SCHEDULE: schedule, LABEL_JOB_TIMEOUT: timeout}
    return {
        "Name": name,
        "Labels": {key: value for key, value in labels.items() if value},
        "Mode": {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": completions}},
        "TaskTemplate": {"ContainerSpec": {"Image": "shop", **container}},
    }


class JobSwarm:
    """Stands in for `StackEngine`. `started` has the name and the login of each run that got tasks."""

    def __init__(self):
        self.now, self.reads, self.started = MIDNIGHT, 0, []
        self.by_name, self.all_tasks, self._configs, self._ids = {}, [], {}, count(1)

    def deploy(self, spec):
        self.write_service(self.service(spec["Name"]), spec, "")

    def end(self, state="complete", error=""):
        """End every task that is alive. Swarm deletes those that it has been removing."""
        self.all_tasks = [
            replace(task, state=state, wanted="shutdown", error=error, changed=self.now)
            if task.alive
            else task
            for task in self.all_tasks
            if task.wanted != "remove"
        ]

    def service(self, name):
        return self.by_name.get(name)

    def services(self, label=None):
        self.reads += 1
        return [service for service in self.by_name.values() if label is None or label in service.labels]

    def tasks(self, *, services):
        assert services, "an empty filter lists all tasks"
        return self.task_history(services)

    def task_history(self, services):
        return [task for task in self.all_tasks if task.service in services]

    def create_service(self, spec):
        self.write_service(None, spec, "")

    def write_service(self, service, spec, login):
        name, version = spec["Name"], next(self._ids)
        assert len(name) <= 63
        if service is None and name in self.by_name:
            raise EngineRefused("service create", 409, "name conflicts with an existing object")
        if service is not None and service != self.service(name):
            raise EngineRefused("service update", 500, "update out of sequence")
        base = service or SwarmService(f"s{version}", 0, created=self.now)
        new = replace(base, version=version, spec=spec, former_spec=base.spec, updated=self.now)
        new = replace(new, iteration=base.iteration + 1) if service and new.is_job else new
        self.by_name[name] = new
        if not new.replicas:  # A task stays until its node has stopped it.
            self.all_tasks = [
                replace(task, wanted="remove") if task.service == new.id and task.alive else task
                for task in self.all_tasks
                if task.service != new.id or task.node
            ]
        if new.replicas:
            self.started.append((name, login))
        for slot in range(1, (new.replicas or 0) + 1):
            task = ServiceTask(f"t{version}.{slot}", new.id, "node", slot, created=self.now)
            self.all_tasks.append(replace(task, template=new.template))

    def remove_service(self, key):
        self.by_name = {name: other for name, other in self.by_name.items() if key not in {name, other.id}}

    def configs(self, label, value):
        return [config for config in self._configs.values() if config.labels.get(label) == value]

    def create_config(self, name, labels, data):
        if name in self._configs:
            raise EngineRefused("config create", 409, "name conflicts with an existing object")
        self._configs[name] = SwarmConfig(name, next(self._ids), "", name, labels, data)

    def label_config(self, config, labels):
        if config != self._configs[config.name]:
            raise EngineRefused("config update", 500, "update out of sequence")
        self._configs[config.name] = replace(config, version=next(self._ids), labels=config.labels | labels)

    def remove_config(self, config):
        del self._configs[config.name]
