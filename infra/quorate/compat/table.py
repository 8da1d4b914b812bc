"""The earlier readers and constants of the table layer. `names` serves each under its old import path."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, TypeVar

from quorate.contract.codec import Record, convert, parse_object
from quorate.contract.inventory import LocalMount
from quorate.contract.listeners import PlannedListener
from quorate.contract.pool_scaling import AutoscaledPool
from quorate.contract.published_ports import SwarmIngress
from quorate.errors import Unknown

T = TypeVar("T")
REQUEST_ID = "request"
CONDITION_FAILED = "ConditionalCheckFailedException"


def read_document(document: str, name: str) -> dict[str, Any]:
    """Use `Record.from_json`."""
    try:
        return parse_object(document)
    except ValueError:
        raise Unknown(f"{name}: the table's item is not a JSON object. Delete it and try again") from None


def write_document(document: Record) -> str:
    return document.to_json()


def read_listener(raw: Mapping[str, Any]) -> PlannedListener:
    return convert(raw, PlannedListener)


def read_autoscaled_pool(raw: Mapping[str, Any]) -> AutoscaledPool:
    return convert(raw, AutoscaledPool)


def read_swarm_ingress(raw: Mapping[str, Any]) -> SwarmIngress:
    return convert(raw, SwarmIngress)


def read_mount(raw: Any) -> LocalMount:
    return convert(raw, LocalMount, required=["services"])
