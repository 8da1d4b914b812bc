"""Decode an AWS request with moto's parsers, and return the service's error if it is invalid."""

from __future__ import annotations

import gzip
import io
import logging
from collections.abc import Mapping
from dataclasses import replace
from functools import lru_cache
from typing import Any
from urllib.parse import parse_qsl

from moto.core.parse import PROTOCOL_PARSERS, RequestParserError
from moto.core.request import Request
from moto.core.routing import NotFound, get_service_router  # type: ignore[attr-defined]

from quorate_lab.cloud import calls
from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.service_models import operation_model, service_model
from quorate_lab.cloud.validation.shapes import violations

log = logging.getLogger(__name__)

_CODES = {
    "ec2": "InvalidParameterValue",
    "json": "ValidationException",
    "query": "ValidationError",
    "rest-json": "BadRequest",
    "rest-xml": "InvalidInput",
}


def validate(call: Call, environ: Mapping[str, Any]) -> Answer | None:
    """Return the AWS error response for an invalid request, or None. Unknown actions are left to moto."""
    service = service_model(call.service)
    if service is None:
        return None
    if service.protocol.startswith("rest-"):
        protocol = service.protocol
        problem = _check_rest(service, environ, call.body)
    else:
        body = gzip.decompress(call.body) if environ.get("HTTP_CONTENT_ENCODING") == "gzip" else call.body
        body = body or environ.get("QUERY_STRING", "").encode()
        protocol = call.protocol
        problem = _check_rpc(call.service, call.action, call.protocol, body)
    if not problem:
        return None
    log.warning("rejected %s: %s", call.name, problem)
    if call.service == "s3":
        return calls.error(call, "InvalidArgument", problem)
    encoding = {"rest-json": "json", "rest-xml": "query"}.get(protocol, protocol)
    code = "InvalidRequestException" if call.service == "dlm" else _CODES[protocol]
    return calls.error(replace(call, protocol=encoding), code, problem)


@lru_cache(maxsize=128)  # Most requests are identical polls.
def _check_rpc(service: str, action: str, protocol: str, body: bytes) -> str:
    operation = operation_model(service, action)
    if operation is None or protocol not in PROTOCOL_PARSERS:
        return ""
    form = [] if protocol == "json" else parse_qsl(body.decode(errors="replace"), keep_blank_values=True)
    return _check(operation, protocol, {"body": body, "values": dict(form)})


def _check_rest(service: Any, environ: Mapping[str, Any], body: bytes) -> str:
    request = Request({**environ, "wsgi.input": io.BytesIO(body)})
    try:
        operation, labels = get_service_router(service.service_name).match(request)
    except (NotFound, NotImplementedError):
        return ""
    parts = {"body": body, "headers": request.headers, "values": request.args, "url_params": labels}
    return _check(operation, service.protocol, parts)


def _check(operation: Any, protocol: str, parts: Any) -> str:
    if operation.input_shape is None:
        return ""
    try:
        parameters = PROTOCOL_PARSERS[protocol](operation).parse(parts)
        for name, member in operation.input_shape.members.items():
            if member.serialization.get("location") == "querystring" and parameters.get(name) == []:
                del parameters[name]  # moto parses an absent list as an empty one.
        return "; ".join(violations(operation, parameters, is_form=protocol in {"ec2", "query"}))
    except (RequestParserError, AttributeError, TypeError, ValueError) as error:
        return f"{operation.name} has a parameter of the wrong type ({type(error).__name__})"
