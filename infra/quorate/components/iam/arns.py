"""Resource ARNs for IAM policies."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.components.naming import Naming
from quorate.settings.validation.region import Region

_LONGEST_NAME = 96
"""This is longer than `image_folder` for any cluster, so a wildcard stays within that folder."""


@dataclass(frozen=True, slots=True)
class Arns:
    """Builds the ARNs of a cluster's resources before they exist."""

    naming: Naming
    region: Region

    @property
    def account_root(self) -> str:
        return f"arn:{self.region.partition}:iam::{self.region.account}:root"

    @property
    def auto_scaling_role(self) -> str:
        """Auto Scaling's service-linked role, which launches the instances."""
        return (
            f"arn:{self.region.partition}:iam::{self.region.account}:role/aws-service-role/"
            "autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling"
        )

    @property
    def table(self) -> str:
        return f"{self.regional('dynamodb')}:table/{self.naming.table}"

    @property
    def token_parameter(self) -> str:
        return self.parameter(self.naming.token_parameter)

    def role(self, name: str) -> str:
        """Return an IAM role's ARN."""
        return f"arn:{self.region.partition}:iam::{self.region.account}:role/{name}"

    def parameter(self, name: str) -> str:
        """Return a parameter's ARN. The leading slash in `name` is optional."""
        return f"{self.regional('ssm')}:parameter/{name.removeprefix('/')}"

    @property
    def image_folder(self) -> str:
        """The path of the image parameters that belong to this cluster alone."""
        return f"/quorate/{self.naming.cluster}/images/"

    def image_parameter(self, name: str) -> str:
        """Return an image parameter's ARN. A very long name in `image_folder` ends in a wildcard."""
        if len(name) > _LONGEST_NAME and name.startswith(self.image_folder):
            return self.parameter(f"{name[:_LONGEST_NAME]}*")
        return self.parameter(name)

    def group(self, name: str) -> str:
        """Return a group's ARN, with a wildcard for the ID that AWS assigns."""
        return f"{self.regional('autoscaling')}:autoScalingGroup:*:autoScalingGroupName/{name}"

    def regional(self, service: str) -> str:
        """Return a service's ARN prefix for this region and account."""
        return f"arn:{self.region.partition}:{service}:{self.region.name}:{self.region.account}"
