"""An operator with `operatorPolicy` alone reaches nodes and the leader's engine, by the image's own sshd."""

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
from .operator_user import CLUSTER, REPOSITORY, Operator, operator_of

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
    """Gives a home folder with a short path, and in `bin` an ssh that reads its configuration there.

    OpenSSH takes the home folder from the account and not from HOME.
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
        (found,) = [one for one in witness.nodes_now() if one.get("ManagerStatus", {}).get("Leader")]
        return str(found["Description"]["Hostname"])

    return eventually(leader, retry_on=[ValueError])


def a_worker(witness: Witness) -> str:
    return next(host.name for host in witness.lab.hosts() if host.role == "worker")


def test_an_operator_has_a_shell_on_a_node_and_the_leader_s_engine(
    shared: Witness, operator: Operator
) -> None:
    worker = a_worker(shared)
    done = operator.cluster("shell", worker, "--", "hostname; id -nG; cat; exit 7", stdin="typed\n")
    assert (done.returncode, done.stdout, done.stderr) == (7, f"{worker}\nadmin docker\ntyped\n", "")

    def at_the_leader() -> bool:
        done = operator.cluster("docker", "--", "info", "--format", "{{.Name}}")
        assert (done.returncode, done.stdout.strip()) == (0, leader_of(shared)), done.stderr
        return True

    eventually(at_the_leader)


@pytest.mark.part("account")
def test_docker_takes_input_and_gives_its_own_exit_code_and_any_node_s_engine(
    shared: Witness, operator: Operator
) -> None:
    text = "a line of a large config\n" * 15_000
    made = operator.cluster("docker", "--", "config", "create", "large", "-", stdin=text)
    assert made.returncode == 0, made.stderr
    try:
        shown = shared.docker(shared.manager(), "config", "inspect", "--pretty", "large")
        assert shown.count("a line of a large config") == 15_000
    finally:
        shared.docker(shared.manager(), "config", "rm", "large")
    missing = operator.cluster("docker", "--", "service", "ps", "none")
    assert missing.returncode == 1 and "no such service" in missing.stderr
    worker = a_worker(shared)
    there = operator.cluster("docker", "--node", worker, "--", "info", "--format", "{{.Name}}")
    assert there.stdout.strip() == worker, there.stderr


@pytest.mark.part("account")
@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGTERM])
def test_an_interrupted_command_leaves_no_key_and_no_session(
    shared: Witness, operator: Operator, home: Path, ending: signal.Signals
) -> None:
    worker, temporary = a_worker(shared), home / "tmp"
    temporary.mkdir()
    words = ["docker", "--cluster", CLUSTER, "--node", worker, "--", "events"]

    def dials() -> int:
        return shared.lab.exec(worker, ["sh", "-c", "cat /proc/[0-9]*/cmdline"]).stdout.count("dial-stdio")

    with subprocess.Popen(
        ["env", "--default-signal=INT", *COMMAND, *words],
        env={**operator.environment, "TMPDIR": str(temporary)},
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            eventually(dials)
            assert list(temporary.glob("*/key"))
        finally:
            process.send_signal(ending)
        said = process.communicate()[1]
    assert process.returncode == 130 and "Traceback" not in said
    assert list(temporary.iterdir()) == []
    eventually(lambda: not dials())


@pytest.mark.part("account")
def test_a_session_without_a_key_of_instance_connect_opens_nothing(
    shared: Witness, operator: Operator, home: Path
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
        words = [f"-oProxyCommand={proxy}", "-oIdentitiesOnly=yes", "-i", str(key)]
        return subprocess.run(
            ["ssh", *options, *words, f"{user}@{a_worker(shared)}", "id -nu"],
            env={**operator.environment, "HOME": str(home)},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )

    assert "Permission denied (publickey)" in login("admin", home / "other").stderr
    assert "Permission denied (publickey)" in login("root", home / ".ssh/quorate/key").stderr
    assert login("admin", home / ".ssh/quorate/key").stdout == "admin\n"


@pytest.mark.part("account")
def test_an_operator_s_own_play_reaches_the_nodes_of_the_inventory(
    shared: Witness, operator: Operator, home: Path
) -> None:
    (home / "play.yml").write_text(PLAY)
    done = subprocess.run(
        [REPOSITORY / ".venv/bin/ansible-playbook", "-i", "inventory", home / "play.yml"],
        cwd=REPOSITORY / "ansible",
        env={**operator.environment, "HOME": str(home), "QUORATE_CLUSTER": CLUSTER},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    for shared_connection in home.glob(".ansible/cp/*"):
        subprocess.run(
            ["ssh", "-S", shared_connection, "-O", "exit", "any"], capture_output=True, check=False
        )
    assert done.returncode == 0, done.stdout + done.stderr
    workers = [host.name for host in shared.lab.hosts() if host.role == "worker"]
    written = [shared.lab.exec(name, ["cat", "/run/login/home/admin/from-a-play"]).stdout for name in workers]
    assert workers and written == workers


@pytest.mark.part("account")
def test_command_and_context_find_the_next_leader_and_a_running_command_says_that_it_lost_the_last(
    empty: Lab, home: Path
) -> None:
    config = {"quorate:managers": "3", "quorate:workers": "[]"}
    empty.up(config)
    witness = Witness(empty)
    with operator_of(witness, empty.deploy(config)["operatorPolicy"]) as operator:
        environment = {**operator.environment, "HOME": str(home), "DOCKER_CONFIG": str(home / ".docker")}
        environment["PATH"] = os.pathsep.join([str(home / "bin"), environment["PATH"]])
        environment.pop("DOCKER_HOST", None)

        def run(*argv: str) -> str:
            done = subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)
            assert done.returncode == 0, done.stderr
            return done.stdout.strip()

        def both_speak_to_the_leader() -> bool:
            name = ("info", "--format", "{{.Name}}")
            assert run(*COMMAND, "docker", "--cluster", CLUSTER, "--", *name) == leader_of(witness)
            assert run("docker", "--context", "lab", *name) == leader_of(witness)
            return True

        run(*COMMAND, "context", "--cluster", CLUSTER, "--name", "lab")
        eventually(both_speak_to_the_leader)

        first = leader_of(witness)
        following = [*COMMAND, "docker", "--cluster", CLUSTER, "--", "events", "--since", "1"]
        with subprocess.Popen(
            following, env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        ) as events:
            assert events.stdout is not None and events.stdout.readline()
            empty.switches.host_kill(first)
            said = events.communicate()[1]
        assert events.returncode == 3 and f"the connection to {first} was lost" in said, said

        eventually(both_speak_to_the_leader)
        assert leader_of(witness) != first


@pytest.mark.part("account")
def test_with_access_none_neither_the_operator_nor_the_account_s_owner_gets_in(empty: Lab) -> None:
    config = {**ONE_MANAGER, "quorate:access": "none"}
    empty.up(config)
    witness = Witness(empty)
    (manager,) = (host.name for host in empty.hosts())
    with operator_of(witness, empty.deploy(config)["operatorPolicy"]) as operator:
        denied = operator.cluster("docker", "--", "node", "ls")
    assert denied.returncode == 1 and "SendSSHPublicKey" in denied.stderr and "access: none" in denied.stderr
    owner = Operator(witness, {})
    refused = owner.cluster("shell", manager, "--", "true")
    assert refused.returncode == 3 and "not connected to Session Manager" in refused.stderr
    assert [len(done.stderr.splitlines()) for done in (denied, refused)] == [1, 1]

    # The SSM agent has to pass the line that endpoints draw around a cluster, too.
    empty.deploy({**ONE_MANAGER, "quorate:egress": "endpoints"})
    assert json.loads(owner.cluster("docker", "--", "info", "--format", "{{json .Name}}").stdout) == manager
