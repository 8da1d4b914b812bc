"""Releases from several checkouts, without a build, after manual changes, and to other environments."""

import io
import json
import re
import subprocess
from copy import deepcopy
from pathlib import Path
from unittest.mock import patch

import pytest

from quorate.cli import docs, main
from quorate.cli.app.init import prepare_overlay
from quorate.errors import Failed
from quorate.operations.app.application import find_application
from quorate.operations.app.build import plan
from quorate.operations.app.build.pull_access import PullAccess
from quorate.operations.app.overlay.decisions import Target
from quorate.operations.app.release import command
from quorate.operations.app.release._checkout import head_without
from quorate.operations.app.stack_file import steps
from quorate.operations.deploy.revisions import read_revisions
from quorate_transcripts.terminal import final_screen

from ....memory_swarm import engine
from ....memory_swarm.cluster import service
from ....pseudo_terminal import pseudo_terminal
from ...operations.app.projects import write
from ...operations.app.release_services import MIGRATED, container

BUILT = "registry.example.com/built@sha256:"


def git(*arguments):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    return subprocess.check_output(["git", *identity, *arguments], text=True).strip()


def commit(message):
    git("init", "-q")
    git("commit", "-q", "--allow-empty", "-m", message)
    return git("rev-parse", "HEAD")


def built(version="1", script="exec sleep 9999", **keys):
    return service(version, script, **{"build": ".", "image": "own", **keys})


@pytest.fixture
def builds(shop, monkeypatch):
    """Replace BuildKit and ECR. The list gets each pushed image."""
    pushed = []

    def build(draft, _say, _approve, check, _cleanup):
        check()
        pushed.append(f"{BUILT}{len(pushed):064}")
        return dict.fromkeys(plan.image_sources(draft), pushed[-1])

    def plan_images(draft, images):
        return [found for found in plan.plan_images(draft, images) if found.code != "ecr-disabled"]

    Path("Dockerfile").write_text("FROM busybox")
    monkeypatch.setattr(command, "build_images", build)
    monkeypatch.setattr(steps, "plan_images", plan_images)
    monkeypatch.setattr(PullAccess, "is_built", lambda _, image: "built" in image)
    return pushed


@pytest.mark.needs("git")
def test_only_a_clone_that_can_tell_lacks_a_commit(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert not head_without(tmp_path, "a" * 40)
    first, second = commit("1"), commit("2")
    git("clone", "-q", ".", "stale")
    git("clone", "-q", "--depth=1", tmp_path.as_uri(), "shallow")
    third = commit("3")

    assert [head_without(Path("stale"), known) for known in (first, second, third)] == ["", "", second]
    assert not any(head_without(Path("shallow"), known) for known in (first, third))


@pytest.mark.needs("git")
def test_an_older_checkout_warns_and_a_terminal_asks_before_the_push(shop, builds, monkeypatch):
    def answer(text):
        typed = io.StringIO(text)
        typed.isatty = lambda: True
        monkeypatch.setattr("sys.stdin", typed)

    monkeypatch.setenv("XDG_CACHE_HOME", str(shop.folder.parent / "cache"))
    old, new = commit("1"), commit("2")
    shop.given({"web": built()})
    git("checkout", "-q", old)
    warning = f"at {old:.8}, lacks the running commit {new:.8}, which "
    overlay = Path("compose.quorate.yaml")
    overlay.write_text(overlay.read_text().replace('"stack"', '"confirm_older": true, "stack"'))
    assert warning in shop.succeed("deploy", "--no-build", "--json").stdout

    answer("\n")
    with pseudo_terminal(), pytest.raises(Failed, match="was not changed"):
        main.run(["deploy"])
    assert len(builds) == 1

    answer("y\n")
    with pseudo_terminal() as shown:
        main.run(["deploy"])
    assert warning in final_screen(shown.decode())
    assert container(shop, "web")["Image"] == builds[1]


@pytest.mark.needs("git")
def test_no_build_keeps_the_images_and_the_commit_of_a_restored_release(shop, builds):
    def files(version):
        return {"web": built(version, depends_on=MIGRATED), "migrate": built(version, "true")}

    first = commit("1")
    assert "has no released image" in shop.release(files("1"), "--no-build").stderr
    shop.given(files("1"))
    commit("2")
    shop.given(files("2"))
    shop.succeed("rollback")

    result = shop.given(files("3"), "--no-build")

    assert not re.search("older-checkout|setting-reverted", result.output)
    assert shop.environment("shop_web")["VERSION"] == "3"
    assert {container(shop, name)["Image"] for name in ("web", "migrate")} == {builds[0]}
    assert read_revisions(shop.engine, "shop")[-1].origin.commit == first
    assert len(builds) == 2


def test_init_turns_on_the_question_about_an_older_checkout(tmp_path, real_compose):
    write(tmp_path, {"compose.yaml": "services: {web: {image: nginx}}"})
    overlay = prepare_overlay(tmp_path, Target("memory", "us-east-1"), "shop", public=("web", 80))
    write(tmp_path, overlay.new_files)

    assert find_application(start=tmp_path).confirm_older


def test_no_build_refuses_to_choose_between_two_releases(shop, builds):
    shop.given({"web": built()})
    shop.release({"web": built("2", "exit 1")}, "--no-rollback")

    assert "cannot choose an image for web" in shop.run("deploy", "--no-build").stderr


def test_variables_set_recommends_a_build_only_for_a_variable_that_it_uses(shop):
    web = built("${RUNTIME}", build={"args": ["PASSED", "URL=${SITE}"], "secrets": ["npm"]})
    shop.write({"web": web}, secrets={"npm": {"environment": "TOKEN"}})

    for name in ("FIRST", "PASSED", "SITE", "TOKEN", "RUNTIME"):
        assert ("--no-build" in shop.succeed("variables", "set", f"{name}=1").stdout) == (name == "RUNTIME")


def test_a_reverted_manual_change_is_reported_unless_the_files_adopt_it(shop):
    shop.given({"web": service(mem_limit="48m")})
    live = shop.engine.service("shop_web")
    spec = deepcopy(live.spec)
    spec["TaskTemplate"]["Resources"]["Limits"]["MemoryBytes"] = 80 << 20
    shop.swarm._update_service(live.id, live.version, spec, "")
    shop.sleep(60)

    assert "setting-reverted" not in shop.given({"web": service(mem_limit="80m")}, "--check").output
    result = shop.given({"web": service(mem_limit="48m")})

    assert "revision 1: memory limit 80 MiB -> 48 MiB [setting-reverted]" in result.output


def test_scaling_restarting_and_stopping_are_no_manual_changes(shop):
    shop.given({"web": service()})
    for arguments in (["scale", "web=2"], ["restart", "web"], ["stop"], ["start"]):
        shop.succeed(*arguments)
        assert "setting-reverted" not in shop.given({"web": service(arguments[0])}).output


def test_the_printed_lines_end_the_warnings_about_inherited_access(shop):
    def remedies(*options):
        findings = shop.run("deploy", "--check", "--json", *options).document["findings"]
        return [found["remedy"] for found in findings if found["code"] == "inherited-access"]

    shop.aws_secrets["shop/live-key"] = "value"
    secrets = {"key": {"file": "key", "labels": {"quorate.source": "secretsmanager:shop/live-key"}}}
    shop.write(
        {"web": service(secrets=["key"], deploy={"labels": ["quorate.aws-role=app"]})}, secrets=secrets
    )
    assert not remedies()

    role, secret = (remedy.split("`")[1] for remedy in remedies("--env=staging"))
    Path("compose.quorate.staging.yaml").write_text(f"{role}\n{secret}\n")

    assert not remedies("--env=staging")


@pytest.mark.parametrize(("suffix", "is_set"), [("", True), (":true", True), ("=false", False)])
def test_no_new_privileges_reaches_swarm(shop, suffix, is_set):
    shop.given({"web": service(security_opt=[f"no-new-privileges{suffix}"])})

    assert container(shop, "web")["Privileges"]["NoNewPrivileges"] is is_set


@pytest.mark.parametrize(("api", "option"), [("1.43", "no-new-privileges"), ("1.45", "label:disable")])
def test_an_ignored_setting_is_refused_before_the_build(shop, builds, monkeypatch, api, option):
    monkeypatch.setattr(engine, "API_VERSION", api)

    result = shop.release({"web": built(security_opt=[option])})

    assert result.code == 1 and "Swarm ignores security_opt" in result.output
    assert not builds


@pytest.mark.parametrize("is_first", [True, False])
@pytest.mark.parametrize(
    ("code", "keys"),
    [
        ("reserved-port", {"ports": ["2377:80"]}),
        ("role-nodes-outdated", {"deploy": {"labels": ["quorate.aws-role=app"]}}),
        ("node-size", {"mem_reservation": "900g"}),
        ("invalid-sysctl", {"sysctls": {"vm.swappiness": "1"}}),
    ],
)
def test_a_setting_that_no_image_can_repair_is_refused_before_the_build(shop, builds, is_first, code, keys):
    if not is_first:
        shop.given({"web": built()})
        builds.clear()

    shop.write({"web": built()})
    overlay = Path("compose.quorate.yaml")
    overlay.write_text(json.dumps(json.loads(overlay.read_text()) | {"services": {"web": keys}}))

    result = shop.run("deploy", "--json")

    assert result.code == 1
    assert code in [found["code"] for found in result.document["findings"]]
    assert not builds


def test_a_replaced_volume_is_refused_before_the_build_unless_it_is_allowed(shop, builds):
    def deploy(volume, *options):
        shop.write({"web": built(volumes=[f"{volume}:/data"])}, volumes={volume: {}})
        return shop.run("deploy", "--allow=not-pinned", "--allow=storage-undecided", *options)

    assert deploy("old").code == 0
    assert "--allow volume-replaced" in deploy("new").stderr
    assert len(builds) == 1
    assert deploy("new", "--allow=volume-replaced").code == 0


def test_a_release_of_new_code_alone_is_planned_once(shop, builds):
    files = {"web": built(depends_on=MIGRATED, ports=["8000"]), "migrate": built("1", "true")}
    shop.given(files)
    original = command.ReleaseCommand.prepare

    with patch.object(command.ReleaseCommand, "prepare", autospec=True, side_effect=original) as prepare:
        shop.given(files)

    assert prepare.call_count == 1
    assert container(shop, "web")["Image"] == builds[1]


@pytest.mark.parametrize(
    "section", ["databases#move-data", "databases#restore-uploads", "ci#narrow-the-roles-of-an-older-stack"]
)
def test_a_moved_section_keeps_its_name(section, capsys):
    assert docs.run([section]) == 0
    assert capsys.readouterr().out.startswith("#")
