"""Process each request to the cloud, running the checks in the same order as AWS.

Identify the caller, inject faults, validate credentials, authorize, validate the parameters, then dispatch
to moto. moto is not thread-safe, so requests and the reconciler share one lock. Injected delays run outside
the lock.
"""

from __future__ import annotations

import contextlib
import io
import logging
import socket
import time
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from http import HTTPStatus
from threading import Lock, RLock
from typing import Any

from quorate_lab.cloud import account_plan, calls, cbor, cloudwatch, s3
from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.consistency import Consistency
from quorate_lab.cloud.container_registry import LAYER_PATH, ContainerRegistry
from quorate_lab.cloud.denials import CallDenial, Denials
from quorate_lab.cloud.faults import Fault, Faults
from quorate_lab.cloud.lifecycle_policies import LifecyclePolicies
from quorate_lab.cloud.organization import Organization
from quorate_lab.cloud.principals import IssuedCredentials, Judge, Principal
from quorate_lab.cloud.role_sessions import RoleSessions
from quorate_lab.cloud.sessions import Sessions
from quorate_lab.cloud.signed_urls import accept_signed_url
from quorate_lab.cloud.validation import validate

log = logging.getLogger(__name__)

WSGIApp = Callable[[dict[str, Any], Any], Iterable[bytes]]
ControlHandler = Callable[[str, str, bytes], Answer]
"""Handles a request under /quorate-lab, given its method, path and body."""

CONTROL_PATH = "/quorate-lab/"
_CHANGING_INSTANCES = frozenset({"ec2", "autoscaling", "elasticloadbalancing", "iam"})
"""The services whose calls can change an instance or require Auto Scaling to reconcile."""
_NOT_SERVED = ("/moto-api", "/latest/", "/favicon.ico")


class RequestPipeline:
    """Handles all requests to the simulated AWS, with one WSGI application for the user and one for hosts."""

    def __init__(
        self,
        *,
        moto: WSGIApp,
        lock: RLock,
        faults: Faults,
        ecr: ContainerRegistry,
        issued_credentials: IssuedCredentials,
        judge: Callable[[], Judge],
        denials: Denials,
        control: ControlHandler,
        changed: Callable[[], None],
        sessions: Sessions,
        consistency: Consistency | None = None,
        lifecycle_policies: LifecyclePolicies | None = None,
        role_sessions: RoleSessions | None = None,
        organization: Organization | None = None,
    ) -> None:
        self._moto = moto
        self._lock = lock
        self._faults = faults
        self._ecr = ecr
        self._issued = issued_credentials
        self._judge = judge
        self._organization = organization or Organization()
        self._denials = denials
        self._control = control
        self._changed = changed
        self._sessions = sessions
        self._lifecycle_policies = lifecycle_policies or LifecyclePolicies()
        self._role_sessions = role_sessions or RoleSessions(issued_credentials)
        self._consistency = consistency or Consistency()
        self._counts: Counter[tuple[str, str]] = Counter()
        self._counts_lock = Lock()

    def counts(self) -> dict[tuple[str, str], int]:
        """Returns how often each principal (`role/instance` or `operator`) has made each call."""
        with self._counts_lock:
            return dict(self._counts)

    def for_hosts(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        """Serve AWS to the lab's hosts. Accepts only roles and signed URLs, and has no control API."""
        body = _body(environ)
        if environ.get("PATH_INFO", "/").startswith(CONTROL_PATH):
            return _send(_not_found(), start_response)
        return self._aws(environ, body, start_response, any_key=False)

    def for_operator(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        """Serve the AWS APIs and the lab's control API (/quorate-lab) on loopback. Accepts any access key."""
        body = _body(environ)
        path = environ.get("PATH_INFO", "/")
        if path.startswith(LAYER_PATH):
            return _send(self._ecr.layer(path), start_response)
        if path.startswith(CONTROL_PATH):
            return _send(self._control(environ["REQUEST_METHOD"], path, body), start_response)
        if path.startswith(cbor.PATH):
            return _send(cbor.serve(environ, body, partial(self._aws, any_key=True)), start_response)
        return self._aws(environ, body, start_response, any_key=True)

    def _aws(
        self, environ: dict[str, Any], body: bytes, start_response: Any, *, any_key: bool
    ) -> Iterable[bytes]:
        if environ.get("PATH_INFO", "/").startswith(_NOT_SERVED):
            return _send(_not_found(), start_response)
        is_signed_url = accept_signed_url(environ)
        call = calls.parse(environ, body)
        if call is None:
            return _send(self._unsigned(environ, any_key), start_response)
        call = replace(call, from_vpc=not any_key)
        principal = self._issued.principal(call.access_key_id)
        with self._counts_lock:
            self._counts[principal.name, call.name] += 1
        fault = self._faults.strike(principal, call)
        if fault is not None and (injected := _apply_fault(fault, call, environ)) is not None:
            return _send(injected, start_response)
        rejection = self._check_clock_skew(principal, call, environ) or self._check_credentials(
            principal, call, any_key or is_signed_url
        )
        if rejection is None and principal.is_role and calls.ambiguous(call, environ):
            rejection = calls.error(call, "MalformedRequest", f"{call.name}: ambiguous request", 400)
        if rejection is not None:
            return _send(rejection, start_response)
        with self._lock:
            denial = self._organization.denial(call) or self._judge()(principal, call)
            if denial is None:
                response = validate(call, environ) or self._consistency.serve(
                    call, lambda: self._forward(environ, call)
                )
                if fault is not None and fault.kind == "lost":
                    response = calls.error(call, fault.code, fault.message, fault.status)
                return _send(response, start_response)
        self._denials.record(principal.name, call.name, denial)
        return _send(calls.denied(call, denial.message), start_response)

    def _unsigned(self, environ: dict[str, Any], any_key: bool) -> Answer:
        text = "Request is missing Authentication Token"
        if not any_key:
            request_line = f"{environ['REQUEST_METHOD']} {environ.get('PATH_INFO', '/')}"
            self._denials.record(
                "nobody", request_line, CallDenial(request_line, None, "credentials", text, text)
            )
        return calls.error(None, "MissingAuthenticationToken", text, 403)

    def _check_clock_skew(self, principal: Principal, call: Call, environ: dict[str, Any]) -> Answer | None:
        """Return an AWS error response if an instance signed the call with too much clock skew."""
        skew = calls.seconds_off(environ, datetime.now(UTC)) if principal.is_role else 0.0
        if abs(skew) <= calls.SIGNATURE_SECONDS:
            return None
        reason = f"the clock of {principal.name} is {abs(skew):.0f} s {'ahead' if skew > 0 else 'behind'}"
        self._denials.record(
            principal.name, call.name, CallDenial(call.name, None, "credentials", reason, reason)
        )
        return calls.clock_skew_error(call, skew)

    def _check_credentials(self, principal: Principal, call: Call, any_key: bool) -> Answer | None:
        """Return an error response for expired credentials, a wrong session token or an unknown key."""
        code = self._issued.refuses(call)
        if not any_key and not principal.is_role:
            code = "InvalidClientTokenId"
        if code is None:
            return None
        caller = principal.name if principal.is_role else "unknown"
        reason = f"the credentials of {caller} were rejected: {code}"
        self._denials.record(caller, call.name, CallDenial(call.name, None, "credentials", reason, reason))
        return calls.unusable_credentials(call, code)

    def _answer_without_moto(self, environ: dict[str, Any], call: Call) -> Answer | None:
        if call.service == "dlm":
            return self._lifecycle_policies.answer(call, environ.get("QUERY_STRING", ""))
        if call.name == "backup:ListRecoveryPointsByResource":  # The lab takes no backups.
            return Answer(200, b'{"RecoveryPoints": []}', "application/json")
        if call.name == "ecr:GetDownloadUrlForLayer":
            return self._ecr.layer_url(call, environ["HTTP_HOST"])
        if call.name == "ecr:GetAuthorizationToken":
            return self._ecr.issue(self._issued.principal(call.access_key_id), call)
        if call.name in ("sts:AssumeRole", "sts:AssumeRoleWithWebIdentity"):
            return self._role_sessions.answer(call)
        plan = partial(account_plan.answer, is_free=self._organization.free_plan)
        answers: dict[str, Callable[[Call], Answer | None]] = {
            "cloudwatch": cloudwatch.answer,
            "freetier": plan,
            "rds": plan,
            "s3": s3.answer,
        }
        correct = answers.get(call.service)
        return self._sessions.answer(call) or (correct(call) if correct else None)

    def _forward(self, environ: dict[str, Any], call: Call) -> Answer:
        if (own := self._answer_without_moto(environ, call)) is not None:
            return own
        response_head: list[Any] = []

        def capture(status: str, headers: Sequence[tuple[str, str]], _exc_info: Any = None) -> None:
            response_head[:] = [status, headers]

        with self._lock:
            try:
                body = b"".join(self._moto(environ, capture))
            except NotImplementedError as missing:
                text = f"{call.name}: the lab's cloud does not implement this call ({missing})"
                return calls.error(call, "NotImplemented", text, 501)
            except Exception:
                log.exception("%s failed inside the lab's cloud", call.name)
                text = f"{call.name}: internal error in the lab's cloud; see its log"
                return calls.error(call, "InternalFailure", text, 500)
            finally:
                if call.service in _CHANGING_INSTANCES and not call.reads:
                    self._changed()
        status, headers = response_head
        content_type = next((value for name, value in headers if name.lower() == "content-type"), "text/xml")
        return Answer(int(status.split()[0]), body, content_type, tuple(headers))


def _apply_fault(fault: Fault, call: Call, environ: dict[str, Any]) -> Answer | None:
    if fault.seconds:
        time.sleep(fault.seconds)
    if fault.kind == "cut":
        connection: socket.socket | None = environ.get("werkzeug.socket")
        if connection is not None:
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)
        return calls.error(call, "ConnectionCut", "cut on demand", 500)
    return fault.answer(call)


def _body(environ: dict[str, Any]) -> bytes:
    length = int(environ.get("CONTENT_LENGTH") or 0)
    body: bytes = environ["wsgi.input"].read(length) if length else b""
    environ["wsgi.input"] = io.BytesIO(body)
    return body


def _not_found() -> Answer:
    return Answer(404, b"", "text/plain")


def _send(response: Answer, start_response: Any) -> Iterable[bytes]:
    present = {name.lower() for name, _ in response.headers}
    defaults = [("Content-Type", response.content_type), ("Content-Length", str(len(response.body)))]
    headers = [*(header for header in defaults if header[0].lower() not in present), *response.headers]
    start_response(f"{response.status} {HTTPStatus(response.status).phrase}", headers)
    return [response.body]
