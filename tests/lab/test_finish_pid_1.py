"""The watcher and the probe beside a real PID 1, which adopts each process that outlives its parent."""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

import pytest

from quorate.app.routes.finish_requests import with_delayed_stop
from quorate.app.routes.readiness import with_probe
from quorate.deploy.stack_specs import container_of
from quorate_lab.hosts.node_programs import static_busybox

from .waiting import eventually

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="namespaces need root")

PROGRAM = """
import contextlib, os, signal, socket, subprocess, sys
subprocess.run([sys.argv[1], "ip", "link", "set", "lo", "up"], check=True)
os.setuid(int(sys.argv[2]))
child = os.fork()
if not child:
    server = socket.create_server(("", 8000))
    os.write(1, b".")
    signal.pause()
is_stopping = []
def stop(*_):
    is_stopping.append(True)
    with contextlib.suppress(ProcessLookupError):
        os.kill(child, signal.SIGKILL)
signal.signal(signal.SIGTERM, stop)
os.write(1, b".")
try:
    while os.wait()[0] == child or is_stopping:
        pass
except ChildProcessError:
    sys.exit(0)
sys.exit("an unknown child has ended before the signal")
"""
"""It waits for all children, but fails if an unknown one ends early. Its server never responds."""
ROUTER = """
import socket, struct, threading, time
dns = socket.socket(type=socket.SOCK_DGRAM)
dns.bind(("127.0.0.11", 53))
def answer():
    while True:
        query, client = dns.recvfrom(512)
        record = bytes.fromhex("c00c 0001 0001 00000001 0004") + socket.inet_aton("127.0.0.3")
        dns.sendto(query[:2] + bytes.fromhex("8180 0001 0001 0000 0000") + query[12:] + record, client)
threading.Thread(target=answer, daemon=True).start()
request = socket.create_connection(("127.0.0.2", 8000), 5, ("127.0.0.3", 0))
print(flush=True)
accepted = 0
for _ in range(200):
    time.sleep(0.05)
    with socket.socket() as check:
        accepted += check.connect_ex(("127.0.0.2", 1)) == 0
    if accepted == 8:
        break
assert accepted == 8
time.sleep(0.3)
request.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
"""
"""It has one open request, which ends after eight checks have found the port open."""


class Container:
    def __init__(self, stack, user=0):
        self.folder = folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o755)  # Another user must be able to run BusyBox.
        shutil.copy(static_busybox(), folder)
        self.mark = folder / ".quorate-ready"
        self.mark.write_text("127.0.0.2\n")
        self.link = folder / ".quorate-ready.watcher"
        unshare = ["unshare", "--pid", "--fork", "--net", "--mount-proc", "--kill-child"]
        command = [*unshare, sys.executable, "-Sc", PROGRAM, static_busybox(), str(user)]
        self.process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE))
        stack.callback(self.process.kill)
        assert self.process.stdout.read(2) == b".."
        (self.pid,) = children(self.process.pid)
        (self.server,) = children(self.pid)
        stack.callback(lambda: self.process.poll() is None and os.kill(self.pid, signal.SIGKILL))

    def probe(self, *own, prefix=(), polls=100):
        container = {"StopGracePeriod": 60 * 10**9, "Healthcheck": {"Test": ["CMD", *own]}}
        labels = {"quorate.host": "shop.example.com", "quorate.port": "8000"}
        spec = {"Name": "shop_web", "Labels": labels, "TaskTemplate": {"ContainerSpec": container}}
        test = container_of(with_delayed_stop(with_probe(spec, {}), {}))["Healthcheck"]["Test"]
        command = [
            word.replace("/.quorate/", f"{self.folder}/")
            .replace("/dev/shm", str(self.folder))
            .replace("-le 100", f"-le {polls}")
            .replace("read -t 25", "read -t 1")  # The proof gives up sooner.
            .replace('"$expires"', "9999999999")
            for word in test[1:]
        ]
        enter = ["nsenter", f"--target={self.pid}", "--pid", "--mount", "--net"]
        return subprocess.run([*enter, *prefix, *command], timeout=30, check=False).returncode

    def start_watcher(self, **options):
        assert self.probe(**options) == 0
        eventually(self.link.is_symlink)

    def stops_cleanly(self):
        os.kill(self.pid, signal.SIGSTOP)
        return self.process.wait(10) == 0


def children(pid):
    return list(map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split()))


@pytest.fixture
def container():
    with ExitStack() as stack:
        yield Container(stack)


def test_no_child_ends_before_the_signal_and_none_remains_after_it(container):
    container.start_watcher()
    assert container.stops_cleanly()


def test_no_child_of_the_open_port_ends_before_the_signal(container):
    enter = ["nsenter", f"--target={container.pid}", "--net"]
    with subprocess.Popen([*enter, sys.executable, "-Sc", ROUTER], stdout=subprocess.PIPE) as router:
        router.stdout.readline()
        container.start_watcher()
        assert container.stops_cleanly()
    assert router.returncode == 0


def test_a_watcher_whose_link_was_deleted_stays(container):
    container.start_watcher()
    container.link.unlink()
    eventually(container.link.is_symlink)
    assert container.stops_cleanly()


def test_a_second_watcher_ends_only_with_the_first(container):
    container.start_watcher()
    (first,) = set(children(container.pid)) - {container.server}
    os.kill(first, signal.SIGSTOP)
    container.link.unlink()
    container.start_watcher()
    os.kill(first, signal.SIGCONT)
    eventually(lambda: is_standing_by(first))
    assert container.stops_cleanly()


def is_standing_by(pid):
    """A watcher that stands by has the other one's pipe as its input."""
    return Path(f"/proc/{pid}/fd/0").resolve().name not in {"null", Path(f"/proc/{pid}/fd/9").resolve().name}


@pytest.mark.slow
def test_a_proof_that_outlasts_its_probe_ends_only_after_the_signal(container):
    container.mark.unlink()
    assert container.probe(polls=1) == 1
    eventually(lambda: not (container.folder / ".quorate-ready.busy").exists())
    container.mark.write_text("127.0.0.2\n")
    assert container.probe("pgrep", "-f", "shop") == 1
    assert container.stops_cleanly()


def test_a_program_that_waits_for_all_children_exits_after_its_servers_crash(container):
    container.start_watcher()
    with pytest.raises(subprocess.TimeoutExpired):
        container.process.wait(1.2)

    os.kill(container.server, signal.SIGKILL)

    assert container.process.wait(10) == 1


def test_a_check_with_pgrep_does_not_find_the_watcher(container):
    container.start_watcher()
    assert container.probe("pgrep", "-f", "shop_web|deadline") == 1


def test_root_without_cap_kill_signals_a_program_of_another_user():
    with ExitStack() as stack:
        container = Container(stack, user=1000)
        container.start_watcher(prefix=["setpriv", "--bounding-set=-kill"])
        assert container.stops_cleanly()
