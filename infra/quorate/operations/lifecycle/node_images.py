"""Find out which node images a stack still needs, and release them afterwards."""

from __future__ import annotations

import re

from quorate.operations.image.amis import ImageRegion
from quorate.operations.image.workspace import images_of
from quorate.project import Stack

_BUILDABLE = re.compile(r"resolve:ssm:([^:]+/(?:manager|worker))")


def image_parameters(stack: Stack) -> list[str]:
    """Return the stack's parameters that `quorate image build` can publish, as PREFIX/ROLE."""
    return sorted({found[1] for image in images_of(stack).values() if (found := _BUILDABLE.fullmatch(image))})


def unpublished(stack: Stack, region: ImageRegion) -> list[str]:
    return [parameter for parameter in image_parameters(stack) if not region.published(parameter).current]


def follow_published(stack: Stack, region: ImageRegion) -> None:
    """Label the current images for a new cluster, which otherwise would not get later ones."""
    for parameter in image_parameters(stack):
        if not (own := region.published(parameter, stack.cluster)).current:
            region.give_to_stack(parameter, region.published(parameter).version, stack.cluster, own)
