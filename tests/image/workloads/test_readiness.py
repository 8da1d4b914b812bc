"""A virtual IP has only ready tasks, and lets an nginx that resolves it once follow each release."""

from contextlib import closing, nullcontext
from types import SimpleNamespace

from quorate.client.access.leader_calls import LeaderCalls

from ...lab.app.bare_server import server, server_rootfs
from ...lab.docker_cli import docker
from ...routed_release import Releases
from ..vms.conftest import PATIENCE
from .vm_cluster import vm_cluster, wait

IMAGE = "127.0.0.1:1/bare:1"
CLIENT = r"""while :; do
  printf 'POST / HTTP/1.0\r\n\r\n' | /app/busybox timeout 60 /app/busybox nc front 80 2>&1 |
    /app/busybox grep POST || echo failed
done"""
NGINX = """mkdir -p /var/lib/nginx
echo 'daemon off; pid /tmp/pid; events {}
http { access_log off; proxy_ignore_client_abort on;
server { location / { proxy_pass http://web:8000; } } }' >/tmp/nginx.conf
exec nginx -c /tmp/nginx.conf"""


def test_an_unready_task_gets_no_request_behind_a_virtual_ip(tmp_path):
    with vm_cluster(tmp_path, workers=0) as cluster:
        (tmp_path / "bare.tar").write_bytes(server_rootfs())
        docker(cluster.engine, "import", str(tmp_path / "bare.tar"), IMAGE, timeout=PATIENCE)

        def release(web, result="converged"):
            tunnel = SimpleNamespace(docker_host=cluster.engine)
            with closing(LeaderCalls(lambda: nullcontext(tunnel), print)) as leader:
                releases = Releases(leader, None, tmp_path)
                draft = releases.draft("shop", web=web)
                draft.document["networks"] = {"default": {"attachable": True}}
                assert releases.deploy(draft, strict=["localhost/"]) == {result}

        def responses():
            return set(docker(cluster.engine, "logs", "client", timeout=PATIENCE).splitlines())

        release(server(IMAGE, "first"))
        front = ("--name=front", "--network=shop_default", cluster.load_image("web"), "sh", "-c", NGINX)
        docker(cluster.engine, "run", "--detach", *front, timeout=PATIENCE)
        wait(lambda: "pid" in docker(cluster.engine, "exec", "front", "ls", "/tmp", timeout=PATIENCE))
        client = ("--name=client", "--network=shop_default", IMAGE, "/app/busybox", "sh", "-c", CLIENT)
        docker(cluster.engine, "run", "--detach", *client, timeout=PATIENCE)
        wait(responses)

        check = {"test": ["CMD", "/app/busybox", "true"], "interval": "2s", "retries": 3}
        local = {"command": ["/app/busybox", "httpd", "-fp", "127.0.0.1:8000"]}
        release(server(IMAGE, "refusing", status=400) | {"healthcheck": check}, "failed")
        release(server(IMAGE, "local") | local | {"healthcheck": check}, "failed")
        release(server(IMAGE, "slow", delay=30) | {"healthcheck": check | {"retries": 60}})

        cluster.wait_running("shop_web", 1)
        wait(lambda: "slow POST" in responses())
        assert responses() == {"first POST", "slow POST"}
        assert '"Mode": "vip"' in docker(cluster.engine, "service", "inspect", "shop_web", timeout=PATIENCE)
