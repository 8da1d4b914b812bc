"""Resource names derived from the cluster name, so that policies can refer to them before they exist."""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass

LAUNCH_HOOK = "quorate-launch"
TERMINATION_HOOK = "quorate-termination"
TAG_PREFIX = "quorate:"
TAG_BUILT_FOR = "quorate:for"
"""Names the cluster that an AMI is built for. Unlike TAG_CLUSTER, it does not make the builder a node."""
TAG_CLUSTER = f"{TAG_PREFIX}cluster"
TAG_AUTOSCALE = f"{TAG_PREFIX}autoscale"
"""Marks the group of an autoscaled pool for operators, who cannot read the plan."""

LONGEST_ROLE = 64  # IAM limit, in characters
DIGEST_LENGTH = 8
TRUNCATED_ROLE = LONGEST_ROLE - DIGEST_LENGTH - 1
LONGEST_BUCKET_PREFIX = 38  # leaves room for a digest, "-backups" and Pulumi's suffix in 63 characters

SLOT_PREFIX = "manager-"
"""The prefix of slot names, which have the form manager-<zone id>-<number>."""
POOL_PREFIX = "worker-"
CONTAINER_LOGS = "containers"
BY_PARAMETER = "resolve:ssm:"
GITHUB_ISSUER = "token.actions.githubusercontent.com"


@dataclass(frozen=True)
class ClusterNames:
    """The names of one cluster's resources."""

    cluster: str

    @property
    def table(self) -> str:
        return self.cluster

    @property
    def token_parameter(self) -> str:
        return f"/{self.cluster}/worker-token"

    @property
    def image_label(self) -> str:
        """Return the SSM label of the parameter version that this cluster's new instances boot from.

        LabelParameterVersion rejects labels that start with aws, ssm or a digit.
        """
        return f"stack.{self.cluster}"

    @property
    def bucket_prefix(self) -> str:
        """Return the start of the backup bucket's name. S3 reserves two prefixes."""
        name = re.sub("[_-]+", "-", self.cluster.lower())
        return re.sub(r"^(sthree|amzn-s3-demo)\b", r"q-\1", name)[:LONGEST_BUCKET_PREFIX]

    def role(self, role: str) -> str:
        """Return the name of the IAM role, its policy and its profile; `role` is manager or worker."""
        return f"{self.cluster}-{role}"

    def github_role(self, purpose: str) -> str:
        """Return the IAM name of a workflow's role; `purpose` is deploy or patch."""
        return fit_role_name(self.role(f"github-{purpose}"))

    def log_group(self, source: str) -> str:
        """Return the name of a log group; `source` is manager, worker or containers."""
        return f"/quorate/{self.cluster}/{source}"

    def slot_group(self, slot: str) -> str:
        """Return the name of a manager slot's Auto Scaling group."""
        return f"{self.cluster}-{slot}"

    def pool_group(self, pool: str) -> str:
        """Return the name of a worker pool's Auto Scaling group."""
        return f"{self.cluster}-{POOL_PREFIX}{pool}"

    def slot_or_pool(self, group: str) -> tuple[str | None, str | None]:
        """Return the slot or pool that a group belongs to. Neither is set for another cluster's group."""
        name = group.removeprefix(f"{self.cluster}-")
        if name == group:
            return None, None
        if name.startswith(SLOT_PREFIX):
            return name, None
        pool = name.removeprefix(POOL_PREFIX)
        return (None, pool) if pool != name else (None, None)


def fit_role_name(name: str) -> str:
    """Return `name`, truncated and suffixed with a hash if it exceeds the IAM limit."""
    if len(name) <= LONGEST_ROLE:
        return name
    digest = hashlib.sha256(name.encode()).hexdigest()[:DIGEST_LENGTH]
    return f"{name[:TRUNCATED_ROLE]}-{digest}"
