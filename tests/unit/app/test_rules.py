"""A release needs `x-quorate.rules: 2`, and an environment's file may then end in .yml."""

import pytest

from quorate.app.application import OVERLAY_FILE, find_application
from quorate.errors import UsageError

from ...memory_swarm.cluster import service
from ...memory_swarm.site import routed
from .projects import write
from .protected_site import LOGIN

STEPS = ("1. Run `quorate deploy --check`", "2. Give `restart: always`", "3. Set `rules: 2`")
OWN_HOST = "services: {web: {deploy: {labels: {quorate.host: test.example.com}}}}"


@pytest.mark.parametrize("value", ["0", "3", "two", "[2]", ""])
def test_unknown_rules_are_refused(tmp_path, value):
    write(
        tmp_path, {"compose.yaml": "", OVERLAY_FILE: f"x-quorate: {{stack: a, project: a, rules: {value}}}"}
    )
    with pytest.raises(UsageError, match=r"line 1: invalid x-quorate\.rules"):
        find_application(start=tmp_path)


@pytest.mark.parametrize("rules", [None, 1])
@pytest.mark.parametrize("options", [(), ("--no-build",), ("--renew-relays",)])
def test_a_release_without_the_key_is_refused_with_the_steps(shop, rules, options):
    shop.rules = rules

    result = shop.release({"web": service()}, "--json", *options)

    assert (result.code, result.document["outcome"], shop.swarm.writes) == (1, "not-started", [])
    assert all(step in result.stderr and step in result.document["error"] for step in STEPS)


def test_the_refusal_names_the_yml_files_that_the_key_would_activate(shop):
    shop.rules = None
    write(
        shop.folder, dict.fromkeys([f"compose.quorate.{name}" for name in ("qa.yml", "b.yml", "b.yaml")], "")
    )

    assert "also makes compose.quorate.qa.yml count" in shop.release({"web": service()}).stderr


def test_a_check_without_the_key_warns_that_the_release_needs_it(shop):
    shop.rules = None

    result = shop.release({"web": service()}, "--check")

    assert result.code == 0 and all(step in result.output for step in STEPS)


def test_a_check_without_the_key_reports_what_the_key_refuses(shop):
    shop.rules = None
    write(shop.folder, {"compose.qourate.yaml": ""})

    result = shop.release({"web": service()}, "--check")

    assert result.code == 1 and "--allow file-ignored" in result.output


@pytest.mark.slow
def test_the_other_commands_need_no_key(shop):
    for version in "12":
        shop.given({"web": service(version)})
    shop.rules = None
    shop.write({"web": service("3")})

    for command in ("ps", "history", "rollback", "stop", "start", "restart", "scale web=2"):
        shop.succeed(*command.split())

    assert shop.running() == ["web 1"] * 2


@pytest.mark.slow
def test_a_rollback_without_the_key_restores_a_release_that_answers_4xx(shop, site):
    shop.given({"web": routed("1", "serve 404")}, "--allow", "status-change")
    shop.given({"web": routed("2")})
    shop.rules = None
    shop.write({"web": routed("2")})

    shop.succeed("rollback")

    assert site.responses() == {(404, "1")}


@pytest.mark.parametrize("command", ["deploy --check", "rollback", "status", "remove --yes"])
def test_a_yml_file_that_was_ignored_is_refused_without_the_key(shop, command):
    shop.rules = None
    shop.write({"web": service()})
    write(shop.folder, {"compose.quorate.qa.yml": "x-quorate: {cluster: other}"})

    result = shop.run(*command.split(), "--env", "qa")

    assert (result.code, shop.swarm.writes) == (2, [])
    assert "compose.quorate.qa.yml was ignored" in result.stderr


def test_a_yml_file_that_still_does_not_count_blocks_nothing(tmp_path):
    files = {"compose.yaml": "", OVERLAY_FILE: "x-quorate: {stack: shop, project: a, cluster: main}"}
    write(tmp_path, {**files, "compose.quorate.qa.yml": "x-quorate: {cluster: other}"})
    assert [find_application(env, tmp_path).cluster for env in (None, "demo")] == ["main", "main"]

    write(tmp_path, {"compose.quorate.qa.yaml": ""})
    assert find_application("qa", tmp_path).cluster == "main"


@pytest.mark.parametrize("suffix", [pytest.param("yaml", marks=pytest.mark.slow), "yml"])
def test_an_environment_gets_the_host_in_its_file(shop, site, suffix):
    write(shop.folder, {f"compose.quorate.qa.{suffix}": OWN_HOST})

    shop.given({"web": routed()}, "--env", "qa")

    assert site.destinations("shop-qa") == ["test.example.com shop-qa_web:8000"]


def test_a_login_in_a_yml_file_is_refused_without_the_key_and_enforced_with_it(shop, site):
    own = "services: {web: {deploy: {labels: {quorate.auth: SITE_LOGIN}}}}"
    write(shop.folder, {"compose.quorate.qa.yml": own})
    rules = shop.rules
    shop.rules = None
    assert (shop.release({"web": routed()}, "--env=qa").code, shop.swarm.writes) == (2, [])

    shop.rules = rules
    shop.write({"web": routed()})
    shop.succeed("variables", "set", f"SITE_LOGIN={LOGIN}", "--env=qa")
    shop.succeed("deploy", "--env=qa")

    assert not site.admits("", "shop-qa.example.com")


def test_a_variable_that_is_not_stored_does_not_fall_back_to_its_default(shop):
    shop.write({"web": service(environment={"MODE": "${MODE:-test}"})})
    write(shop.folder, {".env": "MODE=live\n"})
    shop.succeed("variables", "set", "OTHER=1")

    result = shop.run("deploy")

    assert (result.code, shop.running()) == (1, []) and "MODE" in result.output


def test_a_remedy_names_the_yml_file_because_a_new_yaml_file_would_hide_it(shop, site, monkeypatch):
    monkeypatch.setattr("quorate.app.routes.planning.certificate_domains", lambda *_: ("a.com",))
    write(shop.folder, {"compose.quorate.qa.yml": "", "compose.qourate.qa.yaml": ""})

    output = shop.release({"web": routed()}, "--check", "--env", "qa").output

    assert "Set quorate.host in compose.quorate.qa.yml" in output
    assert "Move its content to compose.quorate.qa.yml" in output
