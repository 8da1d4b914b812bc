"""Give a routed service without a health check one that waits for its first response.

Swarm keeps a task out of DNS and virtual IPs, and keeps its predecessor running, until it is healthy. The
probe is the node's static BusyBox, so it has the right architecture and needs nothing from the image.

An open port is not enough: servers such as Gunicorn listen before they load the application. After the first
response, the probe only connects, so that it neither fills the log nor stops tasks while a database is down.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from quorate.contract.labels import LABEL_HOST, LABEL_PORT
from quorate.operations.app.draft import Draft
from quorate.operations.deploy.findings import Finding
from quorate.swarm.docker.stack_client import StackEngine

PROBE_LABEL = "quorate.port-probe"
"""The engine label of the node images that contain the probe."""
PROBE_SOURCE, PROBE_TARGET = "/usr/bin/busybox", "/.quorate/busybox"
_TIMING = {"interval": "2s", "timeout": "30s", "retries": 45}
_READY_MARK = "/dev/shm/.quorate-ready"  # noqa: S108 - in the container, where any user may write it
# The arguments are the probe, the port, the host and the mark. A server that is bound to 127.0.0.1 refuses
# 127.0.0.2, as it would refuse the router.
_SCRIPT = r"""
"$0" nc -w 2 127.0.0.2 "$1" -e "$0" true 2>&- || { echo "nothing listens on 0.0.0.0:$1"; exit 1; }
[ -e "$3" ] || "$0" nc -w 2 127.0.0.2 "$1" -e "$0" sh -c '
  printf "GET / HTTP/1.1\r\nHost: %s\r\nX-Forwarded-Proto: https\r\nConnection: close\r\n\r\n" "$0"
  read -t 25 -r _ status _ && case $status in [1-4]*) exit 0; esac; exit 1
' "$2" || { echo "GET / on port $1 returns a 5xx status or no response"; exit 1; }
true >"$3"; exit 0
"""


def add_readiness(draft: Draft, has_health_check: Callable[[str], bool | None]) -> Iterator[Finding]:
    """`has_health_check` tells whether the image of a Compose service has one, or None if that is unknown."""
    for name, service in draft.services.items():
        port, check = draft.labels(name).get(LABEL_PORT, ""), service.get("healthcheck") or {}
        disabled = check.get("disable") or check.get("test") == ["NONE"]
        if not port.isdecimal() or (check.get("test") and not disabled):
            continue
        if in_image := (False if disabled else has_health_check(name)):
            continue
        subject = draft.application.service(name)
        if outdated := draft.ask(_outdated_nodes):
            cause = (
                f"{name} would get requests before it listens: it has no known health check, and the node "
                f"image of {', '.join(outdated):.200} predates the port probe"
            )
            remedy = "Add a `healthcheck`, or run `quorate image build` and `quorate cluster upgrade`"
            yield Finding("readiness-unchecked", subject, cause, remedy)
            continue
        if in_image is None:
            cause = f"the image of {name} was not inspected for a health check, so its port is probed"
            yield Finding("check-skipped", subject, cause)
        host = draft.labels(name).get(LABEL_HOST, "localhost").partition(",")[0]
        script = _SCRIPT.replace("$", "$$")
        test = ["CMD", PROBE_TARGET, "sh", "-c", script, PROBE_TARGET, port, host, _READY_MARK]
        service["healthcheck"] = {**_TIMING, **({} if disabled else check), "test": test}
        mount = {"type": "bind", "source": PROBE_SOURCE, "target": PROBE_TARGET, "read_only": True}
        service["volumes"] = [*service.get("volumes", ()), mount]


def _outdated_nodes(engine: StackEngine) -> list[str]:
    nodes = [node for node in engine.occupancy().nodes if node.ready and node.active]
    return sorted(node.hostname for node in nodes if PROBE_LABEL not in node.engine_labels)
