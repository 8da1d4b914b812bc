"""The two table items that the plugin uses. botocore loads with the first call, while Docker starts."""

from __future__ import annotations

import time
from functools import cached_property
from typing import TYPE_CHECKING

from quorate.agent.metadata import Metadata
from quorate.contract.items import DOCUMENT, ITEM_KEY
from quorate.contract.node_reports import EXPIRES, KEEP_SECONDS
from quorate.contract.user_data import read_user_data
from quorate.contract.volume_grants import Grants, Mounts, grants_item, mounts_item
from quorate.errors import Unknown

if TYPE_CHECKING:
    from quorate.swarm.cloud.aws import Aws


class TableNodeItems:
    """Implements `NodeItems`. Only one thread at a time may call it."""

    def __init__(self, metadata: Metadata) -> None:
        self._metadata = metadata

    def read_grants(self) -> Grants | None:
        aws, table, arn = self._connection
        item = aws.get_item(table, grants_item(arn))
        if item is None:
            return None
        match item.get(DOCUMENT):
            case {"S": str(document)}:
                return Grants.from_json(document)
        raise Unknown(f"{grants_item(arn)}: invalid table item: no {DOCUMENT}. Revert any manual edits")

    def write_mounts(self, mounts: Mounts) -> None:
        aws, table, arn = self._connection
        item = {
            ITEM_KEY: {"S": mounts_item(arn)},
            EXPIRES: {"N": str(int(time.time()) + KEEP_SECONDS)},
            DOCUMENT: {"S": mounts.to_json()},
        }
        aws.put_item(table, item, None)

    @cached_property
    def _connection(self) -> tuple[Aws, str, str]:
        from quorate.swarm.cloud.aws import Aws  # noqa: PLC0415

        user_data = read_user_data(self._metadata.get("user-data") or b"")
        aws = Aws(user_data.region, self._metadata.endpoint)
        aws.resend_polls = True
        return aws, user_data.table, self._metadata.instance_arn()
