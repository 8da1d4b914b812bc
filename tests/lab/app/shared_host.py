"""A front end and an API on one host. The API's query string is the number of seconds to wait."""

from quorate_lab.clients import REGION

from ..cluster.operator_user import CLUSTER
from .bare_server import LISTEN

SERVER = r"""
read -r method target _ || exit
while read -r name value && [ -n "$value" ]; do :; done
case $target in
  /api/slow*) sleep ${target#*\?} ;;
  /api/events*)
    printf 'HTTP/1.0 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: first\n\n'
    sleep ${target#*\?}; printf 'data: last\n\n'; exit ;;
  /api/status*) printf 'HTTP/1.0 %s Status\r\nContent-Length: 0\r\n\r\n' ${target#*\?}; exit ;;
esac
printf 'HTTP/1.0 200 OK\r\nContent-Length: %s\r\n\r\n%s' ${#VERSION} "$VERSION"
"""
_SPREAD = {"preferences": [{"spread": "node.labels.quorate.zone"}]}


def server(version, host, *, replicas=1, timeout="60s"):
    labels = {"quorate.host": host, "quorate.port": "8000", "quorate.timeout": timeout}
    return {
        "image": "busybox",
        "command": ["nc", LISTEN, "-p", "8000", "-e", "sh", "-c", SERVER.replace("$", "$$")],
        "environment": {"VERSION": version},
        "stop_signal": "SIGKILL",
        "deploy": {"replicas": replicas, "labels": labels, "placement": _SPREAD},
    }


def release(developer, services, **top):
    settings = {
        "cluster": CLUSTER,
        "region": REGION,
        "stack": developer.stack,
        "project": "shared-host",
        "rules": 2,
    }
    developer.write(
        {"compose.yaml": {"services": services, **top}, "compose.quorate.yaml": {"x-quorate": settings}}
    )
    return developer.quorate("deploy")
