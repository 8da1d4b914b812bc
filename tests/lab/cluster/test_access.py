"""An operator with only `operatorPolicy` reaches nodes and the leader's engine through the image's sshd."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import Witness
from .operator_user import CLUSTER, REPOSITORY, OperatorUser, operator_of
from .stalled_reader import idle_service, read_with_stalls

COMMAND = [str(REPOSITORY / "scripts/cluster")]
ONE_MANAGER = {"quorate:managers": "1", "quorate:survive": "none", "quorate:workers": "[]"}
PLAY = """\
- hosts: role_worker
  gather_facts: false
  tasks:
    - ansible.builtin.copy: {content: "{{ inventory_hostname }}", dest: "~/from-a-play", mode: "0644"}
"""


@pytest.fixture
def home() -> Iterator[Path]:
    """Yield a home directory with a short path, whose `bin/ssh` reads its configuration from there.

    OpenSSH takes the home directory from the account, not from HOME.
    """
    with tempfile.TemporaryDirectory(prefix="qh-") as name:
        ssh = Path(name) / "bin/ssh"
        ssh.parent.mkdir()
        ssh.write_text(f'#!/bin/sh\nexec {shutil.which("ssh")} -F {name}/.ssh/config "$@"\n')
        ssh.chmod(0o755)
        yield Path(name)
        for shared in Path(name).glob(".ssh/quorate/*.quorate"):
            subprocess.run([ssh, "-S", shared, "-O", "exit", "any"], capture_output=True, check=False)


def leader_of(witness: Witness) -> str:
    def leader() -> str:
        (found,) = [node for node in witness.nodes_now() if node.get("ManagerStatus", {}).get("Leader")]
        return str(found["Description"]["Hostname"])

    return eventually(leader, retry_on=[ValueError])


def a_worker(witness: Witness) -> str:
    return next(host.name for host in witness.lab.hosts() if host.role == "worker")


def test_an_operator_can_open_a_shell_on_a_node_and_reach_the_leader_engine(
    shared: Witness, operator: OperatorUser
) -> None:
    worker = a_worker(shared)
    result = operator.cluster("shell", worker, "--", "hostname; id -nG; cat; exit 7", stdin="typed\n")
    assert (result.returncode, result.stdout, result.stderr) == (7, f"{worker}\nadmin docker\ntyped\n", "")

    def at_the_leader() -> bool:
        result = operator.cluster("docker", "--", "info", "--format", "{{.Name}}")
        assert (result.returncode, result.stdout.strip()) == (0, leader_of(shared)), result.stderr
        return True

    eventually(at_the_leader)


def test_exec_delivers_all_output_of_a_command_that_exits_while_its_reader_stalls(operator):
    """The writer is stopped after two seconds, so that the command exits even if every buffer is full."""
    size, block = 8_000_000, 4096
    script = (
        f"busybox head -c {size} /dev/urandom >/dump; exec 3</dump; busybox dd bs={block} <&3 2>/dev/null & "
        "sleep 2; kill -9 $! 2>/dev/null; wait; busybox cat <&3 | busybox wc -c >/unsent"
    )

    with idle_service(operator):
        received = len(read_with_stalls(operator, script, 1))
        sent = size - int(read_with_stalls(operator, "cat /unsent"))

    assert received in (sent, sent - block)  # dd may have read a block that it did not write.


def test_the_login_of_a_lost_client_lasts_until_its_session_is_terminated(shared, operator, home):
    worker = a_worker(shared)
    earlier = shared.sessions()

    def is_logged_in():
        return "lost-client" in shared.lab.exec(worker, ["sh", "-c", "cat /proc/[0-9]*/cmdline"]).stdout

    with subprocess.Popen(
        [*COMMAND, "shell", "--cluster", CLUSTER, worker, "--", "sh -c 'echo; read line' lost-client"],
        env={**operator.environment, "TMPDIR": str(home)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        start_new_session=True,
    ) as client:
        assert client.stdout.readline()
        os.killpg(client.pid, signal.SIGKILL)
    assert operator.cluster("shell", worker, "--", "true").returncode == 0
    (abandoned,) = shared.sessions() - earlier
    assert is_logged_in()

    operator.aws("ssm").terminate_session(SessionId=abandoned)

    assert shared.sessions() <= earlier
    eventually(lambda: not is_logged_in(), seconds=30)  # sshd's own check takes a minute.


@pytest.mark.part("operations")
def test_the_docker_subcommand_passes_stdin_and_exit_codes_and_reaches_any_node(
    shared: Witness, operator: OperatorUser
) -> None:
    text = "a line of a large config\n" * 15_000
    created = operator.cluster("docker", "--", "config", "create", "large", "-", stdin=text)
    assert created.returncode == 0, created.stderr
    try:
        shown = shared.docker(shared.manager(), "config", "inspect", "--pretty", "large")
        assert shown.count("a line of a large config") == 15_000
    finally:
        shared.docker(shared.manager(), "config", "rm", "large")
    missing = operator.cluster("docker", "--", "service", "ps", "none")
    assert missing.returncode == 1 and "no such service" in missing.stderr
    worker = a_worker(shared)
    info = operator.cluster("docker", "--node", worker, "--", "info", "--format", "{{.Name}}")
    assert info.stdout.strip() == worker, info.stderr


@pytest.mark.part("operations")
@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGTERM])
def test_an_interrupted_docker_subcommand_leaves_no_ssh_key_and_no_session(
    shared: Witness, operator: OperatorUser, home: Path, ending: signal.Signals
) -> None:
    worker, temporary = a_worker(shared), home / "tmp"
    temporary.mkdir()
    arguments = ["docker", "--cluster", CLUSTER, "--node", worker, "--", "events"]

    def count_tunnels() -> int:
        return shared.lab.exec(worker, ["sh", "-c", "cat /proc/[0-9]*/cmdline"]).stdout.count("dial-stdio")

    with subprocess.Popen(
        ["env", "--default-signal=INT", *COMMAND, *arguments],
        env={**operator.environment, "TMPDIR": str(temporary)},
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            eventually(count_tunnels)
            assert list(temporary.glob("*/key"))
        finally:
            process.send_signal(ending)
        stderr = process.communicate()[1]
    assert process.returncode == 130 and "Traceback" not in stderr
    assert list(temporary.iterdir()) == []
    eventually(lambda: not count_tunnels())


@pytest.mark.part("operations")
def test_ssh_accepts_only_the_instance_connect_key_and_only_for_admin(
    shared: Witness, operator: OperatorUser, home: Path
) -> None:
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", home / "other"], check=True)
    proxy = f"{COMMAND[0]} proxy %h --cluster {CLUSTER}"
    options = [
        "-F/dev/null",
        "-oStrictHostKeyChecking=no",
        "-oUserKnownHostsFile=/dev/null",
        "-oBatchMode=yes",
    ]

    def login(user: str, key: Path) -> subprocess.CompletedProcess[str]:
        arguments = [f"-oProxyCommand={proxy}", "-oIdentitiesOnly=yes", "-i", str(key)]
        return subprocess.run(
            ["ssh", *options, *arguments, f"{user}@{a_worker(shared)}", "id -nu"],
            env={**operator.environment, "HOME": str(home)},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )

    assert "Permission denied (publickey)" in login("admin", home / "other").stderr
    assert "Permission denied (publickey)" in login("root", home / ".ssh/quorate/key").stderr
    assert login("admin", home / ".ssh/quorate/key").stdout == "admin\n"


@pytest.mark.part("operations")
def test_a_custom_playbook_reaches_the_nodes_through_the_inventory(
    shared: Witness, operator: OperatorUser, home: Path
) -> None:
    (home / "play.yml").write_text(PLAY)
    operator.own_play(home / "play.yml")
    workers = [host.name for host in shared.lab.hosts() if host.role == "worker"]
    written = [shared.lab.exec(name, ["cat", "/run/login/home/admin/from-a-play"]).stdout for name in workers]
    assert workers and written == workers


@pytest.mark.part("operations")
def test_the_docker_subcommand_and_context_follow_a_new_leader_or_report_none(empty: Lab, home: Path) -> None:
    config = {"quorate:managers": "3", "quorate:workers": "[]"}
    empty.up(config)
    witness = Witness(empty)
    with operator_of(witness, empty.deploy(config)["operatorPolicy"]) as operator:
        environment = {**operator.environment, "HOME": str(home), "DOCKER_CONFIG": str(home / ".docker")}
        environment["PATH"] = os.pathsep.join([str(home / "bin"), environment["PATH"]])
        environment.pop("DOCKER_HOST", None)

        def run(*argv: str) -> str:
            result = subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)
            assert result.returncode == 0, result.stderr
            return result.stdout.strip()

        def both_reach_the_leader() -> bool:
            name = ("info", "--format", "{{.Name}}")
            assert run(*COMMAND, "docker", "--cluster", CLUSTER, "--", *name) == leader_of(witness)
            assert run("docker", "--context", "lab", *name) == leader_of(witness)
            return True

        run(*COMMAND, "context", "--cluster", CLUSTER, "--name", "lab")
        eventually(both_reach_the_leader)

        first = leader_of(witness)
        following = [*COMMAND, "docker", "--cluster", CLUSTER, "--", "events", "--since", "1"]
        with subprocess.Popen(
            following, env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        ) as events:
            assert events.stdout is not None and events.stdout.readline()
            empty.switches.host_kill(first)
            stderr = events.communicate()[1]
        assert events.returncode == 3 and f"the connection to {first} was lost" in stderr, stderr

        eventually(both_reach_the_leader)
        assert leader_of(witness) != first


@pytest.mark.part("operations")
def test_with_access_set_to_none_not_even_the_account_owner_can_log_in_to_a_node(empty: Lab) -> None:
    config = {**ONE_MANAGER, "quorate:access": "none"}
    empty.up(config)
    witness = Witness(empty)
    (manager,) = (host.name for host in empty.hosts())
    with operator_of(witness, empty.deploy(config)["operatorPolicy"]) as operator:
        denied = operator.cluster("docker", "--", "node", "ls")
    assert denied.returncode == 1 and "SendSSHPublicKey" in denied.stderr and "access: none" in denied.stderr
    owner = OperatorUser(witness, {})
    refused = owner.cluster("shell", manager, "--", "true")
    assert refused.returncode == 3 and "not connected to Session Manager" in refused.stderr
    assert [len(result.stderr.splitlines()) for result in (denied, refused)] == [1, 1]

    # The SSM agent must also work under the restrictions of `egress: endpoints`.
    empty.deploy({**ONE_MANAGER, "quorate:egress": "endpoints"})
    assert json.loads(owner.cluster("docker", "--", "info", "--format", "{{json .Name}}").stdout) == manager
