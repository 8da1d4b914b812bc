"""The key `disk`: a node's root volume, and which of its values EBS takes together.

Bounds: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_LaunchTemplateEbsBlockDeviceRequest.html;
docs/aws.md has the ratios. A launch template takes any values, and only its launches would fail.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Annotated, Literal

from pydantic import BaseModel, Field

from quorate.settings.key_types import KEY_MODEL, Bound, Count
from quorate.settings.problems import Problem

SMALLEST_GIB, LARGEST_GIB = 8, 16_384
LEAST_THROUGHPUT, MOST_THROUGHPUT = 125, 1000  # MiB/s; pulumi_aws documents no more for a launch template
IOPS_PER_THROUGHPUT = 4
"""A gp3 volume needs so many IOPS for each MiB/s."""


@dataclass(frozen=True, slots=True)
class _IopsBounds:
    least: int
    most: int
    per_gib: int


IOPS = {
    "gp3": _IopsBounds(3000, 80_000, 500),
    "io1": _IopsBounds(100, 64_000, 50),
    # more is for some instance types only, and not for a volume from a shared image
    "io2": _IopsBounds(100, 64_000, 500),
}
A_DISK = Bound("must be an object {gib, type, iops, throughput}", "it describes one EBS volume")


class Disk(BaseModel):
    """The root volume of a node: system, container images, and the volumes of its tasks."""

    model_config = KEY_MODEL

    gib: Annotated[
        Count,
        Field(ge=SMALLEST_GIB, le=LARGEST_GIB, description="The size in GiB."),
        Bound(
            f"must be a whole number from {SMALLEST_GIB} to {LARGEST_GIB}",
            f"the image's snapshot has {SMALLEST_GIB} GiB, and not every type of volume can be larger",
        ),
    ] = 30
    type: Annotated[
        Literal["gp3", "gp2", "io1", "io2"],
        Field(description="The type of the EBS volume."),
        Bound("must be one of gp3, gp2, io1, io2", "these are the SSDs that an instance can boot from"),
    ] = "gp3"
    iops: Annotated[
        Count | None,
        Field(
            description="Operations per second. io1 and io2 need it, gp3 has 3000 without, gp2 takes none."
        ),
        Bound(
            "must be a whole number: "
            + ", ".join(f"{one.least} to {one.most} for {name}" for name, one in IOPS.items()),
            "EBS provisions no others",
        ),
    ] = None
    throughput: Annotated[
        Count | None,
        Field(
            ge=LEAST_THROUGHPUT,
            le=MOST_THROUGHPUT,
            description="MiB/s, for gp3 alone, which has 125 without.",
        ),
        Bound(
            f"must be a whole number from {LEAST_THROUGHPUT} to {MOST_THROUGHPUT}",
            "a launch template provisions no others",
        ),
    ] = None


def disk_problems(key: str, disk: Disk) -> Iterator[Problem]:
    """Yields the values of the disk at `key` that do not fit its type, its size or one another."""
    yield from _iops(f"{key}.iops", disk)
    if disk.throughput is None:
        return
    if disk.type != "gp3":
        bound = f"must be left out with type {disk.type}"
        yield Problem(f"{key}.throughput", disk.throughput, bound, "gp3 alone provisions it")
    elif disk.throughput > (most := max(disk.iops or 0, IOPS["gp3"].least) // IOPS_PER_THROUGHPUT):
        needed = disk.throughput * IOPS_PER_THROUGHPUT
        reason = f"each MiB/s takes {IOPS_PER_THROUGHPUT} IOPS; set iops to {needed}"
        yield Problem(f"{key}.throughput", disk.throughput, f"must be at most {most}", reason)


def _iops(key: str, disk: Disk) -> Iterator[Problem]:
    bounds = IOPS.get(disk.type)
    if bounds is None:
        if disk.iops is not None:
            yield Problem(
                key, disk.iops, f"must be left out with type {disk.type}", "its size decides; take gp3"
            )
        return
    if disk.iops is None and disk.type == "gp3":
        return
    most = min(bounds.most, bounds.per_gib * disk.gib)
    if disk.iops is None or not bounds.least <= disk.iops <= most:
        yield Problem(
            key,
            disk.iops,
            f"must be {bounds.least} to {most} for {disk.gib} GiB of {disk.type}",
            f"EBS provisions at most {bounds.per_gib} for each GiB and {bounds.most} in all",
        )
