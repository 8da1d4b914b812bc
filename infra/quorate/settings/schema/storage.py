"""The keys for shared storage across zones."""

from __future__ import annotations

from typing import Annotated

from pydantic import Field

from quorate.settings.schema.fields import Bound, Derived

EfsSetting = Annotated[
    bool,
    Field(
        description="Creates an encrypted EFS file system with a mount target in each zone, for "
        "volumes that any node can mount. Disabling it detaches the file system, which protect "
        "prevents. With efsRetain: false, it also deletes all files."
    ),
    Bound("must be true or false", "all nodes share one file system"),
]
EfsRetainSetting = Annotated[
    bool,
    Field(
        description="Keeps the file system when the stack is destroyed or efs is disabled. A later "
        "cluster of the same name attaches it again."
    ),
    Derived("`true` with efs"),
    Bound("must be true or false", "all nodes share one file system"),
]
EfsBackupsSetting = Annotated[
    bool,
    Field(description="Has AWS Backup back up the file system daily, and keep each backup for 35 days."),
    Derived("`true` with efs"),
    Bound("must be true or false", "AWS sets the schedule"),
]
