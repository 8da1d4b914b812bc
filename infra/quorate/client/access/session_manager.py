"""Authorize an SSH key with EC2 Instance Connect, and start and end a Session Manager session to sshd.

The session-manager-plugin transports the data. It is invoked as the AWS CLI invokes it
(awscli/customizations/sessionmanager.py).
"""

from __future__ import annotations

import atexit
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from boto3.session import Session
from botocore.config import Config
from botocore.credentials import ProcessProvider
from botocore.exceptions import ClientError

from quorate.client.access.find_nodes import RunningNode
from quorate.client.aws.delegated_credentials import delegate_credentials
from quorate.client.aws.errors import is_denied_by_organization, translate_aws_errors
from quorate.client.aws.session import CALLS, needs_mfa
from quorate.contract.node_access import LOGIN_USER, SSH_DOCUMENT, SSH_PORT
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest

PLUGIN = "session-manager-plugin"
INSTALL_PLUGIN = (
    "https://docs.aws.amazon.com/systems-manager/latest/userguide/"
    "session-manager-working-with-install-plugin.html"
)
RESPONSE_VARIABLE = "AWS_SSM_START_SESSION_RESPONSE"
LAST_WITHOUT_VARIABLE = (1, 2, 497, 0)
"""Up to this version the plugin takes the session's token as an argument, where every user can read it."""
RECOMMENDED_VERSION = (1, 2, 835, 0)
"""The first with both of AWS's fixes for resuming a session. AWS supports none before 1.2.764.0."""
_TERMINATION = Config(
    connect_timeout=2, read_timeout=3, retries={"total_max_attempts": 2, "mode": "standard"}
)
"""Short, because a command that has lost its network waits for this call before it exits or reconnects."""


class LoginError(Unknown):
    """A login failed, which says nothing about the state of the swarm."""


@dataclass(frozen=True)
class PluginCall:
    """A single-use command that connects its standard input and output to a node's sshd."""

    argv: tuple[str, ...]
    environment: Mapping[str, str] = field(repr=False)


def require_plugin() -> None:
    """Raise Failed unless a supported session-manager-plugin is installed."""
    version = _installed_version()
    if _numbers(version) <= LAST_WITHOUT_VARIABLE:
        last = ".".join(map(str, LAST_WITHOUT_VARIABLE))
        raise Failed(
            f"{PLUGIN} has version {version!r:.40}, but must be newer than {last}: older versions expose "
            f"the session token in the process list. Upgrade it: {INSTALL_PLUGIN}"
        )


def login_advice(region: str) -> str:
    """Return what to check if a session does not connect. ssh discards the plugin's own messages."""
    version = _installed_version()
    advice = (
        f"A login needs a WebSocket to ssmmessages.{region}.amazonaws.com, which a proxy may block, and the "
        f"permission ssmmessages:OpenDataChannel. {PLUGIN} has version {version:.40}"
    )
    if _numbers(version) < RECOMMENDED_VERSION:
        recommended = ".".join(map(str, RECOMMENDED_VERSION))
        advice += f"; upgrade it to {recommended} or later"
    return advice


def _installed_version() -> str:
    if shutil.which(PLUGIN) is None:
        raise Failed(
            f"{PLUGIN} is not on PATH, and is required to connect to nodes. Install it: {INSTALL_PLUGIN}"
        )
    try:
        return subprocess.run(
            [PLUGIN, "--version"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        ).stdout.strip()
    except OSError as error:
        raise Failed(f"{PLUGIN} cannot be run: {error.strerror}. Reinstall it: {INSTALL_PLUGIN}") from None


def _numbers(version: str) -> tuple[int, ...]:
    if not re.fullmatch(r"\d+(\.\d+)+", version):
        return ()
    return tuple(int(part) for part in version.split("."))


@contextmanager
def open_session(session: Session, node: RunningNode, public_key: str) -> Iterator[PluginCall]:
    """Start a session that is terminated with the block or this process. Raises like `start_session`.

    The plugin's exit does not end a session: AWS keeps it, and its connection to sshd, for a resume.
    """
    with tempfile.TemporaryDirectory(prefix="quorate-") as folder:
        with _opening("ssm StartSession", node):
            ssm = _termination_client(session)
            environment = {**os.environ, **delegate_credentials(os.environ, Path(folder))}
        plugin = start_session(session, node, public_key, environment)
        session_id = json.loads(plugin.environment[RESPONSE_VARIABLE])["SessionId"]

        @atexit.register  # A daemon thread runs no `finally` at exit.
        def terminate() -> None:
            # No failure may replace the command's result. The node then ends the login by itself.
            with suppress(Exception):
                ssm.terminate_session(SessionId=session_id)

        try:
            yield plugin
        finally:
            terminate()
            atexit.unregister(terminate)


def _termination_client(session: Any) -> Any:
    """Return an SSM client that fails, instead of asking for a code, once an MFA session has expired."""
    credentials = session.get_credentials()
    may_prompt = credentials and (credentials.method == ProcessProvider.METHOD or needs_mfa())
    if not may_prompt:
        return session.client("ssm", config=_TERMINATION)
    keys = credentials.get_frozen_credentials()
    return session.client(
        "ssm",
        config=_TERMINATION,
        aws_access_key_id=keys.access_key,
        aws_secret_access_key=keys.secret_key,
        aws_session_token=keys.token,
    )


def start_session(
    session: Session, node: RunningNode, public_key: str, environment: Mapping[str, str] | None = None
) -> PluginCall:
    """Authorize the key on the node for one minute, and start a session that the caller must terminate.

    The plugin finds its credentials through `environment`, which defaults to that of this process.
    Raises Failed if a permission is missing, and Unknown if AWS or the SSM agent does not respond.
    """
    with _opening("ec2-instance-connect SendSSHPublicKey", node):
        connect: Any = session.client("ec2-instance-connect", config=CALLS)
        connect.send_ssh_public_key(
            InstanceId=node.instance, InstanceOSUser=LOGIN_USER, SSHPublicKey=public_key
        )
    request = {
        "Target": node.instance,
        "DocumentName": SSH_DOCUMENT,
        "Parameters": {"portNumber": [str(SSH_PORT)]},
    }
    with _opening("ssm StartSession", node):
        ssm: Any = session.client("ssm", config=CALLS)
        result = ssm.start_session(**request)
        if not all(result.get(name) for name in ("SessionId", "TokenValue", "StreamUrl")):
            raise Unknown(f"ssm StartSession for {node.name}: the response contains no session. Try again")
    response = json.dumps({name: result[name] for name in ("SessionId", "TokenValue", "StreamUrl")})
    environment = environment or os.environ
    # Unlike boto3, the plugin would prefer this profile to exported keys.
    profile = "" if environment.get("AWS_ACCESS_KEY_ID") else environment.get("AWS_PROFILE", "")
    arguments = (ssm.meta.region_name, "StartSession", profile, json.dumps(request), ssm.meta.endpoint_url)
    return PluginCall((PLUGIN, RESPONSE_VARIABLE, *arguments), {**environment, RESPONSE_VARIABLE: response})


@contextmanager
def _opening(call: str, node: RunningNode) -> Iterator[None]:
    """Convert AWS errors into ours, with advice for denied access and disconnected nodes."""
    with translate_aws_errors(f"{call} for {node.name}"):
        try:
            yield
        except ClientError as error:
            detail = error.response.get("Error", {})
            if detail.get("Code") == "AccessDeniedException" and not is_denied_by_organization(error):
                raise Failed(
                    f"{call} for {node.name} was denied: {detail.get('Message')}. The stack output "
                    "`operatorPolicy` grants this permission, unless the stack sets `access: none`",
                    aws_code=detail["Code"],
                ) from error
            if detail.get("Code") == "TargetNotConnected":
                raise Unknown(
                    f"{node.name} is not connected to Session Manager: it is starting or unreachable, its "
                    "image has no SSM agent, or the stack sets `access: none`. Check "
                    f"{suggest('cluster status')}",
                    aws_code=detail["Code"],
                ) from error
            raise
