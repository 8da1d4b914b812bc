"""Choose the registry credentials for a job's next run."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from quorate.agent.steward.registry.login_rules import is_in_registry
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.docker.stored_login import stored_login
from quorate.swarm.state.services import SwarmService


@dataclass
class RunLogins:
    """The source of runs' registry credentials.

    `address` is the leader's address, and `root` is the swarm's CA certificate.
    """

    aws: Aws
    address: str
    root: Path
    registry: str | None = None
    """The ECR host from the latest plan, an empty string without `ecr`, or None before the first plan."""

    def header(self, job: SwarmService) -> str:
        """Return a new ECR token, or else the credentials that the job was deployed with. Raises Unknown."""
        host, _, _ = job.image.partition("/")
        if self.registry is None and ".dkr.ecr." in host:
            raise Unknown("its ECR credentials depend on the plan, which cannot be read")
        if self.registry and is_in_registry(job.image, self.registry):
            return self.aws.registry_login(self.registry).header
        return stored_login(self.address, self.root, job.id)
