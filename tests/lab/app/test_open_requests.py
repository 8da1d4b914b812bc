"""A server that exits at its stop signal is replaced while it has open requests."""

from concurrent.futures import ThreadPoolExecutor, wait

from quorate_lab.outside.outside_client import OutsideClient

from ..https.trust import trust_certificate
from ..waiting import eventually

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


def test_a_release_finishes_open_requests_and_then_sends_the_images_stop_signal(developer):
    trust = trust_certificate(developer.lab, developer.root.parent)
    url = f"https://{developer.stack}.example.com/cgi-bin/slow"
    client = OutsideClient(developer.lab.names)
    files = {"Dockerfile": DOCKERFILE, "slow": SLOW, "compose.yaml": {"services": {"web": WEB}}}
    developer.write(files | {"index.html": "old"})
    developer.init("--public", "web:8080")
    developer.quorate("deploy")
    developer.write({"index.html": "new"})

    def exit_codes():
        statuses = [task["Status"] for task in developer.tasks()]
        return [status["ContainerStatus"]["ExitCode"] for status in statuses if status["State"] == "shutdown"]

    with ThreadPoolExecutor(max_workers=20) as pool:
        release = pool.submit(developer.quorate, "deploy")
        posts = []
        while not release.done():
            posts.append(pool.submit(client.run, ["curl", "-fsS", *trust, "--data", "x", url]))
            wait([release], timeout=1)
        release.result()

    assert {post.result().stderr or post.result().stdout for post in posts} == {"old", "new"}
    assert eventually(exit_codes) == [EXIT_CODE_OF_PID_1]
