"""The keyword arguments of `Cluster`: the configuration keys in snake_case.

`make reference` copies the description of each field from `Settings`, and a test compares their names.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Literal, Required, TypedDict

from pulumi import Input


class DiskArgs(TypedDict, total=False):
    """A root volume."""

    gib: int
    """The size in GiB."""
    type: Literal["gp3", "gp2", "io1", "io2"]
    """The type of the EBS volume."""
    iops: int
    """Provisioned IOPS. Required for io1 and io2, defaults to 3000 for gp3, and not supported for gp2."""
    throughput: int
    """Throughput in MiB/s, for gp3 only. Defaults to 125."""


class VolumeArgs(TypedDict, total=False):
    """Patterns for mounts that may be deleted with their node."""

    disposable: Sequence[str]
    """Mounts that can be deleted with their node, such as caches. Patterns match the full volume name or bind
    mount source, with * and ? as wildcards."""
    replicated: Sequence[str]
    """Mounts that the application replicates to other nodes. Quorate terminates one such node at a time, and
    only while the service is healthy."""


class PoolArgs(TypedDict, total=False):
    """A worker pool."""

    name: Required[str]
    """The pool name. Its nodes have it in the quorate.pool label."""
    min: Required[int]
    """The minimum number of workers."""
    max: Required[int]
    """The maximum number of workers."""
    instance_types: Required[Sequence[str]]
    """The instance types that the pool can launch."""
    desired: int
    """The initial number of workers. Defaults to min. Changing it later has no effect; use `quorate cluster
    scale`."""
    autoscale: bool
    """Adds nodes when tasks cannot be scheduled and removes unneeded nodes, between min and max."""
    headroom: bool
    """With autoscale, keeps spare capacity for one more replica of the largest task."""
    zone_headroom: bool
    """With autoscale, keeps enough capacity to run all tasks after losing any one zone."""
    unneeded_seconds: int
    """With autoscale, how long a node must be unneeded before it is removed, in seconds."""
    prices: Mapping[str, float]
    """With autoscale, hourly prices in USD by instance type. Set them for types without a built-in price,
    Spot capacity or discounts. Only the ratios between pools matter."""
    zones: Sequence[str]
    """The pool's zones. Defaults to all of the stack's zones."""
    spot: bool
    """Uses only Spot Instances."""
    warm: int
    """The warm pool size: the number of initialized, stopped instances that join when the pool scales out.
    The workers' image must be an AMI ID."""
    warm_images: Sequence[str]
    """Container images to pull in advance on warm pool instances."""
    worker_policies: Sequence[Input[str]]
    """Additional managed policies for the pool's role. Root on its nodes and tasks on the host network can
    use them."""
    disk: DiskArgs
    """The root volume for the pool's new nodes. It replaces the stack's disk setting entirely."""
    security_groups: Sequence[Input[str]]
    """Additional security groups in the cluster's VPC for the pool's new nodes, for example to access a
    database or open more ports. Quorate does not modify or delete them."""
    labels: Mapping[str, str]
    """Node labels for placement constraints."""
    volumes: VolumeArgs
    """Volumes and bind mounts that Quorate may delete without --delete-volumes."""
    sysctls: Mapping[str, int]
    """Kernel parameters for the pool's new nodes: fs.aio-max-nr (65536 to 2147483647),
    fs.inotify.max_queued_events (16384 to 2147483647), fs.inotify.max_user_instances (128 to 2147483647),
    fs.inotify.max_user_watches (8192 to 2147483647), net.core.netdev_max_backlog (1000 to 1000000),
    net.core.rmem_max (212992 to 1073741824), net.core.somaxconn (128 to 65535), net.core.wmem_max (212992 to
    1073741824), net.netfilter.nf_conntrack_max (65536 to 16777216), vm.dirty_background_ratio (1 to 100),
    vm.dirty_ratio (1 to 100), vm.max_map_count (65530 to 2147483647), vm.overcommit_memory (0 to 1),
    vm.swappiness (0 to 200)."""


class SubnetArgs(TypedDict, total=False):
    """The subnets of one zone."""

    private: Required[Input[str]]
    """The subnet for nodes. It cannot be changed while the zone is in use."""
    public: Input[str]
    """The subnet for internet-facing load balancers."""


class NetworkArgs(TypedDict, total=False):
    """A VPC that the cluster does not create. IDs that it does not use yet can be unknown in a preview."""

    vpc_id: Required[Input[str]]
    """The VPC ID. Its CIDR blocks have the same overlap restrictions as vpc_cidr."""
    subnets: Required[Mapping[str, SubnetArgs]]
    """The subnets for each zone, by zone ID."""


class HealthArgs(TypedDict, total=False):
    """A custom health check."""

    path: str
    """The path for an HTTP check, which passes on status 200 to 399. If omitted, a TCP check is used."""
    port: int
    """The TCP port to check. Defaults to target."""


class ListenerArgs(TypedDict, total=False):
    """A load balancer listener. `sources` is the configuration key `from`."""

    name: Required[str]
    """The listener name, used in outputs and commands."""
    port: Required[int]
    """The port that clients connect to."""
    protocol: Literal["tcp", "tls", "udp"]
    """The protocol. With tls, the load balancer terminates TLS and forwards plain TCP."""
    target: int
    """The port that the service publishes on the nodes. Defaults to port."""
    pools: Sequence[str]
    """The pools to forward to. Defaults to all pools. With managers_schedulable, managers are also
    targets."""
    sources: Sequence[str]
    """The allowed client addresses. If all are private, the listener uses an internal load balancer;
    otherwise it uses an internet-facing one."""
    health: HealthArgs
    """A custom health check. By default, the load balancer checks the ingress stack's health service, which
    reports unhealthy before a node is drained."""
    certificate: Input[str]
    """The certificate of a tls listener. If omitted, one is requested for domain."""
    client_address: Literal["preserve", "proxy-protocol", "none"]
    """How to pass on the client's IP address: as the source address (preserve), in a PROXY protocol v2 header
    (proxy-protocol), or not at all (none)."""
    domain: Input[str]
    """A DNS name to point to the load balancer. See dns."""
    domains: Sequence[Input[str]]
    """Several DNS names that share one certificate, instead of domain."""
    hosted_zone: Input[str]
    """The Route 53 zone of domain. Defaults to the closest public hosted zone."""
    trusted_proxies: Sequence[str]
    """The networks of a CDN. For their requests, Quorate's proxy takes the visitor's address from
    X-Forwarded-For."""
    dns: Literal["route53", "external"]
    """Where the domains' records are. With external, `quorate up` requests the certificate and prints the
    records for you to create."""
    http2: bool
    """Offers HTTP/2 to the clients of a tls listener. The target must accept cleartext HTTP/2 and HTTP/1.1 on
    one port, as Quorate's proxy does."""
    strict_checks: bool
    """Makes Quorate's proxy and router avoid frozen tasks and nodes that lose packets. It needs an HAProxy
    with Lua, such as the default image."""
    zonal_shift: bool
    """Lets you shift traffic away from a zone, with AWS's zonal shift. It applies to all listeners of the
    same load balancer, so its default does not apply if any of them sets it."""


class EgressRuleArgs(TypedDict, total=False):
    """An additional outbound rule."""

    to: Required[Input[str]]
    """The destination."""
    port: Required[int]
    """The port, or the first of a range."""
    last_port: int
    """The last port of a range."""
    protocol: Literal["tcp", "udp"]
    """The protocol."""
    description: str
    """The description of the security group rule."""


class RegistryArgs(TypedDict, total=False):
    """A registry mirror."""

    mirror: str
    """A mirror for Docker Hub images. Docker falls back to Docker Hub if the mirror does not have an image.
    Other registries are not affected."""
    ca: str
    """The CA that signed the mirror's certificate. Docker trusts it only for the mirror's host and port,
    including images pulled directly from there."""


class EngineArgs(TypedDict, total=False):
    """Docker Engine logging and proxy settings."""

    log_driver: str
    """The default log driver for containers."""
    log_options: Mapping[str, str]
    """Options for the log driver. With json-file, they override the image's default of three 10 MB files per
    container."""
    proxy: str
    """The proxy that Docker uses for registries and log services. The VPC, the metadata service and .internal
    names bypass it. The agent and containers do not use it."""
    no_proxy: Sequence[str]
    """Additional hosts that bypass the proxy."""


class LogArgs(TypedDict, total=False):
    """Which logs are shipped, and how long they are kept."""

    retention: str
    """The age at which log lines expire."""
    containers: bool
    """Whether container output is shipped."""
    databases: bool
    """Whether RDS ships the PostgreSQL log of each of the stack's databases."""


class BackupArgs(TypedDict, total=False):
    """The schedule and retention of backups."""

    interval: str
    """The time between backups."""
    retention: str
    """The age at which backups expire. The newest three never expire."""
    restore_from: str
    """Another stack's backup bucket. Managers get read access to it, and wait for `quorate cluster restore`
    instead of initializing a swarm."""


class MonitoringArgs(TypedDict, total=False):
    """The recipients of alarms."""

    emails: Sequence[str]
    """Addresses to subscribe to the stack's SNS topic."""
    topic: Input[str]
    """An existing SNS topic to notify instead."""
    site_errors: int
    """The 5xx responses per minute that raise the alarm site-errors after three minutes."""


class DurableVolumesArgs(TypedDict, total=False):
    """The key of durable volumes, and the retention of their snapshots."""

    key: Input[str]
    """Your KMS key for new volumes. Its policy must let the account's IAM policies grant access. Defaults to
    a new key that outlives the stack."""
    retention: str
    """The age at which scheduled snapshots are deleted, at least 2d for daily ones. A change applies only to
    later snapshots."""


class ServiceRoleArgs(TypedDict, total=False):
    """The permissions of a service role. A statement's resources and condition values can be Outputs."""

    policies: Sequence[Input[str]]
    """Managed policies to attach."""
    statements: Sequence[Mapping[str, Any]]
    """The statements of an inline policy. Effect defaults to Allow."""


class GitHubArgs(TypedDict, total=False):
    """The repository whose workflows may deploy."""

    repository: Required[str]
    """The repository, with GitHub's capitalization."""
    branch: str
    """The branch that the roles trust."""
    environment: str
    """A GitHub environment that jobs on this branch must use."""
    patch_workflow: str
    """Creates the patch role, which only this workflow can assume. The cluster's images must then be under
    /quorate/CLUSTER/images. An empty value removes the role."""
    renew_haproxy: bool
    """Lets the patch role run `quorate cluster renew`, and push to HAProxy's repository."""
    owner_id: int
    """Set by `quorate up`."""
    repository_id: int
    """Set by `quorate up`."""
    secrets: Sequence[str]
    """What deployments may read for `quorate.source` labels."""


class RestoreArgs(TypedDict, total=False):
    """The backup that a new database starts from. `source` is the configuration key `from`."""

    source: str
    """Another of the stack's databases, whose data is copied."""
    time: str
    """With from, the time to restore. Defaults to the latest restorable time."""
    snapshot: str
    """An encrypted RDS snapshot to restore, instead of from."""


class DatabaseArgs(TypedDict, total=False):
    """A PostgreSQL instance. `instance_class` is the configuration key `class`."""

    version: Required[int]
    """The major version. It cannot be changed later."""
    instance_class: str
    """The instance class. A change interrupts connections."""
    size: int
    """The minimum storage in GiB. Storage never shrinks."""
    max_size: int
    """The limit in GiB up to which RDS adds storage."""
    multi_az: bool
    """Keeps a synchronous standby in another zone, which doubles the cost."""
    parameters: Mapping[str, str]
    """Server parameters. Later changes apply at the next reboot."""
    restore: RestoreArgs
    """The backup that a new instance starts from. Its source supplies the defaults of class, max_size and
    parameters. It has no effect on an existing instance."""
    maintenance_window: str
    """The weekly time in UTC for minor upgrades, which stop the database. Without it, RDS chooses one, or
    keeps the present one."""
    kms_key: Input[str]
    """The KMS key that encrypts a new instance and its backups. It cannot be changed later. Defaults to
    aws/rds, or to the key of a restore's source."""
    protect: bool
    """With false, the stack's protect does not apply to this instance."""


class ClusterArgs(TypedDict, total=False):
    """A cluster. `zones` and `image` are required unless a `Settings` object provides them."""

    zones: Input[Sequence[str]]
    """The IDs of the availability zones to use. Their order only matters for layout."""
    image: Input[str]
    """The node AMI. Its root device must be /dev/xvda. For an SSM parameter without a version or label, nodes
    use the image that `quorate image` last published for this cluster."""
    worker_image: Input[str]
    """The worker AMI. Defaults to image."""
    image_keys: Sequence[Input[str]]
    """The customer managed KMS keys that encrypt the AMIs' snapshots. Auto Scaling gets a grant on each key,
    which it needs to launch instances."""
    managers: int
    """The number of managers."""
    survive: Literal["none", "node", "zone", "zone+node", "2-zones"]
    """The failure that the cluster must survive without losing quorum."""
    layout: Sequence[int]
    """The number of managers in each zone, in the order of zones. Use it to move managers step by step. The
    total can be even if it meets survive."""
    managers_schedulable: bool
    """Allows tasks to run on managers."""
    manager_instance_type: str
    """The manager instance type. To list several, use manager_instance_types."""
    manager_instance_types: Sequence[str]
    """Manager instance types, replacing manager_instance_type. A new manager uses the first type with
    On-Demand capacity in its zone."""
    manager_placement_group: bool
    """Launches new managers in a spread placement group, so that they do not share a rack. If you disable it
    later, `pulumi up` cannot delete the group until its managers are replaced."""
    manager_policies: Sequence[Input[str]]
    """Additional managed policies for the manager role."""
    workers: Sequence[PoolArgs]
    """The worker pools."""
    disk: DiskArgs
    """The root volume for new managers, and the default for new workers. It is always encrypted."""
    vpc_cidr: str
    """The CIDR block of the VPC. It cannot be changed later."""
    network: NetworkArgs
    """A VPC to use instead of a new one. Quorate does not modify or delete it, so it must already have the
    routes or endpoints that egress requires. It cannot be changed later."""
    overlay_cidr: str
    """The address pool for overlay networks. It cannot be changed later."""
    egress: Literal["per-zone", "single", "endpoints", "public"]
    """How nodes reach AWS and the internet: a NAT gateway in each zone (per-zone), one shared NAT gateway
    (single), VPC endpoints with no internet access (endpoints), or a public address on each node, with no
    open port (public). With single, survive must be node or none."""
    egress_rules: Sequence[EgressRuleArgs]
    """Outbound traffic to allow in addition to HTTPS, for example to a database or mail server. Rules change
    the security group but do not add routes."""
    endpoints: Sequence[str]
    """With egress: endpoints, additional AWS services that tasks call. Each endpoint is billed per zone, and
    ecr needs two."""
    endpoint_resources: Sequence[str]
    """With egress: endpoints, resources in other accounts that the endpoint policies allow."""
    ingress: Sequence[ListenerArgs]
    """Network Load Balancer listeners that forward to the nodes. Without listeners, services are not
    reachable from outside the cluster. See `quorate docs networking load-balancers`."""
    deregistration_delay: int
    """How long a node keeps serving after it is deregistered, in seconds. AWS sends it new connections for
    about 120 seconds, so values below the default drop requests."""
    cross_zone: bool
    """Enables cross-zone load balancing. Load is spread evenly across nodes, but a zone outage affects every
    client and AWS charges for traffic between zones."""
    tls_policy: str
    """The security policy of all tls listeners, which selects TLS versions and ciphers."""
    attach_managers: bool
    """Attaches the managers' Auto Scaling groups to the target groups. If false, only the steward registers
    managers, and each serves until its successor does, which keeps a single node's site online. Turning it
    off on a running cluster deregisters them once, for about three minutes."""
    access: Literal["session-manager", "none"]
    """How operators and pipelines connect to nodes. With none, the node roles and operatorPolicy have no
    Session Manager permissions, so you cannot log in or deploy."""
    session_log: str
    """The log group or bucket set in the account's Session Manager preferences, if any. Nodes get permission
    to write to it. AWS does not log the content of SSH sessions."""
    session_key: str
    """The KMS key set in the account's Session Manager preferences, if any. Nodes and operators get
    permission to use it."""
    metrics_from: Sequence[Input[str]]
    """Networks and security groups that can scrape node metrics on port 9377, for example from Prometheus. By
    default, only managers can. The port has no authentication."""
    flow_logs: Literal["none", "cloudwatch", "s3"]
    """The destination for VPC flow logs: a log group with 90 days of retention that is deleted with the stack
    (cloudwatch), or flow_logs_bucket (s3)."""
    flow_logs_bucket: Input[str]
    """An existing bucket for flow_logs: s3. Use a dedicated bucket, because AWS overwrites its policy if the
    identity that runs `pulumi up` has permission to."""
    permissions_boundary: Input[str]
    """The permissions boundary for every role that the stack creates. It must allow the actions listed in
    `quorate docs security set-a-permissions-boundary`."""
    drain_seconds: int
    """The drain timeout in seconds when Auto Scaling terminates an instance. Tasks that have not moved by
    then are stopped and rescheduled."""
    efs: bool
    """Creates an encrypted EFS file system with a mount target in each zone, for volumes that any node can
    mount. Disabling it detaches the file system, which protect prevents. With efs_retain: false, it also
    deletes all files."""
    efs_retain: bool
    """Keeps the file system when the stack is destroyed or efs is disabled. A later cluster of the same name
    attaches it again."""
    efs_backups: bool
    """Has AWS Backup back up the file system daily, and keep each backup for 35 days."""
    pin_volumes: bool
    """Keeps each single-replica service that has a local volume or a writable bind mount on the instance that
    holds its data. The service stops while that node is unavailable."""
    data_transfers: bool
    """Creates a private, encrypted S3 bucket for `quorate data import`, which is otherwise limited by Session
    Manager. The bucket is deleted with the stack."""
    auto_rebalance: bool
    """Spreads start-first services with a zone preference over the zones again, once the nodes are stable."""
    manager_reserve: bool
    """Keeps part of each manager's memory and disk from containers, for Docker, the agent and Raft."""
    ecr: bool
    """Enables pulls from the account's ECR registry in the stack's region. Managers get read access, and the
    leader refreshes the credentials of services that use it."""
    registry: RegistryArgs
    """Registry mirror settings. Changes apply to new nodes only."""
    engine: EngineArgs
    """Docker Engine logging and proxy settings. Changes apply to new nodes only."""
    accept_exposure: bool
    """Allows one manager change that temporarily does not meet survive. Remove the key when the change is
    complete."""
    preflight: Literal["refuse", "warn"]
    """Whether a failed preflight check stops the update before any change (refuse) or only logs a warning
    (warn). Use warn for a false positive or an urgent change."""
    protect: bool
    """Prevents deletion of the VPC, table, KMS keys, worker token parameter, file system, databases, log
    groups and load balancers, and refuses changes that terminate workers or schedulable managers. Set it to
    false and run `pulumi up` before `pulumi destroy`."""
    tags: Mapping[str, Input[str]]
    """Additional tags for every resource. Images, repositories, parameters and certificates that commands
    create get them only at creation."""
    backup: bool | BackupArgs
    """Backs up services, secrets, configs and networks to an S3 bucket that outlives the stack. Volumes are
    not included."""
    monitoring: bool | MonitoringArgs
    """Publishes health metrics, and creates CloudWatch alarms and a dashboard."""
    logs: bool | LogArgs
    """Ships container and agent logs to CloudWatch Logs. Applies to new nodes only."""
    durable_volumes: bool | DurableVolumesArgs
    """Enables the volume driver quorate-ebs on new nodes: EBS volumes that follow their task and get
    scheduled snapshots. Volumes, snapshots and their key outlive the stack. It cannot be disabled while
    volumes exist."""
    service_roles: Mapping[str, ServiceRoleArgs]
    """IAM roles that services select with the label quorate.aws-role. Only nodes launched after you add the
    first role serve credentials."""
    github: GitHubArgs
    """Creates the roles for a repository's GitHub Actions workflows. See `quorate docs team
    deploy-on-every-push`."""
    databases: Mapping[str, DatabaseArgs]
    """PostgreSQL instances on RDS, which services select with x-quorate.database. Removing one deletes it and
    leaves a final snapshot."""
