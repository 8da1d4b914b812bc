"""EC2's volumes and snapshots, with the operator's credentials. Only an operator can delete or adopt them."""

from __future__ import annotations

from typing import Any

from boto3 import Session

from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.errors import Failed, Unknown
from quorate.operations.aws_errors import translate_aws_errors
from quorate.operations.aws_session import CALLS
from quorate.swarm.cloud.ebs import Ebs, error_code


class OperatorEbs(Ebs):
    def __init__(self, session: Session) -> None:
        super().__init__(str(session.region_name))
        with translate_aws_errors("ec2"):
            self._ec2 = session.client("ec2", config=CALLS)

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        with translate_aws_errors(f"{service} {operation}"):
            return getattr(self._ec2, operation)(**arguments)

    def delete_volume(self, volume_id: str) -> None:
        """Delete a detached volume, unless it is already gone."""
        try:
            self._privileged("delete_volume", VolumeId=volume_id)
        except Unknown as error:
            if error_code(error) != "InvalidVolume.NotFound":
                raise

    def assign(self, resource_id: str, cluster: str) -> None:
        """Give a volume or a snapshot to a cluster."""
        self._privileged(
            "create_tags", Resources=[resource_id], Tags=[{"Key": TAG_DATA_OF, "Value": cluster}]
        )

    def _privileged(self, operation: str, **arguments: Any) -> None:
        try:
            self._call("ec2", operation, **arguments)
        except Unknown as error:
            if error_code(error) != "UnauthorizedOperation":
                raise
            raise Failed(
                f"ec2 {operation} was denied. Repeat the command with the stack's recoveryPolicy in addition "
                "to its operatorPolicy"
            ) from error
