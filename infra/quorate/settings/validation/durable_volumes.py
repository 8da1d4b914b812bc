"""Rules for `durableVolumes` that involve other keys, the region or the deployed cluster."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.contract.durable_volumes import VolumeRegistry
from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.policies import MAX_POLICIES
from quorate.settings.validation.region import Region

# AWS adds no Xen types. https://docs.aws.amazon.com/ec2/latest/instancetypes/ec2-nitro-instances.html
_XEN_FAMILIES = frozenset(
    "c1 c3 c4 cc2 cr1 d2 f1 g2 g3 g3s h1 hs1 i2 i3 m1 m2 m3 m4 p2 p3 r3 r4 t1 t2 x1 x1e".split()  # noqa: SIM905
)
_SHOWN_NAMES = 5
_OPT_OUT = "or set durableVolumes: false"


def durable_volume_problems(settings: Settings) -> Iterator[Problem]:
    """durableVolumes requires Nitro types for nodes that run tasks, and at most 9 managerPolicies."""
    if settings.durable_volumes:
        yield from durable_volume_obstacles(settings)


def durable_volume_obstacles(settings: Settings) -> Iterator[Problem]:
    """Yield each key that rules out durable volumes."""
    if len(settings.manager_policies) >= MAX_POLICIES:
        yield Problem(
            "managerPolicies",
            f"{len(settings.manager_policies)} policies",
            f"must have at most {MAX_POLICIES - 1} with durableVolumes",
            f"Quorate attaches one, and IAM allows {MAX_POLICIES} per role; merge two of them, {_OPT_OUT}",
        )
    types = {
        f"workers[{index}].instanceTypes": pool.instance_types for index, pool in enumerate(settings.workers)
    }
    if settings.managers_schedulable:
        types[f"managerInstanceType{'s' if settings.manager_instance_types else ''}"] = settings.manager_types
    for key, names in types.items():
        if xen := [name for name in names if _is_xen(name)]:
            reason = (
                "nodes identify a volume by its NVMe serial number; use a newer type, such as t3 or m6i, "
                f"{_OPT_OUT}"
            )
            yield Problem(key, xen[0], "must be built on the Nitro System with durableVolumes", reason)


def check_volume_key(settings: Settings, region: Region, namespace: str) -> None:
    """Raise `SettingsRefused` if the key is in another region or account."""
    key = settings.durable_volumes.key if settings.durable_volumes else ""
    if key and not key.startswith(f"arn:{region.partition}:kms:{region.name}:{region.account}:"):
        limit = f"must be a key of account {region.account} in {region.name}"
        reason = "managers can use no other; choose a key there, or omit it to get a new one"
        raise SettingsRefused(namespace, [Problem("durableVolumes.key", key, limit, reason)])


def check_no_volumes_remain(registry: VolumeRegistry | None, namespace: str) -> None:
    """Raise `SettingsRefused` if disabling `durableVolumes` would strand volumes."""
    names = sorted({volume.name for volume in registry.volumes}) if registry else []
    if names:
        more = f" and {len(names) - _SHOWN_NAMES} more" if len(names) > _SHOWN_NAMES else ""
        limit = f"must stay enabled while volumes exist ({', '.join(names[:_SHOWN_NAMES])}{more})"
        reason = (
            "their tasks could no longer mount them, and their snapshots would stop. Remove each with "
            "`quorate cluster volume delete NAME` first"
        )
        raise SettingsRefused(namespace, [Problem("durableVolumes", False, limit, reason)])


def _is_xen(instance_type: str) -> bool:
    family, _, size = instance_type.partition(".")
    return family in _XEN_FAMILIES and size != "metal"
