"""The cluster sizes that `quorate init` offers, and the choices that define a project."""

from __future__ import annotations

import re
from dataclasses import dataclass

from quorate.domains import DOMAIN, MAX_CERTIFICATE_DOMAIN, canonical_name, enclosing_names
from quorate.errors import UsageError
from quorate.settings.schema.cluster import CLUSTER, LONGEST_CLUSTER

REGION = re.compile(r"[a-z]{2,4}(-[a-z]{1,16}){1,2}-[0-9]{1,2}")
STACK = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]*")


@dataclass(frozen=True)
class Size:
    """A starting configuration. Instance types are in order of preference."""

    name: str
    default_stack: str
    zone_count: int
    manager_types: tuple[str, ...]
    worker_types: tuple[str, ...]
    resilience: str


TRIAL = Size(
    name="trial",
    default_stack="trial",
    zone_count=1,
    manager_types=("t3.small",),
    worker_types=(),
    resilience=(
        "A trial cluster is one manager that also runs your services. It does not survive the loss of that "
        "instance or its zone: services stop, and the swarm's state and local volumes are lost with the "
        "instance. It uses 2 of a new account's 5 vCPUs, which leaves room for a successor during a "
        "planned replacement."
    ),
)
SMALL = Size(
    name="small",
    default_stack="prod",
    zone_count=3,
    manager_types=("t3a.medium", "t3.medium"),
    worker_types=(),
    resilience=(
        "Three managers in three zones also run your services. After the loss of a zone, stateless services, "
        "files on EFS and PostgreSQL on RDS recover by themselves. Any other volume in that zone stays down "
        "until the zone returns or you restore a snapshot. The cluster uses 6 vCPUs; a new account's "
        "quota is 5."
    ),
)
PRODUCTION = Size(
    name="production",
    default_stack="prod",
    zone_count=3,
    manager_types=("t3.small", "t3a.small"),
    worker_types=("m6i.large", "m5.large"),
    resilience=(
        "Five managers keep their quorum after the loss of any one zone or any two managers. With three "
        "workers the cluster starts with 16 vCPUs; a new account's quota is 5."
    ),
)
LAB = Size(
    name="lab",
    default_stack="lab",
    zone_count=3,
    manager_types=("t3.small",),
    worker_types=("t3.small", "t3a.small"),
    resilience="The lab runs five managers (2-2-1) and three workers locally. It needs Linux and root.",
)
SIZES = {size.name: size for size in (TRIAL, SMALL, PRODUCTION)}
LAB_REGION = "us-east-1"
LAB_DOMAIN = "example.com"
LAB_ZONES = ("use1-az1", "use1-az2", "use1-az4")


@dataclass(frozen=True)
class Blueprint:
    """Everything that varies between generated projects."""

    name: str
    stack: str
    size: Size
    region: str
    zones: tuple[str, ...]
    domain: str = ""
    for_application: bool = False
    repository: str = ""
    """The GitHub repository whose `branch` deploys the application, if any."""
    branch: str = "main"
    dns: str = "route53"
    databases: tuple[tuple[str, int], ...] = ()
    """The name and the version of each RDS instance."""
    notify: tuple[str, ...] = ()

    @property
    def domains(self) -> list[str]:
        """The domain, and a wildcard for the host names of applications and their environments."""
        return sorted({self.domain, f"*.{self.domain.removeprefix('*.')}"}, reverse=True)

    @property
    def deploy_command(self) -> str:
        return "quorate cluster deploy hello compose.yaml" + (" ingress.yaml" if self.domain else "")

    @property
    def cluster(self) -> str:
        return f"{self.name}-{self.stack}"

    @property
    def stack_file(self) -> str:
        return f"Pulumi.{self.stack}.yaml"

    @property
    def is_lab(self) -> bool:
        return self.size.name == LAB.name or self.stack == LAB.default_stack


def check_names(name: str, stack: str, region: str) -> None:
    """Raise UsageError for a name that Pulumi or AWS would reject."""
    if not STACK.fullmatch(stack):
        raise UsageError(f"invalid --stack {stack!r:.80}: use letters, digits, - and _, such as prod")
    if not CLUSTER.fullmatch(f"{name}-{stack}") or name == "pulumi":
        raise UsageError(
            f"invalid project name {name!r:.80}: the cluster is named <project>-<stack>, which must start "
            f"with a letter and have at most {LONGEST_CLUSTER} letters, digits, - and _. The prefixes aws, "
            "ssm and sg- and the name pulumi are reserved. Choose another name with --name"
        )
    if not REGION.fullmatch(region):
        raise UsageError(f"invalid region {region!r:.80}: expected an AWS region such as eu-central-1")


def check_domain(text: str, *, lab: bool) -> str:
    """Return the canonical value of --domain. Raise UsageError if it cannot get a certificate."""
    domain = canonical_name(text)
    if not DOMAIN.fullmatch(domain) or len(domain) > MAX_CERTIFICATE_DOMAIN:
        raise UsageError(
            f"invalid --domain {text!r:.80}: a certificate needs a DNS name of at most "
            f"{MAX_CERTIFICATE_DOMAIN} ASCII characters, such as app.example.com. Omit the scheme and path"
        )
    if lab and LAB_DOMAIN not in enclosing_names(domain):
        raise UsageError(f"invalid --domain {text!r}: the lab only hosts {LAB_DOMAIN}. Omit --dns")
    return domain
