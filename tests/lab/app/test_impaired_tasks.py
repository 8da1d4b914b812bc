"""On a real engine and overlay network, the default routers avoid a frozen and a lossy task."""

import json

from quorate.app.routes.ingress_specs import ROUTER
from quorate_lab.outside.outside_client import OutsideClient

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


def test_a_frozen_and_a_lossy_task_lose_their_visitors(developer):
    push_base_images(developer.lab)
    host = f"{developer.stack}.example.com"
    labels = {"quorate.host": host, "quorate.port": "8000"}
    web = {
        "image": "python:3.11-slim",
        "command": ["python", "-c", SERVER],
        "init": False,
        "stop_signal": "SIGKILL",
        "deploy": {"replicas": 3, "labels": labels},
    }
    release(developer, {"web": web})
    containers = docker(developer.engine, "ps", "--quiet", f"--filter=name={developer.stack}_web").split()
    frozen, lossy, healthy = json.loads(docker(developer.engine, "inspect", *containers))
    (node,) = developer.lab.hosts()

    docker(developer.engine, "kill", "--signal=STOP", frozen["Id"])
    in_task = ["nsenter", f"--target={lossy['State']['Pid']}", "--net"]
    developer.lab.exec(node.name, [*in_task, "nft", LOSS]).check_returncode()

    trust = trust_certificate(developer.lab, developer.root.parent)
    client = OutsideClient(developer.lab.names)

    def are_both_avoided():
        # A router checks a task only after it has left a visitor waiting.
        client.run(["curl", "-sm1", *trust, f"https://{host}/?[1-6]"])
        routers = docker(developer.engine, "ps", "--quiet", f"--filter=name={ROUTER}").split()
        logs = [docker(developer.engine, "logs", "--since=7s", router) for router in routers]
        return all("no-response" in log and "packet-loss" in log for log in logs)

    eventually(are_both_avoided, 90)
    responses = client.run(["curl", "-fsSm5", *trust, f"https://{host}/?[1-20]"])
    assert responses.stdout.split() == [healthy["Config"]["Hostname"]] * 20
    application = json.loads(developer.quorate("status", "--json").stdout)["application"]
    avoided = {task["id"]: task["reasons"] for task in application["avoided"]}
    frozen_id, lossy_id = (task["Config"]["Labels"]["com.docker.swarm.task.id"] for task in (frozen, lossy))
    assert avoided.keys() == {frozen_id, lossy_id}
    assert avoided[frozen_id] == ["no-response"]
