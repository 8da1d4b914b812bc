"""The watcher of `quorate.finish-requests`, run by a real BusyBox beside a process that stands for PID 1."""

import os
import signal
import socket
import socketserver
import subprocess
import time
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest

from quorate.app.routes.finish_requests import with_delayed_stop
from quorate.app.routes.readiness import with_probe
from quorate.deploy.stack_specs import container_of
from quorate_lab.hosts.node_programs import static_busybox

from ..loopback import serving
from .waiting import eventually, wait_for_state

ROUTER = "127.0.0.3"
OTHER_SERVICE = "127.0.0.4"
THIS_TASK = "127.0.0.1"
SUCCESSOR = "127.0.0.5"


class Dns(socketserver.BaseRequestHandler):
    def handle(self):
        query, connection = self.request
        if self.server.lost_queries:
            self.server.lost_queries -= 1
            return
        address = self.server.router if b"router" in query else self.server.task
        header, answer = bytes.fromhex("8183 0001 0000 0000 0000"), b""
        if address:
            header = bytes.fromhex("8180 0001 0001 0000 0000")
            answer = bytes.fromhex("c00c 0001 0001 00000001 0004") + socket.inet_aton(address)
        connection.sendto(query[:2] + header + query[12:] + answer, self.client_address)
        self.server.queries += 1


class Task:
    """Its program is `sleep`, whose exit status names the signal that it got."""

    def __init__(self, folder, stack):
        self.folder, self.stack = folder, stack
        # The watcher and its listener end with this process group, as they would with a container.
        self.group = stack.enter_context(subprocess.Popen(["sleep", "600"], process_group=0)).pid
        stack.callback(os.killpg, self.group, signal.SIGKILL)
        self.program = stack.enter_context(subprocess.Popen(["sleep", "600"]))
        stack.callback(self.program.kill)
        self.dns = stack.enter_context(serving(socketserver.UDPServer(("127.0.0.1", 0), Dns)))
        self.dns.router, self.dns.task, self.dns.queries = ROUTER, SUCCESSOR, 0
        self.dns.lost_queries = 0
        with socket.create_server(("127.0.0.1", 0)) as unused:
            self.closed_port = unused.getsockname()[1]
        self.link = folder / ".quorate-ready.watcher"
        self.listen("127.0.0.2", socket.AF_INET)

    def listen(self, address, family):
        self.server = self.stack.enter_context(socket.socket(family))
        self.server.bind((address, 0))
        self.server.listen()
        self.port = self.server.getsockname()[1]

    def probe(self, grace_seconds=600):
        container = {"StopGracePeriod": grace_seconds * 10**9}
        labels = {"quorate.host": "shop.example.com", "quorate.port": str(self.port)}
        spec = {"Name": "shop_web", "Labels": labels, "TaskTemplate": {"ContainerSpec": container}}
        image = {"StopSignal": "SIGUSR2"}
        test = container_of(with_delayed_stop(with_probe(spec, image), image))["Healthcheck"]["Test"]
        command = [
            word.replace("/.quorate/", f"{static_busybox().parent}/")
            .replace(" -p 1 ", f" -p {self.closed_port} ")
            .replace("/dev/shm", str(self.folder))
            .replace("127.0.0.11", f"127.0.0.1:{self.dns.server_address[1]}")
            .replace("\nprogram=1\n", f"\nprogram={self.program.pid}\n")
            for word in test[1:]
        ]
        assert f"program={self.program.pid}" in command[3], "it would signal this machine's PID 1"
        return subprocess.run(
            command, capture_output=True, text=True, timeout=30, check=False, process_group=self.group
        )

    def start(self, **options):
        """Return the watcher's PID, once it knows the router."""
        queries = self.dns.queries
        (self.folder / ".quorate-ready").write_text("127.0.0.2\n")
        assert self.probe(**options).returncode == 0
        eventually(lambda: self.dns.queries > queries)
        return self.watcher()

    def watcher(self):
        return int(self.link.readlink().parts[2])

    def connect(self, source):
        return self.stack.enter_context(socket.create_connection(("127.0.0.2", self.port), 5, (source, 0)))

    def announces_its_stop(self):
        with socket.socket() as check:
            return check.connect_ex(("127.0.0.1", self.closed_port)) == 0

    def stop(self):
        self.program.send_signal(signal.SIGSTOP)

    def is_waiting(self):
        with suppress(subprocess.TimeoutExpired):
            self.program.wait(0.5)
        stat = Path(f"/proc/{self.program.pid}/stat")
        eventually(lambda: self.program.poll() or ") S " in stat.read_text())
        return self.program.poll() is None

    def has_ended(self):
        """The limit is shorter than the 30 seconds for which a task may wait."""
        return self.program.wait(20) == -signal.SIGUSR2


@pytest.fixture
def task(tmp_path):
    with ExitStack() as stack:
        yield Task(tmp_path, stack)


def test_the_signal_follows_the_routers_last_connection_whatever_else_is_open(task):
    task.start()
    task.connect(OTHER_SERVICE)
    request = task.connect(ROUTER)
    task.stop()
    assert task.is_waiting()

    request.close()

    assert task.has_ended()


def test_a_waiting_task_opens_the_port_of_the_strict_checks(task):
    task.start()
    request = task.connect(ROUTER)
    assert not task.announces_its_stop()

    task.stop()

    eventually(task.announces_its_stop)
    assert task.is_waiting() and task.announces_its_stop()
    request.close()
    assert task.has_ended()
    eventually(lambda: not task.announces_its_stop())


def test_one_unanswered_query_does_not_cancel_the_wait(task):
    task.start()
    task.connect(ROUTER)
    task.dns.lost_queries = 1
    task.stop()
    eventually(task.announces_its_stop, 10)
    assert task.is_waiting()


def test_a_server_on_an_ipv6_socket_waits_too(task):
    task.listen("::ffff:127.0.0.2", socket.AF_INET6)
    task.start()
    task.connect(ROUTER)
    task.stop()
    assert task.is_waiting()


def test_a_request_from_a_router_that_has_left_dns_finishes(task):
    task.start()
    task.connect(ROUTER)
    task.dns.router = "127.0.0.6"
    task.stop()
    assert task.is_waiting()


def test_the_unsent_end_of_a_closed_response_counts_as_an_open_request(task):
    task.start()
    task.server.accept()[0].close()  # The probe's connection.
    task.connect(ROUTER)
    with task.server.accept()[0] as response:
        response.send(bytes(2**24), socket.MSG_DONTWAIT)
    task.stop()
    assert task.is_waiting()


def test_a_connection_that_never_ends_gets_half_of_the_grace_period(task):
    task.start(grace_seconds=2)
    task.connect(ROUTER)
    began = time.monotonic()
    task.stop()
    assert task.has_ended() and time.monotonic() - began >= 0.69


@pytest.mark.parametrize(("router", "listed"), [(ROUTER, THIS_TASK), (None, None)])
def test_docker_stop_and_an_engines_shutdown_do_not_wait(task, router, listed):
    task.start()
    task.connect(ROUTER)
    task.dns.router, task.dns.task = router, listed
    task.stop()
    assert task.has_ended()


def test_a_second_order_to_stop_ends_the_wait(task):
    task.start()
    task.connect(ROUTER)
    task.stop()
    assert task.is_waiting()

    task.stop()

    assert task.has_ended()


def test_leaving_dns_sends_no_signal_and_a_later_probe_keeps_the_watcher(task):
    watcher = task.start()
    task.dns.router = task.dns.task = None
    task.probe()
    assert task.is_waiting() and task.watcher() == watcher


def test_the_next_probe_replaces_a_killed_watcher_which_then_sends_the_signal(task):
    os.kill(task.start(), signal.SIGKILL)
    eventually(lambda: not task.link.exists())
    task.stop()
    wait_for_state(task.program, "T")
    task.probe()
    assert task.has_ended()


def test_after_the_signal_only_another_order_to_stop_starts_a_watcher(task):
    task.start()
    (task.folder / ".quorate-ready.sent").touch()
    os.kill(task.watcher(), signal.SIGKILL)
    eventually(lambda: not task.link.exists())
    task.probe()
    assert task.is_waiting() and not task.link.exists()

    task.stop()
    wait_for_state(task.program, "T")
    task.probe()

    assert task.has_ended()


def test_a_task_that_cannot_be_signaled_never_becomes_ready(task):
    task.program.kill()
    task.program.wait()
    result = task.probe()
    assert result.returncode == 1 and "quorate.finish-requests needs" in result.stdout
