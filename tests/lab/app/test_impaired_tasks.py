"""On a real engine and overlay network, routers with `strictChecks` avoid a frozen and a lossy task."""

import json

import pytest

from quorate.cli.app.common import open_leader
from quorate.operations.app.routes.ingress import Ingress
from quorate.operations.app.routes.ingress_specs import ROUTER, router_service
from quorate.operations.app.routes.publishing import present_routes
from quorate.operations.cluster.request_table import RequestTable
from quorate_lab.outside.outside_client import OutsideClient

from ..cluster.operator_user import CLUSTER
from ..docker_cli import docker
from ..https.trust import trust_certificate
from ..waiting import eventually
from .base_images import push_base_images
from .shared_host import release

SERVER = """
import socket
from http.server import BaseHTTPRequestHandler, HTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(socket.gethostname().encode() + b" ")

HTTPServer.request_queue_size = 2048  # As in Gunicorn. The kernel keeps accepting for a stopped process.
HTTPServer(("", 8000), Handler).serve_forever()
"""
LOSS = "table ip loss { chain lose { type filter hook input priority 0; numgen random mod 10 < 3 drop; }; }"


def set_strict_checks(stack, *, is_on):
    """Change only the routers, because the shared cluster's only proxy is slow to replace."""
    with open_leader(RequestTable(CLUSTER, None)) as leader:
        image = leader.ask(lambda engine: engine.service(ROUTER).image)
        routes = leader.ask(lambda engine: present_routes(engine, stack))
        Ingress(leader, print).apply([router_service(image, routes, strict_checks=is_on)])


@pytest.fixture
def shop(developer, monkeypatch):
    for name, value in developer.lab.environment().items():
        monkeypatch.setenv(name, value)
    yield developer
    set_strict_checks(developer.stack, is_on=False)


def test_a_frozen_and_a_lossy_task_lose_their_visitors(shop):
    push_base_images(shop.lab)
    host = f"{shop.stack}.example.com"
    labels = {"quorate.host": host, "quorate.port": "8000"}
    web = {
        "image": "python:3.11-slim",
        "command": ["python", "-c", SERVER],
        "init": False,
        "stop_signal": "SIGKILL",
        "deploy": {"replicas": 3, "labels": labels},
    }
    release(shop, {"web": web})
    set_strict_checks(shop.stack, is_on=True)
    containers = docker(shop.engine, "ps", "--quiet", f"--filter=name={shop.stack}_web").split()
    frozen, lossy, healthy = json.loads(docker(shop.engine, "inspect", *containers))
    (node,) = shop.lab.hosts()

    docker(shop.engine, "kill", "--signal=STOP", frozen["Id"])
    in_task = ["nsenter", f"--target={lossy['State']['Pid']}", "--net"]
    shop.lab.exec(node.name, [*in_task, "nft", LOSS]).check_returncode()

    def are_both_avoided():
        routers = docker(shop.engine, "ps", "--quiet", f"--filter=name={ROUTER}").split()
        logs = [docker(shop.engine, "logs", "--since=7s", router) for router in routers]
        return all("no-response" in log and "packet-loss" in log for log in logs)

    eventually(are_both_avoided, 90)
    trust = trust_certificate(shop.lab, shop.root.parent)
    responses = OutsideClient(shop.lab.names).run(["curl", "-fsSm5", *trust, f"https://{host}/?[1-20]"])
    assert responses.stdout.split() == [healthy["Config"]["Hostname"]] * 20
    application = json.loads(shop.quorate("status", "--json").stdout)["application"]
    avoided = {task["id"]: task["reasons"] for task in application["avoided"]}
    frozen_id, lossy_id = (task["Config"]["Labels"]["com.docker.swarm.task.id"] for task in (frozen, lossy))
    assert avoided.keys() == {frozen_id, lossy_id}
    assert avoided[frozen_id] == ["no-response"]
