"""A seeded search for a stack that is valid without the defaults, and invalid with them."""

import json
import random
import re
from contextlib import suppress

import pytest

from quorate.components.backups import bucket_stem
from quorate.components.github import trust_policy
from quorate.components.iam.arns import Arns
from quorate.components.iam.backup_policies import BackupBucket, manager_backup_policy, recovery_policy
from quorate.components.iam.deploy_policies import deploy_statements
from quorate.components.iam.patch_policies import patch_policies
from quorate.components.iam.perimeter import vpc_only_policy
from quorate.components.iam.policies import RoleInputs, manager_policy, operator_policy, worker_policy
from quorate.components.iam.statements import policy_document
from quorate.components.iam.volume_policies import manager_volume_policy
from quorate.components.lookup.github_provider import provider_arn
from quorate.components.naming import Naming
from quorate.settings.parsing import parse_arguments
from quorate.settings.problems import SettingsRefused
from quorate.settings.validation.region import Region

REGION = Region("ap-southeast-2", "aws-us-gov", "123456789012", {})
ACCOUNT = "arn:aws-us-gov:{}:ap-southeast-2:123456789012".format
KEY = f"{ACCOUNT('kms')}:key/{0:036}"
ZONES = ["use1-az1", "use1-az2", "use1-az4"]
ROLE_LIMIT, MANAGED_POLICY_LIMIT = 10_240, 6_144
TRUST_LIMIT = 2_048
SECRET_SERVICES = ("secretsmanager", "ssm", "kms")
SWITCHES = (
    *("backup", "pin_volumes", "durable_volumes", "efs_backups", "efs_retain", "manager_reserve"),
    *("auto_rebalance", "cross_zone", "attach_managers"),
)
LISTENERS = [
    {"name": "web", "port": 80},
    {"name": "api", "port": 81, "sources": "vpc"},
    {"name": "dns", "port": 53, "protocol": "udp"},
    {"name": "syslog", "port": 514, "protocol": "udp", "sources": "vpc"},
    {"name": "https", "port": 443, "protocol": "tls", "domain": "example.com"},
]


def random_stack(seed):
    """Return a cluster's name and keys. Long names and many features bring policies near their limits."""
    rng = random.Random(seed)

    def maybe(chance=0.8, /, **keys):
        return keys if rng.random() < chance else {}

    def up_to(limit):
        return rng.choice([1, rng.randint(1, limit), limit])

    def types():
        return [rng.choice(["t3.nano", "t3.small", "m6i.large", "t2.small"])]

    cluster = "c" * max(3, up_to(56))
    pools = [
        {"name": f"pool-{number}", "min": 0, "max": 3, "instance_types": types(), **maybe(0.2, spot=True)}
        for number in range(rng.choice([0, 1, 2, 20]))
    ]
    listeners = rng.sample(LISTENERS, rng.randint(0, 3))
    github = {"repository": "example/shop", "patch_workflow": "patch.yml", **maybe(0.5, renew_haproxy=True)}
    return cluster, {
        "zones": ZONES[: rng.randint(1, 3)],
        "survive": "none",
        "managers": rng.choice([1, 3, 5]),
        "managers_schedulable": rng.random() < 0.7,
        "manager_instance_types": types(),
        "manager_policies": [f"arn:aws:iam::aws:policy/p{n}" for n in range(rng.choice([0, 9, 10]))],
        "image": f"resolve:ssm:/quorate/{cluster}/images/manager",
        "worker_image": f"resolve:ssm:/quorate/{cluster}/images/worker",
        "image_keys": [f"{ACCOUNT('kms')}:key/{number:036}" for number in range(up_to(10))],
        "workers": pools,
        "ingress": [entry | maybe(0.2, zonal_shift=rng.random() < 0.5) for entry in listeners],
        "egress": rng.choice(["per-zone", "public", "endpoints"]),
        **{key: True for key in ("efs", "logs", "monitoring", "data_transfers") if rng.random() < 0.8},
        **maybe(ecr=True, github=github),
        **maybe(session_key=KEY, session_log=f"{ACCOUNT('logs')}:log-group:{'g' * up_to(512)}"),
        **maybe(service_roles={"app": {}}, tags={"team": "shop"}),
        **maybe(0.4, databases={"shop": {"version": 17}}),
        **{key: rng.random() < 0.5 for key in SWITCHES if rng.random() < 0.1},
    }


def opted_out(keys):
    listeners = [{"zonal_shift": False} | entry for entry in keys["ingress"]]
    return dict.fromkeys(SWITCHES, False) | {"attach_managers": True} | keys | {"ingress": listeners}


def oversized_policies(settings):
    """Return the size of each role or managed policy that IAM would refuse."""
    arns = Arns(Naming(settings.cluster), REGION)
    bucket = BackupBucket(f"{bucket_stem(settings.cluster)}-1234567", KEY) if settings.backup else None
    inputs = RoleInputs(arns, settings, KEY)
    perimeter = vpc_only_policy("vpc-0123456789abcdef0") if settings.egress == "endpoints" else ""
    backups = manager_backup_policy(arns, settings, bucket) if bucket else ""
    roles = {
        "manager": manager_policy(inputs) + backups + perimeter,
        "worker": worker_policy(inputs, "p" * 32) + perimeter,
    }
    if settings.github:
        roles["deploy"] = policy_document(deploy_statements(arns, settings))
        roles["patch"] = policy_document(patch_policies(arns, settings, bucket))
    managed = {
        "operator": operator_policy(arns, settings, bucket),
        "recovery": recovery_policy(arns, settings, bucket),
        "volumes": manager_volume_policy(arns) if settings.durable_volumes else "",
    }
    return {
        name: size
        for policies, limit in ((roles, ROLE_LIMIT), (managed, MANAGED_POLICY_LIMIT))
        for name, policy in policies.items()
        if (size := len("".join(policy.split()))) > limit
    }


def test_no_default_breaks_a_rule_or_the_size_limit_of_a_policy():
    valid = {}
    for seed in range(600):
        cluster, keys = random_stack(seed)
        with suppress(SettingsRefused):
            valid[seed] = oversized_policies(parse_arguments(opted_out(keys), cluster))
    assert len(valid) > 200

    broken = {}
    for seed, before in valid.items():
        cluster, keys = random_stack(seed)
        after = oversized_policies(parse_arguments(keys, cluster))
        broken |= {(seed, name): size for name, size in (before | after).items()}
    assert broken == {}


@pytest.mark.parametrize("renews", [False, True])
@pytest.mark.parametrize("folder_length", [0, 20, 157])
def test_every_policy_fits_with_the_largest_value_of_every_key(renews, folder_length):
    cluster = "c" * 56
    images = f"resolve:ssm:/quorate/{cluster}/images/"
    github = {
        "repository": f"{'o' * 39}/{'r' * 100}",
        "branch": "b" * 200,
        "environment": "e" * 200,
        **dict.fromkeys(("owner_id", "repository_id"), 2**53 - 1),
        "patch_workflow": f"{'p' * 100}.yaml",
        "renew_haproxy": renews,
        "secrets": [
            f"{ACCOUNT(SECRET_SERVICES[number % 3])}:parameter/{number:0200}" for number in range(20)
        ],
    }
    keys = {
        "zones": ZONES,
        "image": f"{images}{'a' * folder_length}a/{'m' * 12}",
        "worker_image": f"{images}{'b' * folder_length}b/{'w' * 12}",
        "image_keys": [f"{ACCOUNT('kms')}:key/{number:036}" for number in range(10)],
        "workers": [
            {"name": f"pool-{number}", "min": 0, "max": 3, "instance_types": ["t3.small"], "autoscale": True}
            for number in range(20)
        ],
        "ingress": [LISTENERS[1], LISTENERS[4]],
        "egress": "endpoints",
        **dict.fromkeys(("efs", "data_transfers", "ecr"), True),
        "logs": {"databases": True},
        "monitoring": {"topic": f"{ACCOUNT('sns')}:{'t' * 256}"},
        "session_key": f"{ACCOUNT('kms')}:key/{0:040}",
        "session_log": f"{ACCOUNT('logs')}:log-group:{'g' * 512}",
        "service_roles": {"app": {}},
        "tags": {"team": "shop"},
        "databases": {f"{'d' * 15}{number}": {"version": 17} for number in range(10)},
        "github": github,
    }
    settings = parse_arguments(keys, cluster)

    assert oversized_policies(settings) == {}
    foreign = {key: f"resolve:ssm:/{key}/".ljust(256, "x") for key in ("image", "worker_image")}
    assert oversized_policies(parse_arguments(keys | foreign | {"github": None}, cluster)) == {}
    with pytest.raises(SettingsRefused, match="at most 256 characters"):
        parse_arguments(keys | {"image": foreign["image"] + "x"}, cluster)
    provider = provider_arn(Arns(Naming(cluster), REGION))
    trust = trust_policy(settings.github, provider, github["patch_workflow"], REGION.partition)
    assert len("".join(trust.split())) <= TRUST_LIMIT


def parameters_in(statements):
    resources = (statement.get("Resource", []) for statement in statements)
    arns = [arn for entry in resources for arn in ([entry] if isinstance(entry, str) else entry)]
    return {arn.partition(":parameter")[2] for arn in arns if ":parameter/" in arn}


def test_a_long_image_name_outside_the_clusters_folder_gets_no_wildcard():
    name = f"/platform/{'team/' * 20}image"
    settings = parse_arguments({"zones": ZONES, "image": f"resolve:ssm:{name}"}, "shop")
    policy = json.loads(operator_policy(Arns(Naming("shop"), REGION), settings, None))

    assert {path for path in parameters_in(policy["Statement"]) if "platform" in path} == {name}


@pytest.mark.parametrize("name", ["nested/node", "n" * 150])
def test_the_patch_roles_wildcards_stay_in_the_clusters_folder(name):
    cluster = "c" * 56
    folder = f"/quorate/{cluster}/images/"
    github = {"repository": "example/shop", "patch_workflow": "patch.yml"}
    keys = {"zones": ZONES, "image": f"resolve:ssm:{folder}{name}", "github": github, "ecr": True}
    statements = patch_policies(Arns(Naming(cluster), REGION), parse_arguments(keys, cluster), None)

    wildcards = {path for path in parameters_in(statements) if "*" in path and "/variables/" not in path}
    assert wildcards and all(path.startswith(folder) for path in wildcards), wildcards


@pytest.mark.parametrize("cluster", ["Shop__A-", "c" * 56, "C" * 56, "xn--a", "sthree", "amzn-s3-demo-a"])
def test_every_cluster_name_gives_a_valid_bucket_name(cluster):
    bucket = f"{bucket_stem(cluster)}-1234567"
    assert re.fullmatch("(?!xn--|sthree-|amzn-s3-demo-)[a-z0-9][a-z0-9-]{2,62}", bucket)
