"""Identify who made an AWS call: an instance, a session of an assumed role, or the lab's user."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from threading import Lock

from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.denials import CallDenial


@dataclass(frozen=True)
class Credentials:
    """A role's temporary credentials, from the metadata service or from AssumeRole."""

    access_key_id: str
    secret_access_key: str
    token: str
    expiration: datetime
    last_updated: datetime
    role_name: str

    def __repr__(self) -> str:
        return f"Credentials({self.access_key_id}, role={self.role_name}, until={self.expiration:%H:%M:%S})"


@dataclass(frozen=True)
class Principal:
    """The identity that signed an AWS call.

    For the lab's operator, `instance_id` and `role_name` are None. A session from AssumeRole has a
    `session_name` instead of an `instance_id`, and `assumed_on` is the instance that requested it, if any.
    """

    access_key_id: str
    instance_id: str | None = None
    role_name: str | None = None
    session_name: str | None = None
    assumed_on: str | None = None

    @property
    def is_instance(self) -> bool:
        return self.instance_id is not None

    @property
    def is_role(self) -> bool:
        """Whether the caller is an instance or a session from AssumeRole."""
        return self.is_instance or self.session_name is not None

    @property
    def name(self) -> str:
        """The caller's name in call counts and denials: `role/instance`, `role/session` or `operator`."""
        return f"{self.role_name}/{self.instance_id or self.session_name}" if self.is_role else "operator"


Judge = Callable[[Principal, Call], CallDenial | None]
"""Returns why a call is denied, or None to let it through. It is called with the cloud's lock held."""


def allow(_principal: Principal, _call: Call) -> CallDenial | None:
    """Allow every AWS call. Use this in place of IAM policy evaluation."""
    return None


@dataclass(frozen=True)
class _Issued:
    credentials: Credentials
    principal: Principal


class IssuedCredentials:
    """Tracks the credentials issued to instances and role sessions, by access key."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._by_key: dict[str, _Issued] = {}
        self._current: dict[str, _Issued] = {}

    def record(self, instance_id: str, credentials: Credentials) -> None:
        """Set the instance's current credentials. Its earlier ones stay valid until they expire."""
        principal = Principal(credentials.access_key_id, instance_id, credentials.role_name)
        issued = _Issued(credentials, principal)
        with self._lock:
            self._by_key[credentials.access_key_id] = issued
            self._current[instance_id] = issued

    def record_session(self, credentials: Credentials, principal: Principal) -> None:
        """Add the credentials of a session from AssumeRole."""
        with self._lock:
            self._by_key[credentials.access_key_id] = _Issued(credentials, principal)

    def current(self, instance_id: str, role_name: str) -> Credentials | None:
        """Return the instance's credentials, or None after half their lifetime or if its role has changed."""
        with self._lock:
            issued = self._current.get(instance_id)
        if issued is None or issued.credentials.role_name != role_name:
            return None
        lifetime = issued.credentials.expiration - issued.credentials.last_updated
        age = datetime.now(UTC) - issued.credentials.last_updated
        return issued.credentials if age < lifetime / 2 else None

    def principal(self, access_key_id: str) -> Principal:
        """Return the principal for an access key. Keys not issued to a role belong to the operator."""
        with self._lock:
            issued = self._by_key.get(access_key_id)
        return issued.principal if issued else Principal(access_key_id)

    def refuses(self, call: Call) -> str | None:
        """Return AWS's error code if a role's credentials have expired or have a wrong session token."""
        with self._lock:
            issued = self._by_key.get(call.access_key_id)
        if issued is None:
            return None
        if call.session_token != issued.credentials.token:
            return "InvalidClientTokenId"
        if issued.credentials.expiration <= datetime.now(UTC):
            return "ExpiredToken"
        return None

    def expire(self, instance_id: str) -> None:
        """Expire the instance's current credentials immediately."""
        with self._lock:
            issued = self._current.pop(instance_id, None)
            if issued is None:
                return
            past = datetime.now(UTC) - timedelta(seconds=1)
            expired = Credentials(
                issued.credentials.access_key_id,
                issued.credentials.secret_access_key,
                issued.credentials.token,
                past,
                issued.credentials.last_updated,
                issued.credentials.role_name,
            )
            self._by_key[expired.access_key_id] = _Issued(expired, issued.principal)
