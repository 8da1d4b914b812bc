"""The keys of a pool of workers, one object of the list `workers`."""

from __future__ import annotations

import re
from typing import Annotated

from pydantic import AfterValidator, BaseModel, Field, StringConstraints

from quorate.contract.labels import LABEL_PREFIX
from quorate.contract.pool_scaling import UNNEEDED_SECONDS
from quorate.settings.disks import A_DISK, Disk
from quorate.settings.key_types import (
    A_COUNT,
    KEY_MODEL,
    Bound,
    Count,
    InstanceType,
    Text,
    ZoneIdText,
    check_unique,
)
from quorate.settings.policy_keys import PolicyArns

POOL_NAME = r"^[a-z]([a-z0-9-]{0,30}[a-z0-9])?$"
IMAGE_NAME = r"^[A-Za-z0-9][A-Za-z0-9._:/@-]{0,254}$"
SECURITY_GROUP = r"^sg-([0-9a-f]{8}|[0-9a-f]{17})$"
LABEL_KEY = re.compile(r"[A-Za-z0-9]([A-Za-z0-9._/-]{0,61}[A-Za-z0-9])?")
RESERVED_LABEL_PREFIXES = (LABEL_PREFIX, "com.docker.", "io.docker.", "org.dockerproject.")


def _check_labels(labels: dict[str, str]) -> dict[str, str]:
    for key, value in labels.items():
        if not LABEL_KEY.fullmatch(key) or key.startswith(RESERVED_LABEL_PREFIXES):
            raise ValueError(key)
        if len(value) > 255 or not value.isprintable():
            raise ValueError(value)
    return labels


ImageName = Annotated[Text, StringConstraints(pattern=IMAGE_NAME)]
MountPatterns = Annotated[
    tuple[Annotated[Text, StringConstraints(pattern=r"^[!-~]([ -~]{0,126}[!-~])?$")], ...],
    Field(max_length=20),
    Bound(
        "must be a list of at most 20 patterns of 1 to 128 ASCII characters, such as *_cache or /var/log/*",
        "each is matched against the full volume name or bind mount source, with * and ? as wildcards",
    ),
]


class VolumeKeys(BaseModel):
    """Patterns for mounts that do not prevent Quorate from terminating a node."""

    model_config = KEY_MODEL

    disposable: Annotated[
        MountPatterns, Field(description="Mounts that can be deleted with their node, such as caches.")
    ] = ()
    replicated: Annotated[
        MountPatterns,
        Field(
            description="Mounts that the application replicates to other nodes. Quorate terminates one such "
            "node at a time, and only while the service is healthy."
        ),
    ] = ()


class Pool(BaseModel):
    """A pool of workers: one Auto Scaling group over all zones."""

    model_config = KEY_MODEL

    name: Annotated[
        Text,
        StringConstraints(pattern=POOL_NAME),
        Field(description="The pool's name, which its nodes have as the label quorate.pool."),
        Bound(
            "must be 1 to 32 of a-z, 0-9 and -, a letter first and no - last",
            "it becomes part of the names of AWS resources",
        ),
    ]
    min: Annotated[Count, Field(description="The fewest workers that the group may have."), A_COUNT]
    max: Annotated[Count, Field(description="The most workers that the group may have."), A_COUNT]
    desired: Annotated[
        Count | None,
        Field(
            description="The number of workers when the pool is made, min if left out; scaling has it later."
        ),
        A_COUNT,
    ] = None
    autoscale: Annotated[
        bool,
        Field(
            description="Whether the leader gives the pool the nodes that tasks lack, from min to max, and "
            "gives back those that are not needed."
        ),
        Bound("must be true or false", "the pool's size is either the leader's or the operators'"),
    ] = False
    headroom: Annotated[
        bool,
        Field(description="With autoscale, whether the largest task has to fit on the pool once more."),
        Bound("must be true or false", "room for one more task is held free, or none is"),
    ] = False
    zone_headroom: Annotated[
        bool,
        Field(
            description="With autoscale, whether the pool grows until all tasks fit with any one zone lost."
        ),
        Bound("must be true or false", "room for the tasks of a zone is held free, or none is"),
    ] = False
    unneeded_seconds: Annotated[
        Count,
        Field(
            ge=1,
            le=86_400,
            description="With autoscale, for how long a node has to be unneeded before it is given back.",
        ),
        Bound("must be 1 to 86400 seconds", "a new leader counts anew, and may not lead for longer"),
    ] = UNNEEDED_SECONDS
    prices: Annotated[
        dict[InstanceType, Annotated[float, Field(gt=0, le=1000, strict=True)]],
        Field(
            description="With autoscale, what an hour of an instance type costs in USD: for types that the "
            "planner's list lacks, for spot capacity, for discounts. Only the ratios between pools matter."
        ),
        Bound(
            "must be an object of instance types and prices above 0, such as {m7i.large: 0.1008}",
            "the leader buys from the cheapest pool",
        ),
    ] = {}
    instance_types: Annotated[
        tuple[InstanceType, ...],
        Field(min_length=1, max_length=40, description="The instance types that the pool may be made of."),
        AfterValidator(check_unique),
        Bound(
            "must be a list of 1 to 40 different EC2 instance types, the preferred first",
            "an Auto Scaling group takes no more overrides and none twice",
        ),
    ]
    zones: Annotated[
        tuple[ZoneIdText, ...],
        Field(description="The pool's zones, all of the stack's if left out."),
        AfterValidator(check_unique),
        Bound(
            "must be a list of different zone ids, each of them in the stack's zones",
            "the network is laid out there alone",
        ),
    ] = ()
    spot: Annotated[
        bool,
        Field(description="Whether the pool runs on spot capacity."),
        Bound("must be true or false", "a pool runs on spot capacity altogether or not at all"),
    ] = False
    warm: Annotated[
        Count,
        Field(
            description="The number of stopped instances that stand by: each has started once, and joins "
            "when the pool grows."
        ),
        A_COUNT,
    ] = 0
    warm_images: Annotated[
        tuple[ImageName, ...],
        Field(max_length=20, description="The container images that instances of warm have pulled."),
        Bound(
            "must be a list of at most 20 names such as nginx:1.27, which need no login",
            "an instance pulls them before it is stopped, and has no credentials of a registry",
        ),
    ] = ()
    worker_policies: Annotated[
        PolicyArns,
        Field(
            description="Managed policies for this pool's role, beside what a worker needs. Whoever is root "
            "on one of its nodes has them, and so has a task in the host's network."
        ),
    ] = ()
    disk: Annotated[
        Disk | None,
        Field(
            description="The root volume of the pool's new nodes, in place of the stack's disk as a whole."
        ),
        A_DISK,
    ] = None
    security_groups: Annotated[
        tuple[Annotated[Text, StringConstraints(pattern=SECURITY_GROUP)], ...],
        Field(
            max_length=4,
            description="Security groups of the cluster's VPC that the pool's new nodes have beside "
            "Quorate's, for a database to let them in, or for further ports. Quorate neither changes nor "
            "deletes them.",
        ),
        AfterValidator(check_unique),
        Bound(
            "must be a list of at most 4 different ids such as sg-0123456789abcdef0",
            "a network interface has 5 by default, and one is Quorate's",
        ),
    ] = ()
    labels: Annotated[
        dict[Text, Text],
        Field(description="Labels of the pool's nodes, for placement constraints."),
        AfterValidator(_check_labels),
        Bound(
            "must be an object of texts; keys are 1 to 63 of letters, digits and ._/- and do not start with "
            + ", ".join(RESERVED_LABEL_PREFIXES),
            "each becomes a Swarm node label, and those prefixes belong to Docker and Quorate",
        ),
    ] = {}
    volumes: Annotated[
        VolumeKeys,
        Field(description="Volumes and bind mounts that Quorate may delete without --delete-volumes."),
        Bound("must be an object {disposable, replicated}", "each key lists name patterns"),
    ] = VolumeKeys()

    @property
    def first_desired(self) -> int:
        """The number of workers when the group is made; afterwards it belongs to scaling."""
        return self.min if self.desired is None else self.desired
