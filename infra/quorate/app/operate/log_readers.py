"""Open the logs of an application's services, with one login and one list of their tasks."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from functools import partial

from quorate.app.application import Application
from quorate.app.database.identity import relayed_database
from quorate.app.database.logs import DatabaseLogs
from quorate.app.operate.services import select_services
from quorate.app.operate.task_marks import TaskMarks, fetch_revisions
from quorate.client.access.engine_api import EngineApi, filter_query
from quorate.client.access.find_tasks import service_tasks
from quorate.client.access.leader_engine import leader_engine
from quorate.client.background import in_background
from quorate.client.logs.service_logs import ServiceLogs, SharedReads
from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import read_databases
from quorate.contract.labels import LABEL_JOB_NAME
from quorate.swarm.state.services import read_service
from quorate.swarm.state.stacks import LABEL_STACK

_FOLLOWERS_PER_LOGIN = 25
"""Following a service takes up to two of a login's 64 SSH sessions."""


@contextmanager
def log_readers(
    table: RequestTable,
    application: Application,
    names: Sequence[str],
    warn: Callable[[str], None],
    *,
    follow: bool,
) -> Iterator[list[ServiceLogs]]:
    """Yield a reader for each named service, or for all. Raises like `select_services`."""
    own = {"label": [f"{LABEL_STACK}={application.stack}"]}
    reads = {"/info": {}, "/services": own, "/tasks": own, "/nodes": {}}
    with ExitStack() as opened:
        host = opened.enter_context(leader_engine(table)).docker_host
        api = opened.enter_context(closing(EngineApi(host)))
        requests = [(path, filter_query(**filters)) for path, filters in reads.items()]
        api.send_ahead(*requests)
        info = api.get("/info")
        listed = api.get("/services", **own)
        tasks = api.get("/tasks", **own)
        nodes = api.get("/nodes")
        services = [read_service(raw) for raw in listed]
        readers = list[ServiceLogs]()
        selected = select_services(application, services, names)
        revisions = in_background(partial(fetch_revisions, host, application.stack, warn))
        for service in selected:
            is_login_full = bool(readers) and len(readers) % _FOLLOWERS_PER_LOGIN == 0
            if follow and is_login_full:
                host = opened.enter_context(leader_engine(table)).docker_host
            runs = {run.id: run.name for run in services if run.labels.get(LABEL_JOB_NAME) == service.name}
            own_tasks = service_tasks(service, runs if service.is_job else {}, tasks, nodes)
            shared = SharedReads(host, api, info, own_tasks)
            marks = TaskMarks(table, application.stack, warn, revisions)
            readers.append(ServiceLogs(table, service.name, warn, shared=shared, take_marks=marks.take))
            database_name = relayed_database(service.spec)
            database = read_databases(table).named(database_name) if database_name else None
            if database:
                readers.append(DatabaseLogs(table, service.name, warn, database.identifier))
        yield readers
