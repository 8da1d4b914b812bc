"""Every parser of table items, labels and metrics returns a value or raises its documented error."""

import base64
import json
import math
import re
import zlib
from collections.abc import Callable
from contextlib import suppress
from dataclasses import asdict, is_dataclass
from datetime import UTC, datetime
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules
from typing import NamedTuple

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate import contract
from quorate.agent.steward.autoscale.collect_samples import FIELDS, read_samples
from quorate.agent.steward.drain.move_tasks import drain_until
from quorate.agent.steward.ingress.targets_view import left_at
from quorate.agent.steward.membership.handover import _recent_handover
from quorate.contract import labels
from quorate.contract.backups import Manifest, read_manifest
from quorate.contract.codec import Record
from quorate.contract.events import Event, read_history
from quorate.contract.inventory import LocalMount, read_inventory
from quorate.contract.plan import Plan, read_plan
from quorate.contract.samples import read_sample_query
from quorate.contract.usage_periods import UsagePeriod, read_period
from quorate.errors import QuorateError, Unknown
from quorate.scaling.cron_dialects import find_dialect
from quorate.scaling.job_schedule import read_job_schedule
from quorate.scaling.recorded_load import read_range_query
from quorate.scaling.scale_labels import KEYS, METRIC_EXAMPLE, InvalidLabel, read_rule
from quorate.swarm.cloud.dynamodb import TableItems, _epoch_in
from quorate.swarm.cloud.inventory_store import decode
from quorate.swarm.state.drain_labels import invalid_labels
from quorate.swarm.state.homes import Home, read_home
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.job_runs import JobRun, read_timeout
from quorate.swarm.state.pins import Pin, has_pin, pin_of, with_pin
from quorate.swarm.state.reduced_count import unreduced_spec
from quorate.swarm.state.services import ServiceTask, SwarmService, fate_on_drain
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.start_first import moved_spec, restored_spec, widened_spec
from quorate.swarm.state.volume_marks import invalid_marks
from quorate.timestamps import format_timestamp

from .inputs import example_of, random_edits, single_faults


class Parser(NamedTuple):
    parse: Callable[[str], object]
    valid: str
    errors: tuple[type[Exception], ...] = ()


def document(**fields):
    return json.dumps({"schema": 1, **fields}, default=asdict)


def item(read, kind):
    def parse(text):
        # A deadline or an age that is not finite would never expire.
        times = [value for name, value in vars(read(text)).items() if name in TIMES]
        assert all(math.isfinite(one) for one in times if isinstance(one, float))

    return Parser(parse, document(**asdict(example_of(kind))), (QuorateError,))


def record_classes():
    """Return every dataclass in `quorate.contract` that is stored as a document."""
    modules = [
        import_module(f"{contract.__name__}.{module.name}") for module in iter_modules(contract.__path__)
    ]
    classes = {value for module in modules for value in vars(module).values() if isinstance(value, type)}
    return sorted((kind for kind in classes if issubclass(kind, Record) and is_dataclass(kind)), key=str)


def service_with(key, value):
    spec = {
        "Labels": {key: value},
        "Mode": {"Replicated": {"Replicas": 2}},
        "UpdateConfig": {"Parallelism": 1, "Order": "stop-first", "Monitor": 5},
        "TaskTemplate": {"ContainerSpec": {"Mounts": [{"Type": "volume", "Source": "db", "Target": "/db"}]}},
    }
    return SwarmService("s", 1, spec)


def service_label(key, valid):
    def parse(text):
        service = service_with(key, text)
        assert all(map(str.isprintable, invalid_labels(service.labels) + invalid_marks(service.labels)))
        return (
            fate_on_drain(service),
            moved_spec(service, ["n"], 1),
            widened_spec(service),
            restored_spec(service),
            has_pin(service.spec, pin_of(service.spec)),
        )

    return Parser(parse, valid)


def node_with(key, value):
    return Node("n", "10.0.0.1", availability="pause", labels={key: value})


def time_label(key, read):
    def parse(text):
        assert math.isfinite(read(node_with(key, text)) or 0)

    return Parser(parse, "1700000000")


def scale_label(key):
    return Parser(lambda text: read_rule(SCALE | {key: text}), SCALE[key], (InvalidLabel,))


def claim_expiry(text):
    claim = {"state": {"S": "CREATING"}, "owner": {"S": "i"}, "nonce": {"S": "n"}, "expiry": {"N": text}}
    return TableItems({"claim": claim}).claim()


def range_query(text):
    try:
        response = json.loads(text)
    except (ValueError, RecursionError):
        response = text
    return read_range_query(response, "cpu")


TIMES = ("at", "seconds", "until", "rollback_until")
SCALE = {
    "min": "1",
    "max": "9",
    "cpu": "70%",
    "memory": "80.5%",
    "metric": METRIC_EXAMPLE,
    "schedule": "*/5 7 1,2 jan mon-fri Europe/Berlin min=5 for=1h30m",
    "down-window": "5m",
}
SERVICE_LABELS = {
    labels.LABEL_DRAIN_RULE: "hold",
    labels.LABEL_DRAIN_ORDER: "start-first",
    labels.LABEL_DRAIN_PARALLEL: "2",
    labels.LABEL_DISPOSABLE: "cache-*,/var/log",
    labels.LABEL_REPLICATED: "true",
    labels.LABEL_PIN: with_pin({}, Pin("a", "b"))["Labels"][labels.LABEL_PIN],
    labels.LABEL_MOVING: moved_spec(service_with("a", "b"), ["n"], 1)["Labels"][labels.LABEL_MOVING],
}
PARSERS = {
    **{kind.__name__: item(kind.from_json, kind) for kind in record_classes()},
    "plan": item(read_plan, Plan),
    "manifest": item(read_manifest, Manifest),
    "events": Parser(read_history, document(events=[example_of(Event)]), (Unknown,)),
    "claim": Parser(claim_expiry, "1700000000", (Unknown,)),
    "epoch": Parser(lambda text: _epoch_in({"number": {"N": text}}), "1", (Unknown,)),
    "inventory": Parser(read_inventory, document(mounts=[example_of(LocalMount)]), (ValueError,)),
    "stored inventories": Parser(
        lambda text: decode(base64.b64encode(zlib.compress(text.encode())).decode()),
        document(nodes={"i-1": example_of(NodeInventory)}),
        (ValueError,),
    ),
    **{key: service_label(key, valid) for key, valid in SERVICE_LABELS.items()},
    **{labels.LABEL_SCALE + key: scale_label(key) for key in KEYS},
    labels.LABEL_REDUCED: Parser(
        lambda text: unreduced_spec(service_with(labels.LABEL_REDUCED, text)), "2/5"
    ),
    labels.LABEL_JOB_SCHEDULE: Parser(
        lambda text: read_job_schedule(text).next(1.7e9), "*/5 7 1,2 jan mon-fri Europe/Berlin", (ValueError,)
    ),
    "cron dialect": Parser(lambda text: find_dialect(text.split()), "cron(0 3 ? * 2-6 *) UTC"),
    labels.LABEL_JOB_TIMEOUT: Parser(read_timeout, "1h30m", (ValueError,)),
    labels.LABEL_JOB_DUE: Parser(
        lambda text: format_timestamp(JobRun(service_with(labels.LABEL_JOB_DUE, text), ()).due), "1700000000"
    ),
    labels.LABEL_HOME_RECORD: Parser(read_home, Home("db", "i-1", ("rows",)).to_json(), (ValueError,)),
    labels.LABEL_DRAIN_UNTIL: time_label(labels.LABEL_DRAIN_UNTIL, drain_until),
    labels.LABEL_INGRESS_LEFT: time_label(labels.LABEL_INGRESS_LEFT, left_at),
    labels.LABEL_HANDED_OVER: Parser(
        lambda text: _recent_handover([node_with(labels.LABEL_HANDED_OVER, text)], datetime.now(UTC)),
        "2026-01-01T00:00:00Z",
    ),
    "samples": Parser(
        lambda text: read_samples(text, {"t": ServiceTask("t", "s")}),
        "".join(f'{name}{{task="t"}} 1 17\n' for name in FIELDS),
    ),
    "sample query": Parser(read_sample_query, "seconds=5&metric=s+9100+/metrics+hits+rate", (ValueError,)),
    "usage history": Parser(
        lambda text: read_period(text.encode()), example_of(UsagePeriod).to_line().decode()
    ),
    "range query": Parser(
        range_query,
        document(
            status="success",
            data={"resultType": "matrix", "result": [{"metric": {}, "values": [[1, "2"], [9, "3"]]}]},
        ),
        (QuorateError,),
    ),
}
each_parser = pytest.mark.parametrize("parser", PARSERS.values(), ids=PARSERS)


@each_parser
def test_every_parser_returns_a_value_or_a_clean_error_if_one_input_field_is_invalid(parser):
    parser.parse(parser.valid)
    for text in single_faults(parser.valid):
        try:
            with suppress(*parser.errors):
                parser.parse(text)
        except Exception as error:
            error.add_note(f"input: {text!r:.2000}")
            raise


@pytest.mark.slow
@each_parser
@settings(max_examples=settings.default.max_examples // 2)
@given(data=st.data())
def test_every_parser_returns_a_value_or_a_clean_error_for_any_string(parser, data):
    text = data.draw(st.text() | random_edits(parser.valid))
    with suppress(*parser.errors):
        parser.parse(text)


def test_every_stored_record_type_is_covered_by_the_invalid_input_tests():
    sources = "".join(file.read_text() for file in Path(contract.__path__[0]).rglob("*.py"))
    assert set(re.findall(r"(?m)^class ([A-Z]\w+)\(\w*Record\)", sources)) <= PARSERS.keys()
