"""Issue STS sessions for web identities, roles and users. The judge checks the trust policy.

moto's sessions never expire and have no duration limit. Source: the documentation of `DurationSeconds` in
botocore's STS model.
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import uuid4
from xml.sax.saxutils import escape

from quorate_lab.cloud import calls
from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.principals import Credentials, IssuedCredentials, Principal

DEFAULT_SECONDS = CHAINED_SECONDS = 3600


class RoleSessions:
    """Issues role sessions. Tests can set `seconds` to make new sessions expire earlier than requested."""

    def __init__(self, issued: IssuedCredentials) -> None:
        self.seconds: float | None = None
        self._issued = issued

    def answer(self, call: Call) -> Answer | None:
        """Respond to an authorized call. Return None for the lab's operator, whose sessions moto issues.

        The caller must hold the cloud's lock.
        """
        from moto.iam.models import iam_backends
        from moto.sts.models import sts_backends

        from quorate_lab.cloud.judge.account_state import AccountState
        from quorate_lab.cloud.judge.web_identity import web_identity_error

        account = AccountState()
        caller = self._issued.principal(call.access_key_id)
        arn = call.parameters["RoleArn"]
        name = call.parameters["RoleSessionName"]
        roles = iam_backends[account.id][account.partition].roles.values()
        role = next((role for role in roles if role.arn == arn), None)
        federated = call.action == calls.WEB_IDENTITY
        if federated and (refusal := web_identity_error(call, account)):
            return refusal
        if role is None or not (federated or caller.is_role or account.user(call.access_key_id)):
            return None
        seconds = int(call.parameters.get("DurationSeconds", DEFAULT_SECONDS))
        exceeded = ""
        if seconds > int(role.max_session_duration or DEFAULT_SECONDS):
            exceeded = "the MaxSessionDuration set for this role"
        if caller.is_role and seconds > CHAINED_SECONDS:
            exceeded = "the 1 hour session limit for roles assumed by role chaining"
        if exceeded:
            return calls.error(call, "ValidationError", f"The requested DurationSeconds exceeds {exceeded}.")
        session = sts_backends[account.id][account.partition].assume_role(
            call.region, name, arn, policy="", duration=seconds, external_id=""
        )
        now = datetime.now(UTC)
        expiration = (now + timedelta(seconds=min(seconds, self.seconds or seconds))).replace(microsecond=0)
        credentials = Credentials(
            session.access_key_id,
            session.secret_access_key,
            session.session_token,
            expiration,
            now,
            role.name,
        )
        origin = caller.instance_id or caller.assumed_on
        self._issued.record_session(
            credentials, Principal(session.access_key_id, None, role.name, name, origin)
        )
        return Answer(200, _response(call.action, credentials, session).encode(), "text/xml")


def _response(action: str, credentials: Credentials, session: Any) -> str:
    return (
        f'<{action}Response xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><{action}Result><Credentials>'
        f"<AccessKeyId>{credentials.access_key_id}</AccessKeyId>"
        f"<SecretAccessKey>{escape(credentials.secret_access_key)}</SecretAccessKey>"
        f"<SessionToken>{escape(credentials.token)}</SessionToken>"
        f"<Expiration>{credentials.expiration:%Y-%m-%dT%H:%M:%SZ}</Expiration></Credentials>"
        f"<AssumedRoleUser><AssumedRoleId>{escape(session.user_id)}</AssumedRoleId>"
        f"<Arn>{escape(session.arn)}</Arn></AssumedRoleUser></{action}Result>"
        f"<ResponseMetadata><RequestId>{uuid4()}</RequestId></ResponseMetadata></{action}Response>"
    )
