"""Routes and readiness on two real engines, behind a TLS listener."""

import io
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection

import pytest

from quorate.app.routes.publishing import ensure_ingress, publish_routes
from quorate.app.routes.verification import verify_routes
from quorate_lab.hosts.registry import ADDRESS, push_rootfs

from ..docker_cli import docker
from ..https.stand_in_images import push_haproxy
from .bare_server import server, server_rootfs
from .two_nodes import TwoNodes

pytestmark = pytest.mark.part("ingress")

IMAGE = f"{ADDRESS}/bare:1"
SHOP = "shop.example.com"


class Site(TwoNodes):
    def connect(self, host):
        return self.tls.wrap_socket(self.ingress.client.connect(host, 443, 20), server_hostname=host)

    def post(self, host):
        with closing(HTTPConnection(host)) as connection:
            connection.sock = self.connect(host)
            connection.request("POST", "/", headers={"X-Forwarded-For": "203.0.113.66"})
            response = connection.getresponse()
            return response.status, response.read().decode()

    def verify(self, stack):
        return [(check.url, check.state, check.status) for check in verify_routes(self.leader, stack, print)]

    @contextmanager
    def steady_posts(self):
        """Send requests to the shop, of which none may fail. Yield when each version first replied."""
        stop, first_seen = threading.Event(), {}

        def send():
            while not stop.is_set():
                status, body = self.post(SHOP)
                assert status == 200, body
                first_seen.setdefault(body.split()[0], time.monotonic())

        with ThreadPoolExecutor() as pool:
            senders = [pool.submit(send) for _ in range(3)]
            try:
                yield first_seen
            finally:
                stop.set()
        for sender in senders:
            sender.result()
        assert first_seen


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with Site.start(tmp_path_factory.mktemp("routes")) as site:
        push_rootfs(site.ingress.witness.manager(), io.BytesIO(server_rootfs()), "bare", "1")
        assert site.release("shop", web=server(IMAGE, "first")) == {"converged"}
        assert site.verify("shop") == [(f"https://{SHOP}", "ok", 200)]
        site.wait_healthy()
        yield site


def test_the_service_sees_the_clients_address_and_scheme(site):
    assert site.post(SHOP)[1].split()[1:] == ["POST", site.ingress.client.address, "https"]


def test_port_80_redirects_to_https(site):
    result = site.ingress.client.run(["curl", "-sw", "%{http_code} %{redirect_url}", f"http://{SHOP}/a?b=c"])
    assert result.stdout == f"308 https://{SHOP}/a?b=c"


def test_a_websocket_carries_data_in_both_directions(site):
    upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg=="
    with site.connect(SHOP) as connection:
        connection.sendall(f"GET / HTTP/1.1\r\nHost: {SHOP}\r\n{upgrade}\r\n\r\n".encode())
        assert connection.recv(4096).startswith(b"HTTP/1.1 101")
        connection.sendall(b"\x81\x02hi")
        assert connection.recv(4096) == b"\x81\x02hi"


def test_a_task_that_needs_30_seconds_to_start_loses_no_request(site):
    started = time.monotonic()
    with site.steady_posts() as versions:
        assert site.release("shop", web=server(IMAGE, "slow", delay=30)) == {"converged"}
    assert versions["slow"] - started > 30


def test_a_release_that_changes_its_port_loses_no_request(site):
    with site.steady_posts() as versions:
        assert site.release("shop", web=server(IMAGE, "moved", port=3000)) == {"converged"}
    assert "moved" in versions


def test_adding_and_removing_a_broken_application_loses_no_request_of_another(site):
    with site.steady_posts() as versions:
        own_check = {"test": ["CMD", "/app/busybox", "true"], "interval": "1s"}
        web = server(IMAGE, "blog", status=500) | {"healthcheck": own_check}
        assert site.release("blog", web=web) == {"failed"}
        assert site.verify("blog") == [("https://blog.example.com", "failed", 503)]
        docker(site.ingress.witness.manager(), "service", "rm", "blog_web")
        publish_routes(site.leader, print)
        assert site.post("blog.example.com")[0] == 404
    assert "blog" not in versions


def test_a_task_that_answers_500_gets_no_request_and_the_old_one_serves(site):
    with site.steady_posts():
        web = server(IMAGE, "broken", port=3000, status=500) | {"healthcheck": {"retries": 3}}
        assert site.release("shop", web=web) == {"failed"}
        assert site.release("shop", web=server(IMAGE, "moved", port=3000)) == {"converged"}


def test_a_task_that_listens_only_on_loopback_fails_and_the_old_one_serves(site):
    web = server(IMAGE, "local", port=9000)
    web |= {"command": ["/app/busybox", "httpd", "-fp", "127.0.0.1:9000"], "healthcheck": {"retries": 3}}
    with site.steady_posts():
        assert site.release("shop", web=web) == {"failed"}
        assert site.verify("shop") == [(f"https://{SHOP}", "ok", 200)]
        assert site.release("shop", web=server(IMAGE, "fixed", port=2000)) == {"converged"}


def test_updating_the_ingress_to_haproxy_3_loses_no_request(site, monkeypatch, tmp_path):
    assert not ensure_ingress(site.leader, site.table.plan(), print)
    monkeypatch.setenv("QUORATE_INGRESS_IMAGE", push_haproxy(site.ingress.witness.manager(), tmp_path))
    with site.steady_posts():
        assert ensure_ingress(site.leader, site.table.plan(), print)
        assert site.release("shop", web=server(IMAGE, "last", port=4000)) == {"converged"}


def test_a_release_over_an_unrestored_one_starts_only_one_task(site):
    def release(version, retries, **options):
        check = {"test": ["CMD", "/app/busybox", "true"], "interval": "1s", "retries": retries}
        web = server(IMAGE, version, **options) | {"healthcheck": check}
        web["deploy"] |= {"endpoint_mode": "dnsrr", "restart_policy": {"delay": "1s"}}
        return site.deploy(site.draft("retry", web=web))

    assert release("serving", retries=60) == {"converged"}
    assert release("broken", retries=5, delay=999) == {"failed"}
    assert release("slow", retries=60, delay=12) == {"converged"}

    tasks = site.leader.ask(lambda engine: engine.stack("retry")).tasks
    variables = [entry for task in tasks for entry in task.template["ContainerSpec"]["Env"]]
    assert variables.count("VERSION=slow") == 1
    assert variables.count("VERSION=serving") <= 1  # Swarm keeps only a slot's last tasks.
