"""The packaged proxy and router as real HAProxy processes, with DNS and tasks, in one network namespace."""

import json
import os
import socket
import socketserver
import struct
import subprocess
import threading
import time
from contextlib import ExitStack, closing, contextmanager
from dataclasses import replace
from functools import partial
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler
from itertools import count
from pathlib import Path
from types import SimpleNamespace

from quorate.app.routes.ingress_specs import ROUTER, node_services
from quorate_lab.hosts.namespaces import inside

from ...unit.app.routes.routed_site import HTTPS

PROXY_ADDRESS, ROUTER_ADDRESS = "127.0.1.1", "127.0.1.2"
TASK_PORT = 8000
SMALLER_LIMITS = (
    ("client 60s", "client 1s"),
    ("client 75s", "client 1s"),
    ("ka-idle 30s", "ka-idle 1s"),
    ("ka-intvl 10s", "ka-intvl 1s"),
    ("tcp_retries2=7", "tcp_retries2=3"),
    ("fd-hard-limit 65536", "fd-hard-limit 8192"),
)


def _changed(text, changes):
    for old, new in changes:
        text = text.replace(old, new)
    return text


def proxy_service(**options):
    proxy, _health = proxy_and_health(**options)
    return proxy


def proxy_and_health(*, http2=False, trusted_proxies=(), strict_checks=False):
    """Return the node services of a cluster with several nodes."""
    listeners = [replace(HTTPS, http2=http2, strict_checks=strict_checks)]
    plan = SimpleNamespace(listeners=listeners, trusted_proxies=trusted_proxies, slots=(), pools=())
    return node_services("", plan)


class _Dns(socketserver.BaseRequestHandler):
    def handle(self):
        query, connection = self.request
        question = query[12 : query.index(0, 12) + 5]
        service = question[7 : 7 + question[6]].decode()  # the label after `tasks`
        addresses = self.server.pair.tasks.get(service, []) if question[-3] == 1 else []
        record = struct.pack("!HHHIH", 0xC00C, 1, 1, 600, 4)
        header = query[:2] + struct.pack("!5H", 0x8180, 1, len(addresses), 0, 0)
        answers = b"".join(record + socket.inet_aton(address) for address in addresses)
        connection.sendto(header + question + answers, self.client_address)


class _Task(BaseHTTPRequestHandler):
    """Describes the request. Its `Test-*` headers choose the response."""

    def do_GET(self):
        self.server.pair.received.append(self.path)
        if self.server.pair.received.count(self.path) <= int(self.headers.get("Test-Drops", 0)):
            return
        time.sleep(float(self.headers.get("Test-Delay", 0)))
        self.send_response_only(int(self.headers.get("Test-Status", 200)))
        for _ in range(int(self.headers.get("Test-Cookies", 0))):
            self.send_header("Set-Cookie", "a=" + "b" * 4000)
        for name, value in json.loads(self.headers.get("Test-Headers", "{}")).items():
            self.send_header(name, value)
        self.end_headers()
        time.sleep(float(self.headers.get("Test-Pause", 0)))
        body = {"service": self.server.service, "path": self.path, "headers": dict(self.headers)}
        body["task"] = self.server.server_address[0]
        self.wfile.write(json.dumps(body).encode())

    do_POST = do_GET


class HaproxyPair:
    def __init__(self, root, namespace, stack):
        self.root, self.namespace, self.stack = root, namespace, stack
        self.tasks, self.received = {ROUTER: [ROUTER_ADDRESS]}, []
        self.servers = {}
        self._numbers = count(1)
        self._serve(socketserver.UDPServer, ("127.0.0.11", 53), _Dns)

    def _serve(self, kind, address, handler):
        server = self.stack.enter_context(inside(self.namespace, lambda: kind(address, handler)))
        server.pair, server.handle_error = self, lambda *_: None  # Health checks reset their connections.
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.stack.callback(server.shutdown)
        return server

    def add_task(
        self, service, *, listens=True, kind=socketserver.ThreadingTCPServer, handler=_Task, port=TASK_PORT
    ):
        address = f"127.0.2.{next(self._numbers)}"
        if listens:
            self.servers[address] = self._serve(kind, (address, port), handler)
            self.servers[address].service = service
        self.tasks.setdefault(service, []).append(address)
        return address

    def start(self, service, address, cookie_key="key", changes=SMALLER_LIMITS):
        """Run a service's own command and files, except for its address and these changes."""
        for name, text in service.files.items():
            own = text.replace("bind :8080", f"bind {address}:8080")
            if not (file := self.root / "etc/haproxy" / name).exists():
                file.write_text(_changed(own, changes))
        spec = service.spec({service.config_name(name): "" for name in service.files}, cookie_key)
        container = spec["TaskTemplate"]["ContainerSpec"]
        for name, value in container.get("Sysctls", {}).items():
            setting = _changed(f"{name}={value}", changes)
            file = Path("/proc/sys", *name.split("."))
            inside(self.namespace, partial(file.write_text, setting.partition("=")[2]))
        variables = dict(entry.split("=", 1) for entry in container["Env"])
        variables["PATH"] = f"{os.environ['PATH']}:/usr/local/sbin:/usr/sbin"
        command = ["ip", "netns", "exec", self.namespace, "chroot", self.root, *container["Command"]]
        # HAProxy clears O_APPEND, so two processes would overwrite each other's lines in one file.
        with (self.root / f"{time.monotonic_ns()}.log").open("w") as log:
            process = self.stack.enter_context(subprocess.Popen(command, env=variables, stdout=log))
        self.stack.callback(process.terminate)
        return process

    def iptables(self, *arguments):
        subprocess.run(["ip", "netns", "exec", self.namespace, "iptables", *arguments], check=True)

    def log(self):
        return [line for log in sorted(self.root.glob("*.log")) for line in log.read_text().splitlines()]

    def request(self, url, headers=None, *, method="GET", source="127.0.3.1"):
        """Return the response, with the task's description as `seen`."""
        host, _, path = url.partition("/")
        with closing(HTTPConnection(PROXY_ADDRESS, 8080, 30, (source, 0))) as connection:
            inside(self.namespace, connection.connect)
            connection.request(method, f"/{path}", headers={"Host": host, **(headers or {})})
            response = connection.getresponse()
            body = response.read()
        response.body = body
        response.seen = json.loads(body) if body.startswith(b"{") else {}
        return response


@contextmanager
def haproxy_pair(rootfs, root):
    subprocess.run(["tar", "-xf", rootfs, "-C", root], check=True)
    for folder in ("etc/haproxy", "dev/shm"):
        (root / folder).mkdir(parents=True)
    (root / "dev/null").touch()
    namespace = f"router-test-{os.getpid()}-{root.name}"
    with ExitStack() as stack:
        subprocess.run(["ip", "netns", "add", namespace], check=True)
        stack.callback(subprocess.run, ["ip", "netns", "delete", namespace], check=True)
        subprocess.run(["ip", "-n", namespace, "link", "set", "lo", "up"], check=True)
        yield HaproxyPair(root, namespace, stack)
