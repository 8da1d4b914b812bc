"""The application commands accept a hazard, or delete data, only with consent. Keep these tests fast."""

from unittest import mock

import pytest

from quorate.cli.app import release_report
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.errors import Failed
from quorate.project.lifecycle import up_steps
from quorate.project.lifecycle.timings import Timings

from ....memory_swarm.cluster import IMAGE, service
from ....memory_swarm.site import routed
from ...app.release_services import CRASH, DATA, container


def test_another_project_cannot_change_the_stack(shop):
    shop.given({"web": service("1")})
    shop.write({"web": service("2")}, project="theirs")
    for command in (
        "deploy --allow stack-adopted",
        "rollback 1",
        "variables set A=b",
        "remove --yes",
        "scale web=0",
        "stop",
        "start",
    ):
        result = shop.run(*command.split())
        assert result.code == 1 and "belongs to project ours" in result.output
    assert shop.running() == ["web 1"]


def test_a_hazard_is_refused_until_it_is_allowed(shop):
    shop.deploy(shop.file({"web": service("1")}))
    shop.swarm.writes.clear()

    assert "--allow stack-adopted" in shop.release({"web": service("2")}).stderr
    shop.succeed("deploy", "--check", "--allow", "stack-adopted")
    assert not shop.swarm.writes

    shop.succeed("deploy", "--allow", "stack-adopted")
    assert shop.running() == ["web 2"]


def test_delete_volumes_takes_the_name_in_the_compose_file(shop):
    shop.given({"web": service(), "old": service(volumes=["/cache"])}, "--allow", "anonymous-volume")
    assert shop.release({"web": service()}).code == 1
    shop.succeed("deploy", "--delete-volumes", "old:/cache")


def test_a_renamed_stateful_service_is_not_downgraded(shop):
    shop.given({"db": service("1", volumes=["data:/data"])}, **DATA)
    upgraded = service("2", volumes=["data:/data"], image=f"{IMAGE}7")

    result = shop.release({"postgres": upgraded, "web": service("2", CRASH)}, **DATA)

    assert "postgres 2" in shop.running() and "--allow data-downgrade" in result.stderr


def test_a_check_or_a_refusal_changes_no_service(shop):
    shop.given({"web": service("1", volumes=["/cache"])}, "--allow", "anonymous-volume")
    shop.swarm.writes.clear()

    assert "replicas 1 -> 2" in shop.succeed("scale", "web=2", "--check").output
    assert "anonymous-volume" in shop.succeed("remove", "--check").stderr
    assert shop.run("remove").code == 1
    assert not shop.swarm.writes
    for command in (["restart"], ["scale", "web=0"]):
        result = shop.run(*command, "--json")
        assert (result.code, result.document["written"]) == (1, False)
        assert "--allow anonymous-volume" in result.stderr
    assert {name for _, _, name in shop.swarm.writes} == {"quorate-lock.shop"}
    shop.succeed("restart", "--allow", "anonymous-volume")


def test_a_new_4xx_status_needs_consent_and_is_then_the_standard(shop, site):
    shop.given({"web": routed("1")})
    assert shop.release({"web": routed("2", "serve 401")}, "--no-rollback").code == 1
    assert site.responses() == {(200, "1")}

    shop.succeed("deploy", "--allow", "status-change")
    shop.given({"web": routed("3", "serve 401")})

    assert site.responses() == {(401, "3")}


def test_a_variable_that_changes_during_the_build_is_not_brought_back(shop):
    def rotate(method, path):
        if method == "POST" and path.endswith("/configs/create"):
            shop.before_call.clear()
            shop.succeed("variables", "set", "TOKEN=renewed")

    shop.write({"web": service("${TOKEN}")})
    shop.succeed("variables", "set", "TOKEN=revoked")
    shop.before_call.append(rotate)

    assert "had started: TOKEN [release-changed]" in shop.run("deploy").stdout
    assert shop.running() == []


def test_another_project_does_not_inherit_the_volumes_of_a_removed_stack(shop):
    services = {"db": service(volumes=["data:/data"])}
    shop.given(services, **DATA)
    shop.succeed("remove", "--yes")
    shop.succeed("deploy", "--check")

    result = shop.release(services, project="theirs", **DATA)

    assert result.code == 1 and "project ours, which has left shop_data" in result.stdout
    shop.succeed("deploy", "--allow", "stack-inherited")
    assert not [name for name in shop.names("config") if "owner" in name]


def test_a_host_name_that_data_may_depend_on_is_reported_instead_of_removed(shop, site):
    assert (
        "hostname-shared" in shop.release({"mq": routed(hostname="mq", volumes=["data:/d"])}, **DATA).stderr
    )
    shop.succeed("deploy", "--allow", "hostname-shared")

    result = shop.release({"web": routed(), "mq": service()}, "--env", "staging")

    assert container(shop, "mq")["Hostname"] == "mq"
    assert result.code == 1 and "to mq can reach shop_mq" in result.stdout


def test_remove_follows_the_answer_on_a_terminal(shop, monkeypatch):
    shop.given({"web": service("1")})
    monkeypatch.setattr("sys.stdin", mock.Mock(**{"readline.side_effect": ["n\n", "y\n"]}))
    assert "not confirmed" in shop.run("remove").stderr
    assert shop.running() == ["web 1"]
    shop.succeed("remove")
    assert not shop.running()


def test_the_release_of_up_accepts_a_hazard_only_with_its_own_code(shop):
    shop.write({"web": service("1", volumes=["/cache"])})
    commands = InProcessCommands(as_json=False)
    with pytest.raises(Failed, match="anonymous-volume"):
        up_steps._release(["delete-logs"], 1200, commands, Timings())
    assert not shop.running()
    up_steps._release(["anonymous-volume"], 1200, commands, timings := Timings())
    assert [(entry["step"], entry["status"]) for entry in timings] == [("release the application", "ok")]
    assert shop.running() == ["web 1"]


@pytest.mark.parametrize(("given", "used"), [(10, 900), (2400, 2400)])
def test_the_timeout_of_up_can_only_extend_its_release(shop, given, used):
    shop.write({"web": service("1")})
    with mock.patch.object(release_report, "ReleaseCommand", wraps=release_report.ReleaseCommand) as release:
        up_steps._release([], given, InProcessCommands(as_json=False), Timings())
    assert release.call_args.kwargs["timeout"] == used


def test_a_change_that_a_network_would_ignore_needs_consent(shop):
    shop.given({"web": service("1")})
    result = shop.release({"web": service("2")}, networks={"default": {"internal": True}})
    assert "--allow network-immutable" in result.stderr and shop.running() == ["web 1"]


def test_a_file_that_overrides_a_stored_variable_needs_consent(shop):
    (shop.folder / "web.env").write_text("MODE=local\n")
    shop.write({"web": service(env_file="web.env")})
    shop.succeed("variables", "set", "MODE=stored")
    assert "--allow variable-shadowed" in shop.run("deploy").stderr
    assert not shop.running()
