"""Split an AWS response into an empty page followed by one page per item, as a paginated API may."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cache
from typing import Any
from uuid import uuid4
from xml.etree import ElementTree as ET

from botocore.exceptions import DataNotFoundError
from moto.core.utils import get_pagination_model

from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.service_models import operation_model

MAX_PAGES = 5000  # Older tokens expire.


@dataclass(frozen=True)
class _Paging:
    """The names of an AWS action's pagination fields, as they appear in requests and responses."""

    input_token: str
    output_token: str
    items: str
    truncated: str | None
    wrapper: str | None


class ShortPages:
    """Splits AWS list responses into very short pages, and stores the later pages by pagination token."""

    def __init__(self) -> None:
        self._pages: dict[str, Answer] = {}

    def continuation(self, call: Call) -> Answer | None:
        """Return the stored page for an AWS call's pagination token, or None if the token is not ours."""
        paging = _paging(call.service, call.action) if self._pages else None
        return self._pages.get(call.parameters.get(paging.input_token, "")) if paging else None

    def split(self, call: Call, answer: Answer) -> Answer:
        """Split an AWS list response into pages, and return the first. The last keeps the original token."""
        paging = _paging(call.service, call.action)
        if paging is None or answer.status != 200 or call.protocol not in {"json", "query", "ec2"}:
            return answer
        prefix = uuid4().hex
        pages = _json_pages if call.protocol == "json" else _xml_pages
        for number, body in pages(answer.body, paging, prefix):
            self._pages[f"{prefix}{number}"] = replace(answer, body=body, headers=())
        while len(self._pages) > MAX_PAGES:
            del self._pages[next(iter(self._pages))]
        return self._pages.pop(f"{prefix}0", answer)


def _json_pages(body: bytes, paging: _Paging, prefix: str) -> Iterator[tuple[int, bytes]]:
    document = json.loads(body)
    for number, items in _last_first(document.get(paging.items) or []):
        yield number, json.dumps({**document, paging.items: items}).encode()
        document[paging.output_token] = f"{prefix}{number}"
        if paging.truncated:
            document[paging.truncated] = True


def _xml_pages(body: bytes, paging: _Paging, prefix: str) -> Iterator[tuple[int, bytes]]:
    root = ET.fromstring(body)  # noqa: S314 (moto's own output)
    for element in root.iter():
        element.tag = element.tag.rpartition("}")[2]
    result = _child(root, paging.wrapper) if paging.wrapper else root
    listing = _child(result, paging.items)
    for number, items in _last_first(list(listing)):
        listing[:] = items
        yield number, ET.tostring(root)
        _child(result, paging.output_token).text = f"{prefix}{number}"
        if paging.truncated:
            _child(result, paging.truncated).text = "true"


def _last_first(items: list[Any]) -> list[tuple[int, list[Any]]]:
    return list(enumerate([[], *([item] for item in items)]))[::-1]


def _child(parent: ET.Element, tag: str) -> ET.Element:
    found = parent.find(tag)
    return ET.SubElement(parent, tag) if found is None else found


@cache
def _paging(service: str, action: str) -> _Paging | None:
    """Return an AWS action's pagination fields, or None unless it pages one list with a string token."""
    operation = operation_model(service, action)
    if operation is None or operation.service_model.protocol.startswith("rest-"):
        return None
    try:
        config = get_pagination_model(operation.service_model.service_name)[action]
    except (DataNotFoundError, KeyError):
        return None
    output = operation.output_shape
    names = config["output_token"], config.get("result_key")
    if not all(isinstance(name, str) and name in output.members for name in names):
        return None
    token, items = (output.members[name].serialization.get("name", name) for name in names)
    wrapper = output.serialization.get("resultWrapper")
    return _Paging(config["input_token"], token, items, config.get("more_results"), wrapper)
