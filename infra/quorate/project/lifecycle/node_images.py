"""Find out which node images a stack still needs, and release them afterwards."""

from __future__ import annotations

import re
from collections.abc import Iterator

from quorate._version import __version__
from quorate.contract.cluster_names import TAG_BUILT_FOR
from quorate.errors import Failed, QuorateError
from quorate.image.amis import ImageRegion, Published
from quorate.image.build import revision
from quorate.image.compatibility import read_traits
from quorate.image.project_tasks import NO_TASKS, TAG_TASKS, TASKS_FILE, find_tasks, tasks_digest
from quorate.image.workspace import find_workspace, images_of
from quorate.pulumi_project import Stack
from quorate.suggestions import suggest

_BUILDABLE = re.compile(r"resolve:ssm:([^:]+/(?:manager|worker))")


def image_parameters(stack: Stack) -> list[str]:
    """Return the stack's parameters that `quorate image build` can publish, as PREFIX/ROLE."""
    return sorted({found[1] for image in images_of(stack).values() if (found := _BUILDABLE.fullmatch(image))})


def unpublished(stack: Stack, region: ImageRegion) -> list[str]:
    """Return the parameters that have no image for the cluster."""
    if region.has_launch_templates(stack.cluster):
        return [parameter for parameter in image_parameters(stack) if not region.published(parameter).current]
    return [parameter for parameter, version in _first_versions(stack, region).items() if not version]


def follow_published(stack: Stack, region: ImageRegion) -> None:
    """Label the images for a new cluster, which otherwise would not get later ones."""
    for parameter, version in _first_versions(stack, region).items():
        if not version:
            raise Failed(f"{parameter} has no usable image any more. Run this command again to build one")
        if region.published(parameter, stack.cluster).version != version:
            region.give_to_stack(parameter, version, stack.cluster, Published(None, 0, None))


def image_warnings(stack: Stack, region: ImageRegion) -> list[str]:
    """Name each image of a new cluster that another release has built, and each with outdated tasks."""
    first = {region.versions(name).get(version) for name, version in _first_versions(stack, region).items()}
    warnings = [
        f"the {image.role} image {image.id} was built by Quorate {built_by}, but this is {revision()}, so "
        "releases and patching may fail. Run `quorate image build` first"
        for image in (region.images() if first else ())
        if image.id in first
        and (built_by := image.tags.get("quorate:git")) not in (None, __version__, revision())
    ]
    tasks = find_tasks(find_workspace().root)
    try:
        warnings += _outdated_tasks(first or _current_images(stack, region), tasks_digest(tasks), region)
    except QuorateError as error:
        if tasks:
            warnings.append(f"the published images could not be compared with {TASKS_FILE}: {error}")
    return warnings


def _current_images(stack: Stack, region: ImageRegion) -> set[str | None]:
    return {
        region.published(name, stack.cluster).current or region.published(name).current
        for name in image_parameters(stack)
    }


def _outdated_tasks(images: set[str | None], digest: str, region: ImageRegion) -> Iterator[str]:
    problem = f"lacks a change to {TASKS_FILE} or its files"
    if digest == NO_TASKS:
        problem = f"was built with an {TASKS_FILE} that this project does not have"
    for image in map(region.find, sorted(filter(None, images))):
        # Another account's image shows no tags, and so no role.
        if image and image.role and image.tags.get(TAG_TASKS, NO_TASKS) != digest:
            yield (
                f"the {image.role} image {image.id} {problem}. Run `quorate image build`, and "
                f"{suggest('cluster upgrade')} for running nodes"
            )


def _first_versions(stack: Stack, region: ImageRegion) -> dict[str, int]:
    """Return the version of each parameter that a new cluster starts on, or nothing for an existing one."""
    if region.has_launch_templates(stack.cluster):
        return {}
    return {name: _first_version(name, stack.cluster, region) for name in image_parameters(stack)}


def _first_version(parameter: str, cluster: str, region: ImageRegion) -> int:
    """Return the cluster's own version or the newest one, but none that was withdrawn. 0 means none."""
    images = region.images()
    own = region.published(parameter, cluster)
    withdrawn = {image.id for image in images if image.withdrawn}
    # If a rollback has tagged no image, any later one may be at fault, except one built for this cluster.
    if withdrawn.isdisjoint(suspects := region.left_by_rollbacks(parameter)):
        withdrawn |= suspects - {image.id for image in images if image.tags.get(TAG_BUILT_FOR) == cluster}
    versions = region.versions(parameter)
    traits = read_traits(region.name, set(versions.values()) - withdrawn)
    existing = {image for image, found in traits.items() if found.architecture}  # Others were pruned.
    if own.current in existing:
        return own.version
    return max((number for number, image in versions.items() if image in existing), default=0)
