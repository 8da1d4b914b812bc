"""Read the account facts for preflight concurrently."""

from __future__ import annotations

import asyncio

from quorate.components.lookup.instance_sizes import GET_TYPE
from quorate.components.lookup.invokes import Questions
from quorate.components.lookup.manager_engines import read_manager_engines
from quorate.contract.cluster_names import BY_PARAMETER
from quorate.contract.engines import TAG_ENGINE
from quorate.contract.zone_types import ZoneId
from quorate.settings import Settings
from quorate.settings.preflight.account_facts import AccountFacts, ImageFacts
from quorate.settings.preflight.capacity import node_demands
from quorate.settings.preflight.check_account import SCALING_ROLE
from quorate.settings.preflight.check_images import images_in_use
from quorate.settings.preflight.check_log_driver import required_log_group
from quorate.settings.preflight.check_quotas import quota_demands


async def read_account(settings: Settings, questions: Questions, region: str = "") -> AccountFacts:
    """Return the available facts. Failed lookups are recorded in `questions`."""
    offerings, images, role, quotas, constrained, memory = await asyncio.gather(
        _offerings(settings, questions),
        _images(settings, questions),
        questions.ask("Auto Scaling's role", "aws:iam/getRole:getRole", name=SCALING_ROLE),
        _quotas(settings, questions),
        _constrained_zones(settings, questions),
        _manager_memory(settings, questions),
    )
    tagged = images.get(settings.image, ImageFacts()).engine
    engines = await read_manager_engines(settings.cluster, questions) if tagged else ()
    has_role = None if role is None else bool(role)
    has_log_group = await _has_log_group(settings, questions, region)
    return AccountFacts(offerings, images, has_role, quotas, constrained, memory, engines, has_log_group)


async def _has_log_group(settings: Settings, questions: Questions, region: str) -> bool | None:
    name = required_log_group(settings)
    options = settings.engine.log_options
    if not name or "awslogs-endpoint" in options or options.get("awslogs-region", "") not in ("", region):
        return None
    found = await questions.ask("the log group", "aws:cloudwatch/getLogGroup:getLogGroup", name=name)
    return None if found is None else bool(found)


async def _manager_memory(settings: Settings, questions: Questions) -> dict[str, int]:
    types = settings.manager_types
    found = await asyncio.gather(
        *(questions.ask("instance types", GET_TYPE, instanceType=name) for name in types)
    )
    return {name: int(entry["memorySize"]) for name, entry in zip(types, found, strict=True) if entry}


async def _constrained_zones(settings: Settings, questions: Questions) -> frozenset[ZoneId]:
    if not settings.ingress:
        return frozenset()
    found = await questions.ask(
        "constrained zones",
        "aws:index/getAvailabilityZones:getAvailabilityZones",
        # The `state` argument does not accept this value, so use a filter.
        filters=[{"name": "state", "values": ["constrained"]}],
    )
    return frozenset((found or {}).get("zoneIds") or ())


async def _offerings(settings: Settings, questions: Questions) -> frozenset[tuple[ZoneId, str]] | None:
    types = sorted({name for demand in node_demands(settings) for name in demand.types})
    found = await questions.ask(
        "instance types",
        "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings",
        locationType="availability-zone-id",
        filters=[{"name": "instance-type", "values": types}],
    )
    if found is None:
        return None
    return frozenset(zip(found.get("locations") or (), found.get("instanceTypes") or (), strict=True))


async def _images(settings: Settings, questions: Questions) -> dict[str, ImageFacts]:
    names = sorted(set(images_in_use(settings).values()))
    found = await asyncio.gather(*(read_image(name, questions) for name in names))
    return {name: image for name, image in zip(names, found, strict=True) if image is not None}


async def read_image(name: str, questions: Questions) -> ImageFacts | None:
    """Return the facts about an AMI ID or an SSM reference, or None if a lookup has failed."""
    image_id = name
    if name.startswith(BY_PARAMETER):
        parameter = await questions.ask(
            "images", "aws:ssm/getParameter:getParameter", name=name.removeprefix(BY_PARAMETER)
        )
        if not parameter:
            return None if parameter is None else ImageFacts()
        if parameter.get("type") == "SecureString":
            # This may be a secret, so never include it in a request or message.
            return ImageFacts("the image in an encrypted parameter")
        image_id = parameter["value"]
    found = await questions.ask(
        "images",
        "aws:ec2/getAmi:getAmi",
        filters=[{"name": "image-id", "values": [image_id]}],
        # Deprecated images from other accounts are hidden by default but can still be launched.
        includeDeprecated=True,
    )
    if not found:
        return None if found is None else ImageFacts(image_id)
    engine = (found.get("tags") or {}).get(TAG_ENGINE, "")
    root = found["rootDeviceName"]
    volumes = {entry["deviceName"]: entry.get("ebs") for entry in found.get("blockDeviceMappings") or ()}
    # `ebs` is a map of strings, whose keys Pulumi does not convert to camelCase.
    root_gib = int((volumes.get(root) or {}).get("volume_size") or 0)
    return ImageFacts(image_id, found["state"], found["architecture"], root, engine, root_gib)


async def _quotas(settings: Settings, questions: Questions) -> dict[str, int | None]:
    codes = [demand.quota.code for demand in quota_demands(settings)]
    function = "aws:servicequotas/getServiceQuota:getServiceQuota"
    found = await asyncio.gather(
        *(questions.ask("quotas", function, serviceCode="ec2", quotaCode=code) for code in codes)
    )
    return {
        code: int(quota.get("value") or 0) if quota else None
        for code, quota in zip(codes, found, strict=True)
        if quota is not None
    }
