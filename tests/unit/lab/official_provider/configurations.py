"""The configurations that the official provider applies.

For a new key, add a row to CHANGES, and run it alone:

    pytest --any-part tests/unit/lab/official_provider/test_changes.py -k ROW

If the key adds resource types or permissions, also enable it in EVERY_FEATURE.
"""

from dataclasses import dataclass, field

from . import prerequisites as existing

POOL = {"name": "general", "min": 1, "max": 3, "instanceTypes": ["t3.small"]}
SMALL = {
    "managers": 1,
    "survive": "none",
    "zones": ["use1-az1"],
    "workers": [POOL],
    "deregistrationDelay": 0,
    # These are slow to create or outlive a row, so only their own rows turn them on.
    **dict.fromkeys(("backup", "durableVolumes", "efsRetain", "efsBackups"), False),
    # Only an explicit value can delete the log groups of an earlier row.
    "logs": False,
    "flowLogs": "none",
}
WEB = {"name": "web", "port": 80}
TWO_ZONES = ["use1-az1", "use1-az2"]
FAST_DISK = {"gib": 100, "iops": 6000, "throughput": 500}
DATABASE = {"to": "10.40.0.0/24", "port": 5432}
WITH_RDS = {
    "cluster": "databases",
    "zones": TWO_ZONES,
    "protect": True,
    "databases": {"shop": {"version": 17}},
}
WITH_CBC = "ELBSecurityPolicy-TLS13-1-2-2021-06"
SESSION_LOG = "arn:aws:logs:us-east-1:123456789012:log-group:sessions"
READ_UPLOADS = {"Action": ["s3:GetObject"], "Resource": "arn:aws:s3:::uploads/*"}
SERVICE_ROLES = {"uploads": {"policies": [existing.policy], "statements": [READ_UPLOADS]}, "empty": {}}
GITHUB = {
    "repository": "example/shop",
    "branch": "release",
    "environment": "production",
    "ownerId": 1,
    "repositoryId": 2,
    "secrets": ["arn:aws:secretsmanager:us-east-1:123456789012:secret:shop/*"],
}
PATCHED = GITHUB | {"patchWorkflow": "quorate-patch.yml"}

EVERY_FEATURE = {
    "managers": 3,
    "managerInstanceTypes": ["t3.small", "t3a.small"],
    "managerPlacementGroup": True,
    "managerPolicies": [existing.policy],
    "permissionsBoundary": existing.policy,
    "image": existing.image_parameter,
    "workerImage": existing.image,  # A warm pool needs an AMI ID.
    "imageKeys": [existing.kms_key],
    "disk": FAST_DISK,
    "workers": [
        POOL | {"warm": 1, "autoscale": True, "workerPolicies": [existing.policy]},
        POOL | {"name": "batch", "spot": True, "disk": {"type": "io2", "iops": 1000}},
    ],
    "egress": "endpoints",
    "endpoints": ["sqs"],
    "endpointResources": ["arn:aws:s3:::partner/*"],
    "egressRules": [DATABASE],
    "metricsFrom": ["10.30.0.0/24"],
    "flowLogs": "cloudwatch",
    "ingress": [
        WEB | {"pools": ["general"]},
        {"name": "tls", "port": 8443, "protocol": "tls", "certificate": existing.certificate},
        {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "*.example.com"},
        {"name": "dns", "port": 53, "protocol": "udp", "from": "vpc", "health": {"port": 53}},
    ],
    "deregistrationDelay": 0,
    "crossZone": True,
    "sessionLog": SESSION_LOG,
    "sessionKey": existing.kms_key,
    "efs": True,
    "databases": {"shop": {"version": 17}},
    "dataTransfers": True,
    "ecr": True,
    "backup": {"restoreFrom": existing.bucket},
    "monitoring": {"emails": ["ops@example.com"]},
    "tags": {"team": "shop"},
    "logs": {"databases": True},
    "serviceRoles": SERVICE_ROLES,
    "github": GITHUB,
}


@dataclass(frozen=True)
class Change:
    """Keys that are applied on top of SMALL and `given`, and then removed again."""

    keys: dict
    given: dict = field(default_factory=dict)
    replaces: tuple = ()
    """The types that are replaced, in either direction."""
    inert: bool = False
    """The keys change no resource."""

    @property
    def before(self):
        return SMALL | self.given

    @property
    def after(self):
        return self.before | self.keys


def pool(**keys):
    return {"workers": [POOL | keys]}


def listener(**keys):
    return {"ingress": [WEB | keys]}


IMMUTABLE = {"cluster", "vpcCidr", "overlayCidr", "network.vpcId"}

# The provider waits up to a minute for some resources. Keys that cause the same wait share a row, and rows
# with the same `given` are adjacent.
CHANGES = {
    "databases": Change(
        {"databases": {"shop": {"version": 17, "maxSize": 300, "parameters": {"work_mem": 8192}}}},
        given=WITH_RDS,
    ),
    "databases-protect": Change({"databases": {"shop": {"version": 17, "protect": False}}}, given=WITH_RDS),
    "company-account": Change(
        {"tlsPolicy": WITH_CBC, "logs": {"databases": True}, "tags": {"team": "shop"}},
        given={
            "cluster": "company",
            "zones": TWO_ZONES,
            "egress": "public",
            "logs": {"databases": False},
            "databases": {"shop": {"version": 17, "kmsKey": existing.kms_key}},
            **listener(port=443, protocol="tls", certificate=existing.certificate),
        },
    ),
    "efs-retain": Change({"efsRetain": True, "efsBackups": True}, given={"efs": True}),
    "guards": Change({"preflight": "warn", "acceptExposure": True, **pool(desired=2)}, inert=True),
    "managers": Change({"managers": 3, "survive": "node"}, {"acceptExposure": True}),
    "layout": Change({"layout": [2]}, {"acceptExposure": True}),
    "managerInstanceType": Change({"managerInstanceType": "m5.large"}),
    "managerInstanceTypes": Change({"managerInstanceTypes": ["m6i.large", "m5.large"]}),
    "managerPlacementGroup": Change({"managerPlacementGroup": True}),
    "image": Change({"image": existing.image, "imageKeys": [existing.kms_key]}),
    "workerImage": Change({"workerImage": existing.image_parameter}),
    "disk-gp3": Change({"disk": FAST_DISK}),
    "disk-gp2": Change({"disk": {"type": "gp2"}}, {"disk": FAST_DISK}),
    "disk-io2": Change(pool(disk={"type": "io2", "iops": 1000}), pool(disk=FAST_DISK)),
    "disk-io1": Change({"disk": {"type": "gp2"}}, {"disk": {"type": "io1", "iops": 1000}}),
    "policies": Change({"managerPolicies": [existing.policy], **pool(workerPolicies=[existing.policy])}),
    "permissionsBoundary": Change({"permissionsBoundary": existing.policy}),
    "serviceRoles": Change({"serviceRoles": SERVICE_ROLES}),
    "serviceRoles-policies": Change(
        {"serviceRoles": {"uploads": {}, "empty": {"statements": [READ_UPLOADS]}}},
        {"serviceRoles": SERVICE_ROLES},
    ),
    "access": Change({"access": "none"}),
    "sessions": Change({"sessionLog": SESSION_LOG, "sessionKey": existing.kms_key}),
    "drainSeconds": Change({"drainSeconds": 1800}),
    "autoRebalance": Change({"autoRebalance": False}),
    "managerReserve": Change({"managerReserve": False}, {"managersSchedulable": True}),
    "dataTransfers": Change({"dataTransfers": True}),
    "pinVolumes": Change({"pinVolumes": False}),
    "durableVolumes": Change({"durableVolumes": True}),
    "durableVolumes-settings": Change(
        {"durableVolumes": {"key": existing.kms_key, "retention": "7d"}}, {"durableVolumes": True}
    ),
    "ecr": Change({"ecr": True}),
    "github-settings": Change({"github": GITHUB}, {"ecr": True, "github": {"repository": "example/old"}}),
    "github-patchWorkflow": Change(
        {"github": PATCHED}, {"ecr": True, "github": GITHUB | {"patchWorkflow": ""}}
    ),
    "github-renewHaproxy": Change(
        {"github": PATCHED | {"renewHaproxy": True}}, {"ecr": True, "github": PATCHED}
    ),
    "github": Change({"github": GITHUB}, {"ecr": True}),
    "efs": Change({"efs": True}),
    "backup": Change({"backup": True}),
    "backup-settings": Change(
        {"backup": {"interval": "30m", "retention": "7d", "restoreFrom": existing.bucket}}, {"backup": True}
    ),
    "monitoring": Change({"monitoring": {"emails": ["ops@example.com"]}}),
    "monitoring-topic": Change({"monitoring": {"topic": existing.topic}}, {"monitoring": True}),
    "registry": Change({"registry": {"mirror": "https://mirror.example", "ca": existing.authority}}),
    "logs": Change({"logs": True}),
    "logs-settings": Change({"logs": {"retention": "7d", "containers": False}}, {"logs": True}),
    "engine-logs": Change({"engine": {"logDriver": "local", "logOptions": {"max-size": "5m"}}}),
    "engine-proxy": Change({"engine": {"proxy": "http://proxy.example:3128", "noProxy": [".example"]}}),
    "pool-name": Change(pool(name="renamed")),
    "pool-size": Change(pool(min=2, max=5)),
    "pool-types": Change(pool(instanceTypes=["m6i.large", "m5.large"])),
    "pool-spot": Change(pool(spot=True)),
    "pool-sysctls": Change(pool(sysctls={"vm.overcommit_memory": 1})),
    "pool-warm": Change(pool(warm=1, warmImages=["nginx"])),
    "pool-securityGroups": Change(pool(securityGroups=[existing.security_group])),
    "pool-plan": Change(pool(labels={"a": "b"}, volumes={"disposable": ["cache"], "replicated": ["db"]})),
    "pool-autoscale": Change(
        pool(autoscale=True, headroom=True, zoneHeadroom=True, unneededSeconds=60, prices={"t3.small": 1}),
        {"zones": TWO_ZONES},
    ),
    "pool-zones": Change(pool(zones=["use1-az1"]), {"zones": TWO_ZONES}),
    "egress-single": Change({"egress": "single"}, {"zones": TWO_ZONES}),
    "egress-endpoints": Change({"egress": "endpoints"}),
    "endpoints": Change(
        {"endpoints": ["sqs"], "endpointResources": ["arn:aws:s3:::partner/*"]}, {"egress": "endpoints"}
    ),
    "firewall": Change(
        {"egressRules": [DATABASE | {"lastPort": 5440, "protocol": "udp"}], "metricsFrom": ["10.30.0.0/24"]}
    ),
    "firewall-all-tcp": Change({"egressRules": [{"to": "0.0.0.0/0", "port": 1, "lastPort": 65535}]}),
    "firewall-description": Change(
        {"egressRules": [DATABASE | {"description": "RDS"}]}, {"egressRules": [DATABASE]}
    ),
    "flowLogs": Change(
        {"flowLogs": "s3", "flowLogsBucket": existing.bucket}, {"flowLogs": "cloudwatch"}, ("FlowLog",)
    ),
    "listener-port": Change(listener(port=81, target=80), listener()),
    "listener-name": Change(listener(name="shop"), listener()),
    "listener-target": Change(listener(target=8080), listener(), ("TargetGroup", "Attachment")),
    "listener-trustedProxies": Change(
        listener(port=443, protocol="tls", certificate=existing.certificate, trustedProxies=["192.0.2.0/24"]),
        listener(port=443, protocol="tls", certificate=existing.certificate),
    ),
    "listener-http2": Change(
        listener(port=443, protocol="tls", certificate=existing.certificate, http2=True),
        listener(port=443, protocol="tls", certificate=existing.certificate),
    ),
    "listener-strictChecks": Change(
        listener(port=443, protocol="tls", certificate=existing.certificate, strictChecks=True),
        listener(port=443, protocol="tls", certificate=existing.certificate, strictChecks=False),
    ),
    "listener-zonalShift": Change(listener(zonalShift=True), {**listener(), "crossZone": True}),
    "monitoring-siteErrors": Change(
        {"monitoring": {"siteErrors": 10}},
        {"logs": True, **listener(port=443, protocol="tls", certificate=existing.certificate)},
    ),
    "listener-tls": Change(
        listener(protocol="tls", certificate=existing.certificate), listener(), ("Listener",)
    ),
    "listener-domain": Change(listener(domain="app.example.com", hostedZone="example.com"), listener()),
    "listener-domains": Change(
        listener(protocol="tls", domains=["example.com", "*.example.com", "www.shop.example.com"]),
        listener(protocol="tls", domain="example.com"),
    ),
    "listener-dns": Change(
        listener(protocol="tls", domain=existing.external_domain, dns="external"),
        listener(protocol="tls", domain="example.com"),
    ),
    "listener-from": Change(listener(**{"from": "203.0.113.0/24"}), listener()),
    "listener-health-tcp": Change(listener(health={"port": 9000}), listener()),
    "listener-health-http": Change(listener(health={"path": "/up"}), listener()),
    "listener-clientAddress": Change(listener(clientAddress="proxy-protocol"), listener()),
    "deregistrationDelay": Change({"deregistrationDelay": 30}, listener()),
    "managersSchedulable": Change({"managersSchedulable": True}, listener()),
    "attachManagers": Change(
        {"attachManagers": False}, {**listener(), "managersSchedulable": True, "attachManagers": True}
    ),
    "listener-pools": Change(
        listener(pools=["general"]), {**listener(), "workers": [POOL, POOL | {"name": "back", "min": 0}]}
    ),
    "attributes": Change(
        {"crossZone": True, "protect": True, "tags": {"team": "shop", "empty": ""}},
        {**listener(), "efs": True},
    ),
    "zones": Change(
        {"zones": TWO_ZONES}, {**listener(), **pool(zones=["use1-az1"])}, ("LoadBalancer", "Listener")
    ),
    "network": Change(
        {"zones": TWO_ZONES, "network": {"vpcId": existing.vpc_id, "subnets": existing.subnets(*TWO_ZONES)}},
        {"cluster": "guest", "network": {"vpcId": existing.vpc_id, "subnets": existing.subnets("use1-az1")}},
    ),
}
