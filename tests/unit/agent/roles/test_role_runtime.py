"""The runc wrapper holds only the start of a task with a role, and never prevents it."""

import json
import socket
import subprocess
import tempfile
from pathlib import Path

import pytest

from quorate.agent.roles import runtime
from quorate.contract.service_roles import role_variables

CONTAINER = "c" * 64
START = ["--root", "/run/x y", "--systemd-cgroup", "start", CONTAINER]
WITH_ROLE = [f"{name}={value}" for name, value in role_variables("uploads").items()]


@pytest.fixture
def bundle():
    with tempfile.TemporaryDirectory(prefix="qr '") as directory:  # short enough for a socket
        yield Path(directory)


def launch(bundle, arguments, environment=WITH_ROLE):
    """Run the wrapper as containerd does, around a runtime that prints its arguments and exits with 7."""
    runc, wrapper = bundle / "runc", bundle / "wrapper"
    daemon = {"default-runtime": "own", "runtimes": {"own": {"path": str(runc)}}}
    runc.write_text("#!/bin/sh\nprintf '%s\\n' \"$@\"; exit 7\n")
    runc.chmod(0o700)
    wrapper.write_text(runtime.wrapper_script(daemon, bundle / "gate"))
    if environment is not None:
        (bundle / "config.json").write_text(json.dumps({"process": {"env": environment}}))
        (bundle / "init.pid").write_text("4242")
    command = ["sh", wrapper, *arguments]
    return subprocess.Popen(command, cwd=bundle, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def assert_runtime_ran(process, arguments):
    assert (process.communicate(timeout=30)[0].splitlines(), process.returncode) == (arguments, 7)


def gate_in(bundle):
    gate = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    gate.bind(str(bundle / "gate"))
    gate.listen()
    gate.settimeout(30)
    return gate


def test_the_wrapper_holds_a_task_with_a_role_across_a_restart_of_the_endpoint(bundle):
    process = launch(bundle, START)
    with gate_in(bundle) as gate:
        gate.accept()[0].close()
        with gate.accept()[0] as connection:
            assert connection.recv(256) == f"{CONTAINER} 4242".encode()
            assert process.poll() is None
            connection.send(b"\n")

    assert_runtime_ran(process, START)


@pytest.mark.parametrize("hangs", [False, True])
def test_the_wrapper_starts_a_task_whose_endpoint_is_missing_or_hangs(bundle, monkeypatch, hangs):
    monkeypatch.setattr(runtime, "HOLD_SECONDS", 0.1)
    with gate_in(bundle):
        if not hangs:
            (bundle / "gate").unlink()

        assert_runtime_ran(launch(bundle, START), START)


@pytest.mark.parametrize(
    ("arguments", "environment"),
    [
        (START, ["PATH=/bin"]),
        (START, None),
        (["create", "--bundle", "start", "--no-pivot", CONTAINER], WITH_ROLE),
        (["--version"], WITH_ROLE),
    ],
)
def test_the_wrapper_passes_every_other_call_straight_to_the_runtime(bundle, arguments, environment):
    with gate_in(bundle) as gate:
        assert_runtime_ran(launch(bundle, arguments, environment), arguments)

        gate.setblocking(False)
        with pytest.raises(BlockingIOError):
            gate.accept()
