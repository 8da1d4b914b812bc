"""Run the application commands against the in-memory swarm."""

import json
import os
from contextlib import contextmanager
from dataclasses import replace

import boto3
from moto import mock_aws

from quorate.app.build import image_config
from quorate.app.routes import ingress
from quorate.client.waiting import polls
from quorate.deploy import deploy_stack

from .cluster import MemoryCluster
from .parsed_files import reuse_parsed_files


class Repository(MemoryCluster):
    """An application's repository, with real Docker Compose, the in-memory swarm and moto's parameters."""

    rules = 2

    def write(self, services, project="ours", **top):
        (self.folder / "compose.yaml").write_text(json.dumps({"services": services, **top}, indent=1))
        overlay = {"x-quorate": {"cluster": "memory", "stack": "shop", "project": project}}
        overlay["x-quorate"] |= {"rules": self.rules} if self.rules else {}
        (self.folder / "compose.quorate.yaml").write_text(json.dumps(overlay))

    def release(self, services, *options, **top):
        self.write(services, **top)
        return self.run("deploy", *options)

    def succeed(self, *arguments):
        result = self.run(*arguments)
        assert result.code == 0, result.output
        return result

    def given(self, services, *options, **top):
        self.write(services, **top)
        return self.succeed("deploy", *options)

    def environment(self, name):
        return next(task.env for task in self.swarm.tasks if (task.name, task.state) == (name, "running"))


@contextmanager
def open_repository(folder, monkeypatch):
    """Create and enter a repository. The environment must provide Docker Compose."""
    monkeypatch.setattr(deploy_stack, "POLLS", replace(deploy_stack.POLLS, first=deploy_stack.POLLS.most))
    monkeypatch.setattr(ingress, "eager_polls", polls)  # The early polls would only repeat the same state.
    reuse_parsed_files(monkeypatch, folder)
    folder.mkdir()
    monkeypatch.chdir(folder)
    with mock_aws():
        plugins = os.environ["DOCKER_CONFIG"]
        repository = Repository(folder, monkeypatch)
        monkeypatch.setenv("DOCKER_CONFIG", plugins)
        repository.ssm = ssm = boto3.client("ssm", region_name="us-east-1")
        session, others = repository.table.session, repository.table.session.client
        session.client = lambda name, **options: ssm if name == "ssm" else others(name, **options)
        images = repository.swarm.registry
        monkeypatch.setattr(
            image_config,
            "_pulled_config",
            lambda _, name: {"Healthcheck": getattr(images.find(name, "any"), "healthcheck", None)},
        )
        yield repository
