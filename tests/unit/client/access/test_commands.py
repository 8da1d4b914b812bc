"""`shell`, `docker` and `context` without nodes: invalid input, context files, and finding the leader."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import boto3
import pytest
from moto import mock_aws

from quorate.app.operate import serving_reader
from quorate.cli.cluster import main as cluster_command
from quorate.client.access import leader_engine
from quorate.client.access.find_nodes import RunningNode, named_node
from quorate.errors import Failed, QuorateError, Refused, Unknown, UsageError

CLUSTER = "quorate-test"
NODES = [RunningNode(f"i-{n}", f"ip-10-0-0-{n}", f"10.0.0.{n}", f"manager-use1-az{n}-1") for n in (1, 2, 3)]
DOCKER = """#!/bin/sh
case $2 in
    inspect) cat "$HOME/context-$3" ;;
    create) printf '[{"Endpoints": {"docker": {"Host": "%s"}}}]' "${5#host=}" >"$HOME/context-$3" ;;
esac
"""
"""A fake CLI that stores contexts, because unit tests need no Docker. tests/lab uses the real one."""


def install(name: str, text: str) -> None:
    program = Path.home() / "bin" / name
    program.write_text(text)
    program.chmod(0o755)


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Provide a home folder, a PATH with the programs that the commands need, and AWS settings."""
    (tmp_path / "bin").mkdir()
    for program in ("cat", "env", "ssh", "ssh-keygen"):
        (tmp_path / "bin" / program).symlink_to(shutil.which(program) or "/bin/false")
    variables = {"HOME": tmp_path, "PATH": tmp_path / "bin", "QUORATE_CLUSTER": CLUSTER}
    variables |= {"AWS_ACCESS_KEY_ID": "k", "AWS_SECRET_ACCESS_KEY": "s", "AWS_REGION": "us-east-1"}
    for name, value in variables.items():
        monkeypatch.setenv(name, str(value))
    for name in ("AWS_ENDPOINT_URL", "AWS_PROFILE"):
        monkeypatch.delenv(name, raising=False)
    install("docker", DOCKER)
    install("session-manager-plugin", "#!/bin/sh\necho 1.2.707.0\n")
    yield tmp_path


@pytest.fixture
def account(machine: Path) -> Iterator[None]:
    with mock_aws():
        tags = [{"ResourceType": "instance", "Tags": [{"Key": "quorate:cluster", "Value": CLUSTER}]}]
        ec2: Any = boto3.client("ec2", region_name="us-east-1")
        ec2.run_instances(ImageId="ami-12345678", MinCount=1, MaxCount=1, TagSpecifications=tags)
        yield


def refusal(kind: type[QuorateError], *arguments: str) -> str:
    with pytest.raises(kind) as error:
        cluster_command.run(arguments)
    assert "\n" not in str(error.value)
    return str(error.value)


@pytest.mark.parametrize(
    ("missing", "arguments"),
    [
        ("session-manager-plugin", ["shell", "ip-10-0-0-1"]),
        ("session-manager-plugin", ["docker", "--", "node", "ls"]),
        ("session-manager-plugin", ["context"]),
        ("docker", ["docker", "--", "node", "ls"]),
        ("docker", ["context"]),
        ("ssh", ["shell", "leader"]),
    ],
)
def test_node_access_commands_report_a_missing_program_before_calling_aws(
    machine: Path, missing: str, arguments: list[str]
) -> None:
    (machine / "bin" / missing).unlink()
    message = refusal(Failed, *arguments)
    assert message.startswith(f"{missing} is not on PATH") and "Install" in message


@pytest.mark.parametrize("version", ["1.2.497.0", "1.1.61.0", "no such option"])
def test_a_session_manager_plugin_that_would_expose_the_token_is_refused(machine: Path, version: str) -> None:
    install("session-manager-plugin", f"#!/bin/sh\necho {version}\n")
    assert f"version '{version}', but must be newer than 1.2.497.0" in refusal(Failed, "shell", "leader")


@pytest.mark.parametrize("arguments", [["docker"], ["docker", "--"], ["docker", "node", "ls"]])
def test_the_docker_command_without_arguments_shows_its_usage(arguments: list[str]) -> None:
    assert "quorate cluster docker -- node ls" in refusal(UsageError, *arguments)


def test_node_access_finds_a_node_by_any_of_its_names_and_suggests_fixes_for_typos() -> None:
    for name_or_id in ("i-2", "ip-10-0-0-2", "10.0.0.2", "manager-use1-az2-1"):
        assert named_node(name_or_id, NODES) == NODES[1]
    with pytest.raises(UsageError, match="did you mean 'leader'"):
        named_node("leeder", NODES)
    with pytest.raises(UsageError, match="no running instance"):
        named_node("", [RunningNode("i-4", "ip-10-0-0-4", "10.0.0.4", "")])
    with pytest.raises(UsageError, match="matches i-1, i-9"):
        named_node(NODES[0].slot, [*NODES, RunningNode("i-9", "ip-10-0-0-9", "10.0.0.9", NODES[0].slot)])


@pytest.mark.usefixtures("account")
def test_the_context_command_is_idempotent_and_precedes_the_users_own_ssh_hosts(
    machine: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    own, link = machine / "dotfiles-config", machine / ".ssh/config"
    own.write_text("Host *\n    User somebody\n")
    link.parent.mkdir()
    link.symlink_to(own)

    def changes(*arguments: str) -> int:
        assert cluster_command.run(["context", "--name", "Prod", "--json", *arguments]) == 0
        return len(json.loads(capsys.readouterr().out)["changes"])

    assert changes("--check") == 3 and os.listdir(link.parent) == ["config"]  # noqa: PTH208
    assert [changes(), changes()] == [3, 0]
    assert link.is_symlink() and own.read_text().endswith("\n\nHost *\n    User somebody\n")
    assert own.read_text().startswith("Include ~/.ssh/quorate/*.conf\n")
    written = (machine / ".ssh/quorate/prod.conf").read_text()
    assert "Host prod.quorate\n" in written
    assert f"-m quorate cluster proxy leader --cluster {CLUSTER} --region us-east-1\n" in written


@pytest.mark.usefixtures("account")
def test_the_context_command_refuses_existing_or_invalid_names_and_unknown_clusters(machine: Path) -> None:
    subprocess.run(
        ["docker", "context", "create", "old", "--docker", "host=tcp://127.0.0.1:2375"], check=True
    )
    assert "docker context rm old" in refusal(Refused, "context", "--name", "old")
    for name in ("default", "a b", "../up", ""):
        assert "Choose another with --name" in refusal(UsageError, "context", "--name", name)
    assert "has no running instances" in refusal(Unknown, "context", "--cluster", "other")
    assert not (machine / ".ssh").exists()


def fake_logins(monkeypatch: pytest.MonkeyPatch, responses: dict[str, Any]) -> tuple[list[str], list[str]]:
    """Make each instance respond to a login as given. Return the attempted and the open logins."""
    logins: list[str] = []
    opened: list[str] = []

    @contextmanager
    def tunnel(_session: Any, node: RunningNode, _command: str) -> Iterator[Any]:
        logins.append(node.instance)
        if isinstance(response := responses[node.instance], Exception):
            raise response
        opened.append(node.instance)
        try:
            yield SimpleNamespace(node=node.name, first_output=response)
        finally:
            opened.remove(node.instance)

    monkeypatch.setattr(leader_engine, "engine_tunnel", tunnel)
    monkeypatch.setattr(leader_engine, "require_ssh", lambda: None)
    monkeypatch.setattr(leader_engine, "managers_leader_first", lambda _: list(NODES))
    return logins, opened


TABLE: Any = SimpleNamespace(cluster=CLUSTER, session=None)
THIRD_LEADS = ("Reachable ip-10-0-0-1", "Leader ip-10-0-0-3")


@pytest.mark.parametrize(
    ("first", "expected"), [(THIRD_LEADS, ["i-1", "i-3"]), (Unknown("cut off"), ["i-1", "i-2", "i-3"])]
)
def test_the_cli_finds_the_current_leader_even_if_the_status_report_names_an_old_one(
    monkeypatch: pytest.MonkeyPatch, first: Any, expected: list[str]
) -> None:
    logins, opened = fake_logins(monkeypatch, {"i-1": first, "i-2": THIRD_LEADS, "i-3": THIRD_LEADS})
    with leader_engine.leader_engine(TABLE) as found:
        assert (found.node, opened) == ("ip-10-0-0-3", ["i-3"])
    assert (logins, opened) == (expected, [])


def test_without_a_leader_the_docker_command_suggests_choosing_a_node_explicitly(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    fake_logins(monkeypatch, {node.instance: ("The swarm does not have a leader.",) for node in NODES})
    with pytest.raises(Unknown, match=r"does not have a leader.*--node NODE"):
        leader_engine.leader_engine(TABLE, patience=0).__enter__()


def test_a_login_that_iam_denies_is_not_retried_on_the_next_manager(monkeypatch: pytest.MonkeyPatch) -> None:
    logins, _ = fake_logins(monkeypatch, {"i-1": Failed("denied")})
    with pytest.raises(Failed):
        leader_engine.leader_engine(TABLE).__enter__()
    assert logins == ["i-1"]


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        (Unknown("blocked"), "could not log in to any manager: blocked$"),
        (THIRD_LEADS, "could not log in to the leader: blocked$"),
        (("The swarm does not have a leader.",), "could not reach a leader.*does not have a leader"),
    ],
)
def test_a_failed_login_is_distinguished_from_a_lost_leader(monkeypatch, others, expected):
    fake_logins(monkeypatch, {"i-1": others, "i-2": others, "i-3": Unknown("blocked")})
    with pytest.raises(Unknown, match=expected):
        leader_engine.leader_engine(TABLE, patience=0).__enter__()


def test_a_manager_that_is_still_joining_does_not_hide_a_failed_login(monkeypatch):
    joining = ("This node is not a swarm manager.",)
    fake_logins(monkeypatch, {"i-1": THIRD_LEADS, "i-2": joining, "i-3": Unknown("blocked")})
    with pytest.raises(Unknown, match=r"not a swarm manager.*blocked"):
        leader_engine.leader_engine(TABLE, patience=0).__enter__()


def test_status_does_not_blame_only_the_login_while_managers_have_no_leader(monkeypatch):
    elected = threading.Event()
    fake_logins(monkeypatch, dict.fromkeys(("i-1", "i-2", "i-3"), ("The swarm does not have a leader.",)))

    def poll_once(*_):
        yield
        elected.wait(60)

    monkeypatch.setattr(leader_engine, "polls", poll_once)
    monkeypatch.setattr(serving_reader, "_LEADER_SECONDS", 0.05)
    serving = serving_reader.ServingReader(TABLE, None).read()
    elected.set()
    assert "no leader" in serving.reason
