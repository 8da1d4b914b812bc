"""EC2's volumes and snapshots, with the operator's credentials. Only an operator can delete or adopt them."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from boto3 import Session

from quorate.client.aws.errors import is_denied_by_organization, translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.durable_volumes import TAG_DATA_OF, TAG_STATE, Role
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.ebs import Ebs, error_code

_PERMITTED = frozenset({"DryRunOperation", "IncorrectState", "InvalidVolume.NotFound", "VolumeInUse"})
"""EC2's responses to a dry run that do not deny it. The real call deals with the volume's state."""


class OperatorEbs(Ebs):
    """An EBS client that uses the operator's session."""

    def __init__(self, session: Session) -> None:
        super().__init__(str(session.region_name))
        with translate_aws_errors("ec2"):
            self._ec2 = session.client("ec2", config=CALLS)

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        with translate_aws_errors(f"{service} {operation}"):
            return getattr(self._ec2, operation)(**arguments)

    def delete_volume(self, volume_id: str, *, dry_run: bool = False) -> None:
        """Delete a detached volume, unless it is already gone. A dry run only checks the permission."""
        try:
            self._privileged("delete_volume", VolumeId=volume_id, DryRun=dry_run)
        except Unknown as error:
            if error_code(error) != "InvalidVolume.NotFound":
                raise

    def assign(self, resource_id: str, cluster: str, *, retired: bool = False, dry_run: bool = False) -> None:
        """Give a volume or a snapshot to a cluster. With `retired`, no task can get the volume."""
        tags = {TAG_DATA_OF: cluster}
        if retired:
            tags[TAG_STATE] = Role.RETIRED.value
        pairs = [{"Key": key, "Value": value} for key, value in tags.items()]
        self._privileged("create_tags", Resources=[resource_id], Tags=pairs, DryRun=dry_run)

    def is_running(self, cluster: str) -> bool:
        """Return whether EC2 lists a running manager of a cluster. It lists none during a zone outage."""
        wanted = {
            f"tag:{TAG_CLUSTER}": cluster,
            f"tag:{TAG_PREFIX}role": "manager",
            "instance-state-name": "running",
        }
        filters = [{"Name": name, "Values": [value]} for name, value in wanted.items()]
        with suppress(Unknown):
            return any(
                page["Reservations"]
                for page in self._pages("ec2", "describe_instances", {"Filters": filters})
            )
        return False

    def _privileged(self, operation: str, **arguments: Any) -> None:
        try:
            self._call("ec2", operation, **arguments)
        except Unknown as error:
            if arguments["DryRun"] and error_code(error) in _PERMITTED:
                return
            if error_code(error) != "UnauthorizedOperation" or is_denied_by_organization(error):
                raise
            raise Failed(
                f"ec2 {operation} was denied. Repeat the command with the stack's recoveryPolicy in addition "
                "to its operatorPolicy"
            ) from error
