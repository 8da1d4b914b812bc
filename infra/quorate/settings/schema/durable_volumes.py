"""The keys for EBS volumes that follow their task."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, BaseModel, Field, StringConstraints

from quorate.settings.schema.backup import check_retention, parse_retention_days
from quorate.settings.schema.fields import KEY_ARN, KEY_MODEL, SWITCH, Bound, Derived, Text


class DurableVolumesKeys(BaseModel):
    """The encryption of durable volumes and the retention of their snapshots."""

    model_config = KEY_MODEL

    key: Annotated[
        Text,
        StringConstraints(pattern=f"^$|{KEY_ARN}"),
        Field(
            description="Your KMS key for new volumes. Its policy must let the account's IAM policies grant "
            "access. Defaults to a new key that outlives the stack."
        ),
        Bound(
            "must be a KMS key ARN (arn:aws:kms:REGION:ACCOUNT:key/ID)",
            "an alias can change; `aws kms describe-key --key-id alias/NAME` shows the ARN",
        ),
    ] = ""
    retention: Annotated[
        Text,
        AfterValidator(check_retention),
        Field(
            description="The age at which scheduled snapshots are deleted, at least 2d for daily ones. A "
            "change applies only to later snapshots."
        ),
        Bound("must be whole days from 1d to 3650d", "Data Lifecycle Manager counts retention in days"),
    ] = "14d"

    @property
    def retention_days(self) -> int:
        return parse_retention_days(self.retention)


DurableVolumesSetting = Annotated[
    DurableVolumesKeys | None,
    SWITCH,
    Derived("`true` unless a [rule](#validation-rules) forbids it"),
    Field(
        description="Enables the volume driver quorate-ebs on new nodes: EBS volumes that follow their task "
        "and get scheduled snapshots. Volumes, snapshots and their key outlive the stack. It cannot be "
        "disabled while volumes exist."
    ),
    Bound("must be true, false or an object {key, retention}", "true uses the defaults"),
]
