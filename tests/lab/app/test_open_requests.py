"""Servers are replaced while they have open requests."""

from concurrent.futures import ThreadPoolExecutor, wait

import pytest

from quorate_lab.outside.outside_client import OutsideClient

from ..https.trust import trust_certificate
from ..waiting import eventually
from .base_images import push_base_images

DOCKERFILE = """\
FROM busybox
COPY --chmod=755 slow /www/cgi-bin/
COPY index.html /www/
USER 1000
STOPSIGNAL SIGUSR1
CMD ["sh", "-c", "trap 'exit $(($$ + 40))' USR1; httpd -f -p 8080 -h /www & wait"]
"""
EXIT_CODE_OF_PID_1 = 41
SLOW = "#!/bin/sh\nsleep 6\nprintf 'Content-Type: text/plain\\r\\n\\r\\n'\ncat /www/index.html\n"
WEB = {"build": ".", "ports": ["8080:8080"], "read_only": True, "cap_drop": ["ALL"]}
SLOW_SHUTDOWN = """
import os, signal, time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

def stop(*_):
    time.sleep(int(os.environ["SHUTDOWN_SECONDS"]))
    os._exit(41)

class Events(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(os.environ["VERSION"].encode())
        while self.path == "/events":
            self.wfile.write(b".")
            time.sleep(1)

os.setuid(os.geteuid())
signal.signal(signal.SIGTERM, stop)
ThreadingHTTPServer(("", 8000), Events).serve_forever()
"""
"""Under a set-user-ID interpreter, it becomes root, as after `exec sudo`."""
SETUID_DOCKERFILE = """\
FROM python:3.11-slim
RUN ["python", "-c", "import os, sys; os.chmod(sys.executable, 0o4755)"]
USER 1000
"""


def exit_codes(developer):
    statuses = [task["Status"] for task in developer.tasks()]
    return [status["ContainerStatus"]["ExitCode"] for status in statuses if status["State"] == "shutdown"]


def write_server(developer, version, shutdown_seconds, **keys):
    web = {
        "command": ["python", "-c", SLOW_SHUTDOWN],
        "environment": {"VERSION": version, "SHUTDOWN_SECONDS": str(shutdown_seconds)},
        "deploy": {"labels": {"quorate.port": "8000"}},
        **keys,
    }
    developer.write({"compose.yaml": {"services": {"web": web}}})


def test_a_release_finishes_open_requests_and_then_sends_the_images_stop_signal(developer):
    trust = trust_certificate(developer.lab, developer.root.parent)
    url = f"https://{developer.stack}.example.com/cgi-bin/slow"
    client = OutsideClient(developer.lab.names)
    files = {"Dockerfile": DOCKERFILE, "slow": SLOW, "compose.yaml": {"services": {"web": WEB}}}
    developer.write(files | {"index.html": "old"})
    developer.init("--public", "web:8080")
    developer.quorate("deploy")
    developer.write({"index.html": "new"})

    with ThreadPoolExecutor(max_workers=20) as pool:
        release = pool.submit(developer.quorate, "deploy")
        posts = []
        while not release.done():
            posts.append(pool.submit(client.run, ["curl", "-fsS", *trust, "--data", "x", url]))
            wait([release], timeout=1)
        release.result()

    assert {post.result().stderr or post.result().stdout for post in posts} == {"old", "new"}
    assert eventually(lambda: exit_codes(developer)) == [EXIT_CODE_OF_PID_1]


@pytest.mark.part("applications")
def test_a_slow_shutdown_gets_its_whole_period_beside_an_open_stream(developer):
    push_base_images(developer.lab)
    trust = trust_certificate(developer.lab, developer.root.parent)
    url = f"https://{developer.stack}.example.com"
    keys = {"image": "python:3.11-slim", "stop_grace_period": "20s"}
    write_server(developer, "old", shutdown_seconds=14, **keys)
    developer.init()
    developer.quorate("deploy")
    eventually(lambda: developer.get(url))
    write_server(developer, "new", shutdown_seconds=0, **keys)

    with ThreadPoolExecutor() as pool:
        stream = pool.submit(OutsideClient(developer.lab.names).run, ["curl", "-sN", *trust, f"{url}/events"])
        developer.quorate("deploy")

    assert stream.result().stdout.startswith("old" + "." * (10 + 14))
    assert eventually(lambda: exit_codes(developer)) == [EXIT_CODE_OF_PID_1]


@pytest.mark.part("applications")
def test_a_user_who_may_not_signal_pid_1_is_released_with_its_own_stop_signal(developer):
    push_base_images(developer.lab)
    url = f"https://{developer.stack}.example.com"
    keys = {"build": ".", "stop_grace_period": "4s"}
    developer.write({"Dockerfile": "FROM python:3.11-slim\n"})
    write_server(developer, "one", shutdown_seconds=0, **keys)
    developer.init()
    developer.quorate("deploy")
    eventually(lambda: developer.get(url))
    developer.write({"Dockerfile": SETUID_DOCKERFILE})
    write_server(developer, "two", shutdown_seconds=0, **keys)

    with developer.steady_requests(url, rate=5) as load:
        assert "may not signal its PID 1" in developer.quorate("deploy").stderr
    assert load.tally().failures == () and developer.get(url) == "two"

    write_server(developer, "three", shutdown_seconds=0, **keys)
    assert "in an earlier release" in developer.quorate("deploy").stdout

    # Only the task that never became ready is killed.
    eventually(lambda: len(exit_codes(developer)) == 3)
    assert sorted(exit_codes(developer)) == [EXIT_CODE_OF_PID_1, EXIT_CODE_OF_PID_1, 137]
