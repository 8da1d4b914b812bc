"""Keys for node access through Session Manager."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

from pydantic import Field, StringConstraints

from quorate.settings.schema.fields import Bound, Text

_REGIONAL = r"[a-z0-9-]+:[0-9]{12}"
_LOG_GROUP = rf"arn:aws[a-z-]*:logs:{_REGIONAL}:log-group:[A-Za-z0-9_./#-]{{1,512}}(:\*)?"
_BUCKET = r"arn:aws[a-z-]*:s3:::[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_./-]{1,256})?"
_KEY = rf"arn:aws[a-z-]*:kms:{_REGIONAL}:key/[a-z0-9-]{{32,40}}"


class Access(StrEnum):
    """How operators and pipelines connect to nodes."""

    SESSION_MANAGER = "session-manager"
    NONE = "none"


AccessSetting = Annotated[
    Access,
    Field(
        description="How operators and pipelines connect to nodes. With none, the node roles and "
        "operatorPolicy have no Session Manager permissions, so you cannot log in or deploy."
    ),
    Bound(f"must be one of {', '.join(Access)}", "nodes do not expose an SSH port"),
]
SessionLogSetting = Annotated[
    Text,
    StringConstraints(pattern=f"^$|^{_LOG_GROUP}$|^{_BUCKET}$"),
    Field(
        description="The log group or bucket set in the account's Session Manager preferences, if any. "
        "Nodes get permission to write to it. AWS does not log the content of SSH sessions."
    ),
    Bound(
        "must be a log group ARN, or a bucket ARN with an optional prefix",
        "it is used in the nodes' IAM policies",
    ),
]
SessionKeySetting = Annotated[
    Text,
    StringConstraints(pattern=f"^$|^{_KEY}$"),
    Field(
        description="The KMS key set in the account's Session Manager preferences, if any. Nodes and "
        "operators get permission to use it."
    ),
    Bound(
        "must be a KMS key ARN (arn:aws:kms:REGION:ACCOUNT:key/ID)",
        "IAM policies cannot use an alias as a resource",
    ),
]
