"""The keyword arguments of `Cluster`: the configuration keys in snake_case.

docs/reference/configuration.md describes each key. A test keeps these types in step with `Settings`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Literal, Required, TypedDict

from pulumi import Input


class DiskArgs(TypedDict, total=False):
    """A root volume."""

    gib: int
    type: Literal["gp3", "gp2", "io1", "io2"]
    iops: int
    throughput: int


class VolumeArgs(TypedDict, total=False):
    """Patterns for mounts that may be deleted with their node."""

    disposable: Sequence[str]
    replicated: Sequence[str]


class PoolArgs(TypedDict, total=False):
    """A worker pool."""

    name: Required[str]
    min: Required[int]
    max: Required[int]
    instance_types: Required[Sequence[str]]
    desired: int
    autoscale: bool
    headroom: bool
    zone_headroom: bool
    unneeded_seconds: int
    prices: Mapping[str, float]
    zones: Sequence[str]
    spot: bool
    warm: int
    warm_images: Sequence[str]
    worker_policies: Sequence[Input[str]]
    disk: DiskArgs
    security_groups: Sequence[Input[str]]
    labels: Mapping[str, str]
    volumes: VolumeArgs
    sysctls: Mapping[str, int]


class SubnetArgs(TypedDict, total=False):
    """The subnets of one zone."""

    private: Required[Input[str]]
    public: Input[str]


class NetworkArgs(TypedDict, total=False):
    """An existing VPC. Its IDs must be known during a preview."""

    vpc_id: Required[Input[str]]
    subnets: Required[Mapping[str, SubnetArgs]]


class HealthArgs(TypedDict, total=False):
    """A custom health check."""

    path: str
    port: int


class ListenerArgs(TypedDict, total=False):
    """A load balancer listener. `sources` is the configuration key `from`."""

    name: Required[str]
    port: Required[int]
    protocol: Literal["tcp", "tls", "udp"]
    target: int
    pools: Sequence[str]
    sources: Sequence[str]
    health: HealthArgs
    certificate: Input[str]
    client_address: Literal["preserve", "proxy-protocol", "none"]
    domain: Input[str]
    domains: Sequence[Input[str]]
    hosted_zone: Input[str]
    trusted_proxies: Sequence[str]
    dns: Literal["route53", "external"]
    http2: bool
    strict_checks: bool
    zonal_shift: bool


class EgressRuleArgs(TypedDict, total=False):
    """An additional outbound rule."""

    to: Required[Input[str]]
    port: Required[int]
    last_port: int
    protocol: Literal["tcp", "udp"]
    description: str


class RegistryArgs(TypedDict, total=False):
    """A registry mirror."""

    mirror: str
    ca: str


class EngineArgs(TypedDict, total=False):
    """Docker Engine logging and proxy settings."""

    log_driver: str
    log_options: Mapping[str, str]
    proxy: str
    no_proxy: Sequence[str]


class LogArgs(TypedDict, total=False):
    """Which logs are shipped, and how long they are kept."""

    retention: str
    containers: bool
    databases: bool


class BackupArgs(TypedDict, total=False):
    """The schedule and retention of backups."""

    interval: str
    retention: str
    restore_from: str


class MonitoringArgs(TypedDict, total=False):
    """The recipients of alarms."""

    emails: Sequence[str]
    topic: Input[str]
    site_errors: int


class DurableVolumesArgs(TypedDict, total=False):
    """The key of durable volumes, and the retention of their snapshots."""

    key: Input[str]
    retention: str


class ServiceRoleArgs(TypedDict, total=False):
    """The permissions of a service role. A statement's resources and condition values can be Outputs."""

    policies: Sequence[Input[str]]
    statements: Sequence[Mapping[str, Any]]


class GitHubArgs(TypedDict, total=False):
    """The repository whose workflows may deploy."""

    repository: Required[str]
    branch: str
    environment: str
    patch_workflow: str
    owner_id: int
    repository_id: int
    secrets: Sequence[str]


class RestoreArgs(TypedDict, total=False):
    """The backup that a new database starts from. `source` is the configuration key `from`."""

    source: str
    time: str
    snapshot: str


class DatabaseArgs(TypedDict, total=False):
    """A PostgreSQL instance. `instance_class` is the configuration key `class`."""

    version: Required[int]
    instance_class: str
    size: int
    max_size: int
    multi_az: bool
    parameters: Mapping[str, str]
    restore: RestoreArgs
    maintenance_window: str
    kms_key: Input[str]
    protect: bool


class ClusterArgs(TypedDict, total=False):
    """A cluster. `zones` and `image` are required unless a `Settings` object provides them."""

    zones: Input[Sequence[str]]
    image: Input[str]
    worker_image: Input[str]
    image_keys: Sequence[Input[str]]
    managers: int
    survive: Literal["none", "node", "zone", "zone+node", "2-zones"]
    layout: Sequence[int]
    managers_schedulable: bool
    manager_instance_type: str
    manager_instance_types: Sequence[str]
    manager_placement_group: bool
    manager_policies: Sequence[Input[str]]
    workers: Sequence[PoolArgs]
    disk: DiskArgs
    vpc_cidr: str
    network: NetworkArgs
    overlay_cidr: str
    egress: Literal["per-zone", "single", "endpoints", "public"]
    egress_rules: Sequence[EgressRuleArgs]
    endpoints: Sequence[str]
    endpoint_resources: Sequence[str]
    ingress: Sequence[ListenerArgs]
    deregistration_delay: int
    cross_zone: bool
    tls_policy: str
    attach_managers: bool
    access: Literal["session-manager", "none"]
    session_log: str
    session_key: str
    metrics_from: Sequence[Input[str]]
    flow_logs: Literal["none", "cloudwatch", "s3"]
    flow_logs_bucket: Input[str]
    permissions_boundary: Input[str]
    drain_seconds: int
    efs: bool
    efs_retain: bool
    efs_backups: bool
    pin_volumes: bool
    data_transfers: bool
    auto_rebalance: bool
    manager_reserve: bool
    ecr: bool
    registry: RegistryArgs
    engine: EngineArgs
    accept_exposure: bool
    preflight: Literal["refuse", "warn"]
    protect: bool
    tags: Mapping[str, Input[str]]
    backup: bool | BackupArgs
    monitoring: bool | MonitoringArgs
    logs: bool | LogArgs
    durable_volumes: bool | DurableVolumesArgs
    service_roles: Mapping[str, ServiceRoleArgs]
    github: GitHubArgs
    databases: Mapping[str, DatabaseArgs]
