"""One command's access to a stack: its lock, its stores and its record."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from functools import partial

from quorate.app.operate.one_off_spec import OneOff
from quorate.app.operate.one_off_task import OneOffTask
from quorate.app.operate.pause import Pause
from quorate.app.operate.services import select_services
from quorate.app.routes.labels import routes_of
from quorate.app.session import AppSession
from quorate.data import tasks
from quorate.data.connection import TaskConnection
from quorate.data.delivery import Delivery
from quorate.data.meter import Meter
from quorate.data.postgres import find
from quorate.data.shell import Shell
from quorate.data.stores import Context, LeftOut, Progress, Store
from quorate.data.volumes import selection
from quorate.deploy.progress_events import StepResult
from quorate.deploy.stack_specs import mounts_of
from quorate.errors import Failed
from quorate.swarm.data.record import Copy, Data, DataRecord, Switch
from quorate.swarm.state.held_services import held_reason, is_held
from quorate.swarm.state.paused_services import any_paused
from quorate.swarm.state.services import Raw, SwarmService


@dataclass(eq=False)
class DataSession(AppSession):
    """A stack as it was at the last `read`. `timeout` limits each wait, but not a transfer."""

    def __post_init__(self) -> None:
        self.services: Sequence[SwarmService] = ()
        self.stores: Sequence[Store] = ()
        self.left_out: Sequence[LeftOut] = ()
        self.pause = Pause.of(self)
        self.source: DataSession | None = None
        """The stack that a copy reads from."""
        self._specs: dict[str, Raw] = {}
        self._is_own = True
        self._network = ""
        self._meter: Meter | None = None
        self._connections: list[TaskConnection] = []
        self.delivery = Delivery(self.table, self.stack, self._tick, self._current_meter)
        self._resources = ExitStack()
        self._source_lock = ExitStack()

    def read(self) -> None:
        """Find the stores, without starting a task. Raises Failed unless the stack is deployed."""
        services = self.leader.ask(lambda engine: engine.services())
        mounting = [service.id for service in services if mounts_of(service.spec)]
        history = self.leader.ask(lambda engine: engine.task_history(mounting))
        context = Context(
            self.application,
            self.table,
            self.leader,
            services,
            history,
            self._open_shell,
            self._resources,
            self.say,
            self._tick,
        )
        self._specs = context.specs
        self.services = [service for service in services if service.name in self._specs]
        if self._is_own:
            select_services(self.application, services)
        elif not self._specs:
            raise Failed(f"cluster {self.table.cluster} has no stack {self.stack}. Check --from")
        if held := next(filter(is_held, self._specs.values()), None):
            raise Failed(f"cannot use the data of {self.stack}: {held_reason(held)}")
        self.data.refresh()
        for finding in self.data.disagreements(self._specs):
            raise Failed(finding.message)
        # Databases come first, so that every file that an exported row names was written before its export.
        databases = find.stores(context)
        files = selection.stores(context)
        self.stores = [*databases.stores, *files.stores]
        self.left_out = [*databases.left_out, *files.left_out]

    @property
    def public_urls(self) -> list[str]:
        """The stack's URLs that require no login."""
        return sorted(f"https://{route.address}" for route in routes_of(self._specs) if not route.login)

    @property
    def publishing_services(self) -> list[str]:
        """The services that publish a port, which no login protects."""
        return sorted(
            self.application.short_name(name)
            for name, spec in self._specs.items()
            if (spec.get("EndpointSpec") or {}).get("Ports")
        )

    def read_source(self, stack: str) -> DataSession:
        """Return the stack to copy from, which `locked` then locks too. It may be another project's."""
        if self.source is None:
            application = replace(self.application, name=stack, env="")
            sibling = replace(self.application, env=stack.removeprefix(f"{self.application.name}-"))
            if sibling.stack == stack:
                application = sibling
            self.source = DataSession(application, self.table, self.leader, self.say, self.timeout)
            self.source._is_own = False
            self.source.read()
        return self.source

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Take the lock and read the stack again. The stores' tasks end with the block."""
        access = self.access()
        with access.locked(), ExitStack() as held:
            access.wait_until_idle()
            if self.source:
                self._network = held.enter_context(tasks.copy_network(self.leader, self.stack))
                self.source._network = self._network
                self._source_lock.enter_context(self.source.locked())
            with self._source_lock, self._resources:
                self.read()
                yield

    def release_source(self) -> None:
        self._source_lock.close()

    def close_tasks(self) -> None:
        self._resources.close()

    def store_of(self, data: Data) -> Store | None:
        """Find the store of recorded data. A restored instance has another identity, but the same copies."""
        for store in self.stores:
            if store.data.key == data.key:
                return store
        alike = (store for store in self.stores if data.is_database and store.data.storage is data.storage)
        return next((store for store in alike if store.data.services & data.services), None)

    @property
    def record(self) -> DataRecord:
        return self.data.read(self._specs)

    def write_record(self, copies: Iterable[Copy], switch: Switch | None = None) -> None:
        self._tick()  # Even if the record is unchanged, the caller goes on to change the stores.
        self.data.record_copies(self._specs, copies, switch)

    def require_no_switch(self) -> None:
        self.data.require_no_switch(self._specs, self.application.env)

    def require_consistent(self) -> None:
        self.data.require_consistent(self._specs, self.application.env)

    @property
    def is_stopped(self) -> bool:
        return any_paused(self.services)

    @contextmanager
    def measuring(self, store: Store, participle: str, total: int = 0) -> Iterator[Progress]:
        """Report progress during the block, and then the result, such as "loaded 3.0 MB in 5 s"."""
        meter = Meter(partial(self.say, store.name), total)

        def progress(size: int) -> None:
            meter.count = max(meter.count + size, 0)  # A load from S3 sets a lower count itself.
            self._tick()

        self._meter = meter
        try:
            yield progress
        finally:
            self._meter = None
        self.say(store.name, StepResult(f"{participle} {meter.summary}"))

    def _current_meter(self) -> Meter:
        return self._meter or Meter(partial(self.say, self.stack))

    def _tick(self) -> None:
        for connection in self._connections:
            connection.restore(self.leader.keep_locks)
        self.leader.keep_locks()
        if self._meter:
            self._meter.report_if_due()

    @contextmanager
    def _open_shell(self, plan: OneOff) -> Iterator[Shell]:
        task = OneOffTask(self.table, self.leader, plan, partial(self.say, self.stack))
        with tasks.open_shell(task, self._network, self._tick) as shell:
            if shell.connection:
                self._connections.append(shell.connection)
            yield replace(shell, deliver=self.delivery.load)
