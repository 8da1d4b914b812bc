"""The key for shared storage across zones."""

from __future__ import annotations

from typing import Annotated

from pydantic import Field

from quorate.settings.schema.fields import Bound

EfsSetting = Annotated[
    bool,
    Field(
        description="Creates an encrypted EFS file system with a mount target in each zone, for "
        "volumes that any node can mount. Disabling it deletes the file system and all its files, "
        "which protect prevents."
    ),
    Bound("must be true or false", "all nodes share one file system"),
]
