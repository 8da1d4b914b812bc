"""Records what a release's own `init` and `deploy` do with some typical projects:

    .venv/bin/python -m tests.compat.record_projects > tests/compat/projects/VERSION.json

It replaces the previous release's recording. Never edit one to make a test pass.
"""

import json
import os
import tempfile
from pathlib import Path

import pytest

import quorate
from quorate.contract.items import PLAN_ITEM
from quorate.contract.plan import Plan

from ..lab.debian_13 import compose_environment
from ..memory_swarm.cluster import IMAGE
from ..memory_swarm.repository import open_repository

SMALL = "--region us-east-1 --zones use1-az1,use1-az2,use1-az4 --size small --domain example.com"
TRIAL = "--region us-east-1 --zones use1-az1 --domain example.com"
EXISTING = "--cluster memory"
WEB = 'web: {build: ., ports: ["8000:8000"]}'
PROJECTS = {
    "site": (f"{SMALL} --github acme/shop", [WEB]),
    "second-port": (SMALL, [WEB, 'flower: {image: mher/flower, ports: ["5555:5555"], depends_on: [web]}']),
    "repeating-worker": (TRIAL, [WEB, "cron: {image: busybox, command: [sh, -c, sleep 20]}"]),
    "database": (
        EXISTING,
        [
            'web: {build: ., ports: ["8000:8000"], volumes: [".:/app"], environment: [SECRET_KEY=changeme], '
            "depends_on: {migrate: {condition: service_completed_successfully}}}",
            "migrate: {build: ., command: [sh, -c, exit 0]}",
            'db: {image: "postgres:17", environment: [POSTGRES_PASSWORD=postgres]}',
            "cache: {image: redis}",
        ],
    ),
    "crashing-worker": (EXISTING, ["worker: {build: ., command: [sh, -c, exit 1]}"]),
}
"""The options of `init`, and the services."""


def add_plan(shop):
    names = dict.fromkeys(("launch_hook", "termination_hook", "token_parameter", "token_key"), "name")
    plan = Plan(cluster="memory", survive="none", zones=(), slots=(), pools=(), pin_volumes=True, **names)
    shop.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))


def run_init(shop, options):
    result = shop.run("init", ".", *options.split(), "--json")
    if result.code:
        return {"code": result.code, "error": result.stderr}
    return {"code": 0, "decisions": result.document["application"]["decisions"]}


def run_deploy(shop):
    """Return the exit code, and what each service does in the next two minutes."""
    compose = shop.folder / "compose.yaml"
    compose.write_text(
        compose.read_text().replace("build: .", f'image: "{IMAGE}"')
    )  # Nothing can build here.
    result = shop.run("deploy", "--json", "--allow=sample-secret")  # The database has a sample password.
    started = len(shop.swarm.history)
    shop.sleep(120)
    restarting = {task.name for task in shop.swarm.history[started:]}
    services = {}
    for service in shop.engine.stack("shop").services:
        mounts = service.spec["TaskTemplate"]["ContainerSpec"].get("Mounts") or ()
        services[service.name] = {
            "replicas": service.replicas,
            "restarts": service.name in restarting,
            "order": (service.spec.get("UpdateConfig") or {}).get("Order"),
            "port": service.labels.get("quorate.port"),
            "volumes": sorted(
                f"{mount.get('Source', '')}:{mount['Target']}"
                for mount in mounts
                if mount["Type"] == "volume"
            ),
        }
    return {"code": result.code, "names": sorted(services), "services": services}


def project_files(root):
    """Return each file's text, without the wheel, the dependency lock and this machine's path."""
    files = {}
    for file in sorted(root.rglob("*")):
        if file.is_file() and file.suffix != ".whl":
            lines = file.read_text().splitlines(keepends=True)
            if file.name == "requirements.txt":
                lines = [line for line in lines if line.startswith(("#", "./", "-e"))]
                lines = ["-e file:///quorate\n" if line.startswith("-e") else line for line in lines]
            files[str(file.relative_to(root))] = "".join(lines)
    return files


def record_project(shop, options, services):
    source = {
        "compose.yaml": "services:\n" + "".join(f"  {service}\n" for service in services),
        "Dockerfile": "FROM busybox\nWORKDIR /app\nCOPY . .\n",
    }
    for name, text in source.items():
        (shop.folder / name).write_text(text)
    add_plan(shop)
    return {
        "options": options,
        "source": source,
        "init": run_init(shop, options),
        "files": project_files(shop.folder),
        "init_again": run_init(shop, options),
        "deploy": run_deploy(shop),
    }


def record(directory):
    os.environ.update(compose_environment(directory / "docker"), DOCKER_HOST=f"unix://{directory}/none")
    projects = {}
    for name, (options, services) in PROJECTS.items():
        (directory / name).mkdir()
        with pytest.MonkeyPatch.context() as patch, open_repository(directory / name / "shop", patch) as shop:
            projects[name] = record_project(shop, options, services)
    return {"version": quorate.__version__, "projects": projects}


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        print(json.dumps(record(Path(temporary).resolve()), indent=1))
