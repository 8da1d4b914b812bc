"""Check that the image of each group's next launch is available. Running nodes do not need theirs."""

from __future__ import annotations

from collections.abc import Iterable

from quorate.client.aws.instances import describe_images
from quorate.client.request_table import RequestTable
from quorate.cluster.managers.slots import SlotGroup
from quorate.cluster.pools.group import RESOLVE, PoolGroup, resolve_image
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.reports import ReportedWarning

_RUNBOOK = "See `quorate docs troubleshooting an-image-is-unavailable`"


def unavailable_images(table: RequestTable, groups: Iterable[str]) -> list[ReportedWarning]:
    """Return a warning for each image that cannot launch. Raises QuorateError if that is unknown."""
    users: dict[str, list[str]] = {}
    for name in groups:
        slot, pool = table.names.slot_or_pool(name)
        if part := slot or pool:
            group = (SlotGroup if slot else PoolGroup)(table.cluster, table.session, part)
            users.setdefault(group.configured_launch().image, []).append(slot or f"pool {pool}")
    warnings = []
    for source, names in users.items():
        if obstacle := _obstacle(table, source):
            message = f"{', '.join(names)} cannot launch a node: {obstacle}. {_RUNBOOK}"
            warnings.append(ReportedWarning("image-unavailable", source, message))
    return warnings


def _obstacle(table: RequestTable, source: str) -> str:
    image = resolve_image(table.session, source)
    if image is None:
        return f"the image parameter {source.removeprefix(RESOLVE)} does not exist"
    ec2 = table.session.client("ec2", config=SHORT_CALLS)
    found = describe_images(ec2, [image], IncludeDeprecated=True, IncludeDisabled=True)
    state = found[0]["State"] if found else "deregistered, or not shared with this account"
    return "" if state == "available" else f"image {image} is {state}"
