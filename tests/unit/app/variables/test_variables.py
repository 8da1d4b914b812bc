"""Stored variables and environments, as Docker Compose and the tasks see them."""

import io
import sys

import pytest

from ....memory_swarm.cluster import service

pytestmark = pytest.mark.slow

WEB = {"web": service(env_file=".env", environment={"URL": "db://app:${PASSWORD:-laptop}@db"})}
VALUES = [
    "",
    " a ",
    "pa$word ${X}",
    "{{.Node.ID}}",
    '"q"',
    "it's \\",
    "a\nb\r\n\\n\\$",
    "# é😀\x85",
    "quorate:unset",
]


def test_stored_values_replace_dotenv_and_the_shell_unchanged(shop, monkeypatch):
    values = {f"V{index}": value for index, value in enumerate(VALUES)} | {"PASSWORD": "stored"}
    shop.write(WEB)
    (shop.folder / ".env").write_text("PASSWORD=local\nDEBUG=1\n")
    monkeypatch.setenv("PASSWORD", "shell")
    for name, value in values.items():
        shop.succeed("variables", "set", f"{name}={value}")

    result = shop.succeed("deploy", "--allow", "variable-not-stored")

    found = shop.environment("shop_web")
    found["V3"] = found["V3"].replace('{{"{{"}}', "{{")  # A node expands this template.
    assert found == {**values, "URL": "db://app:stored@db"}
    assert "the shell's are ignored: PASSWORD" in result.stdout
    stored = shop.ssm.get_paginator("get_parameters_by_path").paginate(Path="/quorate", Recursive=True)
    assert {(found["Type"], "{{" in found["Value"]) for found in stored.search("Parameters")} == {
        ("SecureString", False)
    }


def test_a_released_name_must_be_stored_or_unset(shop):
    (shop.folder / ".env").write_text("PASSWORD=hunter22\nOLD=value\n")
    first = shop.given(WEB)
    assert "OLD, PASSWORD" in first.stdout and "hunter22" not in first.output
    shop.succeed("variables", "set", "PASSWORD=hunter22")

    refused = shop.run("deploy")

    assert refused.code == 1 and "the running release has OLD" in refused.stdout
    assert shop.run("variables", "unset", "OLDD").code == 1
    shop.succeed("variables", "unset", "OLD")
    shop.succeed("deploy")
    assert "OLD" not in shop.environment("shop_web")


def test_a_machine_without_dotenv_does_not_release_the_defaults(shop):
    (shop.folder / ".env").write_text("PASSWORD=hunter22\nUNUSED=hunter22\n")
    shop.given({"web": service(environment=WEB["web"]["environment"])})
    (shop.folder / ".env").unlink()

    result = shop.run("deploy")

    assert result.code == 1 and "has PASSWORD" in result.stdout and "UNUSED" not in result.stdout


def test_a_name_that_the_file_needs_is_not_taken_from_this_machine(shop, monkeypatch):
    shop.write({"web": service("${NEEDED}")})
    monkeypatch.setenv("NEEDED", "shell")
    shop.succeed("variables", "set", "OTHER=1")

    result = shop.run("deploy")

    assert (result.code, shop.running()) == (1, []) and "the files need NEEDED" in result.stdout


def test_included_files_outside_the_repository_see_the_stored_values(shop):
    (shop.folder.parent / "shared.yaml").write_text("services: {db: {image: db, env_file: shop/.env}}")
    (shop.folder / "web.conf").write_text("text")
    shop.write({"web": service(volumes=["./web.conf:/web.conf:ro"])}, include=["../shared.yaml"])
    shop.succeed("variables", "set", "VERSION=7")
    shop.succeed("deploy")
    assert shop.running() == ["db 7", "web 1"]


def test_an_environment_has_its_own_stack_and_variables(shop, monkeypatch):
    shop.write({"web": service("${VERSION}")})
    shop.succeed("variables", "set", "VERSION=main")
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(b"next\r\n")))
    shop.succeed("variables", "set", "VERSION", "--env", "staging")

    shop.succeed("deploy")
    shop.succeed("deploy", "--env", "staging")

    assert (shop.running(), shop.running("shop-staging")) == (["web main"], ["web next"])
    assert shop.succeed("variables", "list").stdout == "VERSION\n"


def test_another_project_cannot_use_the_stored_variables(shop):
    shop.write(WEB)
    shop.succeed("variables", "set", "PASSWORD=hunter22")
    assert "belong to project ours" in shop.release(WEB, project="theirs").stderr


def test_a_failed_release_prints_no_value(shop):
    (shop.folder / ".env").write_text("KEY=hunter22\n")
    result = shop.release({"web": service(script="echo rejected ${KEY}; exit 1")}, "--json")
    assert "rejected ***" in result.stderr and "hunter22" not in result.output


@pytest.mark.parametrize(
    "line", ["B='hunter22", "B=x$hunter22", "hunter22 x", "B=1\rC=hunter22", "B=" + "hunter22" * 600], ids=len
)
def test_an_invalid_file_stores_nothing_and_prints_no_value(shop, line):
    shop.write(WEB)
    (shop.folder / "new.env").write_text(f"A=1\n{line}\n")

    result = shop.run("variables", "import", "new.env")

    assert result.code == 2 and "hunter22" not in result.output
    assert not shop.ssm.describe_parameters()["Parameters"]


@pytest.mark.parametrize("line", ["B='hunter22", "B=x$hunter22", "B=${hunter22", "hunter22/x y"])
def test_an_error_of_compose_prints_no_value(shop, line):
    (shop.folder / "other.env").write_text(f"{line}\n")
    result = shop.release({"web": service(env_file="other.env")})
    assert result.code != 0 and "hunter22" not in result.output


def test_a_needed_name_can_be_unset_and_the_shell_does_not_fill_it(shop, monkeypatch):
    shop.write({"web": service(environment={"NEEDED": "${NEEDED}", "PASSED": None})})
    monkeypatch.setenv("NEEDED", "shell")
    monkeypatch.setenv("PASSED", "shell")

    shop.succeed("variables", "unset", "NEEDED")
    shop.succeed("deploy")

    assert "shell" not in shop.environment("shop_web").values()


def test_allow_does_not_drop_a_released_name_of_an_included_file(shop):
    (shop.folder / "db.yaml").write_text("services: {db: {image: db, environment: [KEY=$TOKEN]}}")
    (shop.folder / ".env").write_text("TOKEN=hunter22\n")
    shop.given({}, include=["db.yaml"])
    shop.succeed("variables", "set", "OTHER=1")

    result = shop.run("deploy", "--allow", "variable-unset")

    assert result.code == 1 and "need TOKEN" in result.stdout


def test_a_shell_variable_can_be_dropped_without_storing_the_others(shop, monkeypatch):
    monkeypatch.setenv("OLD", "value")
    shop.given({"web": service("${OLD}")})
    monkeypatch.delenv("OLD")

    assert "create an empty .env" in shop.release({"web": service("${OLD:-1}")}).stdout
    (shop.folder / ".env").touch()
    assert "no longer has OLD" in shop.succeed("deploy").stdout


def test_a_task_error_prints_no_value(shop, monkeypatch):
    (shop.folder / ".env").write_text("KEY=hunter22\n")
    error = 'starting container failed: exec: "KEY=hunter22": executable file not found'
    monkeypatch.setattr(shop.swarm, "_pull", lambda task: shop.swarm._set(task, "failed", error))

    result = shop.release({"web": service(command="KEY=${KEY} serve")}, "--json")

    assert "executable file not found" in result.stderr and "hunter22" not in result.output


def test_a_stored_variable_that_no_service_uses_is_reported(shop):
    shop.write({"web": service(environment=["USED"])})
    for name in ("USED", "GREETING"):
        shop.succeed("variables", "set", f"{name}=hello")
    assert "no service uses the stored GREETING [" in shop.succeed("deploy", "--check").stdout
