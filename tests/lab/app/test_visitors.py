"""Logins, redirects and an application behind nginx, as visitors see them."""

import pytest

from quorate.app.routes.ingress_specs import ROUTER
from quorate_lab.hosts.example_images import push_example_image
from quorate_lab.outside.outside_client import OutsideClient

from ..docker_cli import docker
from ..https.trust import trust_certificate
from ..waiting import eventually
from .base_images import push_base_images
from .shared_host import release

SERVER = """
import os, time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

sessions = set()

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/login":
            sessions.add(session := "session=" + os.urandom(8).hex())
            self.send_response(200)
            self.send_header("Set-Cookie", session)
        elif self.path.startswith("/account"):
            self.send_response(200 if self.headers["Cookie"] in sessions else 401)
        elif "LOCATION" in os.environ:
            self.send_response(302)
            self.send_header("Location", os.environ["LOCATION"])
        else:
            self.send_response(200)
        self.end_headers()
        self.wfile.write(os.environ.get("VERSION", "").encode())

time.sleep(int(os.environ.get("DELAY", 0)))
ThreadingHTTPServer(("", 8000), Handler).serve_forever()
"""
# The lab has no virtual IPs, so these are the manual's settings. The part image-readiness has a fixed name.
NGINX = """
daemon off;
pid /tmp/pid;
events {}
http {
    access_log off;
    server {
        listen 80;
        location / {
            resolver 127.0.0.11 valid=1s ipv6=off;
            set $app app;
            proxy_pass http://$app:8000;
        }
    }
}
"""
CHECK = {"test": "busybox nc 127.0.0.1 8000 -e true", "interval": "1s", "retries": 15}
STICKY = {"quorate.port": "8000", "quorate.sticky": "true"}


def server(labels, **environment):
    return {
        "image": "python:3.11-slim",
        "command": ["python", "-c", SERVER],
        "init": True,
        "environment": environment,
        "healthcheck": CHECK,
        "deploy": {"replicas": 2, "labels": labels},
    }


def test_a_login_in_one_replicas_memory_holds_through_both_routers(developer):
    push_base_images(developer.lab)
    host = f"{developer.stack}.example.com"
    release(developer, {"web": server(STICKY)})
    trust = trust_certificate(developer.lab, developer.root.parent)

    def statuses(*arguments):
        command = ["curl", "-s", "--write-out", "%{http_code} ", *trust, *arguments]
        return OutsideClient(developer.lab.names).run(command).stdout.split()

    jar = str(developer.root / "cookies")
    assert statuses("--cookie-jar", jar, f"https://{host}/login") == ["200"]
    assert statuses("--cookie", jar, f"https://{host}/account?[1-100]") == ["200"] * 100

    routers = docker(developer.engine, "ps", "--quiet", f"--filter=name={ROUTER}").split()
    assert sum("/account" in docker(developer.engine, "logs", router) for router in routers) == 2


@pytest.mark.part("applications")
def test_a_broken_redirect_warns_at_first_and_never_replaces_a_working_site(developer):
    push_base_images(developer.lab)
    url = f"https://{developer.stack}.example.com"
    first = release(developer, {"web": server(STICKY, LOCATION="http://localhost:8000/login")})
    assert f"warning: {url} redirects to localhost" in first.stdout
    assert release(developer, {"web": server(STICKY, LOCATION="/login")}).stdout.endswith(f"\n{url}\n")

    for location, cause in ((f"{url}/", "its health check failed"), ("/again", url)):
        services = {"web": server(STICKY, LOCATION=location, VERSION="broken")}
        developer.write({"compose.yaml": {"services": services}})
        error = developer.quorate("deploy", code=1).stderr.splitlines()[-1]
        assert cause in error and "redirects endlessly" in error
        assert developer.get(url) == ""


@pytest.mark.part("applications")
def test_an_application_behind_nginx_is_released_without_a_failed_request(developer):
    push_base_images(developer.lab)
    front = {
        "image": push_example_image(developer.engine, "web"),
        "command": ["sh", "-c", "mkdir -p /var/lib/nginx; exec nginx"],
        "volumes": ["./nginx.conf:/etc/nginx/nginx.conf:ro"],
        "depends_on": ["app"],
        "ports": ["80:80"],
    }
    app = {"build": ".", "init": True, "expose": [8000], "healthcheck": CHECK}

    def write(version):
        dockerfile = f"FROM python:3.11-slim\nCOPY app.py /\nENV DELAY=3 VERSION={version}\n"
        developer.write({"Dockerfile": dockerfile + 'CMD ["python", "/app.py"]\n'})

    services = {"front": front, "app": app}
    developer.write({"compose.yaml": {"services": services}, "nginx.conf": NGINX, "app.py": SERVER})
    write("one")
    developer.init("--public", "front:80")
    developer.quorate("deploy")

    write("two")
    with developer.steady_requests(f"https://{developer.stack}.example.com", rate=20) as load:
        developer.quorate("deploy")
        eventually(lambda: load.tally().answers["two"])

    print(load.tally())
    assert load.tally().failures == ()
    assert set(load.tally().answers) == {"one", "two"}
