"""Following the advice gives each environment its own values."""

import re
import shlex
from contextlib import nullcontext

import pytest

from quorate.app.release import command

from ....memory_swarm.cluster import service
from ....memory_swarm.site import HOST, routed
from ..checkouts import builds, built
from ..projects import write

__all__ = ["builds"]

INIT = ("init", ".", "--region=us-east-1", "--zones=use1-az1", "--domain=example.com", "--check", "--json")
LOCAL = "http://localhost:8000/api"
STAGING = "https://shop-staging.example.com/api"


@pytest.fixture
def arguments(builds, monkeypatch):
    """The arguments of each build of `web`."""
    seen, build = [], command.build_images

    def record(draft, *others):
        seen.append(draft.model["services"]["web"]["build"]["args"])
        return build(draft, *others)

    monkeypatch.setattr(command, "build_images", record)
    return seen


def run_commands(shop, text):
    commands = re.findall("`quorate ([^`]*)`", text)
    assert commands, text
    for line in commands:
        for words in line.split(" && quorate "):
            shop.succeed(*shlex.split(words))


def hidden(result):
    return [found for found in result.document["findings"] if found["code"] == "variable-hidden"]


@pytest.mark.parametrize("written", [{"API": "${API}"}, pytest.param(["API"], marks=pytest.mark.slow)])
def test_init_advises_a_stored_variable_for_a_build_argument(shop, site, arguments, written):
    web = built(script="serve 200", build={"context": ".", "args": written}, deploy=routed()["deploy"])
    shop.write({"web": web | {"ports": ["8000:8000"]}})
    write(shop.folder, {".env": f"API={LOCAL}\n"})
    overlay = (shop.folder / "compose.quorate.yaml").rename(shop.folder.parent / "overlay")

    (advice,) = (text for text in shop.succeed(*INIT).document["warnings"] if text.startswith("API"))

    overlay.rename(shop.folder / "compose.quorate.yaml")
    run_commands(shop, advice)
    assert "laptop-address" not in shop.succeed("deploy").output
    shop.succeed("variables", "set", f"API={STAGING}", "--env=staging")
    shop.succeed("deploy", "--env=staging")
    assert arguments == [{"API": f"https://{HOST}/api"}, {"API": STAGING}]


def test_the_advice_for_a_literal_says_that_environments_inherit_it(shop):
    shop.write({"web": built(build={"context": ".", "args": {"API": LOCAL}}, ports=["8000:8000"])})
    (shop.folder / "compose.quorate.yaml").unlink()
    write(shop.folder, {"Dockerfile": "FROM busybox"})

    assert re.search("under `build.args`. Other environments inherit", shop.succeed(*INIT).stdout)


def test_a_literal_that_hides_the_stored_value_of_an_environment_is_named(shop, arguments):
    shop.write({"web": built(build={"context": ".", "args": {"API": f"https://{HOST}/api"}})})
    shop.succeed("variables", "set", f"API={STAGING}", "--env=staging")

    result = shop.succeed("deploy", "--env=staging", "--check", "--json")

    (found,) = hidden(result)
    assert "variables-unused" not in result.stdout and STAGING not in result.output
    name, value, file = re.search(
        r"set (\w+) to `(.*)` under `build.args` in (\S+)\.", found["remedy"]
    ).groups()
    write(shop.folder, {file: f"services: {{web: {{build: {{args: {{{name}: '{value}'}}}}}}}}"})
    assert not hidden(shop.succeed("deploy", "--env=staging", "--json"))
    assert arguments == [{"API": STAGING}]


@pytest.mark.slow
def test_a_deliberate_literal_is_kept_as_the_warning_says(shop):
    environment = {"LEVEL": "info", "ROLE": "worker", "SAME": "1", "URL": "https://${SAME}"}
    services = {"web": service(environment=["ROLE"]), "worker": service(environment=environment)}
    shop.write(services)
    write(shop.folder, {".env": "LEVEL=debug\nROLE=web\nSAME=1\nURL=other\n"})
    shop.succeed("variables", "import", ".env")

    level, role = hidden(shop.succeed("deploy", "--check", "--json"))

    run_commands(shop, level["remedy"])
    environment["ROLE"] = role["remedy"].split("`")[-2].replace("VALUE", "worker")
    assert not hidden(shop.given(services, "--json"))
    assert {"LEVEL": "info", "ROLE": "worker"}.items() <= shop.environment("shop_worker").items()
    assert shop.environment("shop_web")["ROLE"] == "web"


def test_a_lab_is_started_before_its_first_variable_is_stored(shop, monkeypatch):
    monkeypatch.setattr("quorate.cli.init.docker_plugins", nullcontext)
    compose = "services: {web: {build: ., environment: [SECRET_KEY]}}"
    write(shop.folder, {"compose.yaml": compose, "Dockerfile": "FROM busybox", ".env": "SECRET_KEY=changeme"})

    lab = shop.succeed("init", ".", "--lab", "--check").stderr

    assert re.search(r"(?s)`quorate up --no-deploy`.*`quorate variables import \.env --keep-stored && ", lab)
    assert "--no-deploy" not in shop.succeed(*INIT).output
