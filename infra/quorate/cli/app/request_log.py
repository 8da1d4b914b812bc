"""`quorate logs --requests`: show an application's requests, from the log that all applications share."""

from __future__ import annotations

import argparse
import sys
from collections import deque
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import closing, suppress
from dataclasses import asdict

from quorate.app.application import Application
from quorate.app.operate.services import select_services
from quorate.app.routes.ingress_specs import ROUTER
from quorate.app.routes.labels import routes_of
from quorate.cli.app import common
from quorate.cli.cluster.logs import print_document, time_of
from quorate.cli.command import printable
from quorate.cli.json_output import json_document
from quorate.client.logs.line_store import LineStore
from quorate.client.logs.lines import LogLine
from quorate.client.logs.service_logs import ServiceLogs
from quorate.client.request_table import RequestTable
from quorate.contract.labels import LABEL_PORT
from quorate.contract.request_log import LoggedRequest, read_request
from quorate.errors import Failed
from quorate.suggestions import suggest

_DEFAULT_TAIL = 100
_OTHER_LINES = 5000
"""Without --since, the search ends after this many lines of other applications."""


def print_requests(
    table: RequestTable, application: Application, arguments: argparse.Namespace, warn: Callable[[str], None]
) -> None:
    services = _routed_services(table, application, arguments.services)
    tail = None if arguments.tail == "all" else arguments.tail
    if arguments.tail is None and arguments.since is None:
        tail = _DEFAULT_TAIL
    searched = None if arguments.since or tail is None else tail + _OTHER_LINES
    header = {"cluster": table.cluster, "stack": application.stack}

    def fields(line: LogLine, request: LoggedRequest) -> dict[str, object]:
        return {"at": time_of(line), **asdict(request), "service": application.short_name(request.service)}

    def render(line: LogLine, request: LoggedRequest) -> str:
        if arguments.json:
            return json_document(header | fields(line, request))
        return line.text if arguments.raw else _format(line, request, application)

    with (
        suppress(BrokenPipeError),
        closing(ServiceLogs(table, ROUTER, warn)) as reader,
        closing(LineStore()) as store,
    ):
        reader.read_into(store, arguments.since, searched)
        requests: Iterable[tuple[LogLine, LoggedRequest]] = _requests(store.last(searched), services)
        if tail is not None:
            requests = latest = deque(requests, tail)
            if searched and len(latest) < tail and store.count() >= searched:
                warn(f"only the cluster's last {searched} requests were searched. Pass --since for more")
            elif tail and not latest and not arguments.follow:
                warn(f"no request is logged. After an upgrade, logging starts with the next {suggest('up')}")
        if arguments.json and not arguments.follow:
            print_document(header, (fields(*entry) for entry in requests), "requests")
        else:
            sys.stdout.writelines(f"{render(*entry)}\n" for entry in requests)
        sys.stdout.flush()
        if arguments.follow:
            for entry in _requests(reader.follow(), services):
                print(render(*entry), flush=True)


def _routed_services(table: RequestTable, application: Application, names: list[str]) -> set[str]:
    with common.open_leader(table) as leader:
        selected = select_services(application, leader.ask(lambda engine: engine.services()), names)
    routed = {route.service for route in routes_of({service.name: service.spec for service in selected})}
    if not routed:
        raise Failed(
            f"no request is routed to {', '.join(names) or application.stack}: only services with "
            f"{LABEL_PORT} and a host get requests. See `quorate docs domains`"
        )
    return routed


def _requests(lines: Iterable[LogLine], services: Collection[str]) -> Iterator[tuple[LogLine, LoggedRequest]]:
    for line in lines:
        if (request := read_request(line.text)) and request.service in services:
            yield line, request


def _format(line: LogLine, request: LoggedRequest, application: Application) -> str:
    result = f"{request.status or '-':>3} {request.duration_ms:>6} ms"
    target = printable(f"{request.method} {request.host}{request.path}")
    return f"{time_of(line)}  {result}  {application.short_name(request.service)}  {target}"
