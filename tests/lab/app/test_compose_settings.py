"""What a container sees after a laptop's Compose file has been deployed."""

import pytest

pytestmark = pytest.mark.part("applications")

COMPOSE = """\
x-idle: &idle {image: busybox, command: sleep 9999, stop_signal: SIGKILL}
services:
  db:
    <<: *idle
    container_name: database
    user: "1000:1000"
    shm_size: 3m
    environment: {TEXT: "$$a {{.Node.ID}} {{{", HOME: ""}
    volumes: ["./scripts:/srv/scripts:ro", "data:/data", "shared:/shared"]
  reader:
    <<: *idle
    volumes: ["shared:/shared:ro"]
volumes: {data: {driver_opts: {size: 1}}, shared: {}}
"""
SCRIPT = """\
#!/bin/sh
echo "$TEXT"
busybox df -k /dev/shm | busybox awk 'END {print $2}'
nslookup -type=a database. > /dev/null && echo resolved
touch /srv/scripts/new || echo read-only
echo written >> /data/log && cat /data/log
"""


def test_settings_arrive_and_a_volume_keeps_its_storage_after_remove(developer):
    developer.write({"compose.yaml": COMPOSE, "scripts/bin/report": SCRIPT})
    (developer.root / "scripts/bin/report").chmod(0o700)
    report = ("exec", "db", "--", "/srv/scripts/bin/report")
    expected = ["$a {{.Node.ID}} {{{", "3072", "resolved", "read-only", "written"]
    developer.init()
    developer.quorate("deploy")
    assert developer.quorate(*report).stdout.splitlines() == expected

    developer.quorate("remove", "--yes")
    overlay = developer.root / "compose.quorate.yaml"
    recorded = overlay.read_text()
    overlay.write_text(recorded.replace("storage: durable", "storage: pinned"))
    assert "storage-changed" in developer.quorate("deploy", "--json", code=1).stdout

    overlay.write_text(recorded)
    developer.quorate("deploy")
    assert developer.quorate(*report).stdout.splitlines() == [*expected, "written"]
