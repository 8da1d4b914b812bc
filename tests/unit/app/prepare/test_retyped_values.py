"""Both commands refuse a new value that YAML retypes, and only warn of one that already runs."""

import shlex
from types import SimpleNamespace

import pytest

from quorate.app.checks.retyped_values import check_retyped_values
from quorate.client.programs import output_of
from quorate.contract.databases import LABEL_DATABASE
from quorate.swarm.state.stacks import LABEL_STACK

from ....memory_swarm.cluster import IMAGE
from ..both_commands import application, deployer, stack, web
from ..projects import draft_of, write

__all__ = ["application", "deployer", "stack"]
ALLOW = ("--allow", "value-retyped")
KEY = "secrets: {key: {file: ./key.txt}}"
TMPFS = "{type: tmpfs, target: /keys, tmpfs: {mode: 1777}}"


def titles(findings):
    return [finding.cause.partition(" would get")[0] for finding in findings]


def test_each_new_retyped_value_is_refused_at_its_line_and_is_not_printed(deployer):
    text = web(
        """
        environment: {PIN: 07654321}
        labels: {tier: 1.10}
        deploy: {labels: {build: 123e45}}
        secrets: [{source: key, mode: 400}]
        volumes: [{type: tmpfs, target: /keys, tmpfs: {mode: 700}}]
        """,
        f"{KEY}\nnetworks: {{default: {{labels: {{plan: 2.0}}}}}}",
    )

    code, findings = deployer.check(text)

    assert code == 1 and {finding["code"] for finding in findings} == {"value-retyped"}
    causes = {finding["line"]: finding["cause"] for finding in findings}
    assert sorted(causes) == [5, 6, 7, 8, 9, 11]
    assert "variable PIN" in causes[5] and "means 0620" in causes[8] and "means 01274" in causes[9]
    refused = deployer.run(text)
    assert (refused.code, deployer.shop.names("service")) == (1, [])
    assert "7654321" not in refused.output and str(0o7654321) not in refused.output


def test_values_that_keep_their_meaning_have_no_finding(deployer):
    text = web(
        """
        environment: {A: 4, B: 0.5, C: "24.10", D: !!str 1.10, E: 12:30, F: 1.2.3, G: -1}
        labels: [tier=1.10]
        secrets:
          - {source: key, target: a, mode: 0400}
          - {source: key, target: b, mode: 288}
          - {source: key, target: c, mode: 420}
          - {source: key, target: d, mode: 0o620}
        """,
        KEY,
    )

    assert deployer.check(text) == (0, [])


def test_a_running_value_only_warns_and_a_changed_one_is_refused_again(deployer):
    def text(pin, mode, version):
        settings = (
            f"environment: {{PIN: {pin}, VERSION: {version}}}\nsecrets: [{{source: key, mode: {mode}}}]"
        )
        return web(settings, f"{KEY}\nnetworks: {{default: {{labels: {{plan: 2.0}}}}}}")

    deployer.deploy(text("0545", 400, version=1), *ALLOW)

    output = deployer.deploy(text("0545", 400, version=2)).output

    assert "To keep the running value" in output and "To keep the running mode, write 0620" in output
    assert "PIN=357" in deployer.container["Env"]
    assert deployer.check(text("0546", 400, version=2))[0] == 1
    assert deployer.check(text("0545", 440, version=2))[0] == 1


def test_a_new_service_may_share_the_anchor_of_a_running_password(deployer):
    text = web("environment: &login {PIN: 0545}")
    deployer.deploy(text, *ALLOW)

    code, findings = deployer.check(f"{text}  worker: {{image: {IMAGE}, environment: *login}}\n")

    assert (code, sorted(finding["subject"] for finding in findings)) == (0, ["shop_web", "shop_worker"])


def test_a_later_stack_file_can_correct_a_value(stack):
    (stack.shop.folder / "later.yaml").write_text('services: {web: {environment: ["FEED=24.1"]}}')

    result = stack.run(web("environment: {FEED: 24.10}"), "later.yaml", "--check", "--strict")

    assert result.code == 0 and "value-retyped" not in result.output


def test_a_date_is_reported_only_if_docker_changes_it(application, stack):
    text = web("environment: {DAY: 2027-01-05}")

    assert (application.check(text)[0], stack.check(text)) == (1, (0, []))


@pytest.mark.usefixtures("real_compose")
def test_values_are_followed_through_extends_includes_and_the_overlay(tmp_path):
    write(
        tmp_path,
        {
            "base.yaml": "services: {base: {image: a, environment: {A: 1.10, B: 1.10, C: True}}}",
            "more/compose.yaml": "services: {cache: {image: a, labels: {c: 010}}}",
        },
    )
    compose = """
        include: [more/compose.yaml]
        services:
          web: {extends: {file: base.yaml, service: base}, build: {context: ., args: {PYTHON: 3.10}}}
          worker: {extends: web, build: !reset null}
          idle: {image: a, profiles: [debug], environment: {A: 1.10}}
    """

    draft = draft_of(tmp_path, compose, "services: {web: {environment: {B: '1.1'}}}")
    findings = list(check_retyped_values(draft))

    assert {"label c of shop_cache", "variable B of shop_worker", "build argument PYTHON of shop_web"} < set(
        titles(findings)
    )
    assert [title for title in titles(findings) if title.startswith("variable")] == [
        "variable A of shop_web",
        "variable A of shop_worker",
        "variable B of shop_worker",
    ]
    assert {finding.file for finding in findings} == {"base.yaml", "compose.yaml", "more/compose.yaml"}


@pytest.mark.usefixtures("real_compose")
def test_the_password_of_a_running_database_on_rds_only_warns(tmp_path):
    relay = {"Labels": {LABEL_STACK: "shop", LABEL_DATABASE: "main"}, "TaskTemplate": {}}
    compose = "services: {db: {image: postgres, environment: {POSTGRES_PASSWORD: 01234567}}}"

    (finding,) = check_retyped_values(draft_of(tmp_path, compose, live={"shop_db": relay}))

    assert finding.is_advice


@pytest.mark.usefixtures("real_compose")
def test_the_modes_of_a_running_database_on_rds_are_those_of_its_setup(tmp_path):
    container = {
        "Secrets": [{"File": {"Name": "key", "Mode": 400}}],
        "Mounts": [{"Type": "tmpfs", "Target": "/keys"}],
    }
    live = {
        "shop_web": {"Labels": {LABEL_STACK: "shop", LABEL_DATABASE: "main"}, "TaskTemplate": {}},
        "shop_web-setup": {"Labels": {LABEL_STACK: "shop"}, "TaskTemplate": {"ContainerSpec": container}},
    }
    compose = web(f"secrets: [{{source: key, mode: 400}}]\nvolumes: [{TMPFS}]", KEY)

    findings = check_retyped_values(draft_of(tmp_path, compose, live=live))

    assert [finding.is_advice for finding in findings] == [True, True]


def test_a_running_password_is_never_printed(deployer):
    text = web("environment: {DB_PASSWORD: 07654321}")
    deployer.deploy(text, *ALLOW)

    for options in ((), ("--check",), ("--json",)):
        output = deployer.deploy(text, *options).output

        assert "DB_PASSWORD" in output and "7654321" not in output and str(0o7654321) not in output


def test_the_remedy_shows_the_running_password_that_the_overlay_sets(application):
    shop = application.shop
    application.deploy(web('environment: {PIN: "laptop"}'))
    overlay = shop.folder / "compose.quorate.yaml"
    overlay.write_text(overlay.read_text()[:-1] + ", services: {web: {environment: {PIN: 0545}}}}")
    shop.succeed("deploy", *ALLOW)

    findings = shop.succeed("deploy", "--check", "--json").document["findings"]

    (remedy,) = [finding["remedy"] for finding in findings if finding["code"] == "value-retyped"]
    assert 'PIN: "357"' in output_of(shlex.split(remedy.split("`")[1]))


@pytest.mark.usefixtures("real_compose")
@pytest.mark.parametrize("has_data", [True, False])
def test_the_password_of_restored_data_only_warns_although_no_service_runs(tmp_path, has_data):
    record = SimpleNamespace(read=lambda _: SimpleNamespace(data=["db"] if has_data else []))

    (finding,) = check_retyped_values(draft_of(tmp_path, web("environment: {PIN: 0545}"), data=record))

    assert finding.is_advice == has_data


@pytest.mark.usefixtures("real_compose")
@pytest.mark.parametrize(
    "replacement",
    [
        "{volumes: ['./keys:/keys:ro']}",
        "{volumes: !reset []}",
        "{volumes: [{type: tmpfs, target: /keys, tmpfs: {mode: 01777}}]}",
        "!override {image: a}",
    ],
)
def test_a_mode_that_the_overlay_replaces_has_no_finding(tmp_path, replacement):
    draft = draft_of(tmp_path, web(f"volumes: [{TMPFS}]"), f"services: {{web: {replacement}}}")

    assert list(check_retyped_values(draft)) == []


@pytest.mark.usefixtures("real_compose")
@pytest.mark.parametrize("environment", ["{A: !reset null}", "!reset {}", "!override {B: b}"])
def test_a_variable_that_the_overlay_resets_has_no_finding(tmp_path, environment):
    write(tmp_path, {"web.env": "A=1.1"})
    overlay = f"services: {{web: {{env_file: web.env, environment: {environment}}}}}"
    draft = draft_of(tmp_path, web("environment: {A: 1.10}"), overlay)

    assert list(check_retyped_values(draft)) == []


def test_accepted_values_and_subnets_do_not_stop_a_rollback_a_restart_or_scaling(application):
    def text(pin, mode):
        network = "networks: {default: {ipam: {config: [{subnet: 172.18.0.0/24}]}}}"
        return web(
            f"environment: {{PIN: {pin}}}\nsecrets: [{{source: key, mode: {mode}}}]", f"{KEY}\n{network}"
        )

    application.deploy(text("0545", "400"), *ALLOW, "--allow", "subnet-overlaps-bridge")
    application.deploy(text("new", "0400"))

    for command in (("rollback",), ("restart", "web"), ("scale", "web=2")):
        application.shop.succeed(*command)

    assert "PIN=357" in application.container["Env"]
