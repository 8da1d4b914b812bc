"""Stack configuration keys with their types, defaults, descriptions and constraints.

`make reference` generates docs/reference/configuration.md and the `config` section of Pulumi.yaml
from this module.
"""

from __future__ import annotations

import re
from enum import StrEnum
from ipaddress import IPv4Network
from typing import Annotated

from pydantic import AfterValidator, BaseModel, Field, StringConstraints

from quorate.contract.hook_times import DRAIN_SECONDS, TERMINATION_SECONDS, longest_wait
from quorate.contract.listeners import DEREGISTRATION_SECONDS
from quorate.contract.zone_types import ZoneId
from quorate.layout import Goal, Spread, best_spread, cluster_rules
from quorate.settings.schema.access import Access, AccessSetting, SessionKeySetting, SessionLogSetting
from quorate.settings.schema.backup import BackupSetting
from quorate.settings.schema.databases import DatabasesSetting
from quorate.settings.schema.disks import A_DISK, Disk
from quorate.settings.schema.durable_volumes import DurableVolumesSetting
from quorate.settings.schema.egress import (
    BucketName,
    EndpointServices,
    FlowLogTarget,
    OutboundRules,
    ResourceArns,
)
from quorate.settings.schema.engine import EngineKeys, RegistryKeys
from quorate.settings.schema.fields import (
    A_TYPE,
    KEY_ARN,
    KEY_MODEL,
    ZONE_ID,
    Bound,
    Count,
    Derived,
    InstanceType,
    ScalarText,
    Text,
    ZoneIdText,
    check_unique,
)
from quorate.settings.schema.github import GitHubSetting
from quorate.settings.schema.ingress import (
    TLS_POLICY,
    AttachManagersSetting,
    CrossZoneSetting,
    DeregistrationDelaySetting,
    IngressSetting,
    TlsPolicySetting,
)
from quorate.settings.schema.logs import LogsSetting
from quorate.settings.schema.metrics import MetricsFromSetting
from quorate.settings.schema.monitoring import MonitoringSetting
from quorate.settings.schema.network import ExistingNetwork
from quorate.settings.schema.policies import BoundaryArn, PolicyArns
from quorate.settings.schema.pools import Pool
from quorate.settings.schema.service_roles import ServiceRolesSetting
from quorate.settings.schema.storage import EfsBackupsSetting, EfsRetainSetting, EfsSetting

Egress = cluster_rules.Egress
MAX_MANAGERS = cluster_rules.MAX_MANAGERS
MAX_ZONES = cluster_rules.MAX_ZONES
MAX_POOLS = 20
MAX_TAGS = 40
MANAGER_TYPE = "t3.small"
SHORTEST_CLUSTER = 3
"""The table has the cluster's name, and DynamoDB requires three characters."""
LONGEST_CLUSTER = 56
"""IAM role names are limited to 64 characters, including the `-manager` suffix."""
SHORTEST_DRAIN, LONGEST_DRAIN = 60, 86_400  # seconds
CLUSTER = re.compile(
    rf"(?!(?i:aws|ssm|sg-))[A-Za-z][A-Za-z0-9_-]{{{SHORTEST_CLUSTER - 1},{LONGEST_CLUSTER - 1}}}"
)
IMAGE = r"^(ami-([0-9a-f]{8}|[0-9a-f]{17})|resolve:ssm:[A-Za-z0-9_./-]+(:[A-Za-z0-9_.-]+)?)$"
_LONGEST_IMAGE = 256
"""With two such parameters, the operators' policy still fits IAM's limit."""
_AN_IMAGE = (
    "must be an AMI ID (ami-…) or an SSM parameter that contains one (resolve:ssm:/path), "
    f"of at most {_LONGEST_IMAGE} characters"
)
IMAGE_KEY = KEY_ARN
TAG_TEXT = re.compile(r"[\w .:/=+@-]*")


class PreflightMode(StrEnum):
    """What to do when a preflight check fails."""

    REFUSE = "refuse"
    WARN = "warn"


def _check_odd(value: int) -> int:
    if value % 2 == 0:
        raise ValueError("even")
    return value


def _check_total(spread: Spread) -> Spread:
    if spread and not 1 <= sum(spread) <= MAX_MANAGERS:
        raise ValueError("too few or too many managers")
    return spread


def _check_cluster(name: str) -> str:
    if name and not CLUSTER.fullmatch(name):
        raise ValueError("invalid cluster name")
    return name


def _check_tags(tags: dict[str, str]) -> dict[str, str]:
    if len(tags) > MAX_TAGS:
        raise ValueError("too many")
    for key, value in tags.items():
        reserved = key == "Name" or key.lower().startswith(("aws:", "quorate:"))
        if not 1 <= len(key) <= 128 or not TAG_TEXT.fullmatch(key) or reserved:
            raise ValueError(key)
        if len(value) > 256 or not TAG_TEXT.fullmatch(value):
            raise ValueError(value)
    return tags


class Settings(BaseModel):
    """A cluster's configuration. Stack files use these field names in camelCase."""

    model_config = KEY_MODEL

    cluster: Annotated[
        Text,
        AfterValidator(_check_cluster),
        Field(
            description="The cluster name. Defaults to <project>-<stack>. It cannot be changed later, "
            "even if the stack is renamed."
        ),
        Bound(
            f"must be {SHORTEST_CLUSTER} to {LONGEST_CLUSTER} letters, digits, hyphens and underscores, "
            "start with a letter, and not start with aws, ssm or sg-",
            "the table, roles, keys and groups are named after it",
        ),
    ] = ""
    managers: Annotated[
        Count,
        Field(ge=1, le=MAX_MANAGERS, description="The number of managers."),
        AfterValidator(_check_odd),
        Bound(
            "must be odd: 1, 3, 5 or 7",
            "an even count tolerates no more failures than the odd count below it, and Docker recommends "
            f"at most {MAX_MANAGERS} because each manager slows down writes",
        ),
    ] = 3
    survive: Annotated[
        Goal,
        Field(description="The failure that the cluster must survive without losing quorum."),
        Bound(
            f"must be one of {', '.join(Goal)}",
            "the manager layout is validated against it",
        ),
    ] = Goal.ZONE
    zones: Annotated[
        tuple[ZoneIdText, ...],
        Field(
            min_length=1,
            max_length=MAX_ZONES,
            description="The IDs of the availability zones to use. Their order only matters for layout.",
        ),
        AfterValidator(check_unique),
        Bound(
            f"must be a list of 1 to {MAX_ZONES} unique zone IDs such as use1-az1",
            "zone names such as us-east-1a differ between accounts; `aws ec2 describe-availability-zones` "
            "lists the IDs",
        ),
    ]
    layout: Annotated[
        tuple[Count, ...],
        Field(
            description="The number of managers in each zone, in the order of zones. Use it to move "
            "managers step by step. The total can be even if it meets survive."
        ),
        AfterValidator(_check_total),
        Bound(
            f"must be a list of managers per zone, 1 to {MAX_MANAGERS} in total, or [] for the best layout",
            "it overrides the automatic layout",
        ),
    ] = ()
    managers_schedulable: Annotated[
        bool,
        Field(description="Allows tasks to run on managers."),
        Bound("must be true or false", "it applies to all managers"),
    ] = False
    manager_reserve: Annotated[
        bool,
        Field(
            description="Keeps part of each manager's memory and disk from containers, for Docker, the agent "
            "and Raft."
        ),
        Derived("`true` with managersSchedulable"),
        Bound("must be true or false", "it applies to all managers"),
    ] = False
    vpc_cidr: Annotated[
        IPv4Network,
        Field(description="The CIDR block of the VPC. It cannot be changed later."),
        Bound(
            "must be an IPv4 network such as 10.20.0.0/16 with no host bits set",
            "it is divided into subnets for each zone",
        ),
    ] = IPv4Network("10.20.0.0/16")
    network: Annotated[
        ExistingNetwork | None,
        Field(
            description="A VPC to use instead of a new one. Quorate does not modify or delete it, so it must "
            "already have the routes or endpoints that egress requires. It cannot be changed later."
        ),
        Bound("must be an object {vpcId, subnets}", "omit it to create a new VPC"),
    ] = None
    overlay_cidr: Annotated[
        IPv4Network,
        Field(description="The address pool for overlay networks. It cannot be changed later."),
        Bound(
            "must be an IPv4 network such as 10.128.0.0/12 with no host bits set",
            "Swarm allocates overlay subnets from it",
        ),
    ] = IPv4Network("10.128.0.0/12")
    egress: Annotated[
        Egress,
        Field(
            description="How nodes reach AWS and the internet: a NAT gateway in each zone (per-zone), "
            "one shared NAT gateway (single), VPC endpoints with no internet access (endpoints), or a "
            "public address on each node, with no open port (public). With single, survive must be node "
            "or none."
        ),
        Bound(
            f"must be one of {', '.join(Egress)}",
            "nodes need a route to AWS",
        ),
    ] = Egress.PER_ZONE
    ingress: IngressSetting = ()
    deregistration_delay: DeregistrationDelaySetting = DEREGISTRATION_SECONDS
    cross_zone: CrossZoneSetting = False
    tls_policy: TlsPolicySetting = TLS_POLICY
    attach_managers: AttachManagersSetting = True
    access: AccessSetting = Access.SESSION_MANAGER
    session_log: SessionLogSetting = ""
    session_key: SessionKeySetting = ""
    egress_rules: Annotated[
        OutboundRules,
        Field(
            description="Outbound traffic to allow in addition to HTTPS, for example to a database or "
            "mail server. Rules change the security group but do not add routes."
        ),
    ] = ()
    metrics_from: MetricsFromSetting = ()
    endpoints: Annotated[
        EndpointServices,
        Field(
            description="With egress: endpoints, additional AWS services that tasks call. Each "
            "endpoint is billed per zone, and ecr needs two."
        ),
    ] = ()
    endpoint_resources: Annotated[
        ResourceArns,
        Field(
            description="With egress: endpoints, resources in other accounts that the endpoint "
            "policies allow."
        ),
    ] = ()
    flow_logs: Annotated[
        FlowLogTarget,
        Field(
            description="The destination for VPC flow logs: a log group with 90 days of retention that "
            "is deleted with the stack (cloudwatch), or flowLogsBucket (s3)."
        ),
        Bound(f"must be one of {', '.join(FlowLogTarget)}", "other destinations are not supported"),
    ] = FlowLogTarget.NONE
    flow_logs_bucket: Annotated[
        BucketName,
        Field(
            description="An existing bucket for flowLogs: s3. Use a dedicated bucket, because AWS "
            "overwrites its policy if the identity that runs `pulumi up` has permission to."
        ),
    ] = ""
    image: Annotated[
        Text,
        StringConstraints(pattern=IMAGE, max_length=_LONGEST_IMAGE),
        Field(
            description="The node AMI. Its root device must be /dev/xvda. For an SSM parameter without "
            "a version or label, nodes use the image that `quorate image` last published for this "
            "cluster."
        ),
        Bound(
            _AN_IMAGE,
            "run `quorate image build` to create one",
        ),
    ]
    worker_image: Annotated[
        str,
        StringConstraints(pattern=f"^$|{IMAGE}", max_length=_LONGEST_IMAGE),
        Field(description="The worker AMI. Defaults to image."),
        Bound(
            _AN_IMAGE,
            "if it is omitted, workers use image",
        ),
    ] = ""
    image_keys: Annotated[
        tuple[Annotated[Text, StringConstraints(pattern=IMAGE_KEY)], ...],
        Field(
            max_length=10,
            description="The customer managed KMS keys that encrypt the AMIs' snapshots. Auto Scaling "
            "gets a grant on each key, which it needs to launch instances.",
        ),
        AfterValidator(check_unique),
        Bound(
            "must be a list of at most 10 unique KMS key ARNs (arn:aws:kms:REGION:ACCOUNT:key/ID)",
            "grants do not accept aliases; `aws kms describe-key --key-id alias/NAME` shows the ARN",
        ),
    ] = ()
    manager_instance_type: Annotated[
        InstanceType,
        Field(description="The manager instance type. To list several, use managerInstanceTypes."),
        A_TYPE,
    ] = MANAGER_TYPE
    manager_instance_types: Annotated[
        tuple[InstanceType, ...],
        Field(
            max_length=40,
            description="Manager instance types, replacing managerInstanceType. A new manager uses the "
            "first type with On-Demand capacity in its zone.",
        ),
        AfterValidator(check_unique),
        Bound(
            "must be a list of at most 40 unique EC2 instance types in order of preference",
            "this is an Auto Scaling limit",
        ),
    ] = ()
    manager_placement_group: Annotated[
        bool,
        Field(
            description="Launches new managers in a spread placement group, so that they do not share "
            "a rack. If you disable it later, `pulumi up` cannot delete the group until its managers "
            "are replaced."
        ),
        Bound("must be true or false", "all managers share one placement group"),
    ] = False
    disk: Annotated[
        Disk | None,
        Field(
            description="The root volume for new managers, and the default for new workers. It is "
            "always encrypted.",
        ),
        A_DISK,
    ] = None
    workers: Annotated[
        tuple[Pool, ...],
        Field(max_length=MAX_POOLS, description="The worker pools."),
        Bound(
            f"must be a list of at most {MAX_POOLS} pools {{name, min, max, desired, instanceTypes, spot, "
            "labels}",
            "one IAM policy lists every pool's Auto Scaling group, and its size is limited",
        ),
    ] = ()
    manager_policies: Annotated[
        PolicyArns, Field(description="Additional managed policies for the manager role.")
    ] = ()
    permissions_boundary: Annotated[
        BoundaryArn,
        Field(
            description="The permissions boundary for every role that the stack creates. It must allow "
            "the actions listed in `quorate docs security set-a-permissions-boundary`."
        ),
    ] = ""
    drain_seconds: Annotated[
        Count,
        Field(
            ge=SHORTEST_DRAIN,
            le=LONGEST_DRAIN,
            description="The drain timeout in seconds when Auto Scaling terminates an instance. Tasks "
            "that have not moved by then are stopped and rescheduled.",
        ),
        Bound(
            f"must be an integer from {SHORTEST_DRAIN} to {LONGEST_DRAIN}",
            "tasks need time to start on another node, and AWS delays a termination for at most "
            f"{longest_wait(TERMINATION_SECONDS) / 3600:.0f} hours",
        ),
    ] = DRAIN_SECONDS
    efs: EfsSetting = False
    efs_retain: EfsRetainSetting = False
    efs_backups: EfsBackupsSetting = False
    auto_rebalance: Annotated[
        bool,
        Field(
            description="Spreads start-first services with a zone preference over the zones again, once "
            "the nodes are stable."
        ),
        Derived("`true`"),
        Bound("must be true or false", "it applies to all such services"),
    ] = False
    pin_volumes: Annotated[
        bool,
        Field(
            description="Keeps each single-replica service that has a local volume or a writable bind "
            "mount on the instance that holds its data. The service stops while that node is unavailable."
        ),
        Derived("`true`"),
        Bound("must be true or false", "it applies to all services"),
    ] = False
    data_transfers: Annotated[
        bool,
        Field(
            description="Creates a private, encrypted S3 bucket for `quorate data import`, which is "
            "otherwise limited by Session Manager. The bucket is deleted with the stack."
        ),
        Bound("must be true or false", "it applies to all applications"),
    ] = False
    ecr: Annotated[
        bool,
        Field(
            description="Enables pulls from the account's ECR registry in the stack's region. Managers "
            "get read access, and the leader refreshes the credentials of services that use it."
        ),
        Bound("must be true or false", "it applies to all repositories"),
    ] = False
    registry: Annotated[
        RegistryKeys,
        Field(description="Registry mirror settings. Changes apply to new nodes only."),
        Bound("must be an object {mirror, ca}", "it configures Docker on first boot"),
    ] = RegistryKeys()
    engine: Annotated[
        EngineKeys,
        Field(description="Docker Engine logging and proxy settings. Changes apply to new nodes only."),
        Bound(
            "must be an object {logDriver, logOptions, proxy, noProxy}",
            "it configures Docker on first boot",
        ),
    ] = EngineKeys()
    accept_exposure: Annotated[
        bool,
        Field(
            description="Allows one manager change that temporarily does not meet survive. Remove the "
            "key when the change is complete."
        ),
        Bound("must be true or false", "such a change is refused without it"),
    ] = False
    preflight: Annotated[
        PreflightMode,
        Field(
            description="Whether a failed preflight check stops the update before any change (refuse) "
            "or only logs a warning (warn). Use warn for a false positive or an urgent change."
        ),
        Bound(f"must be one of {', '.join(PreflightMode)}", "failed checks are reported in both modes"),
    ] = PreflightMode.REFUSE
    protect: Annotated[
        bool,
        Field(
            description="Prevents deletion of the VPC, table, KMS keys, worker token parameter, file "
            "system, databases, log groups and load balancers, and refuses changes that terminate workers or "
            "schedulable managers. Set it to false and run `pulumi up` before `pulumi destroy`."
        ),
        Bound("must be true or false", "deleted resources cannot be recovered"),
    ] = True
    tags: Annotated[
        dict[Text, ScalarText],
        Field(
            description="Additional tags for every resource. Images, repositories, parameters and "
            "certificates that commands create get them only at creation."
        ),
        AfterValidator(_check_tags),
        Bound(
            f"must be a map of at most {MAX_TAGS} strings; keys (1 to 128 characters) and values (up to "
            "256) can contain letters, digits, spaces and ._:/=+@-; Name and the prefixes aws: and "
            "quorate: are reserved",
            "AWS allows 50 tags per resource, including Quorate's",
        ),
    ] = {}
    backup: BackupSetting = None
    monitoring: MonitoringSetting = None
    logs: LogsSetting = None
    durable_volumes: DurableVolumesSetting = None
    service_roles: ServiceRolesSetting = {}
    github: GitHubSetting = None
    databases: DatabasesSetting = {}

    def image_for(self, role: str) -> str:
        """Return the image for `role`, which is manager or worker."""
        return (self.worker_image if role == "worker" else None) or self.image

    @property
    def manager_types(self) -> tuple[str, ...]:
        """The manager instance types in order of preference."""
        return self.manager_instance_types or (self.manager_instance_type,)

    def disk_of(self, pool: Pool | None) -> Disk:
        """Return a pool's root volume, or the managers' if `pool` is None."""
        return (pool.disk if pool else None) or self.disk or Disk()

    def zones_of(self, pool: Pool) -> tuple[ZoneId, ...]:
        """Return a pool's zones in the order of `zones`."""
        return tuple(zone for zone in self.zones if not pool.zones or zone in pool.zones)

    @property
    def spread(self) -> Spread:
        """Managers per zone in the order of `zones`: `layout` if set, otherwise the best layout.

        Extra managers go to the lowest zone IDs, so reordering `zones` does not move any manager.
        """
        if self.layout:
            return self.layout
        best = best_spread(self.managers, len(self.zones), self.survive)
        managers = dict(zip(sorted(self.zones), best, strict=True))
        return tuple(managers[zone] for zone in self.zones)

    def in_order_of_zone_ids(self) -> Settings:
        """Return equivalent settings with `zones` and `layout` sorted by zone ID."""
        spread = dict(zip(self.zones, self.spread, strict=True))
        zones = tuple(sorted(self.zones))
        return self.model_copy(update={"zones": zones, "layout": tuple(spread[zone] for zone in zones)})


def zone_number(zone_id: ZoneId) -> int:
    """Return the number at the end of a zone ID, such as 4 for use1-az4."""
    match = ZONE_ID.fullmatch(zone_id)
    if match is None:
        raise ValueError(f"invalid zone ID {zone_id!r}")
    return int(match[1])
