"""The `disk` key and its EBS limits.

Launch templates accept invalid combinations and only fail at launch.
See docs/maintainers/aws-assumptions.md for the ratios, and
https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_LaunchTemplateEbsBlockDeviceRequest.html
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Annotated, Literal

from pydantic import BaseModel, Field

from quorate.settings.problems import Problem
from quorate.settings.schema.fields import KEY_MODEL, Bound, Count

SMALLEST_GIB = 8
LARGEST_GIB = 16_384
LEAST_THROUGHPUT, MAX_THROUGHPUT = 125, 1000  # MiB/s; pulumi_aws's documented launch template range
IOPS_PER_THROUGHPUT = 4
"""The IOPS that a gp3 volume requires per MiB/s."""


@dataclass(frozen=True, slots=True)
class _IopsBounds:
    least: int
    most: int
    per_gib: int


IOPS = {
    "gp3": _IopsBounds(3000, 80_000, 500),
    "io1": _IopsBounds(100, 64_000, 50),
    # Higher values require specific instance types and do not work with shared images.
    "io2": _IopsBounds(100, 64_000, 500),
}
A_DISK = Bound("must be an object {gib, type, iops, throughput}", "it describes one EBS volume")


class Disk(BaseModel):
    """A node's root volume, which holds the operating system, container images and local volumes."""

    model_config = KEY_MODEL

    gib: Annotated[
        Count,
        Field(ge=SMALLEST_GIB, le=LARGEST_GIB, description="The size in GiB."),
        Bound(
            f"must be an integer from {SMALLEST_GIB} to {LARGEST_GIB}",
            f"the image snapshot is {SMALLEST_GIB} GiB, and some volume types do not support larger sizes",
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
            description="Provisioned IOPS. Required for io1 and io2, defaults to 3000 for gp3, and not "
            "supported for gp2."
        ),
        Bound(
            "must be an integer: "
            + ", ".join(f"{bounds.least} to {bounds.most} for {name}" for name, bounds in IOPS.items()),
            "these are EBS limits",
        ),
    ] = None
    throughput: Annotated[
        Count | None,
        Field(
            ge=LEAST_THROUGHPUT,
            le=MAX_THROUGHPUT,
            description="Throughput in MiB/s, for gp3 only. Defaults to 125.",
        ),
        Bound(
            f"must be an integer from {LEAST_THROUGHPUT} to {MAX_THROUGHPUT}",
            "launch templates only support this range",
        ),
    ] = None


def disk_problems(key: str, disk: Disk) -> Iterator[Problem]:
    """Check IOPS and throughput against each other and against the volume's type and size."""
    yield from _iops(f"{key}.iops", disk)
    if disk.throughput is None:
        return
    if disk.type != "gp3":
        limit = f"must be omitted with type {disk.type}"
        yield Problem(f"{key}.throughput", disk.throughput, limit, "only gp3 supports provisioned throughput")
    elif disk.throughput > (maximum := max(disk.iops or 0, IOPS["gp3"].least) // IOPS_PER_THROUGHPUT):
        needed = disk.throughput * IOPS_PER_THROUGHPUT
        reason = f"each MiB/s requires {IOPS_PER_THROUGHPUT} IOPS; set iops to {needed}"
        yield Problem(f"{key}.throughput", disk.throughput, f"must be at most {maximum}", reason)


def _iops(key: str, disk: Disk) -> Iterator[Problem]:
    bounds = IOPS.get(disk.type)
    if bounds is None:
        if disk.iops is not None:
            yield Problem(
                key,
                disk.iops,
                f"must be omitted with type {disk.type}",
                "its IOPS depend on its size; use gp3 to provision them",
            )
        return
    if disk.iops is None and disk.type == "gp3":
        return
    limit = min(bounds.most, bounds.per_gib * disk.gib)
    if disk.iops is None or not bounds.least <= disk.iops <= limit:
        yield Problem(
            key,
            disk.iops,
            f"must be {bounds.least} to {limit} for {disk.gib} GiB of {disk.type}",
            f"EBS allows at most {bounds.per_gib} per GiB and {bounds.most} in total",
        )
