"""Every key of a stack's configuration: type, default, description, bound, and the reason for the bound.

`make reference` writes docs/configuration.md and the `config` section of Pulumi.yaml from here.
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
from quorate.layout import Goal, Spread, best_spread
from quorate.settings.access_keys import Access, AccessSetting, SessionKeySetting, SessionLogSetting
from quorate.settings.disks import A_DISK, Disk
from quorate.settings.egress_keys import (
    BucketName,
    EndpointServices,
    FlowLogTarget,
    OutboundRules,
    ResourceArns,
)
from quorate.settings.engine_keys import EngineKeys, RegistryKeys
from quorate.settings.ingress_keys import CrossZoneSetting, DeregistrationDelaySetting, IngressSetting
from quorate.settings.key_types import (
    A_TYPE,
    KEY_MODEL,
    ZONE_ID,
    Bound,
    Count,
    InstanceType,
    Text,
    ZoneIdText,
    check_unique,
)
from quorate.settings.metrics_keys import MetricsFromSetting
from quorate.settings.network_keys import ExistingNetwork
from quorate.settings.policy_keys import BoundaryArn, PolicyArns
from quorate.settings.pool_keys import Pool
from quorate.settings.storage_keys import EfsSetting

MOST_MANAGERS = 7
MOST_ZONES = 7
MOST_POOLS = 20
MOST_TAGS = 40
MANAGER_TYPE = "t3.small"
LONGEST_CLUSTER = 56
"""Letters of a cluster's name: IAM allows 64 in a role's, and `-manager` is appended."""
SHORTEST_DRAIN, LONGEST_DRAIN = 60, 86_400  # seconds
CLUSTER = re.compile(rf"(?!(?i:aws|ssm|sg-))[A-Za-z][A-Za-z0-9_-]{{1,{LONGEST_CLUSTER - 1}}}")
IMAGE = r"^(ami-([0-9a-f]{8}|[0-9a-f]{17})|resolve:ssm:[A-Za-z0-9_./-]+(:[A-Za-z0-9_.-]+)?)$"
IMAGE_KEY = r"^arn:aws[a-z-]*:kms:[a-z0-9-]+:[0-9]{12}:key/([0-9a-f-]{36}|mrk-[0-9a-f]{32})$"
TAG_TEXT = re.compile(r"[\w .:/=+@-]*")


class Egress(StrEnum):
    """The way of private nodes to AWS and the world."""

    PER_ZONE = "per-zone"
    SINGLE = "single"
    ENDPOINTS = "endpoints"


class PreflightMode(StrEnum):
    """The answer to something that account, region or VPC lack."""

    REFUSE = "refuse"
    WARN = "warn"


def _check_odd(value: int) -> int:
    if value % 2 == 0:
        raise ValueError("even")
    return value


def _check_total(spread: Spread) -> Spread:
    if spread and not 1 <= sum(spread) <= MOST_MANAGERS:
        raise ValueError("too few or too many managers")
    return spread


def _check_cluster(name: str) -> str:
    if name and not CLUSTER.fullmatch(name):
        raise ValueError("no name of AWS resources")
    return name


def _check_tags(tags: dict[str, str]) -> dict[str, str]:
    if len(tags) > MOST_TAGS:
        raise ValueError("too many")
    for key, value in tags.items():
        reserved = key == "Name" or key.lower().startswith(("aws:", "quorate:"))
        if not 1 <= len(key) <= 128 or not TAG_TEXT.fullmatch(key) or reserved:
            raise ValueError(key)
        if len(value) > 256 or not TAG_TEXT.fullmatch(value):
            raise ValueError(value)
    return tags


class Settings(BaseModel):
    """One stack's configuration; there the keys are these names in camelCase."""

    model_config = KEY_MODEL

    cluster: Annotated[
        Text,
        AfterValidator(_check_cluster),
        Field(
            description="The cluster's name, <project>-<stack> if left out. It stays for the life of a "
            "cluster, also where the stack is renamed."
        ),
        Bound(
            f"must be at most {LONGEST_CLUSTER} of letters, digits, - and _, a letter first, and not start "
            "with aws, ssm or sg-",
            "roles, keys and groups are named after it",
        ),
    ] = ""
    managers: Annotated[
        Count,
        Field(ge=1, le=MOST_MANAGERS, description="The number of managers."),
        AfterValidator(_check_odd),
        Bound(
            "must be odd: 1, 3, 5 or 7",
            "an even count survives no more losses than the odd one below it, and Swarm advises at most "
            f"{MOST_MANAGERS} because each one slows down every write",
        ),
    ] = 3
    survive: Annotated[
        Goal,
        Field(description="The loss that the cluster survives: the managers left are still a quorum."),
        Bound(
            f"must be one of {', '.join(Goal)}",
            "it names the loss after which the managers left must still be a quorum",
        ),
    ] = Goal.ZONE
    zones: Annotated[
        tuple[ZoneIdText, ...],
        Field(
            min_length=1,
            max_length=MOST_ZONES,
            description="The availability zones of the nodes. Quorate chooses none by itself. Their order "
            "matters to layout alone.",
        ),
        AfterValidator(check_unique),
        Bound(
            f"must be a list of 1 to {MOST_ZONES} different zone ids such as use1-az1",
            "a zone's name (us-east-1a) means another place in every account, its id does not; "
            "`aws ec2 describe-availability-zones` lists both",
        ),
    ]
    layout: Annotated[
        tuple[Count, ...],
        Field(
            description="Managers per zone, in the order of zones, for the steps of a move. The sum may be"
            " even as long as it meets survive."
        ),
        AfterValidator(_check_total),
        Bound(
            f"must be a list of managers per zone, 1 to {MOST_MANAGERS} in all, or [] for the best spread",
            "it fixes the spread by hand, for the steps of a move",
        ),
    ] = ()
    managers_schedulable: Annotated[
        bool,
        Field(description="Whether managers run tasks as well."),
        Bound("must be true or false", "it says whether managers run tasks"),
    ] = False
    vpc_cidr: Annotated[
        IPv4Network,
        Field(description="The VPC's network. It stays for the life of a cluster."),
        Bound(
            "must be an IPv4 network such as 10.20.0.0/16, no host bits set",
            "the VPC gets it, and every zone a part of it",
        ),
    ] = IPv4Network("10.20.0.0/16")
    network: Annotated[
        ExistingNetwork | None,
        Field(
            description="A VPC that exists, instead of one of the stack's own. Nothing of it is changed or "
            "deleted, so it needs the way out that egress names. It stays for the life of a cluster."
        ),
        Bound("must be an object {vpcId, subnets}, or be left out", "it says where the nodes are started"),
    ] = None
    overlay_cidr: Annotated[
        IPv4Network,
        Field(description="The range of Swarm's overlay networks. It stays for the life of a cluster."),
        Bound(
            "must be an IPv4 network such as 10.128.0.0/12, no host bits set",
            "Swarm cuts its overlay networks out of it",
        ),
    ] = IPv4Network("10.128.0.0/12")
    egress: Annotated[
        Egress,
        Field(
            description="The way of private nodes to AWS and the world: a NAT gateway in every zone "
            "(per-zone), one for all zones (single), or AWS alone by interface endpoints (endpoints)."
        ),
        Bound(
            f"must be one of {', '.join(Egress)}",
            "there is no other way out of the private subnets",
        ),
    ] = Egress.PER_ZONE
    ingress: IngressSetting = ()
    deregistration_delay: DeregistrationDelaySetting = DEREGISTRATION_SECONDS
    cross_zone: CrossZoneSetting = False
    access: AccessSetting = Access.SESSION_MANAGER
    session_log: SessionLogSetting = ""
    session_key: SessionKeySetting = ""
    egress_rules: Annotated[
        OutboundRules,
        Field(
            description="Destinations that nodes and their tasks may reach beside HTTPS: a database, a file "
            "system, a mail server. A rule opens the firewall and adds no route."
        ),
    ] = ()
    metrics_from: MetricsFromSetting = ()
    endpoints: Annotated[
        EndpointServices,
        Field(
            description="With egress: endpoints, further services that tasks call. Each endpoint is paid for "
            "in every zone, and ecr has two."
        ),
    ] = ()
    endpoint_resources: Annotated[
        ResourceArns,
        Field(
            description="With egress: endpoints, resources of other accounts that the endpoints let through "
            "beside those of this account."
        ),
    ] = ()
    flow_logs: Annotated[
        FlowLogTarget,
        Field(
            description="The place for a record of all connections in the VPC: a log group that holds them "
            "for 90 days and goes with the stack (cloudwatch), or flowLogsBucket (s3)."
        ),
        Bound(f"must be one of {', '.join(FlowLogTarget)}", "the program delivers them nowhere else"),
    ] = FlowLogTarget.NONE
    flow_logs_bucket: Annotated[
        BucketName,
        Field(
            description="The bucket of flowLogs: s3, which exists already. Take one for logs alone: AWS "
            "overwrites its policy if whoever runs `pulumi up` may do so."
        ),
    ] = ""
    image: Annotated[
        Text,
        StringConstraints(pattern=IMAGE),
        Field(
            description="The nodes' image. Its root device is /dev/xvda. Of a parameter without a version or "
            "label they boot the image that `scripts/build-image publish --stack` has given to this cluster."
        ),
        Bound(
            "must be ami-… or resolve:ssm:/path of a parameter that holds one",
            "nodes boot from it and install nothing",
        ),
    ]
    worker_image: Annotated[
        str,
        StringConstraints(pattern=f"^$|{IMAGE}"),
        Field(description="The workers' image."),
        Bound(
            "must be ami-… or resolve:ssm:/path of a parameter that holds one, or be left out",
            "workers boot from it, and without it from image, as managers do",
        ),
    ] = ""
    image_keys: Annotated[
        tuple[Annotated[Text, StringConstraints(pattern=IMAGE_KEY)], ...],
        Field(
            max_length=10,
            description="The customer keys that encrypt the images' snapshots. Auto Scaling gets a grant on "
            "each, without which no instance of such an image starts.",
        ),
        AfterValidator(check_unique),
        Bound(
            "must be a list of at most 10 different ARNs of KMS keys, arn:aws:kms:REGION:ACCOUNT:key/ID",
            "a grant takes no alias; `aws kms describe-key --key-id alias/NAME` shows the ARN",
        ),
    ] = ()
    manager_instance_type: Annotated[
        InstanceType,
        Field(description="The managers' instance type, unless managerInstanceTypes lists several."),
        A_TYPE,
    ] = MANAGER_TYPE
    manager_instance_types: Annotated[
        tuple[InstanceType, ...],
        Field(
            max_length=40,
            description="The managers' instance types, in place of managerInstanceType: a new manager gets "
            "the first that EC2 has in its zone, on demand.",
        ),
        AfterValidator(check_unique),
        Bound(
            "must be a list of at most 40 different EC2 instance types, the preferred first",
            "an Auto Scaling group takes no more overrides and none twice",
        ),
    ] = ()
    manager_placement_group: Annotated[
        bool,
        Field(
            description="Whether new managers stand in a spread placement group, so that those of one zone "
            "share no rack. Set back to false, `up` cannot delete the group until the managers in it are "
            "replaced."
        ),
        Bound("must be true or false", "there is one such group for all managers, or none"),
    ] = False
    disk: Annotated[
        Disk | None,
        Field(
            description="The root volume of new managers, and of new workers whose pool has no disk of "
            "its own. It is always encrypted.",
        ),
        A_DISK,
    ] = None
    workers: Annotated[
        tuple[Pool, ...],
        Field(max_length=MOST_POOLS, description="The pools of workers."),
        Bound(
            f"must be a list of at most {MOST_POOLS} pools {{name, min, max, desired, instanceTypes, spot, "
            "labels}",
            "each pool has an Auto Scaling group and a role, and one policy names all the groups",
        ),
    ] = ()
    manager_policies: Annotated[
        PolicyArns, Field(description="Managed policies for the managers' role, beside what a manager needs.")
    ] = ()
    permissions_boundary: Annotated[
        BoundaryArn,
        Field(
            description="The permissions boundary of every role that the stack creates. Nodes can do only "
            "what it allows as well; docs/rights.md lists what they need."
        ),
    ] = ""
    drain_seconds: Annotated[
        Count,
        Field(
            ge=SHORTEST_DRAIN,
            le=LONGEST_DRAIN,
            description="The seconds in which the tasks of an instance that AWS ends may move. What still "
            "runs there afterwards stops, and begins anew elsewhere.",
        ),
        Bound(
            f"must be a whole number from {SHORTEST_DRAIN} to {LONGEST_DRAIN}",
            "a task needs some time to start elsewhere, and AWS lets an instance wait for its end for "
            f"{longest_wait(TERMINATION_SECONDS) / 3600:.0f} hours at most",
        ),
    ] = DRAIN_SECONDS
    efs: EfsSetting = False
    ecr: Annotated[
        bool,
        Field(
            description="Whether services pull from the account's ECR in the stack's region: the managers "
            "may read its repositories, and the leader keeps a login in each service whose image lies there."
        ),
        Bound("must be true or false", "the login is good for all repositories or for none"),
    ] = False
    registry: Annotated[
        RegistryKeys,
        Field(description="A registry of your own. A change reaches nodes that are launched after it."),
        Bound("must be an object {mirror, ca}", "the engines get it before their first start"),
    ] = RegistryKeys()
    engine: Annotated[
        EngineKeys,
        Field(description="The engines' logs and proxy. A change reaches nodes that are launched after it."),
        Bound(
            "must be an object {logDriver, logOptions, proxy, noProxy}",
            "the engines get it before their first start",
        ),
    ] = EngineKeys()
    accept_exposure: Annotated[
        bool,
        Field(
            description="Whether this one change of the managers may have a moment in which the loss named "
            "by survive would cost the quorum. It has to go again once the change is over."
        ),
        Bound("must be true or false", "such a change is refused without it"),
    ] = False
    preflight: Annotated[
        PreflightMode,
        Field(
            description="Whether something that account, region or VPC lack ends the run before anything is "
            "changed (refuse), or is only said (warn): for a check that is mistaken, or a change that cannot "
            "wait."
        ),
        Bound(f"must be one of {', '.join(PreflightMode)}", "what is lacking is said in either case"),
    ] = PreflightMode.REFUSE
    protect: Annotated[
        bool,
        Field(
            description="Whether Pulumi and AWS refuse to delete the VPC, the table, the keys, the "
            "parameter of the worker token and the load balancers. It is set to false, by an `up` of its "
            "own, before `pulumi destroy`."
        ),
        Bound("must be true or false", "a cluster cannot be had back without them"),
    ] = True
    tags: Annotated[
        dict[Text, Text],
        Field(description="Tags for every resource, beside Quorate's own."),
        AfterValidator(_check_tags),
        Bound(
            f"must be an object of at most {MOST_TAGS} texts; keys of 1 to 128 and values of at most 256 "
            "letters, digits, spaces and ._:/=+@-; not Name, and not starting with aws: or quorate:",
            "every resource gets them beside Quorate's own, and AWS takes 50 of that form",
        ),
    ] = {}

    def image_for(self, role: str) -> str:
        """Returns the image of nodes of `role`, manager or worker."""
        return (self.worker_image if role == "worker" else None) or self.image

    @property
    def manager_types(self) -> tuple[str, ...]:
        """The instance types that a manager may have, the preferred first."""
        return self.manager_instance_types or (self.manager_instance_type,)

    def disk_of(self, pool: Pool | None) -> Disk:
        """Returns the root volume of a pool's workers, or with None that of managers."""
        return (pool.disk if pool else None) or self.disk or Disk()

    def zones_of(self, pool: Pool) -> tuple[ZoneId, ...]:
        """Returns the zones in which a pool's workers run, in the order of `zones`."""
        return tuple(zone for zone in self.zones if not pool.zones or zone in pool.zones)

    @property
    def spread(self) -> Spread:
        """Managers per zone, in the order of `zones`: `layout`, or the best spread for the goal.

        The fuller zones of the best spread are those with the lowest ids, so that no manager moves when the
        same zones are listed in another order.
        """
        if self.layout:
            return self.layout
        best = best_spread(self.managers, len(self.zones), self.survive)
        managers = dict(zip(sorted(self.zones), best, strict=True))
        return tuple(managers[zone] for zone in self.zones)

    def in_order_of_zone_ids(self) -> Settings:
        """Returns the same cluster with its zones, and `layout` with them, in the order of their ids."""
        spread = dict(zip(self.zones, self.spread, strict=True))
        zones = tuple(sorted(self.zones))
        return self.model_copy(update={"zones": zones, "layout": tuple(spread[zone] for zone in zones)})


def zone_number(zone_id: ZoneId) -> int:
    """Returns the number at the end of a zone id: 4 for use1-az4."""
    match = ZONE_ID.fullmatch(zone_id)
    if match is None:
        raise ValueError(f"{zone_id!r} is no zone id")
    return int(match[1])
