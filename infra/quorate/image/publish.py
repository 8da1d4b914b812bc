"""Publish, roll back and prune AMIs. The AWS calls are in `amis.py`."""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from quorate.contract.cluster_names import TAG_BUILT_FOR
from quorate.errors import Failed, Refused
from quorate.image.amis import SEVERAL_CLUSTERS, ImageRegion
from quorate.image.retention import Judged, RetentionRule, judge

PREFIX = "/quorate/images"
"""Parameters are <prefix>/manager and <prefix>/worker."""

Regions = Callable[[str], ImageRegion]


def parameter_of(prefix: str, role: str) -> str:
    return f"{prefix}/{role}"


def read_manifest(path: Path) -> dict[str, Any]:
    """Read an AMI build manifest. Raises Failed if it is missing or invalid."""
    try:
        manifest = json.loads(path.read_bytes())
    except OSError as error:
        raise Failed(f"cannot read {path}: {error.strerror}. Run `quorate image ami` to build one") from error
    except (ValueError, RecursionError) as error:
        raise Failed(f"{path} is not a valid manifest: {error}") from error
    if not (
        isinstance(manifest, dict)
        and manifest.get("schema") == 1
        and isinstance(manifest.get("role"), str)
        and isinstance(manifest.get("amis"), dict)
        and manifest["amis"]
    ):
        raise Failed(f"{path} is not an AMI manifest. Run `quorate image ami` to build one")
    return manifest


def publish(
    manifests: Sequence[Path],
    regions: Regions,
    prefix: str = PREFIX,
    stacks: Sequence[str] = (),
    *,
    check: bool = False,
) -> list[dict[str, Any]]:
    """Write each manifest's AMIs to its role's parameter. Nothing is published unless all are available.

    Only the clusters in `stacks` start using the images. `check` is a dry run.
    """
    amis = [
        (manifest["role"], region, image)
        for manifest in map(read_manifest, manifests)
        for region, image in manifest["amis"].items()
    ]
    for role, region, image in amis:
        _require_ready(regions(region), image, role)
    step = _preview_image if check else _publish_image
    return [step(regions(region), parameter_of(prefix, role), image, stacks) for role, region, image in amis]


def roll_back(
    roles: Sequence[str],
    region: ImageRegion,
    prefix: str = PREFIX,
    stack: str = "",
    *,
    check: bool = False,
    only_from: Collection[str] = (),
) -> list[dict[str, Any]]:
    """Restore the previous image of each role, for the parameter or for a stack. Repeating it is harmless.

    With `only_from`, a role changes only if its current image is one of these. Raises Refused without
    changing anything if a role has no previous image.
    """
    restores = []
    outcomes = []
    for role in roles:
        parameter = parameter_of(prefix, role)
        before = region.published(parameter, stack)
        if before.current and (before.rolled_back or (only_from and before.current not in only_from)):
            outcomes.append(_outcome(region, parameter, before.current, before.previous, changed=False))
            continue
        if before.previous is None:
            raise Refused(
                f"roll back of {parameter}{f' for {stack}' if stack else ''}",
                f"there is no previous image (current: {before.current or 'none'})",
                "nothing would change",
                "Publish another image instead",
            )
        _require_ready(region, before.previous, role)
        restores.append((parameter, before.previous, before.previous_version))
        stacks = [stack] if stack else []
        outcomes.append(
            _outcome(region, parameter, before.previous, before.current, changed=True, stacks=stacks)
        )
    for parameter, image, version in [] if check else restores:
        region.restore(parameter, image, version, stack)
    return outcomes


def unpublish(
    roles: Sequence[str], region: ImageRegion, cluster: str, prefix: str = PREFIX, *, check: bool = False
) -> list[dict[str, str]]:
    """Remove a destroyed cluster's labels and return them. Raises Failed if the cluster still exists."""
    if region.has_launch_templates(cluster) or region.has_cluster(cluster):
        raise Failed(
            f"cluster {cluster} still exists in {region.name}, and cannot launch instances without its "
            "images. Run `pulumi destroy` first"
        )
    return [
        {"parameter": parameter, "label": label, "image": image}
        for parameter in (parameter_of(prefix, role) for role in roles)
        for label, image in region.remove_labels(parameter, cluster, check=check).items()
    ]


def prune(
    region: ImageRegion,
    roles: Sequence[str],
    rule: RetentionRule,
    *,
    prefix: str = PREFIX,
    really: bool = False,
    built_for: str | None = None,
) -> tuple[Judged, ...]:
    """Return the retention decision for each image, and delete expired images if `really` is set.

    All queries complete before the first deletion.
    """
    parameters = [parameter_of(prefix, role) for role in roles]
    published = {image for name in parameters if (image := region.published(name).current)}
    published |= {image for name in parameters for image in region.labelled_images(name)}
    images = region.images()
    in_use = region.images_in_use()
    if built_for is not None:
        images = tuple(image for image in images if image.tags.get(TAG_BUILT_FOR) == built_for)
    role_parameters = {name for name in region.parameters_in_use() if name.rpartition("/")[2] in roles}
    if other_parameters := role_parameters - set(parameters):
        # The patch role cannot read the parameters of another prefix, so keep all that they might name.
        own_images = {image for name in parameters for image in region.versions(name).values()}
        own_images -= {image.id for image in images if image.tags.get(TAG_BUILT_FOR) == SEVERAL_CLUSTERS}
        reason = f"possibly by {min(other_parameters)}"
        in_use = {image.id: reason for image in images if image.id not in own_images} | in_use
    decisions = judge(images, rule, in_use=in_use, published=published, now=datetime.now(UTC))
    if really:
        for decision in decisions:
            if decision.stays is None:
                region.remove(decision.image)
    return decisions


def _require_ready(region: ImageRegion, image: str, role: str) -> None:
    found = next((candidate for candidate in region.images() if candidate.id == image), None)
    if found is None or found.state != "available" or found.role != role:
        state = "missing" if found is None else f"{found.state}, with role {found.role or 'unset'}"
        raise Refused(
            f"{image} in {region.name} for {role} nodes",
            "expected an available image for that role",
            f"it is {state}",
            "Build it again, or wait until it is available",
        )


def _preview_image(region: ImageRegion, parameter: str, image: str, stacks: Sequence[str]) -> dict[str, Any]:
    before = region.published(parameter)
    changed = before.current != image
    changed_stacks = [
        stack for stack in stacks if changed or region.published(parameter, stack).version != before.version
    ]
    previous = before.current if changed else before.previous
    return _outcome(region, parameter, image, previous, changed=changed, stacks=changed_stacks)


def _publish_image(region: ImageRegion, parameter: str, image: str, stacks: Sequence[str]) -> dict[str, Any]:
    before = region.published(parameter)
    outcome = _outcome(region, parameter, image, before.previous, changed=False)
    version = before.version
    for candidate in (candidate for candidate in region.images() if candidate.id == image):
        if candidate.withdrawn:
            region.mark_withdrawn(image, withdrawn=False)
        if set(stacks) - {candidate.tags.get(TAG_BUILT_FOR)} and TAG_BUILT_FOR in candidate.tags:
            region.mark_for_several(image)
    if before.current != image:
        region.require_imds_v2(image)
        # Reading the version again could return the previous one.
        version = region.publish(parameter, image, before)
        outcome = _outcome(region, parameter, image, before.current, changed=True)
    for stack in stacks:
        labelled = region.published(parameter, stack)
        if labelled.version != version:
            region.give_to_stack(parameter, version, stack, labelled)
            outcome["stacks"].append(stack)
    return outcome


def _outcome(
    region: ImageRegion,
    parameter: str,
    image: str,
    previous: str | None,
    *,
    changed: bool,
    stacks: Sequence[str] = (),
) -> dict[str, Any]:
    """Describe the change to a parameter. `stacks` are those whose image has changed."""
    return {
        "region": region.name,
        "parameter": parameter,
        "image": image,
        "previous": previous,
        "changed": changed,
        "stacks": list(stacks),
    }
