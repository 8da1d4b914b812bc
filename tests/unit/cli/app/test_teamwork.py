"""Releases from several checkouts, without a build, after manual changes, and to other environments."""

import io
import json
from copy import deepcopy
from pathlib import Path
from unittest.mock import patch

import pytest

from quorate.app.release import command
from quorate.app.release.running_release import head_without
from quorate.cli import main
from quorate.errors import Failed
from quorate_transcripts.terminal import final_screen

from ....memory_swarm import engine
from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ....pseudo_terminal import pseudo_terminal
from ...app.checkouts import builds, built, commit, git
from ...app.release_services import MIGRATED, container

__all__ = ["builds"]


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
def test_a_diverged_checkout_warns_and_a_terminal_asks_before_the_push(shop, builds, monkeypatch):
    def answer(text):
        typed = io.StringIO(text)
        typed.isatty = lambda: True
        monkeypatch.setattr("sys.stdin", typed)

    monkeypatch.setenv("XDG_CACHE_HOME", str(shop.folder.parent / "cache"))
    base, new = commit("1"), commit("2")
    shop.given({"web": built()})
    git("checkout", "-q", base)
    old = commit("on another branch")
    warning = f"at {old:.8}, lacks the running commit {new:.8}, which "
    overlay = Path("compose.quorate.yaml")
    overlay.write_text(overlay.read_text().replace('"stack"', '"confirm_older": false, "stack"'))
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


def is_refused_at(shop, revision):
    git("checkout", "-q", revision)
    result = shop.run("deploy", "--check")
    assert result.code == int("older-checkout" in result.output), result.output
    return result.code == 1


@pytest.mark.needs("git")
def test_a_release_with_uncommitted_changes_counts_as_its_commit(shop):
    shop.write({"web": service()})
    git("init", "-q")
    git("add", "compose.yaml")
    old, new = commit("1"), commit("2")
    shop.given({"web": service("2")})
    assert shop.succeed("history", "--json").document["revisions"][0]["commit"] == f"{new}-dirty"

    assert (is_refused_at(shop, old), is_refused_at(shop, new)) == (True, False)


@pytest.mark.needs("git")
def test_the_account_that_up_writes_to_the_stack_file_does_not_make_a_release_dirty(shop):
    shop.write({"web": service()})
    stack_file = shop.folder / ".quorate/Pulumi.trial.yaml"
    stack_file.parent.mkdir()
    stack_file.write_text("config:\n")
    git("init", "-q")
    git("add", "compose.yaml", str(stack_file))
    head = commit("1")
    stack_file.write_text("config:\n  aws:allowedAccountIds: ['123456789012']\n")

    shop.succeed("deploy")

    assert shop.succeed("history", "--json").document["revisions"][0]["commit"] == head


@pytest.mark.slow
@pytest.mark.needs("git")
@pytest.mark.parametrize(("ending", "state"), [("ctrl-c", "running"), ("kill", "new")])
def test_an_older_checkout_is_noticed_after_an_interrupted_release_that_serves(shop, builds, ending, state):
    old = commit("1")
    shop.given({"web": built("1")})
    new = commit("2")
    shop.write({"web": built("2")})
    shop.swarm.writes.clear()
    is_written = {
        "running": has_task(shop, "shop_web", "2", "running"),
        "new": lambda: ("update", "service", "shop_web") in shop.swarm.writes,
    }
    run_until(shop, is_written[state], ending, "deploy")
    shop.sleep(7200)
    assert shop.running() == ["web 2"]

    assert (is_refused_at(shop, old), is_refused_at(shop, new)) == (True, False)
    assert shop.release({"web": built("3", "exit 1")}).code == 1
    assert (is_refused_at(shop, old), is_refused_at(shop, new)) == (True, False)


@pytest.mark.needs("git")
def test_a_release_that_never_served_makes_no_checkout_older(shop):
    def files(version, script):
        return {"web": service(version, depends_on=MIGRATED), "migrate": service(version, script)}

    old = commit("1")
    shop.given(files("1", "true"))
    commit("2")
    assert shop.release(files("2", "exit 1")).code == 1

    assert not is_refused_at(shop, old)


@pytest.mark.slow
@pytest.mark.needs("git")
def test_a_release_without_a_build_needs_the_commits_of_both_its_files_and_its_images(shop, builds):
    first, second = commit("1"), commit("2")
    shop.given({"web": built("1")})
    third = commit("a change of the Compose file")
    shop.given({"web": built("2")}, "--no-build")
    assert (is_refused_at(shop, second), is_refused_at(shop, third)) == (True, False)

    git("checkout", "-q", first)
    shop.given({"web": built("3")}, "--no-build", "--allow=older-checkout")
    assert (is_refused_at(shop, first), is_refused_at(shop, second)) == (True, False)


@pytest.mark.slow
@pytest.mark.needs("git")
def test_a_deployment_that_changes_nothing_moves_the_release_to_its_commit(shop):
    base = commit("base")
    commit("on a branch")
    shop.given({"web": service()})
    git("checkout", "-q", base)
    squashed = commit("squashed")

    assert "diverged-checkout" in shop.succeed("deploy").output
    assert (is_refused_at(shop, base), is_refused_at(shop, squashed)) == (True, False)


@pytest.mark.slow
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


@pytest.mark.slow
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


@pytest.mark.slow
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


@pytest.mark.slow
def test_a_release_of_new_code_alone_is_planned_once(shop, builds):
    files = {"web": built(depends_on=MIGRATED, ports=["8000"]), "migrate": built("1", "true")}
    shop.given(files)
    original = command.ReleaseSession.prepare

    with patch.object(command.ReleaseSession, "prepare", autospec=True, side_effect=original) as prepare:
        shop.given(files)

    assert prepare.call_count == 1
    assert container(shop, "web")["Image"] == builds[1]
