"""Authorize an SSH key with EC2 Instance Connect, and start a Session Manager session to sshd.

The session-manager-plugin transports the data. It is invoked as the AWS CLI invokes it
(awscli/customizations/sessionmanager.py).
"""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

from boto3.session import Session
from botocore.exceptions import ClientError

from quorate.contract.node_access import LOGIN_USER, SSH_DOCUMENT, SSH_PORT
from quorate.errors import Failed, Unknown
from quorate.operations.aws_errors import translate_aws_errors
from quorate.operations.aws_session import CALLS
from quorate.operations.cluster.access.find_nodes import RunningNode

PLUGIN = "session-manager-plugin"
INSTALL_PLUGIN = (
    "https://docs.aws.amazon.com/systems-manager/latest/userguide/"
    "session-manager-working-with-install-plugin.html"
)
RESPONSE_VARIABLE = "AWS_SSM_START_SESSION_RESPONSE"
LAST_WITHOUT_VARIABLE = (1, 2, 497, 0)
"""Up to this version the plugin takes the session's token as an argument, where every user can read it."""


@dataclass(frozen=True)
class PluginCall:
    """A single-use command that connects its standard input and output to a node's sshd."""

    argv: tuple[str, ...]
    environment: Mapping[str, str] = field(repr=False)


def require_plugin() -> None:
    """Raise Failed unless a supported session-manager-plugin is installed."""
    if shutil.which(PLUGIN) is None:
        raise Failed(
            f"{PLUGIN} is not on PATH, and is required to connect to nodes. Install it: {INSTALL_PLUGIN}"
        )
    try:
        output = subprocess.run(
            [PLUGIN, "--version"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        ).stdout.strip()
    except OSError as error:
        raise Failed(f"{PLUGIN} cannot be run: {error.strerror}. Reinstall it: {INSTALL_PLUGIN}") from None
    if not _is_supported(output):
        version = ".".join(map(str, LAST_WITHOUT_VARIABLE))
        raise Failed(
            f"{PLUGIN} has version {output!r:.40}, but must be newer than {version}: older versions expose "
            f"the session token in the process list. Upgrade it: {INSTALL_PLUGIN}"
        )


def _is_supported(version: str) -> bool:
    if not re.fullmatch(r"\d+(\.\d+)+", version):
        return False
    numbers = tuple(int(part) for part in version.split("."))
    return numbers > LAST_WITHOUT_VARIABLE


def start_session(session: Session, node: RunningNode, public_key: str) -> PluginCall:
    """Authorize the key on the node for one minute, and start a session to its sshd.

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
    profile = os.environ.get("AWS_PROFILE", "")
    arguments = (ssm.meta.region_name, "StartSession", profile, json.dumps(request), ssm.meta.endpoint_url)
    return PluginCall((PLUGIN, RESPONSE_VARIABLE, *arguments), {**os.environ, RESPONSE_VARIABLE: response})


@contextmanager
def _opening(call: str, node: RunningNode) -> Iterator[None]:
    """Convert AWS errors into ours, with advice for denied access and disconnected nodes."""
    with translate_aws_errors(f"{call} for {node.name}"):
        try:
            yield
        except ClientError as error:
            detail = error.response.get("Error", {})
            if detail.get("Code") == "AccessDeniedException":
                raise Failed(
                    f"{call} for {node.name} was denied: {detail.get('Message')}. The stack output "
                    "`operatorPolicy` grants this permission, unless the stack sets `access: none`"
                ) from error
            if detail.get("Code") == "TargetNotConnected":
                raise Unknown(
                    f"{node.name} is not connected to Session Manager: it is starting or unreachable, its "
                    "image has no SSM agent, or the stack sets `access: none`. Check "
                    "`quorate cluster status`"
                ) from error
            raise
