"""Public AMIs, owned by another account, that are preloaded in the lab's region.

All of them boot the same host. There are several so that a stack can change its image.
"""

from __future__ import annotations

from typing import Any

from moto.ec2.models.amis import Ami

from quorate_lab.clients import REGION

OWNER = "111122223333"
PUBLIC_IMAGES = (
    "ami-785db401",
    "ami-0900d0900d0900d09",
    "ami-0900d0900d0900d0a",
    "ami-0bad0bad0bad0bad0",
    "ami-0d1ed0d1ed0d1ed0d",
)
ROOT_GIB = 8
"""The size of a node image. moto gives every AMI 15 GiB."""


class _NodeImage(Ami):
    """An AMI with the root volume of a node image."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.ebs_snapshot.volume.size = ROOT_GIB

    @property
    def block_device_mappings(self) -> list[dict[str, Any]]:
        (root,) = super().block_device_mappings
        return [root | {"Ebs": root["Ebs"] | {"VolumeSize": self.ebs_snapshot.volume.size}}]


def add_public_images(backend: Any) -> None:
    """Add the public AMIs to the lab's region if missing. Other regions get none, as AMI IDs are regional."""
    if backend.region_name != REGION:
        return
    for image_id in PUBLIC_IMAGES:
        if image_id not in backend.amis and image_id not in backend.deleted_amis:
            backend.amis[image_id] = _NodeImage(
                backend,
                image_id,
                name=f"quorate-lab-{image_id}",
                owner_id=OWNER,
                public=True,
                architecture="x86_64",
                virtualization_type="hvm",
                root_device_type="ebs",
                root_device_name="/dev/xvda",
            )
