"""Releases of a service with data whose health check passes late or never, on a real engine."""

import re

import pytest

pytestmark = pytest.mark.part("applications")

STOPS = "trap 'exit 0' TERM"


def deploy(developer, *, delay=0, path="/ready", prologue=STOPS, code=0):
    script = f"{prologue}; (sleep {delay}; touch /ready) & while true; do sleep 1; done"
    check = {"test": f"ls {path}", "interval": "5s", "retries": 2}
    cache = {
        "image": "busybox",
        "command": ["sh", "-c", script],
        "volumes": ["data:/data"],
        "healthcheck": check,
    }
    volumes = {"data": {"x-quorate": {"storage": "pinned"}}}
    developer.write({"compose.yaml": {"services": {"cache": cache}, "volumes": volumes}})
    if not (developer.root / "compose.quorate.yaml").exists():
        developer.init()
    result = developer.quorate("deploy", code=code)
    return result.stderr + result.stdout


def test_a_bad_check_is_rolled_back_after_a_minute_and_slow_starts_succeed(developer):
    deploy(developer)

    output = deploy(developer, path="/missing", code=1)
    assert re.search(r"`ls /missing` fails: .* No such file or directory; 50 s left", output)
    assert "not healthy after 60 s. If it needs more time, set `healthcheck.start_period`" in output
    assert [task["Status"]["State"] for task in developer.tasks()].count("running") == 1

    assert "30 s left" in deploy(developer, delay=45, prologue="trap '' TERM")

    # That task ignores its stop signal, so its successor may have a crash to recover from.
    assert "9 min left" in deploy(developer, delay=70)
