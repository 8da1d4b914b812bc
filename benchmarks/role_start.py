"""Compare the start of a task with an IAM role and one without, from `service create` to its process."""

from __future__ import annotations

import json
import tempfile
from datetime import datetime
from functools import partial
from itertools import count

from lab_swarm import LabSwarm, until
from pairs import Figure, paired
from quorate.contract.service_roles import role_variables
from quorate.swarm.docker.local_socket import ask
from quorate_lab.lab import Lab

NAME = "Start of a task with an IAM role / without"
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:workers": json.dumps([{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}]),
    "quorate:serviceRoles": json.dumps({"bench": {}}),
}
REQUEST = r"printf 'GET / HTTP/1.0\r\nAuthorization: quorate\r\n\r\n' | nc 127.0.0.1 9378"


def figures(runs: int = 20) -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qr-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            return [measure(lab, runs)]
        finally:
            lab.down()


def measure(lab: Lab, runs: int) -> Figure:
    swarm, image, numbers = LabSwarm(lab), lab.image(), count()
    manager, worker = (
        next(str(host.docker_host) for host in lab.hosts() if host.role == role)
        for role in ("manager", "worker")
    )

    def create(name: str, options: list[str], script: str) -> None:
        common = (
            "--detach",
            "--no-resolve-image",
            "--endpoint-mode=dnsrr",
            "--network=bench",
            f"--name={name}",
        )
        swarm.docker(
            "service", "create", *common, "--restart-condition=none", *options, image, "sh", "-c", script
        )

    def seconds(options: list[str], script: str) -> float:
        name = f"bench{next(numbers)}"
        create(name, options, script)
        service = ask(manager, f"/services/{name}")[1]
        until(
            lambda: any(
                task.state in {"complete", "failed"} for task in swarm.engine.tasks(services=[service["ID"]])
            )
        )
        (task,) = swarm.engine.tasks(services=[service["ID"]])
        assert task.state == "complete", "the task got no credentials at its first request"
        # The engine's own start time precedes the wrapper's delay in some versions, so use the first output.
        log = ask(worker, f"/containers/{name}.1.{task.id}/logs?stdout=1&timestamps=1")[1]
        swarm.docker("service", "rm", name)
        return (
            datetime.fromisoformat(log.split()[0]) - datetime.fromisoformat(service["CreatedAt"])
        ).total_seconds()

    swarm.docker("network", "create", "--driver=overlay", "bench")
    create("resident", [], "sleep 99999")  # keeps the network on the worker
    until(lambda: any(task.state == "running" for task in swarm.engine.tasks()))
    variables = [f"--env={name}={value}" for name, value in role_variables("bench").items()]
    with_role = partial(seconds, ["--tty", *variables], f"echo started; {REQUEST} | grep -q SecretAccessKey")
    return paired(NAME, 1.2, with_role, partial(seconds, ["--tty"], "echo started"), runs)
