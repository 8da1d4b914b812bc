"""The first `quorate up` builds the application before anything is billed, and times its steps.

Compose is real, and Buildx is a script. tests/lab/app/test_first_up.py uses BuildKit.
"""

import json
import os
import re
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
import yaml

from quorate.cli.lifecycle import readiness, up
from quorate.cli.main import run
from quorate.errors import Failed, UsageError
from quorate.project.lifecycle import provision, up_steps
from quorate_lab.hosts.engines import cli_plugins

from .account_resources import publish
from .new_application import add_application, add_program

slow = pytest.mark.slow
BUILD_STEP = "build the application's images"
DOCKER = """\
case "$1 $2" in
  compose*) shift; exec {compose} "$@" ;;
  "buildx inspect") echo "Platforms: linux/amd64, linux/arm64" ;;
  "buildx bake") echo "$@" >options; /bin/cp "${{3#--file=}}" bake.json
    if [ -e broken ]; then echo "ERROR: unknown instruction: FORM"; exit 1; fi ;;
  version*) [ -z "$DOCKER_HOST" ] ;;
esac"""


@pytest.fixture
def application(real_compose, operator):
    """Return a function that writes an application with this `build`."""
    add_program("docker", DOCKER.format(compose=cli_plugins() / "docker-compose"))
    Path("Dockerfile").write_text("FROM busybox\n")

    def write(build=".", **settings):
        add_application(operator, {"services": {"web": {"build": build, **settings}}})

    return write


def up_until_the_nodes(*options):
    """No node boots in this account."""
    with pytest.raises(Failed, match="nodes are not ready"):
        up.run(["--yes", "--timeout=1", *options])


def test_a_broken_dockerfile_fails_before_anything_is_created(application, operator, capsys):
    application()
    operator.client("ssm").delete_parameter(Name="/quorate/images/manager")
    Path("broken").touch()
    before = operator.writes()

    with pytest.raises(Failed, match="the build failed"):
        up.run(["--yes", "--json"])

    output = capsys.readouterr()
    assert "unknown instruction: FORM" in output.err and "quorate image build" not in output.err
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])
    assert results(output.out) == [("check the prerequisites", "ok"), (BUILD_STEP, "failed")]


@pytest.mark.slow
def test_an_invalid_compose_file_fails_before_anything_is_created(application, operator):
    application(depends_on=["undefined"])
    before = operator.writes()

    with pytest.raises(UsageError, match=r"undefined.* --no-deploy"):
        up.run(["--yes"])

    assert (operator.writes(), operator.pulumi_calls()) == (before, [])
    assert up.run(["--check", "--no-deploy"]) == 0


def test_the_build_has_the_nodes_platform_and_the_stored_variables(application, operator):
    application({"context": ".", "args": {"MODE": "${MODE}"}, "cache_to": ["type=registry,ref=cache"]})
    file = Path("Pulumi.trial.yaml")
    config = yaml.safe_load(file.read_text())["config"] | {"quorate:managerInstanceTypes": ["t4g.small"]}
    file.write_text(json.dumps({"config": config}))
    operator.client("ssm").delete_parameter(Name="/quorate/images/manager")  # It is for x86.
    Path("image.pkrvars.hcl").write_text('architecture = "arm64"\n')
    Path(".env").write_text("MODE=laptop\n")
    assert run(["variables", "set", "MODE=stored"]) == 0
    Path("broken").touch()

    with pytest.raises(Failed, match="the build failed"):
        up.run(["--yes"])

    target = json.loads(Path("bake.json").read_text())["target"]["web"]
    assert (target["platforms"], target["args"]) == (["linux/arm64"], {"MODE": "stored"})
    assert "cache-to" not in target and "output=type=cacheonly" in Path("options").read_text()


@pytest.mark.slow
def test_check_lists_the_build_and_does_not_run_it(application, capsys):
    application(environment={"MODE": "${ONLY_AT_RUNTIME}"})

    up.run(["--check", "--json"])

    assert json.loads(capsys.readouterr().out)["steps"][0] == BUILD_STEP
    assert not Path("bake.json").exists()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("build", "reason"),
    [
        ({"args": {"MODE": "${MODE}"}}, "no value: MODE"),
        ({"dockerfile_inline": "FROM 123456789012.dkr.ecr.us-east-1.amazonaws.com/a"}, "registry"),
        pytest.param({"args": {"BASE": "1.dkr.ecr.us-east-1.amazonaws.com/a"}}, "registry", marks=slow),
        pytest.param({"context": "https://git.invalid/shop.git"}, "registry", marks=slow),
    ],
)
def test_a_build_that_needs_a_variable_or_the_cluster_is_left_to_the_release(
    application, capsys, build, reason
):
    application({"context": ".", **build})

    up.run(["--check"])

    output = capsys.readouterr()
    (note,) = (line for line in output.err.splitlines() if line.startswith("note: the application's"))
    assert reason in note and BUILD_STEP not in output.out


@pytest.mark.slow
@pytest.mark.parametrize("keys", [{"volumes": ["${DATA}:/data"]}, {"image": "${IMAGE:?}"}])
def test_a_file_that_is_invalid_without_a_variable_creates_no_cluster(application, capsys, keys):
    application(**keys, environment={"DB_PASSWORD": "x7!$Kq93hunter2Zr8"})

    with pytest.raises(UsageError, match="Docker Compose cannot read") as refusal:
        up.run(["--yes"])

    assert "hunter2" not in str(refusal.value) + capsys.readouterr().err


@slow
def test_the_cluster_is_created_although_the_build_host_does_not_respond_yet(application, operator, capsys):
    application()
    os.environ["QUORATE_BUILD_HOST"] = "unix://none"
    up_until_the_nodes()
    assert "QUORATE_BUILD_HOST does not respond" in capsys.readouterr().err
    assert operator.pulumi_calls() == ["stack", "up"] and not Path("bake.json").exists()


@pytest.mark.slow
@pytest.mark.parametrize(
    "case",
    ["existing cluster", pytest.param("--no-deploy", marks=slow), pytest.param("no build", marks=slow)],
)
def test_only_a_first_release_that_builds_gets_the_step(application, operator, capsys, case):
    application()
    if case == "existing cluster":
        operator.set_state(operator.create_table("shop-trial"), cluster="shop-trial")
    if case == "no build":
        Path("compose.yaml").write_text("services: {web: {image: web}}")

    up.run(["--check", case] if case == "--no-deploy" else ["--check"])

    assert "application's images" not in "".join(capsys.readouterr())


def results(document):
    return [(entry["step"], entry["status"]) for entry in json.loads(document)["timings"]]


@pytest.mark.slow
def test_up_reports_the_time_of_each_step(operator, monkeypatch, capsys):
    publish(operator)
    now = [0.0]
    monkeypatch.setattr("quorate.project.lifecycle.timings.time", SimpleNamespace(monotonic=lambda: now[0]))
    monkeypatch.setattr(readiness, "_obstacle", lambda _table: now.insert(0, now[0] + 125))
    monkeypatch.setattr(up_steps, "_warn_of_unheard_alarms", lambda *_: None)

    up.run(["--yes", "--json"])

    output = capsys.readouterr()
    document = json.loads(output.out)
    assert [entry["step"] for entry in document["timings"]][1:-1] == document["steps"]
    assert document["timings"][-1] == {"step": "wait for the nodes", "status": "ok", "seconds": 125}
    assert output.err.endswith("  2m5s  wait for the nodes\n  2m5s  total\n")


@pytest.mark.slow
def test_an_interrupted_up_reports_its_times_too(operator, monkeypatch, capsys):
    publish(operator)
    monkeypatch.setattr(provision._Plan, "_update", Mock(side_effect=KeyboardInterrupt))

    with pytest.raises(KeyboardInterrupt):
        up.run(["--yes", "--json"])

    output = capsys.readouterr()
    assert results(output.out)[-2:] == [("create stack trial", "ok"), ("create the cluster", "interrupted")]
    assert json.loads(output.out)["error"] and re.search(r"\ds  create the cluster +interrupted", output.err)
