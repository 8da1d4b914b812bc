"""Real HAProxy processes with `strictChecks`, in front of tasks that can freeze or lose packets."""

import json
import socket
import socketserver
import subprocess
import threading
import time
from collections import Counter
from contextlib import closing, suppress
from dataclasses import replace
from functools import partial
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler

import pytest

from quorate.app.routes.ingress_specs import PROXY, ROUTER, router_service
from quorate.app.routes.labels import Route
from quorate_lab.hosts.namespaces import inside

from ..waiting import eventually
from .haproxy_pair import PROXY_ADDRESS, ROUTER_ADDRESS, TASK_PORT, haproxy_pair, proxy_and_health

CHANGES = [("RECOVERY = 60", "RECOVERY = 15")]


class ThreadedServer(socketserver.ThreadingTCPServer):
    request_queue_size = 2048
    daemon_threads = True


class SerialServer(socketserver.TCPServer):
    """Like Gunicorn with one worker, it has a long queue and serves one request at a time."""

    request_queue_size = 2048


class _Task(BaseHTTPRequestHandler):
    """Answers with its address, after the seconds in the header Test-Delay. It records each check.

    A check takes `check_seconds`, as with a catch-all page. Test-Pause delays the body, as in a stream.
    """

    def do_HEAD(self):
        self.server.checks.append(f"{self.headers['Host']}{self.path}")
        time.sleep(self.server.check_seconds)
        self._respond(500)

    def do_GET(self):
        self._respond(200)
        time.sleep(float(self.headers.get("Test-Pause", 0)))
        self.wfile.write(json.dumps({"task": self.server.server_address[0]}).encode())

    do_POST = do_GET

    def _respond(self, status):
        self.server.is_working.wait()
        time.sleep(float(self.headers.get("Test-Delay", 0)))
        self.send_response_only(status)
        self.end_headers()


class StrictSite:
    def __init__(self, pair):
        self.pair = pair

    def add_task(self, service, kind=ThreadedServer, check_seconds=0):
        def server(*arguments):
            made = kind(*arguments)
            made.checks, made.is_working = [], threading.Event()
            made.check_seconds = check_seconds
            made.is_working.set()
            return made

        address = self.pair.add_task(service, kind=server, handler=_Task)
        self.pair.stack.callback(self.thaw, address)
        return address

    def start(self, routes, routers=(ROUTER_ADDRESS,), *, strict_checks=True):
        self.pair.tasks[ROUTER] = list(routers)
        for address in routers:
            router = router_service("", routes, strict_checks=strict_checks)
            # Each router needs its own file, for its address and its abstract sockets.
            files = dict(router.files)
            files[f"{address}.cfg"] = files.pop("router.cfg").replace("abns@", f"abns@{address}-")
            self.pair.start(replace(router, files=files), address, changes=CHANGES)
        proxy, _health = proxy_and_health(strict_checks=strict_checks)
        self.pair.start(proxy, PROXY_ADDRESS, changes=CHANGES)
        for address in routers:
            eventually(partial(self._accepts, address), 30)
        eventually(lambda: self.pair.request(routes[0].request_host).status in (200, 401, 404), 30)

    def _accepts(self, address):
        with inside(self.pair.namespace, lambda: socket.create_connection((address, 8080), 5)):
            return True

    def start_health(self, other_proxies):
        self.pair.tasks |= {PROXY: [PROXY_ADDRESS, *other_proxies], "own": [PROXY_ADDRESS]}
        _proxy, health = proxy_and_health(strict_checks=True)
        self.pair.start(replace(health, container={"Env": ["PROXY=tasks.own"]}), "", changes=CHANGES)
        eventually(self.is_node_healthy, 30)

    def is_node_healthy(self):
        with closing(HTTPConnection(PROXY_ADDRESS, 8404, 5)) as connection:
            inside(self.pair.namespace, connection.connect)
            connection.request("GET", "/health")
            return connection.getresponse().status == 200

    def freeze(self, task):
        self.pair.servers[task].is_working.clear()

    def leave_waiting(self, url, count=1, headers=None):
        """Send requests whose responses nobody reads. They stay open until the test ends."""
        host, _, path = url.partition("/")
        for _ in range(count):
            connection = self.pair.stack.enter_context(closing(HTTPConnection(PROXY_ADDRESS, 8080, 5)))
            inside(self.pair.namespace, connection.connect)
            connection.request("GET", f"/{path}", headers={"Host": host, **(headers or {})})

    def thaw(self, task):
        self.pair.servers[task].is_working.set()

    def announce_stop(self, task):
        """Open the port that is normally closed, as the watcher of `quorate.finish-requests` does."""
        listener = inside(self.pair.namespace, lambda: socket.create_server((task, 1), backlog=2048))
        self.pair.stack.enter_context(listener)

    def checks(self, task):
        """Return the address of each HTTP check that a task has received."""
        return self.pair.servers[task].checks

    def lose_packets(self, addresses, percent=20):
        """Drop packets in both directions, at exactly these addresses."""
        rules = "".join(
            f"ip {side} {address} numgen random mod 100 <= {percent - 1} drop\n"
            for address in addresses
            for side in ("saddr", "daddr")
        )
        chain = f"chain lose {{\ntype filter hook input priority 0\n{rules}}}"
        script = f"table ip loss\ndelete table ip loss\ntable ip loss {{\n{chain}\n}}\n"
        command = ["ip", "netns", "exec", self.pair.namespace, "nft", "--file", "-"]
        subprocess.run(command, input=script, text=True, check=True)

    def avoided(self):
        """Return the reason for each address that a process has ever reported."""
        reports = (line.split() for line in self.pair.log() if line.startswith("quorate-avoided "))
        return {address: reason for _marker, _service, address, reason in reports}

    def count_avoiding(self, address):
        """Count the processes that have reported an address."""
        return sum(f" {address} packet-loss" in log.read_text() for log in self.pair.root.glob("*.log"))

    def visit(self, host, count=12, headers=None):
        """Count the responses of each task to GETs and POSTs. A failure counts under its status."""
        methods = ["GET", "POST"] * (count // 2)
        responses = [self.pair.request(host, headers, method=method) for method in methods]
        return Counter(response.seen.get("task", response.status) for response in responses)

    def cookies(self, host):
        """Return the sticky cookie of each task."""
        cookies = {}
        for _ in range(12):
            response = self.pair.request(host)
            with suppress(KeyError):
                cookies[response.seen["task"]] = response.headers["Set-Cookie"].partition(";")[0]
        return cookies


@pytest.fixture
def site(haproxy_image, tmp_path):
    with haproxy_pair(haproxy_image, tmp_path) as pair:
        yield StrictSite(pair)


def route(service, **options):
    return Route(f"{service}.example.com", service, TASK_PORT, "shop", **options)
