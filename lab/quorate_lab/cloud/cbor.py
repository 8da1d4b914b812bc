"""Serve CloudWatch's CBOR protocol, which the official provider uses and moto lacks, by converting to JSON.

The request is converted first, so it is authorized and validated like any other.
"""

from __future__ import annotations

import copy
import io
import json
from collections.abc import Callable, Iterable
from typing import Any

from botocore.model import DenormalizedStructureBuilder
from botocore.parsers import create_parser
from botocore.serialize import create_serializer

from quorate_lab.cloud.calls import Answer
from quorate_lab.cloud.service_models import operation_model

PATH = "/service/GraniteServiceVersion20100801/operation/"
CBOR = "smithy-rpc-v2-cbor"
_TEXT = {"type": "string"}
_ERROR = DenormalizedStructureBuilder().with_members({"__type": _TEXT, "message": _TEXT}).build_model()


def serve(environ: dict[str, Any], body: bytes, application: Callable[..., Iterable[bytes]]) -> Answer:
    """Handle a CloudWatch request in CBOR by converting it to JSON for `application`, and back.

    `application` takes the WSGI environment, the body and `start_response`.
    """
    operation = operation_model("cloudwatch", environ["PATH_INFO"].removeprefix(PATH))
    if operation is None:
        return Answer(404, b"", "text/plain")
    request = _encode("json", operation, operation.input_shape, _decode(CBOR, operation.input_shape, body))
    converted = {key: value for key, value in environ.items() if key != "HTTP_SMITHY_PROTOCOL"} | {
        **dict.fromkeys(("PATH_INFO", "RAW_URI", "REQUEST_URI"), "/"),
        "HTTP_X_AMZ_TARGET": request["headers"]["X-Amz-Target"],
        "CONTENT_TYPE": request["headers"]["Content-Type"],
        "CONTENT_LENGTH": str(len(request["body"])),
        "wsgi.input": io.BytesIO(request["body"]),
    }
    started: list[Any] = []
    response = b"".join(application(converted, request["body"], lambda *head: started.extend(head)))
    status = int(started[0].split()[0])
    if status == 200:
        shape = operation.output_shape
        document = _decode("json", operation.output_shape, response)
    else:
        shape = _ERROR
        document = {k.lower(): v for k, v in json.loads(response).items() if k.lower() in _ERROR.members}
    headers = [(name, value) for name, value in started[1] if name.lower().startswith("x-amzn-")]
    encoded = _encode(CBOR, operation, shape, document)["body"]
    return Answer(status, encoded, "application/cbor", (("smithy-protocol", "rpc-v2-cbor"), *headers))


def _decode(protocol: str, shape: Any, body: bytes) -> Any:
    document = create_parser(protocol).parse({"status_code": 200, "headers": {}, "body": body}, shape)
    del document["ResponseMetadata"]
    return document


def _encode(protocol: str, operation: Any, shape: Any, document: Any) -> Any:
    # botocore serializes only requests, so any other shape is passed as the input.
    operation = copy.copy(operation)
    operation.input_shape = shape
    return create_serializer(protocol, include_validation=False).serialize_to_request(document, operation)
