"""Deploys stacks whose tasks record their own runs, and watches a cluster for evicted tasks."""

import json
import os
import subprocess
from collections import Counter
from contextlib import ExitStack, closing, contextmanager, nullcontext
from types import SimpleNamespace
from unittest.mock import patch

from quorate.client.access.leader_calls import LeaderCalls
from quorate.deploy.deploy_stack import ComposeFiles, StackDeploy
from quorate.swarm.retry import Deadline
from quorate.swarm.state.service_state import EVICTED
from quorate_lab.lab import Lab

from .. import debian_13, engine_api
from ..waiting import PATIENCE, eventually
from .conftest import Witness, folder
from .operator_user import CLUSTER, REPOSITORY

STACK = "shop"


def recording(image, record, **deploy):
    """Return a Compose service that appends `record` to a file on its node, and exits."""
    return {
        "image": image,
        "command": ["sh", "-c", f"echo {record} >> /node/runs"],
        "volumes": ["/tmp:/node"],
        "deploy": {"endpoint_mode": "dnsrr", "labels": {"quorate.volumes.disposable": "true"}, **deploy},
    }


def sleeping(image, **deploy):
    return {
        "image": image,
        "command": ["sleep", "1d"],
        "stop_signal": "SIGKILL",
        "deploy": {"endpoint_mode": "dnsrr", **deploy},
    }


@contextmanager
def aging_lab(managers, workers):
    pool = {"name": "general", "min": workers, "max": 2 * workers, "instanceTypes": ["t3.small"]}
    config = {"quorate:managers": str(managers), "quorate:ecr": "true", "quorate:workers": json.dumps([pool])}
    config |= {"quorate:survive": "none"} if managers == 1 else {}
    with folder() as directory, ExitStack() as files:
        lab = Lab(directory)
        lab.up(config)
        # Older CLIs cannot deploy jobs from a Compose file.
        with patch.dict(os.environ, PATH=f"{debian_13.cli_folder()}:{os.environ['PATH']}"):
            yield AgingLab(lab, config, files)


class AgingLab(Witness):
    def __init__(self, lab, config, files):
        super().__init__(lab)
        self.config, self._files, self._records, self._evicted = config, files, {}, set()

    def ask(self, path, **filters):
        return eventually(lambda: [engine_api.ask(self.manager(), path, **filters)])[0]

    def leader(self):
        """Return the leader's host."""

        def find():
            names = {
                n["Description"]["Hostname"] for n in self.managers() if n["ManagerStatus"].get("Leader")
            }
            return next((host for host in self.lab.hosts() if host.name in names), None)

        return eventually(find, retry_on=(KeyError,))

    def reserving(self, share):
        """Return Compose resources that reserve this share of a worker's CPUs."""
        cpus = self.nodes()[0]["Description"]["Resources"]["NanoCPUs"] / 1e9
        return {"reservations": {"cpus": f"{cpus * share:g}"}}

    def command(self, *words):
        """Run `quorate cluster`, require success and return its output."""
        done = subprocess.run(
            [REPOSITORY / "scripts/cluster", *words, "--cluster", CLUSTER],
            env=os.environ | self.lab.environment(),
            capture_output=True,
            text=True,
            timeout=4 * PATIENCE,
            check=False,
        )
        assert done.returncode == 0, done.stderr + done.stdout
        return done.stderr + done.stdout

    def status(self):
        return " ".join(eventually(lambda: self.command("status"), pause=1).split())

    def write(self, services):
        path = self.lab.directory / "stack.json"
        path.write_text(json.dumps({"version": "3.9", "services": services}))
        return str(path)

    def deploy(self, source):
        """Deploy services or a revision number in this process, which saves the command's start-up time."""
        source = source if isinstance(source, int) else ComposeFiles([self.write(source)], None)
        engine = SimpleNamespace(docker_host=self.leader().docker_host)
        with closing(LeaderCalls(lambda: nullcontext(engine), print)) as leader:
            deployment = StackDeploy(leader, STACK, source, False, Deadline(PATIENCE), print)
            deployment.run(lambda _: None)
        outcome = deployment.outcome
        assert {service.state for service in outcome.services} == {"converged"}, outcome.services
        return outcome

    def runs(self):
        """Count the records of all workers. Their files stay open, so terminated workers still count."""
        for host in self.lab.hosts():
            path = self.lab.names.hosts / host.instance_id / "disk/tmp/runs"
            if host.instance_id not in self._records and path.parent.exists() and host.role == "worker":
                self._records[host.instance_id] = self._files.enter_context(path.open("a+"))
        lines = []
        for file in self._records.values():
            file.seek(0)
            lines += file.read().split()
        return Counter(lines)

    def evicted(self):
        """Return the IDs of the tasks that any call has seen rejected by the constraint enforcer."""
        self._evicted |= {task["ID"] for task in self.ask("/tasks") if task["Status"].get("Err") == EVICTED}
        return self._evicted

    def running_tasks(self, service):
        tasks = self.ask("/tasks", service=[f"{STACK}_{service}"])
        return {task["ID"] for task in tasks if task["Status"]["State"] == task["DesiredState"] == "running"}

    def version(self, service):
        return self.ask(f"/services/{STACK}_{service}")["Version"]["Index"]

    def replace_leader(self):
        former = self.leader()
        self.command("replace", former.instance_id)
        eventually(lambda: self.leader().instance_id != former.instance_id)
        self.lab.wait_healthy()
