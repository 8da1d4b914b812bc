"""The stack file of a release while it is being prepared, and what its steps need to know."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from quorate.app.application import Application
from quorate.app.compose.cli import Model
from quorate.app.deployed.record import StackData
from quorate.client.access.leader_calls import Ask
from quorate.client.request_table import RequestTable
from quorate.contract.plan import Plan
from quorate.deploy.read.cluster import ClusterReaders
from quorate.errors import QuorateError
from quorate.swarm.state.services import Raw, job_of_run
from quorate.swarm.state.stacks import LABEL_STACK


@dataclass(kw_only=True, repr=False)
class Draft:
    """A stack file in preparation, with the inputs of the steps that write it.

    Steps edit only `document` and `folder`. They run before the build, and again under the lock.
    """

    application: Application
    model: Model
    """Compose's output, with the stack's name as the project's."""
    document: Model = field(default_factory=dict)
    """The file for `docker stack deploy`. Its labels are mappings, and its paths are absolute."""
    folder: Path
    """A private directory that is deleted when the command ends."""
    variables: Mapping[str, str] = field(default_factory=dict)
    """The variables that Compose has seen."""
    dotenv: Path | None = None
    """The file to read instead of the repository's `.env`, if variables are stored."""
    live: Mapping[str, Raw] = field(default_factory=dict)
    """The specs of all of the swarm's services, by name."""
    live_images: Mapping[str, str] = field(default_factory=dict)
    """The `proven_image` of each of those services."""
    table: RequestTable
    ask: Ask
    readers: ClusterReaders = field(default_factory=ClusterReaders)
    allowed: frozenset[str] = frozenset()
    """The hazards that the user has accepted."""
    relay_image: str = ""
    """The image that renews the relays, if the user has asked for that."""
    data: StackData | None = None
    image_configs: dict[str, bytes] = field(default_factory=dict)
    """The OCI configurations that the command has downloaded, by the digest of their content."""

    @cached_property
    def plan(self) -> Plan | None:
        """The cluster's plan. Each draft reads it once, so the one under the lock sees a fresh plan."""
        return self.table.plan()

    @property
    def services(self) -> dict[str, Model]:
        """The document's services, by their names in the Compose file."""
        services: dict[str, Model] = self.document.setdefault("services", {})
        return services

    @property
    def running(self) -> dict[str, Raw]:
        """The present specs of this stack's services, by their names in the Compose file."""
        return {
            self.application.short_name(name): spec
            for name, spec in self.live.items()
            if (spec.get("Labels") or {}).get(LABEL_STACK) == self.application.stack and not job_of_run(spec)
        }

    def was_released(self) -> bool:
        """Return whether the stack has services or recorded data, which depend on its secrets."""
        if self.running:
            return True
        try:
            return bool(self.data and self.data.read({}).data)
        except QuorateError:
            return True

    def labels(self, name: str) -> dict[str, str]:
        """Return a service's `deploy.labels` for editing."""
        labels: dict[str, str] = self.services[name].setdefault("deploy", {}).setdefault("labels", {})
        return labels
