"""`logs`, `exec` and `forward` on real engines, as a user who has only `operatorPolicy`."""

import hashlib
import io
import json
import os
import pty
import random
import signal
import socket
import subprocess
import tarfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from urllib.request import urlopen

import pytest

from quorate.client.logs.task_logs import OutputPoller, last_lines
from quorate.swarm.state.services import read_task
from quorate_lab.hosts.registry import ADDRESS, busybox_rootfs, push_rootfs
from quorate_lab.lab import Lab

from .. import engine_api
from ..example_stacks import running_tasks, wait_running
from ..logs.log_groups import shipped
from ..outages.conftest import OutageWitness
from ..waiting import eventually
from .conftest import folder
from .operator_user import CLUSTER, REPOSITORY, operator_of
from .postgres import DATA, START, push_postgres

pytestmark = [pytest.mark.part("stacks"), pytest.mark.timeout(600)]
CONFIG = {
    "quorate:managers": "3",
    "quorate:managersSchedulable": "true",
    "quorate:workers": "[]",
    "quorate:logs": "true",
    "quorate:pinVolumes": "false",  # The steward would name an instance ID, where the tests expect none.
}
ON_EVERY_NODE = ("--replicas=3", "--replicas-max-per-node=1")


@pytest.fixture(scope="module")
def cluster():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        witness = OutageWitness(lab)
        with operator_of(witness, lab.deploy(CONFIG)["operatorPolicy"]) as witness.user:
            witness.image = lab.image()
            yield witness


def create(cluster, name, *arguments):
    cluster.docker(cluster.manager(), "service", "create", "--detach", f"--name={name}", *arguments)


def start(cluster, name, script, *options, count=1):
    create(cluster, name, "--stop-signal=KILL", *options, cluster.image, "sh", "-c", f"{script}; sleep 9999")
    return wait_running(cluster.manager(), name, count)


def command(subcommand, *arguments):
    program = ["env", "--default-signal=INT", REPOSITORY / "scripts/cluster"]
    return [*program, subcommand, "--cluster", CLUSTER, *arguments]


def run(cluster, *arguments, stdin=b""):
    environment = cluster.user.environment
    return subprocess.run(
        command(*arguments), env=environment, input=stdin, capture_output=True, timeout=240, check=False
    )


def output(cluster, *arguments, stdin=b""):
    result = run(cluster, *arguments, stdin=stdin)
    assert result.returncode == 0, result.stderr
    return result.stdout


def log_lines(cluster, *arguments):
    return json.loads(output(cluster, "logs", "--json", *arguments))["lines"]


@contextmanager
def background(cluster, *arguments):
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen(command(*arguments), env=cluster.user.environment, text=True, **pipes) as process:
        try:
            yield process
        finally:
            process.terminate()


def remove_services(cluster):
    for name in cluster.docker(cluster.manager(), "service", "ls", "--quiet").split():
        cluster.docker(cluster.manager(), "service", "rm", name)


def hostnames(cluster):
    return {node["ID"]: node["Description"]["Hostname"] for node in cluster.nodes()}


def test_logs_merges_all_tasks_in_order_without_repeating_shipped_lines(cluster):
    script = r"echo first; sleep 1; printf 'a\tb\033[2J\n' >&2; sleep 1; printf '%040000d\n' 7"
    start(cluster, "talk", script, *ON_EVERY_NODE, count=3)
    start(cluster, "talkative", "echo unrelated")
    eventually(lambda: shipped(cluster.aws("logs"), "containers", "talk.").count("07") == 3, pause=1)

    lines = log_lines(cluster, "talk")

    assert [line["at"] for line in lines] == sorted(line["at"] for line in lines)
    for hostname in hostnames(cluster).values():
        assert [(line["stream"], line["text"]) for line in lines if line["node"] == hostname] == [
            ("stdout", "first"),
            ("stderr", "a\tb\x1b[2J"),
            ("stdout", f"{7:040000d}"),
        ]
    assert len(lines) == 9
    assert log_lines(cluster, "talk", "--tail", "2") == lines[-2:]
    assert log_lines(cluster, "talk", "--since", "1s") == []
    assert b"  a\tb\\x1b[2J\n" in output(cluster, "logs", "talk")


def test_logs_prints_whole_lines_and_reports_a_service_without_logs(cluster):
    script = r"echo first; printf '%050000d\n' 7"
    for driver in ("json-file", "local", "none"):
        start(cluster, driver, script, f"--log-driver={driver}")

    for name in ("json-file", "local"):
        eventually(lambda name=name: len(log_lines(cluster, name)) == 2, pause=1)
        assert output(cluster, "logs", name, "--raw", "--tail=1") == b"%050000d\n" % 7
        assert output(cluster, "logs", name, "--raw", "--tail=2") == b"first\n%050000d\n" % 7
    assert b"none keeps no logs" in run(cluster, "logs", "none").stderr


def test_logs_and_exec_reach_a_task_with_a_terminal_that_is_not_healthy_yet(cluster):
    health = ("--health-cmd=exit 1", "--health-start-period=1h", "--tty", "--stop-signal=KILL")
    create(cluster, "slow", *health, cluster.image, "sh", "-c", "echo warming up; echo still; sleep 9999")

    eventually(lambda: output(cluster, "logs", "slow", "--raw") == b"warming up\nstill\n", pause=2)
    assert output(cluster, "exec", "slow", "--", "echo", "inside") == b"inside\n"

    eventually(lambda: "still" in shipped(cluster.aws("logs"), "containers", "slow."), pause=1)
    cluster.docker(cluster.manager(), "service", "rm", "slow")
    removed = run(cluster, "logs", "slow", "--raw")
    assert removed.stdout.split() == [b"warming", b"up", b"still"] and b"no longer exists" in removed.stderr


def test_the_output_poller_returns_each_line_of_a_job_once(cluster):
    script = "for n in 1 2 3; do echo $n; sleep 1; done; printf last >&2; exit 1"
    create(
        cluster, "job", "--mode=replicated-job", "--restart-condition=none", cluster.image, "sh", "-c", script
    )
    engine, poller, texts = cluster.manager(), OutputPoller(), []

    def finished():
        tasks = [read_task(raw) for raw in engine_api.ask(engine, "/tasks", service=["job"])]
        texts.extend(line.text for line in poller.poll(engine, tasks).lines)
        return [task for task in tasks if task.state == "failed"]

    failed = eventually(finished, pause=0.4)

    assert texts == ["1", "2", "3", "last"]
    assert [line.text for line in last_lines(engine, failed, 2).lines] == ["3", "last"]
    refused = run(cluster, "exec", "job", "--", "true")
    assert refused.returncode == 1 and b"no running task" in refused.stderr


def test_logs_follows_the_runs_of_a_job_and_keeps_those_that_were_removed(cluster):
    job = ("--mode=replicated-job", "--restart-condition=none")
    create(cluster, "nightly", *job, cluster.image, "echo", "deployed")
    create(cluster, "nightly2", *job, cluster.image, "echo", "unrelated")
    with background(cluster, "logs", "nightly", "--follow") as follow:
        assert follow.stdout.readline().endswith("  deployed\n")
        options = ("--label=quorate.job.name=nightly", "--restart-condition=none")
        create(cluster, "nightly-run-1", *options, cluster.image, "sh", "-c", "sleep 3; echo ran")
        _, origin, text = follow.stdout.readline().split()
        assert origin.startswith("nightly-run-1.1.") and text == "ran"

    eventually(lambda: shipped(cluster.aws("logs"), "containers", "nightly-run-1."), pause=1)
    cluster.docker(cluster.manager(), "service", "rm", "nightly-run-1")
    assert output(cluster, "logs", "nightly", "--raw") == b"deployed\nran\n"


def test_exec_passes_input_arguments_both_outputs_and_the_exit_code(cluster):
    tasks = start(cluster, "shell", "true", "--env=SLOT={{.Task.Slot}}", *ON_EVERY_NODE, count=3)
    data = random.Random(1).randbytes(3_000_000) + b"\n~.\r\n\x10\x11\x04"
    script = 'cat; echo "$SLOT $0" >&2; exit 255'

    for task in tasks:
        arguments = ("shell", "--node", task["NodeID"], "--", "sh", "-c", script, "it's $HOME; `id`")
        result = run(cluster, "exec", *arguments, stdin=data)
        assert (result.returncode, result.stderr.decode()) == (255, f"{task['Slot']} it's $HOME; `id`\n")
        assert hashlib.sha256(result.stdout).digest() == hashlib.sha256(data).digest()
    as_nobody = ("shell", "--task", "2", "--user", "nobody")
    assert output(cluster, "exec", *as_nobody, stdin=b"echo $SLOT; busybox id -u") == b"2\n65534\n"


def test_exec_on_a_terminal_passes_its_size_and_ctrl_c(cluster):
    start(cluster, "console", "true")
    ours, theirs = pty.openpty()
    subprocess.run(["stty", "rows", "31", "cols", "97"], stdin=theirs, check=True)
    script = "trap 'exit 9' INT; sleep 1; busybox stty size; while :; do sleep 1; done"
    argv = command("exec", "console", "--", "sh", "-c", script)
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), theirs)
    with (
        subprocess.Popen(argv, env=cluster.user.environment, **streams) as process,
        os.fdopen(ours, "rb") as screen,
    ):
        os.close(theirs)
        try:
            assert b"using console.1." in screen.readline()
            assert screen.readline().split() == [b"31", b"97"]
            os.write(ours, b"\x03")
            assert process.wait(30) == 9
        finally:
            process.terminate()


def test_pg_dump_through_exec_is_byte_exact_and_reaches_no_log(cluster):
    clients = ("psql", "pg_dump", "pg_restore")
    image = push_postgres(cluster.manager(), start=f"mkdir -p {DATA}{START}", clients=clients)
    create(cluster, "db", "--env=PGHOST=127.0.0.1", "--env=PGUSER=test", "--env=PGDATABASE=postgres", image)
    (task,) = wait_running(cluster.manager(), "db", 1)
    rows = b"CREATE TABLE t AS SELECT n, 'private-' || md5(n::text) AS v FROM generate_series(1, 50000) n"
    eventually(
        lambda: output(cluster, "exec", "db", "--", "psql", "-v", "ON_ERROR_STOP=1", stdin=rows), pause=2
    )

    dump = output(cluster, "exec", "db", "--", "sh", "-c", "pg_dump -Fc -Z0 | busybox tee /tmp/dump")

    engine = cluster.lab.host(hostnames(cluster)[task["NodeID"]]).docker_host
    container = task["Status"]["ContainerStatus"]["ContainerID"]
    original = cluster.docker(engine, "exec", container, "busybox", "sha256sum", "/tmp/dump").split()[0]
    assert hashlib.sha256(dump).hexdigest() == original and dump.count(b"private-") == 50_000
    assert output(cluster, "exec", "db", "--", "pg_restore", "-f-", stdin=dump).count(b"private-") == 50_000
    cluster.docker(engine, "exec", container, "psql", "-c", "SELECT marker", check=False)
    eventually(lambda: "marker" in shipped(cluster.aws("logs"), "containers", "db."), pause=1)
    assert "private-" not in shipped(cluster.aws("logs"), "containers")
    assert b"private-" not in output(cluster, "logs", "db")
    for host in cluster.lab.hosts():
        assert cluster.lab.exec(host.name, ["grep", "-rl", "private-", "/var/log"]).stdout == ""


def test_forward_reaches_an_image_without_a_shell_on_an_internal_network(cluster):
    page = random.Random(2).randbytes(1_000_000)
    rootfs = io.BytesIO()
    with (
        tarfile.open(fileobj=io.BytesIO(busybox_rootfs())) as source,
        tarfile.open(fileobj=rootfs, mode="w") as bare,
    ):
        for name, content in {"httpd": source.extractfile("bin/busybox").read(), "page": page}.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), 0o755
            bare.addfile(entry, io.BytesIO(content))
    rootfs.seek(0)
    push_rootfs(cluster.manager(), rootfs, "bare", "1")
    cluster.docker(cluster.manager(), "network", "create", "--driver=overlay", "--internal", "back")
    options = ("--network=back", "--endpoint-mode=dnsrr", "--stop-signal=KILL")
    create(cluster, "bare", *options, f"{ADDRESS}/bare:1", "/httpd", "-f", "-p", "80", "-h", "/")
    wait_running(cluster.manager(), "bare", 1)

    no_shell = run(cluster, "exec", "bare")
    assert no_shell.returncode in {126, 127} and b"no `sh`" in no_shell.stderr
    with background(cluster, "forward", "bare", "0:80", "--json") as forward:
        opened = json.loads(forward.stdout.readline())

        def fetch(_):
            with urlopen(f"http://127.0.0.1:{opened['local_port']}/page", timeout=60) as response:
                return response.read() == page

        with ThreadPoolExecutor(4) as pool:
            assert list(pool.map(fetch, range(8))) == [True] * 8
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(("127.0.0.2", opened["local_port"]))
        cluster.docker(cluster.manager(), "service", "rm", "bare")
        assert forward.wait(60) == 1 and "has stopped" in forward.stderr.read()


def test_forward_survives_a_closed_port_and_passes_a_half_close(cluster):
    (task,) = start(cluster, "late", "until test -e /go; do sleep 1; done; nc -ll -p 7000 -e wc -c")

    def exchange(port):
        with socket.create_connection(("127.0.0.1", port), 30) as client, suppress(OSError):
            client.sendall(b"12345")
            client.shutdown(socket.SHUT_WR)
            return client.makefile("rb").read()

    with background(cluster, "forward", "late", "0:7000") as forward:
        port = int(forward.stdout.readline().split()[1].removeprefix("127.0.0.1:"))
        assert not exchange(port)
        warning = forward.stderr.readline()
        assert "Connection refused" in warning and hostnames(cluster)[task["NodeID"]] in warning
        output(cluster, "exec", "late", "--", "touch", "/go")
        eventually(lambda: exchange(port) == b"5\n", pause=1)
        forward.send_signal(signal.SIGINT)
        assert forward.wait(30) == 130


def test_a_replaced_node_keeps_its_hostname_in_messages_and_its_lines_in_logs(cluster):
    remove_services(cluster)
    (task,) = start(cluster, "store", "echo started", "--mount=source=rows,target=/data")
    names = hostnames(cluster)
    node, hostname = task["NodeID"], names[task["NodeID"]]
    assert eventually(lambda: output(cluster, "shell", node, "--", "hostname")).decode() == f"{hostname}\n"
    assert output(cluster, "upgrade").endswith(b"All nodes run the current image and launch template\n")
    cluster.lab.deploy({**CONFIG, "quorate:image": "ami-0900d0900d0900d09"})

    refused = run(cluster, "upgrade")

    heading, data, service = refused.stderr.decode().splitlines()[-3:]
    assert (refused.returncode, refused.stdout) == (1, b"") and heading.endswith("the upgrade was refused:")
    assert data.startswith(f"  - {hostname} ") and data.endswith("pass --delete-volumes rows")
    assert service.startswith("  - store would be interrupted") and "--interrupt" in service

    replaced = run(cluster, "replace", node, "--interrupt", "--delete-volumes", "rows")

    assert replaced.stdout.decode() == f"replacement of {hostname}: done\n", replaced.stderr
    eventually(lambda: f"terminate     {hostname}  " in output(cluster, "events").decode(), pause=2)
    text = (replaced.stderr + output(cluster, "events")).decode()
    assert not [name for name in (*names, " i-") if name in text], text
    eventually(lambda: output(cluster, "logs", "store", "--raw") == b"started\nstarted\n", 60, pause=2)
    assert log_lines(cluster, "store")[0]["task_id"] == task["ID"]


def test_logs_returns_with_a_dead_nodes_lines_and_follows_a_new_leader(cluster):
    remove_services(cluster)
    script = "n=0; while :; do echo $((n += 1)); sleep 1; done"
    tasks = start(cluster, "count", script, *ON_EVERY_NODE, count=3)
    names, leader = hostnames(cluster), eventually(cluster.led)
    task = next(task for task in tasks if names[task["NodeID"]] != cluster.lab.host(leader).name)
    victim = names[task["NodeID"]]
    eventually(lambda: shipped(cluster.aws("logs"), "containers", f"count.{task['Slot']}."), pause=1)

    cluster.lab.switches.host_kill(victim)
    for is_down in (False, True):
        if is_down:
            eventually(lambda: len(running_tasks(cluster.manager(), "count")) == 2, pause=1)
        result = run(cluster, "logs", "count", "--json")
        lines = json.loads(result.stdout)["lines"]
        assert sorted(line["node"] for line in lines if line["text"] == "1") == sorted(names.values())
        assert result.returncode == 0 and victim.encode() in result.stderr

    cluster.lab.switches.host_start(victim)
    eventually(lambda: len(cluster.responsive_managers(5)) == 3, pause=2)
    with background(cluster, "logs", "count", "--follow", "--tail=all", "--json") as follow:
        seen = {}

        def read_until(condition):
            while not condition():
                line = json.loads(follow.stdout.readline() or pytest.fail(follow.stderr.read()))
                seen.setdefault(line["task_id"], []).append(int(line["text"]))

        read_until(lambda: len(seen) == 4)  # The restarted node runs a new task.
        leader = cluster.lab.host(eventually(cluster.led)).name
        survivor = next(task["ID"] for task in tasks if names[task["NodeID"]] not in {leader, victim})
        cluster.lab.switches.host_kill(leader)
        eventually(lambda: cluster.lab.host(cluster.led()).name != leader, pause=2)
        goal = (
            int([line for line in log_lines(cluster, "count") if line["task_id"] == survivor][-1]["text"]) + 3
        )
        read_until(lambda: seen[survivor][-1] >= goal)
    assert seen[survivor] == list(range(1, goal + 1))
