"""Refuse to publish an image that would break a running cluster.

Publishing is enough to do damage, because automatic replacements boot the new image without a roll.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from itertools import product
from pathlib import Path
from typing import Any

import boto3

from quorate._version import __version__
from quorate.aws_pages import all_pages
from quorate.client.aws.filters import aws_filters
from quorate.client.aws.instances import EXISTING, list_instances
from quorate.client.peers import refuse_older_cluster
from quorate.client.request_table import RequestTable, current_report
from quorate.contract.architectures import architecture_of
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.engines import TAG_ENGINE, is_downgrade, is_older
from quorate.contract.peers import PREVIOUS_RELEASE
from quorate.errors import Refused
from quorate.image.amis import ImageRegion, translate_image_errors
from quorate.image.engine_versions import major_version
from quorate.image.pin import expected_engine
from quorate.image.platforms import read_platform


@dataclass(frozen=True)
class ImageTraits:
    """An image's engine package version and EC2 architecture. Each is empty if it is unknown."""

    engine: str = ""
    architecture: str = ""
    revision: str = ""
    """The version or git revision of the Quorate that built it."""


def read_traits(region: str, images: Collection[str]) -> dict[str, ImageTraits]:
    """Return the traits of each AMI. Unlike a lookup by ID, the filter tolerates deregistered ones."""
    traits = dict.fromkeys(images, ImageTraits())
    if not images:
        return traits
    with translate_image_errors(f"the AMIs in {region}"):
        ec2 = all_pages(boto3.client("ec2", region_name=region))
        for image in ec2.describe_images(Filters=aws_filters({"image-id": images}))["Images"]:
            tags = {tag["Key"]: tag["Value"] for tag in image.get("Tags", [])}
            traits[image["ImageId"]] = ImageTraits(
                tags.get(TAG_ENGINE, ""), image.get("Architecture", ""), tags.get("quorate:git", "")
            )
    return traits


def require_safe_build(
    source: Path, regions: list[str], clusters: list[str], roles: list[str], *, keep_versions: bool
) -> None:
    """Refuse an image that could not be published, before the time is spent to build it."""
    traits = ImageTraits(expected_engine(source), read_platform(source).architecture)
    for region, cluster in product(regions, clusters):
        if keep_versions and ImageRegion.of(region).has_cluster(cluster):
            _require_same_versions(region, cluster, traits)
        _require_compatible(region, cluster, traits)
        if "manager" in roles:
            _require_no_downgrade(region, cluster, traits)


def require_safe_publication(manifest: Mapping[str, Any], clusters: Sequence[str]) -> None:
    """Refuse a build whose AMIs would break one of the clusters."""
    for cluster, (region, image) in product(clusters, manifest["amis"].items()):
        traits = read_traits(region, [image])[image]
        _require_compatible(region, cluster, traits)
        if manifest["role"] == "manager":
            _require_no_downgrade(region, cluster, traits)


def require_safe_rollback(region: str, cluster: str, plans: Sequence[Mapping[str, Any]]) -> None:
    """Refuse an engine downgrade. `plans` is the outcome of a dry run, for each role."""
    for plan in plans:
        if not plan["changed"]:
            continue
        traits = read_traits(region, [plan["image"], plan["previous"]])
        restored, withdrawn = traits[plan["image"]], traits[plan["previous"]]
        # The check lists instances, which fails in a zone outage. Other rollbacks must not depend on that.
        if plan["parameter"].endswith("/manager") and is_older(restored.engine, withdrawn.engine, major=True):
            _require_no_downgrade(region, cluster, restored)


def _require_compatible(region: str, cluster: str, image: ImageTraits) -> None:
    """Check that the cluster's managers, if it has any, can be replaced from this image.

    Raises:
        Refused: The architecture differs, or the agents of the cluster or the image are too old.
        Unknown: The cluster's state cannot be read.
    """
    running = _manager_images(region, cluster)
    if running and image.architecture and image.architecture not in running.values():
        architecture = min(running.values())
        raise Refused(
            f"an {image.architecture} image for cluster {cluster}",
            f"must be for {architecture}",
            "the cluster's instance types could not boot it",
            f'Set architecture = "{architecture}" in the image variables, and run `quorate image build`',
        )
    if running:
        refuse_older_cluster(RequestTable(cluster, region))
        _require_supported_image(cluster, image)


def _require_supported_image(cluster: str, image: ImageTraits) -> None:
    """Refuse an image with an agent that is too old. A git revision names no release, and passes."""
    if is_older(image.revision, PREVIOUS_RELEASE):
        raise Refused(
            f"an image of Quorate {image.revision} for cluster {cluster}",
            f"must be of {PREVIOUS_RELEASE} or later",
            "this Quorate could not change the cluster once a node has booted it",
            "Publish a fixed image with `quorate image build`",
        )


def _require_no_downgrade(region: str, cluster: str, image: ImageTraits) -> None:
    """Refuse a manager image whose major engine is older than that of every manager."""
    engines = [image.engine for image in read_traits(region, _manager_images(region, cluster)).values()]
    if is_downgrade(image.engine, engines):
        raise Refused(
            f"Docker Engine {image.engine} for the managers of cluster {cluster}",
            f"must not be older than their major version ({min(engines)})",
            "a new manager could neither replace them safely nor restore their backups",
            "Publish a fixed image with their engine. To roll back only a separate worker image, run "
            f"`quorate image roll-back worker --cluster {cluster}`",
        )


def _require_same_versions(region: str, cluster: str, image: ImageTraits) -> None:
    """Refuse to build an image with another Quorate version or major engine version than the managers'."""
    report = current_report(RequestTable(cluster, region))
    engines = {major_version(engine) for engine in report.manager_engines}
    if report.agent != __version__ or engines != {major_version(image.engine)}:
        raise Refused(
            f"Quorate {__version__} with Docker Engine {image.engine}",
            f"cluster {cluster} runs {report.agent} with {', '.join(report.manager_engines)}",
            "--keep-versions allows only patches",
            "Follow `quorate docs upgrades` to change a version, or restore the requirements and pins",
        )


def _manager_images(region: str, cluster: str) -> dict[str, str]:
    """Map the AMIs of the cluster's managers to their architectures."""
    with translate_image_errors(f"the managers of cluster {cluster} in {region}"):
        filters = {f"tag:{TAG_CLUSTER}": cluster, "tag-key": f"{TAG_PREFIX}slot", **EXISTING}
        managers = list_instances(boto3.client("ec2", region_name=region), filters)
    return {manager["ImageId"]: architecture_of(manager["InstanceType"]) for manager in managers}
