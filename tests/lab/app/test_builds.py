"""`quorate deploy` builds with a real BuildKit, and the nodes pull from the lab's ECR."""

import json
from pathlib import Path

import pytest

from quorate_lab.hosts.engines import cli_plugins

from ...conda_packages import conda_prefix
from ..cluster.operator_user import CLUSTER
from ..docker_cli import docker

pytestmark = pytest.mark.part("applications")

DOCKERFILE = """\
FROM busybox AS compile
COPY source /source
RUN --mount=type=secret,id=key cat /source /run/secrets/key /proc/sys/kernel/random/uuid >/program
FROM busybox
ARG TOKEN
RUN echo "$TOKEN" >/token
COPY --from=compile /program /program
CMD ["sleep", "1d"]
"""
EMPTY_STORE = """\
#!/bin/sh
[ "$1" = list ] && echo {} && exit
echo credentials not found in native keychain
exit 1
"""
TOKEN = "stored-${x}-%{y}-$$"
BUILD = {"context": ".", "args": ["TOKEN"], "secrets": ["key"], "network": "host"}
COMPOSE = {
    "services": {
        "app": {"build": BUILD, "image": "mine", "init": True},
        "worker": {"image": "mine", "init": True},
        "job": {"image": "mine", "command": "true", "deploy": {"mode": "replicated-job"}},
    },
    "secrets": {"key": {"environment": "KEY"}},
}


def running(developer):
    tasks = developer.tasks()
    assert not [task["Status"] for task in tasks if task["Status"]["State"] == "rejected"]
    return {task["ID"] for task in tasks if task["DesiredState"] == "running"}


@pytest.mark.parametrize(
    "plugins", [(), ("docker-buildx=0.34", "docker-compose=5.5.1")], ids=["oldest", "current"]
)
def test_images_use_stored_variables_and_change_only_with_their_source(developer, plugins):
    developer.write({"compose.yaml": COMPOSE, "Dockerfile": DOCKERFILE, "source": "1\n"})
    developer.write({".env": "TOKEN=laptop\nKEY=laptop\n"})
    config, ecr = Path(developer.environment["DOCKER_CONFIG"]), developer.lab.aws.client("ecr")
    directories = [str(conda_prefix(plugin) / "bin") for plugin in plugins] or [str(cli_plugins())]
    settings = json.dumps({"cliPluginsExtraDirs": directories, "credsStore": "empty"})
    (config / "config.json").write_text(settings)
    helper = developer.lab.directory / "bin/docker-credential-empty"
    helper.write_text(EMPTY_STORE)
    helper.chmod(0o755)
    developer.init()
    developer.quorate("variables", "set", f"TOKEN={TOKEN}")
    developer.quorate("variables", "set", "KEY=stored-key")

    def repositories():
        names = (repository["repositoryName"] for repository in ecr.describe_repositories()["repositories"])
        return [name for name in names if f"/{developer.stack}/" in name]

    developer.quorate("deploy", "--check")
    assert repositories() == []
    result = developer.quorate("deploy")
    assert repositories() == [f"{CLUSTER}/{developer.stack}/app"]
    assert TOKEN not in result.stdout + result.stderr
    files = developer.quorate("exec", "worker", "--", "cat", "/token", "/program").stdout
    assert files.startswith(f"{TOKEN}\n1\nstored-key")

    # Each release is followed by an unchanged one, as on CI runners that start without a cache.
    for source in ("1\n", "2\n", "2\n"):
        before, changed = running(developer), source != (developer.root / "source").read_text()
        developer.write({"source": source})
        docker(developer.environment["QUORATE_BUILD_HOST"], "system", "prune", "--all", "--force")
        developer.quorate("deploy")
        assert len(running(developer) & before) == (0 if changed else 2)

    developer.write({"Dockerfile": f"{DOCKERFILE}RUN missing-program $TOKEN\n"})
    failure = developer.quorate("deploy", code=1).stderr
    assert "missing-program: not found" in failure and TOKEN not in failure
    assert running(developer) == before
    assert {file.name: file.read_text() for file in config.rglob("*") if file.is_file()} == {
        "config.json": settings
    }


def test_nodes_pull_a_copied_image_by_its_docker_hub_name(developer):
    developer.environment["DOCKER_HOST"] = laptop = developer.environment["QUORATE_BUILD_HOST"]
    docker(laptop, "pull", "busybox")
    docker(laptop, "tag", "busybox", "copied:1")

    developer.quorate("lab", "image", "--directory", str(developer.lab.directory), "--copy", "copied:1")

    assert docker(developer.engine, "run", "--rm", "copied:1", "echo", "hello") == "hello"
