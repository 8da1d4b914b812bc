"""The real commands start and terminate sessions in the lab's cloud. Scripts replace ssh and the plugin."""

import json
import os
import signal
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import boto3
import pytest
from botocore.configloader import load_config
from botocore.credentials import DeferredRefreshableCredentials
from botocore.exceptions import EndpointConnectionError

from quorate.cli.cluster import main as cluster_command
from quorate.client.access import heartbeat
from quorate.client.access.engine_tunnel import READY, engine_tunnel
from quorate.client.access.find_nodes import RunningNode
from quorate.client.access.session_manager import PLUGIN, RESPONSE_VARIABLE, open_session
from quorate.client.background import SharedSession
from quorate.components.iam.access_policies import node_sessions
from quorate.errors import Unknown
from quorate.resources import resource_path
from quorate.settings import Settings
from quorate_lab.cloud import Cloud, Timing

from ....lab.waiting import eventually
from ...lab.cloud.conftest import Aws, ManualClock

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl a-test"
PROFILE = "[profile work]\naws_access_key_id = stored\naws_secret_access_key = secret\n"


@pytest.fixture(scope="module")
def account():
    clock = ManualClock()
    with Cloud(timing=Timing(health_check=3600.0, launch_backoff=0.0, clock=clock)) as cloud:
        cloud.sessions.agents = SimpleNamespace(stream_url=lambda _: "unused", is_open=lambda _: False)
        aws = Aws(cloud, clock)
        role = aws.role("node", *node_sessions(Settings.model_construct()))
        tag = {"Key": "quorate:cluster", "Value": "prod", "PropagateAtLaunch": True}
        aws.group("prod", template=aws.template(IamInstanceProfile={"Arn": role}), Tags=[tag])
        (instance,) = aws.wait_for_states(["InService"], "prod")
        yield SimpleNamespace(cloud=cloud, ssm=aws.client("ssm"), node=RunningNode(instance, "node", "", ""))


@pytest.fixture(autouse=True)
def install(account, tmp_path, monkeypatch):
    """Select the account, and return a function that puts a script on PATH."""
    variables = {
        "HOME": tmp_path,
        "PATH": f"{tmp_path}:{os.environ['PATH']}",
        "QUORATE_CLUSTER": "prod",
        "AWS_ENDPOINT_URL": account.cloud.endpoint,
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_DEFAULT_REGION": "us-east-1",
        "AWS_ACCESS_KEY_ID": "exported",
        "AWS_SECRET_ACCESS_KEY": "secret",
        "AWS_CONFIG_FILE": tmp_path / "config",
        "AWS_PROFILE": "work",
    }
    for name, value in variables.items():
        monkeypatch.setenv(name, str(value))
    (tmp_path / "config").write_text(PROFILE)

    def install(name, script):
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)

    install(PLUGIN, "echo 1.2.835.0; exec cat")
    install("docker", "")
    yield install
    for session in open_sessions(account):
        account.ssm.terminate_session(SessionId=session["SessionId"])


def open_sessions(account):
    return account.ssm.describe_sessions(State="Active")["Sessions"]


@pytest.mark.needs("ssh")
def test_a_shell_terminates_its_session_and_works_with_an_older_plugin(account, install):
    install(PLUGIN, "echo 1.2.536.0")
    install("ssh", "exit 7")
    assert cluster_command.run(["shell", account.node.instance]) == 7
    assert not open_sessions(account)


@pytest.mark.parametrize("command", [["shell"], ["docker", "--node"]])
@pytest.mark.parametrize(
    ("version", "advice"), [("1.2.814.0", "; upgrade it to 1.2.835.0 or later"), ("1.2.835.0", "")]
)
@pytest.mark.needs("ssh")
def test_a_failed_login_names_its_needs_and_leaves_no_session(account, install, command, version, advice):
    install(PLUGIN, f"echo {version}")
    install("ssh", "exit 255")
    with pytest.raises(Unknown, match=r"ssmmessages\.us-east-1\.amazonaws\.com.*OpenDataChannel") as error:
        cluster_command.run([*command, account.node.instance, "--", "ps"])
    assert str(error.value).endswith(version + advice)
    assert not open_sessions(account)


@pytest.mark.needs("ssh")
def test_a_refused_key_is_not_blamed_on_the_connection(account, install):
    install("ssh", "echo 'admin@node: Permission denied (publickey).' >&2; exit 255")
    with pytest.raises(Unknown, match=r"Permission denied.*instance metadata") as error:
        cluster_command.run(["docker", "--node", account.node.instance, "--", "ps"])
    assert "proxy" not in str(error.value)


@pytest.mark.needs("ssh")
def test_the_proxy_terminates_its_session_when_ssh_hangs_up(account):
    command = ["env", "--default-signal=HUP", sys.executable, "-m", "quorate", "cluster", "proxy"]
    with subprocess.Popen(
        [*command, account.node.instance], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as proxy:
        assert proxy.stdout.readline() and open_sessions(account)
        proxy.send_signal(signal.SIGHUP)
        proxy.wait(60)
    assert not open_sessions(account)


def run_proxy_after(setup, account):
    """Run the proxy in a process that first executes `setup`, which decides when to call `hang_up`."""
    program = f"""
import signal
from quorate.cli.main import main

def hang_up():
    print("hanging up", flush=True)
    signal.raise_signal(signal.SIGHUP)

signal.signal(signal.SIGHUP, signal.SIG_DFL)
{setup}
main()
"""
    command = [sys.executable, "-c", program, "cluster", "proxy", account.node.instance]
    proxy = subprocess.run(command, input=b"", capture_output=True, timeout=60, check=False)
    assert b"hanging up\n" in proxy.stdout, proxy.stderr
    return proxy


@pytest.mark.slow
@pytest.mark.needs("ssh")
def test_a_hangup_while_the_session_is_terminated_does_not_cancel_the_request(account):
    setup = """
from botocore.handlers import BUILTIN_HANDLERS
BUILTIN_HANDLERS.append(("before-send.ssm.TerminateSession", lambda **_: hang_up()))
"""
    proxy = run_proxy_after(setup, account)
    assert (proxy.returncode, open_sessions(account)) == (0, [])


@pytest.mark.slow
@pytest.mark.needs("ssh")
def test_a_hangup_before_the_response_to_start_session_leaves_no_session(account):
    setup = """
from botocore.handlers import BUILTIN_HANDLERS
BUILTIN_HANDLERS.append(("before-parse.ssm.StartSession", lambda **_: hang_up()))
"""
    run_proxy_after(setup, account)
    assert not open_sessions(account)


@pytest.mark.slow
@pytest.mark.needs("ssh")
def test_a_hangup_while_the_plugin_starts_leaves_no_plugin(account, install, tmp_path):
    install(PLUGIN, '[ "$1" = --version ] && exec echo 1.2.835.0; exec sleep 30 >&- 2>&-')
    setup = f"""
import pathlib, subprocess

class Popen(subprocess.Popen):
    def __init__(self, argv, **options):
        super().__init__(argv, **options)
        if "StartSession" in argv:
            pathlib.Path("{tmp_path}/pid").write_text(str(self.pid))
            hang_up()

subprocess.Popen = Popen
"""
    proxy = run_proxy_after(setup, account)
    assert not open_sessions(account)
    with pytest.raises(ProcessLookupError):
        os.kill(int((tmp_path / "pid").read_text()), signal.SIGKILL)
    assert proxy.returncode == 128 + signal.SIGHUP, "the plugin did not get the hangup"


def test_a_failed_termination_does_not_replace_the_result(account):
    session = boto3.Session()
    offline = Mock(side_effect=EndpointConnectionError(endpoint_url="ssm"))
    session.events.register("before-call.ssm.TerminateSession", offline)
    with open_session(session, account.node, KEY):
        pass
    assert offline.called


@pytest.mark.parametrize(
    ("setting", "method"),
    [
        ("role_arn = role\nmfa_serial = device", "assume-role"),
        ("credential_process = vault", "custom-process"),
    ],
)
def test_termination_asks_for_no_mfa_code(account, tmp_path, setting, method):
    (tmp_path / "config").write_text(f"{PROFILE}{setting}\n")
    keys = {"access_key": "role", "secret_key": "s", "token": "t", "expiry_time": "2099-01-01T00:00:00Z"}
    prompt = Mock(return_value=keys)
    session = boto3.Session()
    session._session._credentials = DeferredRefreshableCredentials(prompt, method)
    with open_session(session, account.node, KEY):
        session.get_credentials().refresh_needed = lambda *_: True
    assert prompt.call_count == 1
    assert not open_sessions(account)


@pytest.mark.parametrize(("key", "source"), [("exported", "env"), ("stored", "custom-process")])
def test_the_plugin_gets_the_credentials_that_started_the_session(account, monkeypatch, key, source):
    if key == "stored":
        monkeypatch.delenv("AWS_ACCESS_KEY_ID")
    with open_session(boto3.Session(), account.node, KEY) as plugin:
        for name, value in plugin.environment.items():
            monkeypatch.setenv(name, value)
        credentials = boto3.Session(profile_name=plugin.argv[4] or None).get_credentials()
        assert (credentials.access_key, credentials.method) == (key, source)


def test_no_secret_is_in_the_plugins_arguments_or_files(account, monkeypatch):
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "the-secret-key")
    with open_session(boto3.Session(), account.node, KEY) as plugin:
        folder = Path(plugin.environment["AWS_CONFIG_FILE"]).parent
        visible = " ".join([*plugin.argv, *map(Path.read_text, folder.iterdir())])
    assert json.loads(plugin.environment[RESPONSE_VARIABLE])["TokenValue"] not in visible
    assert "the-secret-key" not in visible
    assert not folder.exists()


def test_the_plugin_reads_no_mfa_code_from_the_ssh_stream(account, tmp_path):
    role = "role_arn = arn:aws:iam::123456789012:role/operator\nsource_profile = work\n"
    (tmp_path / "config").write_text(f"{PROFILE}{role}mfa_serial = arn:aws:iam::123456789012:mfa/operator\n")
    with open_session(boto3.Session(), account.node, KEY) as plugin:
        profile = load_config(plugin.environment["AWS_CONFIG_FILE"])["profiles"]["default"]
        # Go's SDK gives this process the plugin's standard input.
        result = subprocess.run(
            ["sh", "-c", f"unset AWS_ACCESS_KEY_ID; {profile['credential_process']}; cat"],
            env=plugin.environment,
            input=b"SSH packet\n",
            capture_output=True,
            start_new_session=True,
            check=True,
        )
    assert result.stdout == b"SSH packet\n"
    assert b"duration_seconds" in result.stderr


@pytest.mark.needs("ssh")
def test_a_login_works_in_a_deleted_directory(account, install, monkeypatch, tmp_path):
    install("ssh", "exit 7")
    (tmp_path / "deleted").mkdir()
    monkeypatch.chdir(tmp_path / "deleted")
    (tmp_path / "deleted").rmdir()
    assert cluster_command.run(["shell", account.node.instance]) == 7


@pytest.mark.needs("ssh")
def test_a_tunnel_sends_heartbeats_and_terminates_its_session(account, install, monkeypatch, tmp_path):
    monkeypatch.setattr(heartbeat, "_INTERVAL_SECONDS", 0.01)
    install("ssh", f"echo {READY}; read first && read second && touch ~/received")
    with engine_tunnel(SharedSession(boto3.Session()), account.node):
        eventually((tmp_path / "received").exists, seconds=30)
    assert not open_sessions(account)


@pytest.mark.parametrize(("redirection", "code"), [("", -signal.SIGTERM), ("</dev/null", 0)])
@pytest.mark.needs("ssh")
def test_a_node_ends_a_silent_login_but_not_a_finished_one(account, install, monkeypatch, redirection, code):
    if not redirection:
        monkeypatch.setattr(heartbeat, "_TIMEOUT_SECONDS", 0.01)
    # This script is the command's parent, as sshd is.
    install("ssh", f'for command; do :; done; sh -c "$command" {redirection}; exit')
    with engine_tunnel(boto3.Session(), account.node) as tunnel:
        assert tunnel._ssh.wait(30) == code


def test_a_node_keeps_watching_after_each_heartbeat():
    command = ["sh", "-c", f"({heartbeat.watch_command()}); cat"]
    unread = subprocess.check_output(command, input=b"\n\n\n")
    assert unread == b""


def test_a_node_tolerates_late_heartbeats_for_less_than_three_minutes():
    assert 4 * heartbeat._INTERVAL_SECONDS <= heartbeat._TIMEOUT_SECONDS < 180


def test_the_images_sshd_ends_a_silent_login_within_three_minutes():
    text = resource_path("images/packer/rootfs/access/etc/ssh/sshd_config.d/10-quorate.conf").read_text()
    settings = dict(line.split(maxsplit=1) for line in text.splitlines())
    probes = int(settings["ClientAliveCountMax"]) + 1
    # OpenSSH 9.2 takes almost twice the configured time.
    assert probes > 1 and 0 < 2 * probes * int(settings["ClientAliveInterval"]) < 180
