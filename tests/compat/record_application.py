"""Records what the application commands of a release store in a repository, Parameter Store and the swarm:

    .venv/bin/python -m tests.compat.record_application > tests/compat/applications/VERSION.json

Never edit a recording to make a test pass.
"""

import json
import tempfile
from pathlib import Path

import pytest

from quorate.cli.app.init import prepare_overlay
from quorate.operations.app.overlay.decisions import Target
from quorate.operations.app.storage import assign_storage
from quorate.operations.app.translate import translate

from ..lab.debian_13 import compose_environment
from ..memory_swarm.cluster import service
from ..memory_swarm.repository import open_repository
from ..memory_swarm.site import Site
from ..unit.operations.app.projects import draft_of, write
from ..unit.operations.app.protected_site import protected, store

LAPTOP = {
    "compose.yaml": """\
services:
  web: {build: ., container_name: site, ports: ["80:4000"], volumes: [".:/app"]}
  worker: {build: ., volumes: ["./media:/app/media"]}
  files: {image: nginx, volumes: ["./media:/media:ro"]}
  db: {image: "postgres:17"}
  cache: {image: redis}
""",
    "Dockerfile": "FROM python\nWORKDIR /app\nCOPY . .\n",
    "media/photo": "data",
}
"""A project for which `init` writes every kind of decision."""
VARIABLES = {"EMPTY": "", "LINES": "é\n$b", "QUOTED": '"a"', "REMOVED": "a", "TEMPLATE": "{{.Node.ID}}"}


def stack_file(root, files):
    """Return the services and volumes that a project's files are deployed as."""
    write(root, files)
    draft = draft_of(root, files["compose.yaml"], files["compose.quorate.yaml"])
    codes = {finding.code for finding in (*translate(draft), *assign_storage(draft))}
    assert codes <= {"ignored-key", "no-backup"}
    return {key: draft.document[key] for key in ("services", "volumes")}


def record_project(root):
    write(root, LAPTOP)
    overlay = prepare_overlay(root, Target("shop-prod", "us-east-1", zones=3), "shop")
    files = LAPTOP | {"compose.quorate.yaml": overlay.text}
    return {"files": files, "stack_file": stack_file(root, files)}


def record_releases(shop):
    """Release twice with stored variables, a mounted file and a migration, and then scale."""
    migrated = {"migrate": {"condition": "service_completed_successfully"}}
    web = service("${RELEASE}", env_file=".env", depends_on=migrated, volumes=["./web.conf:/etc/web.conf:ro"])
    shop.write({"web": web, "migrate": service("${RELEASE}", "exit 0")})
    write(shop.folder, {"web.conf": "workers 2\n"})
    for name, value in VARIABLES.items():
        shop.succeed("variables", "set", f"{name}={value}")
    environments = []
    for release in (1, 2):
        shop.succeed("variables", "set", f"RELEASE={release}")
        shop.succeed("deploy")
        environments.append(shop.environment("shop_web"))
        shop.succeed("variables", "unset", "REMOVED")
    shop.succeed("scale", "web=2")
    printed = {
        command: shop.succeed(*command.split(), "--json").document
        for command in ("history", "variables list")
    }
    return stored_state(shop) | {"environments": environments, "printed": printed}


def record_site(shop):
    """Release a public service with a login, compression and a redirect."""
    web = protected()
    web["deploy"]["labels"] |= {"quorate.compress": "assets", "quorate.redirect": "www.example.com"}
    shop.write({"web": web})
    store(shop)
    shop.succeed("deploy")
    return stored_state(shop)


def stored_state(shop):
    pages = shop.ssm.get_paginator("get_parameters_by_path").paginate(
        Path="/quorate", Recursive=True, WithDecryption=True
    )
    return {
        "files": {file.name: file.read_text() for file in sorted(shop.folder.iterdir()) if file.is_file()},
        "parameters": list(pages.search("Parameters[].{Name: Name, Type: Type, Value: Value}")),
        "objects": shop.swarm.objects,
        "services": [found.spec for found in shop.swarm.services.values()],
    }


def record(directory, patch):
    config = directory / "docker"
    variables = {"DOCKER_HOST": f"unix://{config}/none", "GITHUB_SHA": "0123abcd" * 5}
    for name, value in (compose_environment(config) | variables).items():
        patch.setenv(name, value)
    project = record_project(directory / "laptop")
    with patch.context() as own, open_repository(directory / "shop", own) as shop:
        releases = record_releases(shop)
    (directory / "site").mkdir()
    with patch.context() as own, open_repository(directory / "site/shop", own) as shop:
        Site(shop, own)
        return {"project": project, "releases": releases, "site": record_site(shop)}


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary, pytest.MonkeyPatch.context() as monkeypatch:
        print(json.dumps(record(Path(temporary), monkeypatch), indent=1))
