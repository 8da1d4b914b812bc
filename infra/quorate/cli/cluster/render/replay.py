"""Replay recorded load for `quorate cluster scaling --replay`, and format the decisions."""

from __future__ import annotations

import argparse
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from pathlib import Path
from typing import Any

from quorate.cli.cluster.common import PROGRAM
from quorate.cli.cluster.render.chart import draw_replay
from quorate.cli.command import clock_time, complain, nearest, printable
from quorate.cli.json_output import print_json
from quorate.cli.planner.files import refuse_clashes, write_file
from quorate.contract.labels import LABEL_SCALE
from quorate.errors import EXIT_SUCCESS, UsageError
from quorate.plurals import counted
from quorate.scaling.recorded_load import RecordedService, Recording, read_range_query, read_recording
from quorate.scaling.replay import ServiceReplay, check_span, replay_nodes, replay_service
from quorate.scaling.scale_labels import InvalidLabel, read_rule
from quorate.text_files import ENCODING, NotUtf8

MAX_CHARACTERS = 200_000_000  # per range query or line, because the file may be an endless device
SCHEMA_FIELD = re.compile(r'"schema"\s*:\s*\d')  # A Prometheus label of that name has a string value.
SHOWN_CHANGES = 20
SIGNALS = ("cpu", "memory", "metric")


def replay_file(arguments: argparse.Namespace) -> int:
    """Replay the file given by --replay and print the result."""
    refuse_clashes({"--svg": arguments.svg}, {"--replay": arguments.replay})
    labels = dict(map(_label, arguments.label or ()))
    recording = _read(arguments.replay, labels, arguments.per_task)
    services = _chosen(recording, arguments.service or ())
    for service in services:  # Check every service before the first slow replay.
        check_span(service)
    replays = [_replay(service, labels) for service in services]
    # With several pools the recording does not show which pool would run a task.
    nodes = replay_nodes(replays, recording.pools[0]) if len(recording.pools) == 1 else ()
    if arguments.svg:
        write_file(arguments.svg, draw_replay(replays, recording.nodes, nodes))
    if recording.skipped:
        complain(PROGRAM, f"invalid lines skipped in {arguments.replay}: {recording.skipped}")
    if arguments.json:
        document = {"services": [_document(replay, labels) for replay in replays]}
        print_json({**document, "nodes": nodes, "recorded_nodes": _changes(recording.nodes)})
        return EXIT_SUCCESS
    for replay in replays:
        print(*map(printable, _lines(replay, labels)), "", sep="\n")
    for title, counts in (("nodes, as recorded", recording.nodes), ("nodes for these reservations", nodes)):
        if counts:
            print(f"{title}: {min(count for _, count in counts)} to {max(count for _, count in counts)}")
    return EXIT_SUCCESS


def _label(token: str) -> tuple[str, str]:
    key, equals, value = token.partition("=")
    if not equals:
        raise UsageError(f"invalid --label {token!r:.80}: expected KEY=VALUE, such as cpu=50%")
    return key.removeprefix(LABEL_SCALE), value


def _read(name: str, labels: Mapping[str, str], per_task: float | None) -> Recording:
    """Read a range query, or a recording line by line because it may not fit in memory."""
    try:
        with Path(name).open(encoding=ENCODING) as file:
            first = file.readline(MAX_CHARACTERS)
            while first.isspace():
                first = file.readline(MAX_CHARACTERS)
            if SCHEMA_FIELD.search(first):
                if per_task is not None:
                    raise UsageError("a recording is already relative to the task size. Omit --per-task")
                return read_recording(chain([first], file))
            document = json.loads(first + file.read(MAX_CHARACTERS))
        signals = [signal for signal in SIGNALS if labels.get(signal)]
        if len(signals) != 1 and isinstance(document, dict) and "data" in document:
            raise UsageError("a range query has one signal. Name it with --label cpu=, memory= or metric=")
        return read_range_query(document, (signals or SIGNALS)[0], per_task or 1.0)
    except OSError as error:
        text = f"cannot read the file: {error.strerror}"
    except UnicodeDecodeError:
        raise NotUtf8(f"--replay {name!r:.80}") from None
    except (ValueError, RecursionError):
        text = "expected a file from --record or the JSON result of a Prometheus range query"
    except UsageError as error:
        text = str(error)
    raise UsageError(f"--replay {name!r:.80}: {text}")


def _chosen(recording: Recording, names: Sequence[str]) -> list[RecordedService]:
    known = [service.name for service in recording.services]
    if not known:
        raise UsageError("the file contains no service load. Record while a service has scaling labels")
    for name in names:
        if name not in known:
            available = f"it has {', '.join(known):.200}"
            raise UsageError(f"--service {name!r:.80}{nearest(name, known)} is not in the file: {available}")
    return [service for service in recording.services if service.name in names or not names]


def _labels(service: RecordedService, given: Mapping[str, str]) -> dict[str, str]:
    return {key: value for key, value in sorted({**service.labels, **given}.items()) if value}


def _replay(service: RecordedService, given: Mapping[str, str]) -> ServiceReplay:
    try:
        rule = read_rule(_labels(service, given))
    except InvalidLabel as error:
        raise UsageError(f"service {service.name}: {error}. Set it with --label") from None
    for signal in rule.targets:
        if given.get(signal) and not any(signal in point.load for point in service.points):
            raise UsageError(f"service {service.name}: the file has no {signal} samples. Omit that label")
    return replay_service(service, rule)


def _lines(replay: ServiceReplay, given: Mapping[str, str]) -> Iterator[str]:
    steps = replay.steps
    changes = replay.changes
    labels = ", ".join(f"{key}={value}" for key, value in _labels(replay.service, given).items())
    yield f"service {replay.service.name} with {labels}"
    yield f"  from {clock_time(steps[0].at)} to {clock_time(steps[-1].at)}"
    if len(changes) > SHOWN_CHANGES:
        yield f"  {len(changes) - SHOWN_CHANGES} earlier changes omitted (--json lists all)"
    for step in changes[-SHOWN_CHANGES:]:
        yield f"  {clock_time(step.at)}  {step.before} -> {counted(step.replicas, 'replica')}: {step.reason}"
    counts = [step.replicas for step in steps]
    recorded = "" if replay.recorded_hours is None else f" (recorded: {replay.recorded_hours:.2f})"
    yield (
        f"  {min(counts)} to {counted(max(counts), 'replica')}, {counted(len(changes), 'change')}, "
        f"{replay.replica_hours:.2f} replica hours{recorded}, "
        f"{replay.overloaded_seconds:.0f} s above the target"
    )


def _document(replay: ServiceReplay, given: Mapping[str, str]) -> dict[str, Any]:
    return {
        "name": replay.service.name,
        "labels": _labels(replay.service, given),
        "from": replay.steps[0].at,
        "to": replay.steps[-1].at,
        "replica_hours": replay.replica_hours,
        "recorded_replica_hours": replay.recorded_hours,
        "seconds_above_target": replay.overloaded_seconds,
        "changes": [
            {"at": step.at, "before": step.before, "replicas": step.replicas, "reason": step.reason}
            for step in replay.changes
        ],
    }


def _changes(counts: Sequence[tuple[float, int]]) -> list[tuple[float, int]]:
    return [count for place, count in enumerate(counts) if place == 0 or count[1] != counts[place - 1][1]]
