"""Implement SendSSHPublicKey, and the calls that start, list, resume and terminate sessions.

Sources: the EC2 Instance Connect and Systems Manager API references. A key stays in instance metadata for 60
seconds. StartSession returns TargetNotConnected unless the instance's role allows all five SSM agent actions.
"""

from __future__ import annotations

import json
import time
from base64 import b64encode
from collections.abc import Callable
from dataclasses import dataclass
from secrets import token_bytes, token_hex, token_urlsafe
from threading import Lock
from typing import Any, Protocol
from uuid import uuid4

from quorate_lab.cloud import calls
from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.principals import Judge, Principal
from quorate_lab.cloud.timing import Clock
from quorate_lab.cloud.views import InstanceView

SEND_KEY = "ec2-instance-connect:SendSSHPublicKey"
START_SESSION = "ssm:StartSession"
RESUME_SESSION = "ssm:ResumeSession"
TERMINATE_SESSION = "ssm:TerminateSession"
DESCRIBE_SESSIONS = "ssm:DescribeSessions"
AGENT_CALLS = (
    "ssm:UpdateInstanceInformation",
    "ssmmessages:CreateControlChannel",
    "ssmmessages:OpenControlChannel",
    "ssmmessages:CreateDataChannel",
    "ssmmessages:OpenDataChannel",
)
SSH_DOCUMENT = "AWS-StartSSHSession"
KEY_SECONDS = 60
KEY_TYPES = ("ssh-ed25519 ", "ssh-rsa ")


class SsmAgents(Protocol):
    """The interface through which the simulated Session Manager reaches the lab's hosts."""

    def stream_url(self, instance_id: str) -> str | None:
        """Return the Session Manager stream URL for an instance, or None if it cannot reach AWS."""

    def is_open(self, token: str) -> bool:
        """Return whether the session that redeemed this token is still connected to its host."""

    def end(self, token: str) -> None:
        """Disconnect the session that redeemed this token from its client and its host."""


@dataclass(frozen=True)
class _Session:
    target: str
    access_key_id: str
    token: str
    stream_url: str
    agents: SsmAgents


@dataclass(frozen=True)
class _SentKey:
    instance_id: str
    user: str
    until: float
    entry: str


class Sessions:
    """Tracks the SSH keys sent to instances, and all sessions."""

    def __init__(
        self, instance: Callable[[str], InstanceView | None], judge: Callable[[], Judge], clock: Clock
    ) -> None:
        self.agents: SsmAgents | None = None
        """While this is None, StartSession fails with TargetNotConnected."""
        self._instance = instance
        self._judge = judge
        self._clock = clock
        self._lock = Lock()
        self._keys: list[_SentKey] = []
        self._started: dict[str, tuple[str, int]] = {}
        self._sessions: dict[str, _Session] = {}

    def answer(self, call: Call) -> Answer | None:
        """Respond to a call about keys or sessions, or return None for others. Needs the cloud's lock."""
        handler = {
            SEND_KEY: self._send_key,
            START_SESSION: self._start,
            RESUME_SESSION: self._resume,
            TERMINATE_SESSION: self._terminate,
            DESCRIBE_SESSIONS: self._describe,
        }.get(call.name)
        return handler(call) if handler else None

    def started_by(self, session_id: str) -> str:
        """Return the access key that started a session, or an empty string. Needs the cloud's lock."""
        session = self._sessions.get(session_id)
        return session.access_key_id if session else ""

    def active_keys(self, instance_id: str, user: str) -> str | None:
        """Return the metadata value that lists a user's active SSH keys, or None if there are none."""
        now = self._clock()
        with self._lock:
            self._keys = [key for key in self._keys if key.until > now]
            entries = [key.entry for key in self._keys if (key.instance_id, key.user) == (instance_id, user)]
        return "".join(entries) or None

    def redeem(self, token: str) -> tuple[str, int] | None:
        """Consume a Session Manager token, and return its instance ID and port, or None if it is unknown."""
        with self._lock:
            return self._started.pop(token, None)

    def _send_key(self, call: Call) -> Answer:
        instance_id, user, key = (
            str(call.parameters.get(name, "")) for name in ("InstanceId", "InstanceOSUser", "SSHPublicKey")
        )
        view = self._instance(instance_id)
        if view is None:
            return calls.error(call, "EC2InstanceNotFoundException", "Instance not found.")
        if not view.running:
            return calls.error(call, "EC2InstanceStateInvalidException", f"The instance is {view.state}.")
        if not key.startswith(KEY_TYPES) or "\n" in key.strip():
            return calls.error(call, "InvalidArgsException", "The key is no public key of RSA or ED25519.")
        request = str(uuid4())
        # The format that AWS's key command reads: four comments, the key, and a signature (random bytes
        # here).
        fields = {"Timestamp": int(time.time()) + KEY_SECONDS, "Instance": instance_id}
        fields |= {"Caller": call.access_key_id, "Request": request}
        lines = [*(f"#{name}={value}" for name, value in fields.items()), key.strip()]
        entry = "\n".join([*lines, b64encode(token_bytes(256)).decode(), "", ""])
        with self._lock:
            self._keys.append(_SentKey(instance_id, user, self._clock() + KEY_SECONDS, entry))
        return _json({"RequestId": request, "Success": True})

    def _start(self, call: Call) -> Answer:
        target = str(call.parameters.get("Target", ""))
        if call.parameters.get("DocumentName") != SSH_DOCUMENT:
            return calls.error(call, "InvalidDocument", f"The lab supports only the document {SSH_DOCUMENT}.")
        port = "".join(call.parameters.get("Parameters", {}).get("portNumber", ["22"]))
        if not port.isdecimal() or not 0 < int(port) < 65536:
            return calls.error(call, "InvalidParameters", "portNumber is no port.")
        stream = self.agents.stream_url(target) if self.agents and self._agent_is_allowed(target) else None
        if self.agents is None or stream is None:
            return calls.error(call, "TargetNotConnected", f"{target} is not connected.")
        token = token_urlsafe(48)
        with self._lock:
            self._started[token] = (target, int(port))
        session_id = f"lab-{token_hex(8)}"
        self._sessions[session_id] = _Session(target, call.access_key_id, token, stream, self.agents)
        return _json({"SessionId": session_id, "TokenValue": token, "StreamUrl": stream})

    def _resume(self, call: Call) -> Answer:
        """Only AWS's plugin resumes, through a relay that still holds the connection for this token."""
        session_id = str(call.parameters.get("SessionId"))
        session = self._sessions.get(session_id)
        if session is None or not self._is_active(session):
            return calls.error(call, "DoesNotExistException", f"{session_id} is not an active session.")
        return _json({"SessionId": session_id, "TokenValue": session.token, "StreamUrl": session.stream_url})

    def _terminate(self, call: Call) -> Answer:
        session_id = str(call.parameters.get("SessionId"))
        session = self._sessions.get(session_id)
        if session and self.redeem(session.token) is None:
            session.agents.end(session.token)
        return _json({"SessionId": session_id})

    def _describe(self, call: Call) -> Answer:
        if call.parameters.get("Filters"):
            return calls.error(call, "InvalidFilterKey", "The lab does not filter sessions.")
        wants_active = call.parameters.get("State") == "Active"
        sessions = [
            {"SessionId": session_id, "Target": session.target}
            for session_id, session in self._sessions.items()
            if self._is_active(session) == wants_active
        ]
        return _json({"Sessions": sessions})

    def _is_active(self, session: _Session) -> bool:
        with self._lock:
            return session.token in self._started or session.agents.is_open(session.token)

    def _agent_is_allowed(self, instance_id: str) -> bool:
        view = self._instance(instance_id)
        if view is None or not view.running or view.role_name is None:
            return False
        agent = Principal("", instance_id, view.role_name)
        agent_calls = (
            Call(service, action, view.region, "", "json", from_vpc=True)
            for service, action in _agent_calls()
        )
        return all(self._judge()(agent, call) is None for call in agent_calls)


def _agent_calls() -> list[list[str]]:
    return [name.split(":") for name in AGENT_CALLS]


def _json(document: dict[str, Any]) -> Answer:
    return Answer(200, json.dumps(document).encode(), "application/x-amz-json-1.1")
