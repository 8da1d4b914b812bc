"""Read the engine versions of a cluster's managers from the tags of their images."""

from __future__ import annotations

import asyncio

from quorate.components.lookup.invokes import Questions
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.engines import TAG_ENGINE

SUBJECT = "the managers' engine version"
STATES = ["pending", "running", "stopping", "stopped"]


async def read_manager_engines(cluster: str, questions: Questions) -> tuple[str, ...]:
    """Return the version of each manager. It is an empty string if the tag cannot be read."""
    return tuple(engine or "" for engine in (await read_engines_by_manager(cluster, questions)).values())


async def read_engines_by_manager(cluster: str, questions: Questions) -> dict[str, str | None]:
    """Return the versions by instance ID. None means that the image is gone and the instance has no tag."""
    filters = [
        {"name": f"tag:{TAG_CLUSTER}", "values": [cluster]},
        {"name": "tag-key", "values": [f"{TAG_PREFIX}slot"]},
    ]
    found = await questions.ask(
        SUBJECT, "aws:ec2/getInstances:getInstances", filters=filters, instanceStateNames=STATES
    )
    instances = (found or {}).get("ids") or ()
    engines = await asyncio.gather(*(_engine(instance, questions) for instance in instances))
    return dict(zip(instances, engines, strict=True))


async def _engine(instance: str, questions: Questions) -> str | None:
    found = await questions.ask(SUBJECT, "aws:ec2/getInstance:getInstance", instanceId=instance)
    if not found:
        return ""
    filters = [{"name": "image-id", "values": [found["ami"]]}]
    image = await questions.ask(SUBJECT, "aws:ec2/getAmi:getAmi", filters=filters, includeDeprecated=True)
    if image == {}:
        return (found.get("tags") or {}).get(TAG_ENGINE)
    return str(((image or {}).get("tags") or {}).get(TAG_ENGINE, ""))
