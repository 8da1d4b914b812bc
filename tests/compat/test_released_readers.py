"""Compare the codec with the hand-written readers of 0.2.0, on valid and malformed documents."""

import base64
import dataclasses
import enum
import json
import math
import sys
import types
import typing
import zlib
from collections.abc import Mapping
from importlib import import_module
from pkgutil import resolve_name
from unittest.mock import patch

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.contract import backups, events, inventory, plan, recovery, requests, restore
from quorate.contract.forecasts import DrainForecast
from quorate.contract.node_reports import NodeReport
from quorate.contract.pool_scaling import PoolHold
from quorate.contract.reports import Report
from quorate.contract.round_trips import RoundTrips
from quorate.contract.scaling_reports import ScalingReport
from quorate.errors import QuorateError
from quorate.swarm.state.inventories import NodeInventory

from ..unit.parsers.inputs import example_of, random_edits, single_faults
from .interface import field_paths
from .released_code import extract_release

pytestmark = pytest.mark.part("upgrade")

STORED_INVENTORIES = "agent.steward.data.store:decode"
FORMATS = {
    "contract.backups:read_backup_config": backups.BackupConfig,
    "contract.backups:read_backup_status": backups.BackupStatus,
    "contract.backups:read_manifest": backups.Manifest,
    "contract.events:read_history": events.Event,
    "contract.forecasts:read_forecast": DrainForecast,
    "contract.inventory:read_inventory": inventory.LocalMount,
    "contract.node_reports:read_node_report": NodeReport,
    "contract.plan:read_plan": plan.Plan,
    "contract.pool_scaling:read_hold": PoolHold,
    "contract.recovery:read_recover_request": recovery.RecoverRequest,
    "contract.recovery:read_survivor_report": recovery.SurvivorReport,
    "contract.reports:read_report": Report,
    "contract.requests:read_answer": requests.StewardAnswer,
    "contract.requests:read_request": requests.Request,
    "contract.restore:read_restore_progress": restore.RestoreProgress,
    "contract.restore:read_restore_request": restore.RestoreRequest,
    "contract.restore:read_worker_report": restore.WorkerReport,
    "contract.round_trips:read_round_trips": RoundTrips,
    "contract.scaling_reports:read_scaling_report": ScalingReport,
    STORED_INVENTORIES: NodeInventory,
}
NESTED_DEFAULTS = {
    DrainForecast: ("services", "ingress"),
    Report: ("fragile",),
    ScalingReport: ("services", "pools"),
}
NEW_TIMES = {"bake_seconds", "finished_at", "healthy_since", "last_snapshot", "renewed", "waiting_since"}
"""Fields that 0.2.0 ignores, so only today's readers reject NaN and infinity in them."""
REJECTED = "rejected"
each_format = pytest.mark.parametrize("name", FORMATS)


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    """The readers of 0.2.0 by name, and its base error, imported beside today's modules."""
    source = extract_release("877d1ca", tmp_path_factory.mktemp("release"))
    others = {name: module for name, module in sys.modules.items() if name.split(".")[0] != "quorate"}
    finders = [finder for finder in sys.meta_path if finder.__module__ != "quorate.compat"]
    with (
        patch.dict(sys.modules, others, clear=True),
        patch.object(sys, "path", [str(source), *sys.path]),
        patch.object(sys, "meta_path", finders),
    ):
        readers = {name: resolve_name(f"quorate.{name}") for name in FORMATS}
        assert all(read.__code__.co_filename.startswith(str(source)) for read in readers.values())
        return readers, import_module("quorate.errors").QuorateError


def is_finite(value):
    return all(map(math.isfinite, value.values() if isinstance(value, Mapping) else [value or 0]))


def values_of(kind):
    """Return a strategy for a type. Numbers can be negative, and text can be any string."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if dataclasses.is_dataclass(kind):
        hints = typing.get_type_hints(kind)
        names = {field.name for field in dataclasses.fields(kind)} - {"schema", "ignored_keys"}
        fields = {name: values_of(hints[name]) for name in sorted(names)}
        for name in names & NEW_TIMES:
            fields[name] = fields[name].filter(is_finite)
        return st.builds(kind, **fields)
    if origin in (types.UnionType, typing.Union):
        return st.one_of(*map(values_of, arguments))
    if origin in (Mapping, dict):
        return st.dictionaries(values_of(str), values_of(arguments[1]), max_size=2)
    if origin is tuple and ... in arguments:
        return st.lists(values_of(arguments[0]), max_size=2).map(tuple)
    if origin is tuple:
        return st.tuples(*map(values_of, arguments))
    return {
        str: st.text(st.characters(exclude_categories=()), max_size=5),
        # 0.2.0 rounds some counts to floats, so larger integers must be exactly representable.
        int: st.integers(-1, 2**53) | st.just(2**63),
        float: st.floats(-1, 70_000) | st.integers(0, 2**31) | st.floats(),
    }.get(getattr(kind, "__supertype__", kind), st.from_type(kind))


def write(value):
    """Serialize a value with its writer. Stored inventories are left uncompressed."""
    match type(value).__name__:
        case "Plan":
            return json.dumps(value.to_json())
        case "Event":
            return events.write_history([value])
        case "LocalMount":
            return inventory.write_inventory([value])
        case "NodeInventory":
            return json.dumps({"schema": 1, "nodes": {"i-1": dataclasses.asdict(value)}})
    return value.to_json()


def plain(value, like):
    """Convert a value to JSON types, without the fields that `like` does not have."""
    if dataclasses.is_dataclass(value) and dataclasses.is_dataclass(like):
        names = {field.name for field in dataclasses.fields(like)} - {"ignored_keys"}
        return {name: plain(getattr(value, name), getattr(like, name)) for name in names}
    if isinstance(value, Mapping) and isinstance(like, Mapping):
        return {key: plain(item, like.get(key)) for key, item in value.items()}
    if isinstance(value, tuple | list) and isinstance(like, tuple | list) and len(value) == len(like):
        return list(map(plain, value, like))
    return value.value if isinstance(value, enum.Enum) else value


def read_both(released, name, document):
    """Return today's result and the released one. Any undocumented error of today's reader is raised."""
    readers, released_error = released
    if name == STORED_INVENTORIES:
        document = base64.b64encode(zlib.compress(document.encode(errors="replace"))).decode()
    try:
        old = readers[name](document)
    except (released_error, ValueError):
        old = REJECTED
    documented = ValueError if FORMATS[name] in (inventory.LocalMount, NodeInventory) else QuorateError
    try:
        new = resolve_name(f"quorate.{name}")(document)
    except documented:
        new = REJECTED
    return plain(new, old), plain(old, old)


@each_format
@settings(deadline=None)
@given(data=st.data())
def test_any_document_written_today_decodes_the_same_in_released_and_current_code(released, name, data):
    new, old = read_both(released, name, write(data.draw(values_of(FORMATS[name]))))
    assert new == old


def assert_no_more_lenient(released, name, document):
    new, old = read_both(released, name, document)
    if new not in (old, REJECTED):
        # The only exception: the codec fills in the default of a nested field, which 0.2.0 requires.
        assert lacks_nested_default(json.loads(document), FORMATS[name]), document


def lacks_nested_default(raw, kind):
    if kind is NodeInventory:
        lists = (node[key] for node in raw["nodes"].values() for key in ("data", "replicated", "disposable"))
        return any("services" not in mount for mounts in lists for mount in mounts)
    complete = json.loads(write(example_of(kind)))
    nested = NESTED_DEFAULTS.get(kind, ())
    return any(field_paths(complete[key]) - field_paths(raw.get(key)) for key in nested)


@each_format
def test_an_invalid_field_is_rejected_or_decodes_as_in_the_released_code(released, name):
    for document in single_faults(write(example_of(FORMATS[name]))):
        assert_no_more_lenient(released, name, document)


@each_format
@settings(deadline=None)
@given(data=st.data())
def test_a_randomly_edited_document_is_rejected_or_decodes_as_in_the_released_code(released, name, data):
    assert_no_more_lenient(released, name, data.draw(random_edits(write(example_of(FORMATS[name])))))
