"""A command that exits during a login in another thread leaves no process, key or session."""

import os
import socket
import subprocess
import sys

import pytest

pytestmark = pytest.mark.needs("ssh")

COMMAND = """
import sys
from unittest.mock import Mock
from quorate.cli.command import run_command
from quorate.client.access import leader_engine, session_manager, ssh
from quorate.client.access.early_login import early_login

plugin = "import socket; s = socket.socket(socket.AF_UNIX); s.connect('plugin'); s.recv(1)"
environment = {session_manager.RESPONSE_VARIABLE: '{"SessionId": "terminated"}'}
session_manager.start_session = lambda *_: Mock(argv=[sys.executable, "-c", plugin], environment=environment)
ssm = Mock(terminate_session=lambda SessionId: open(SessionId, "w").close())
session_manager._termination_client = lambda *_: ssm
ssh.require_plugin = Mock()
leader_engine.managers_leader_first = lambda _: [Mock(instance="i-1")] * 3

def run(_):
    with early_login(Mock(session=Mock(region_name="us-east-1"))):
        sys.stdin.read()
        raise KeyboardInterrupt

run_command("quorate", run)
"""


@pytest.mark.slow
def test_an_interrupt_ends_the_handshake_with_a_silent_node(tmp_path_factory, monkeypatch):
    folder = tmp_path_factory.mktemp("l")
    monkeypatch.chdir(folder)
    environment = {**os.environ, "TMPDIR": str(folder)}
    with socket.create_server("plugin", family=socket.AF_UNIX) as listener:
        listener.settimeout(60)
        with subprocess.Popen(
            [sys.executable, "-c", COMMAND], stdin=subprocess.PIPE, env=environment
        ) as command:
            plugin, _ = listener.accept()

    with plugin:
        plugin.settimeout(5)
        assert (command.returncode, plugin.recv(1)) == (130, b"")
    assert not list(folder.glob("quorate-*"))
    assert (folder / "terminated").exists()
