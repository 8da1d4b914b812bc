"""Deploys the Compose files in examples/ to a manager with the Docker CLI."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path
from typing import Any

from . import engine_api
from .docker_cli import CONCURRENT_WRITE, run_docker
from .waiting import PATIENCE, eventually

EXAMPLES = Path(__file__).parents[2] / "examples"
HURRIED = {"INGRESS_LINGER": "1s", "INGRESS_UPDATE_DELAY": "1s"}
"""Shorter delays. The stack's defaults are those that an AWS load balancer needs."""


def deploy_stack(engine: str, stack: str, *files: str, **variables: object) -> None:
    """Deploy files from examples/ with these variables, without waiting for tasks."""
    command = ["docker", "-H", engine, "stack", "deploy", "--resolve-image", "never", stack]
    command += [f"--compose-file={EXAMPLES / file}" for file in files]
    environment = os.environ | {name: str(value) for name, value in variables.items()}
    while True:
        result = subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=PATIENCE, check=False
        )
        if CONCURRENT_WRITE not in result.stderr:
            break
    assert result.returncode == 0, result.stderr


def deploy_ingress(engine: str, image: str, *, mesh: bool = False, **variables: object) -> None:
    files = ["ingress/compose.yaml", *(["ingress/mesh.yaml"] if mesh else [])]
    deploy_stack(engine, "ingress", *files, **{"INGRESS_IMAGE": image, **HURRIED, **variables})


def deploy_web(engine: str, image: str, replicas: int = 1, **variables: object) -> None:
    deploy_stack(engine, "web", "web/compose.yaml", WEB_IMAGE=image, WEB_REPLICAS=replicas, **variables)


def running_tasks(engine: str, service: str) -> list[dict[str, Any]]:
    """Return a service's running tasks, including those being stopped, except on dead nodes."""
    ready = {node["ID"] for node in engine_api.ask(engine, "/nodes") if node["Status"]["State"] == "ready"}
    tasks = engine_api.ask(engine, "/tasks", service=[service])
    return [task for task in tasks if task["Status"]["State"] == "running" and task["NodeID"] in ready]


def wait_running(engine: str, service: str, count: int) -> list[dict[str, Any]]:
    """Wait until exactly `count` tasks are running and none is being stopped, and return them."""

    def poll() -> list[list[dict[str, Any]]]:
        tasks = running_tasks(engine, service)
        states = [task["Status"] for task in engine_api.ask(engine, "/tasks", service=[service])]
        assert [task["DesiredState"] for task in tasks] == ["running"] * count, states
        return [tasks]

    return eventually(poll, pause=0.3)[0]


def remove_stacks(engine: str, *stacks: str) -> None:
    """Remove stacks in this order, and wait for their networks, which outlast their tasks."""

    def removed(stack: str) -> bool:
        run_docker(engine, "stack", "rm", stack)
        label = [f"com.docker.stack.namespace={stack}"]
        return not any(engine_api.ask(engine, kind, label=label) for kind in ("/services", "/networks"))

    for stack in stacks:
        eventually(lambda stack=stack: removed(stack), pause=1.0)
