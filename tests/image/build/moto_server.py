"""Runs a moto server, patched with the features that the template and current Packer versions need."""

from __future__ import annotations

import sys
from typing import Any

from moto.ec2.models.amis import AmiBackend
from moto.ec2.responses.instances import InstanceResponse
from moto.server import main

_create_image = AmiBackend.create_image
_run_instances = InstanceResponse.run_instances


def create_image(
    self: Any, instance_id: str, name: str, description: str, tag_specifications: list[dict[str, Any]]
) -> Any:
    """Tag the image and its snapshots in one call, as AWS does (EC2 API Reference, CreateImage)."""
    image_tags = [spec for spec in tag_specifications if spec["ResourceType"] != "snapshot"]
    image = _create_image(self, instance_id, name, description, image_tags)
    for spec in tag_specifications:
        if spec["ResourceType"] == "snapshot":
            image.ebs_snapshot.add_tags({tag["Key"]: tag["Value"] for tag in spec["Tags"]})
    return image


def run_instances(self: Any) -> Any:
    """On AWS, a mapping of the root device inherits its size from the AMI."""
    for mapping in self._get_param("BlockDeviceMappings", []):
        if mapping["DeviceName"] == self.ec2_backend.amis[self._get_param("ImageId")].root_device_name:
            mapping["Ebs"].setdefault("VolumeSize", 8)
    return _run_instances(self)


AmiBackend.create_image = create_image
InstanceResponse.run_instances = run_instances

if __name__ == "__main__":
    main(sys.argv[1:])
