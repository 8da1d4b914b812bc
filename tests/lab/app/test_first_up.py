"""The first `quorate up` builds with a real BuildKit, whose cache then serves the release.

`up` gets an empty account and a fake Pulumi. The shared cluster stands in for the one that it would create.
"""

import os
from pathlib import Path

import pytest

from quorate.cli.lifecycle import up
from quorate.errors import Failed

from ...unit.project.lifecycle.conftest import operator
from ...unit.project.lifecycle.new_application import add_application

__all__ = ["operator"]

DOCKERFILE = """\
FROM busybox
ARG MODE
COPY source /source
RUN --mount=type=secret,id=key echo $(cat /source /run/secrets/key) $MODE $(cat /proc/uptime) >/built
"""


def test_a_broken_dockerfile_creates_nothing_and_a_good_one_is_built_once(developer, operator, capsys):
    build = {"context": str(developer.root), "args": ["MODE"], "secrets": ["key"]}
    service = {"build": build, "command": "sleep 1d", "stop_signal": "SIGKILL", "restart": "always"}
    compose = {"services": {"app": service}, "secrets": {"key": {"environment": "KEY"}}}
    variables = {"MODE": "mode", "KEY": "key"}
    developer.write({"compose.yaml": compose, "source": "source\n", "Dockerfile": f"{DOCKERFILE}RUN false\n"})
    developer.environment |= variables
    add_application(operator, compose)
    os.environ["PATH"] += os.pathsep + developer.environment["PATH"]
    os.environ |= {name: developer.environment[name] for name in ("DOCKER_CONFIG", "QUORATE_BUILD_HOST")}
    os.environ |= variables
    before = operator.writes()

    with pytest.raises(Failed, match="the build failed"):
        up.run(["--yes"])

    assert '"/bin/sh -c false" did not complete' in capsys.readouterr().err
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])

    developer.write({"Dockerfile": DOCKERFILE, "source": "corrected\n"})
    with pytest.raises(Failed, match="nodes are not ready"):
        up.run(["--yes", "--timeout=1"])
    assert operator.pulumi_calls() == ["stack", "up"]
    end_of_up = float(Path("/proc/uptime").read_text().split()[0])
    developer.init()

    developer.quorate("deploy")

    *inputs, built_at, _ = developer.quorate("exec", "app", "--", "cat", "/built").stdout.split()
    assert inputs == ["corrected", "key", "mode"]
    assert float(built_at) < end_of_up
