"""Decide how the running release gets a restored or a kept RDS instance. Each plan can be repeated."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from quorate.app.database.instances import StackInstances, restored_name
from quorate.app.translate.sources import Sources
from quorate.client.yaml_edits import inline
from quorate.cluster.status.databases import read_databases
from quorate.contract.databases import ManagedDatabase
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.timestamps import format_timestamp


@dataclass(frozen=True)
class InstanceRestore:
    """The move of one relay to the instance `name`. RDS first restores any `source` as of `time`."""

    stack: StackInstances
    relay: str
    name: str
    source: ManagedDatabase | None = None
    time: str = ""
    doubt: str = ""
    """Why the source may not be the instance that served then."""
    requested: str | None = None
    """The source that the user has named."""

    @property
    def former(self) -> str:
        return self.stack.former_instance(self.relay, self.name)

    def terms(self) -> Iterator[str]:
        """Yield the consequences to which the user must agree."""
        if source := self.source:
            yield f"RDS restores database {source.name} as of {self.time} into the new instance {self.name}."
        yield f"{self.relay} switches to database {self.name} under the running release. No migration runs."
        if self.former:
            yield f"Writes until the switch stay only in database {self.former}, which is kept and billed."
        yield "The application stops for the switch. Files in volumes are not restored."

    def warnings(self) -> Iterator[str]:
        if self.doubt:
            yield self.doubt
        for copy in self.stack.record.copies if self.source else ():
            made = format_timestamp(copy.time)
            if made > self.time and any(self.relay in store.services for store in copy.stores):
                yield (
                    f"copy {copy.name} ({copy.cause}) was made later, at {made}. The new instance "
                    "has neither that copy nor the data that replaced it"
                )
        for client in self.stack.lasting_clients(self.former):
            effect = "its next release needs the new one"
            if client not in self.stack.running:
                effect = "keeps using it"
            yield f"{client} has the address of database {self.former}, and {effect}"

    def require_created(self) -> None:
        """Without the stack file, the instance must come from the cluster's own project."""
        source = self.source
        if source and not self.stack.cluster.named(self.name):
            keys = inline({"version": source.version, "restore": {"from": source.name, "time": self.time}})
            raise Failed(
                f"no stack file here has the databases of cluster {self.stack.table.cluster}. In its "
                f"project, add `{self.name}: {keys}` to them, and run {suggest('up --no-deploy')}. Then "
                "repeat this command"
            )

    def read_instance(self) -> ManagedDatabase:
        instance = read_databases(self.stack.table).named(self.name)
        if instance is None:
            raise Unknown(f"the cluster does not list database {self.name}. Run {suggest('up --no-deploy')}")
        return instance


def plan_time(
    stack: StackInstances, service: str | None, time: str, requested: str | None = None
) -> InstanceRestore:
    """`requested` names the source, instead of the instance that served at that time."""
    relay = stack.choose_relay(service)
    name = restored_name(stack.relays[relay], time)
    stack.require_switchable(relay, name)
    is_recorded = any(entry.instance == name for entry in stack.record.data)
    is_begun = stack.relays[relay] == name
    if stack.has_switched(relay, name) or (is_recorded and not is_begun):
        raise Failed(
            f"{time} was already restored as database {name}, and {relay} has used it since. "
            "Nothing was changed. To restore it afresh, choose a time one second earlier"
        )
    if is_begun:
        return InstanceRestore(stack, relay, name, time=time, requested=requested)
    source = stack.source(relay, time, requested)
    return InstanceRestore(stack, relay, name, source.instance, time, source.doubt, requested)


def plan_return(stack: StackInstances, service: str | None, name: str) -> InstanceRestore | None:
    """Return None if `name` is none of the stack's instances."""
    if not stack.services_of(name) or not stack.cluster.named(name):
        return None
    relay = stack.choose_relay(service, name)
    stack.require_switchable(relay, name)
    # A switch that failed early has changed only the Compose file, which this command then corrects.
    declared = Sources(stack.application).database(stack.application.short_name(relay))
    if stack.has_switched(relay, name) and declared == name:
        raise Failed(f"{relay} already uses database {name}. For its earlier data, pass --time instead")
    return InstanceRestore(stack, relay, name)
