"""An HTTP server without /bin/sh, a health check or a graceful shutdown."""

import io
import tarfile

from quorate_lab.hosts.node_programs import static_busybox

LISTEN = "-" + "l" * 128
"""BusyBox's `nc` takes its listen backlog from the number of these flags. Two overflow under CPU load."""
HANDLER = rb"""
read -r method _ || exit
while read -r name value && [ -n "$value" ]; do
  case $name in
    upgrade:) upgrade=1 ;;
    x-forwarded-*) forwarded="$forwarded ${value%?}" ;;
  esac
done
if [ -n "$upgrade" ]; then
  printf 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n'
  printf 'Sec-WebSocket-Accept: BACScCJPNqyz+UBoqMH89VmURoA=\r\n\r\n' # For the test's key.
  exec /app/busybox cat
fi
/app/busybox sleep 0.2
body="$VERSION $method$forwarded"
printf 'HTTP/1.0 %s Status\r\nContent-Length: %s\r\n\r\n%s' "$STATUS" "${#body}" "$body"
"""


def server_rootfs():
    content, entry = io.BytesIO(), tarfile.TarInfo("app/handler")
    entry.size = len(HANDLER)
    with tarfile.open(fileobj=content, mode="w", dereference=True) as archive:
        archive.add(static_busybox(), "app/busybox")
        archive.addfile(entry, io.BytesIO(HANDLER))
    return content.getvalue()


def server(image, version, *, port=8000, delay=0, status=200):
    """Return a routed Compose service that listens after `delay` seconds."""
    listen = f"/app/busybox nc {LISTEN} -p {port} -e /app/busybox sh /app/handler"
    script = f"/app/busybox sleep {delay}; exec {listen}"
    return {
        "image": image,
        "command": ["/app/busybox", "sh", "-c", script],
        "environment": {"VERSION": version, "STATUS": str(status)},
        "user": "1000",
        "read_only": True,
        "stop_signal": "SIGKILL",
        "deploy": {"labels": {"quorate.port": str(port)}, "update_config": {"order": "start-first"}},
    }
