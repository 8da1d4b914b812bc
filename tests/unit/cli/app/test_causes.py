"""A release names the cause of its failure, and the effects that its services' names do not show."""

import re
from pathlib import Path
from unittest.mock import Mock

import pytest

from quorate.cli import main
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.stack_client import StackEngine

from ....memory_swarm.cluster import service
from ....memory_swarm.site import HOST, routed
from ....pseudo_terminal import pseudo_terminal
from ...app.release_services import container, migrated

MESSAGE = "error: column city contains null values"
KILLED = {"State": {"OOMKilled": True}, "HostConfig": {"Memory": 40 * 2**20}}


def log_of_failed_migration(shop, lines):
    script = "".join(f"echo '{line}' >&2;" for line in lines)
    result = shop.release(migrated("1", migrate=f"{script}exit 1"), "--json")
    assert result.code == 1
    return result.document["logs"]["shop_migrate"]


def test_a_failed_migration_shows_the_start_of_its_error(shop):
    progress = [f"applying {number}" for number in range(200)]
    frames = [f"    at onError (frame {number})" for number in range(100)] + ["/app/lib/error.rb:5"] * 25

    log = log_of_failed_migration(shop, [*progress, MESSAGE, *frames])

    assert log == [MESSAGE, *frames[:19], "[86 lines omitted]", *frames[-20:]]


def test_without_a_line_that_names_an_error_the_start_of_the_output_is_shown(shop):
    lines = ["column city contains null values", *(f"#{number} frame" for number in range(30))]

    assert log_of_failed_migration(shop, lines) == lines


def test_a_memory_kill_is_the_cause_on_a_terminal(shop, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(shop.folder.parent / "cache"))
    monkeypatch.setattr(StackEngine, "task_container", Mock(return_value=KILLED))
    shop.write({"web": service("1", "exit 137", mem_limit="40m")})

    with pseudo_terminal(), pytest.raises(Failed) as error:
        main.run(["deploy"])

    assert "Cause  web ran out of memory (limit 40 MiB) on " in str(error.value)


@pytest.mark.parametrize(
    ("response", "ending"),
    [
        (KILLED, ": ran out of memory (limit 40 MiB)"),
        ({"State": {"OOMKilled": False}}, ""),
        pytest.param(Unknown("no response"), "", marks=pytest.mark.slow),
    ],
)
def test_only_the_node_confirms_that_a_migration_ran_out_of_memory(shop, monkeypatch, response, ending):
    monkeypatch.setattr(StackEngine, "task_container", Mock(side_effect=[response]))

    result = shop.release(migrated("1", migrate="exit 137"))

    assert result.code == 1 and f"non-zero exit (137){ending}; " in result.stderr.splitlines()[-1]


@pytest.mark.slow
def test_a_host_that_is_no_longer_served_is_named(shop, site):
    shop.given({"web": routed()})
    moved = routed(host="new.example.com")

    output = shop.release({"web": moved}, "--check").output

    assert f"warning: https://{HOST} will no longer be served" in output
    assert "list it in quorate.host or quorate.redirect" in output
    moved["deploy"]["labels"]["quorate.redirect"] = HOST
    for keeping in (moved, routed(host=f"new.example.com,{HOST}"), routed(host="*.example.com")):
        assert "host-removed" not in shop.given({"web": keeping}, "--check").output


def test_the_removal_of_quorates_own_migration_is_explained(shop):
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    shop.given({"web": service()})
    services = {"web": service(volumes=["uploads:/uploads"]), "efs-mine": service()}
    shop.given(services, volumes={"uploads": {"x-quorate": {"storage": "efs"}}})

    lines = shop.run("rollback", "--check").output.splitlines()

    assert (
        "shop_efs-directories will be removed: Quorate added it to prepare EFS, and the files stay" in lines
    )
    assert "shop_efs-mine will be removed" in lines


def test_a_file_of_this_machine_is_deployed_as_the_remedy_says(shop):
    mounts = ["/opt/app/cert.p12:/opt/app/cert.p12:ro", "/var/run/docker.sock:/var/run/docker.sock"]
    refused = shop.release({"web": service(volumes=mounts)})

    (mount,) = re.findall("copy them beside compose.yaml, and mount `(.*)`", refused.output)
    Path("cert.p12").write_text("certificate")
    shop.given({"web": service(volumes=[mount])})

    assert [config["File"]["Name"] for config in container(shop, "web")["Configs"]] == ["/opt/app/cert.p12"]


@pytest.mark.slow
def test_only_a_read_only_mount_is_offered_a_copy_and_credentials_stay_out_of_git(shop):
    def remedy(mount):
        findings = shop.release({"web": service(volumes=[mount])}, "--json").document["findings"]
        return next(found["remedy"] for found in findings if found["code"] == "local-bind")

    assert "copy" not in remedy("/srv/uploads:/uploads")
    assert "For credentials, use `secrets` with a file outside Git" in remedy("/home/me/.ssh:/root/.ssh:ro")


@pytest.mark.slow
def test_a_memory_kill_is_named_when_the_parent_exits_with_another_code(shop, monkeypatch):
    monkeypatch.setattr(StackEngine, "task_container", Mock(return_value=KILLED))

    result = shop.release(migrated("1", migrate="exit 1"))

    assert "non-zero exit (1): ran out of memory (limit 40 MiB)" in result.stderr.splitlines()[-1]


def test_a_secret_at_the_start_of_a_migrations_error_is_masked(shop):
    frames = "echo ' frame' >&2;" * 60
    services = migrated("1", migrate=f"echo 'error: walrus-cello9 was refused' >&2;{frames}exit 1")
    services["migrate"]["environment"] = ["API_KEY"]
    shop.write(services)
    shop.succeed("variables", "set", "API_KEY=walrus-cello9")

    assert shop.run("deploy", "--json").document["logs"]["shop_migrate"][0] == "error: *** was refused"


@pytest.mark.parametrize("words", [("A=x", "B=walrus"), ("A", "--walrus"), ("A", "-xwalrus")])
def test_an_extra_argument_of_variables_set_is_not_repeated(shop, words):
    result = shop.run("variables", "set", *words)

    assert result.code == 2 and "expected one NAME" in result.output and "walrus" not in result.output
