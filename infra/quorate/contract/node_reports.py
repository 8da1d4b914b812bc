"""The complaint of a node, such as why it gave up; it stays in the table when the instance is gone.

Each node writes the item that its own instance's ARN names, and no other; the table forgets it after a week.
Any node may write anything there, so a reader shows it to people and believes nothing else of it.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass

from quorate.contract.numbers import finite
from quorate.contract.requests import MOST_CHARACTERS, SCHEMA, read_document
from quorate.errors import Unknown

NODE_REPORT = "report#"
"""Before the instance's ARN, in the item's id."""
EXPIRES = "expires"
"""The table's attribute after whose time, in seconds since 1970, DynamoDB deletes an item."""
KEEP_SECONDS = 7 * 86400


@dataclass(frozen=True)
class NodeReport:
    """The complaint of a node at `at`, in seconds since 1970, and what was free where its engine works.

    `failure`: why it gave up, or what it is short of. `free_disk` and `free_inodes` are percentages.
    """

    at: float
    failure: str
    free_disk: int
    free_inodes: int

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self), "failure": self.failure[:MOST_CHARACTERS]})


def node_report_item(partition: str, region: str, account: str, instance: str) -> str:
    """Returns the id of an instance's item; policies name it by `ec2:SourceInstanceARN`."""
    return f"{NODE_REPORT}arn:{partition}:ec2:{region}:{account}:instance/{instance}"


def read_node_report(document: str) -> NodeReport:
    """Returns the report, its text without control characters; Unknown if it cannot be read."""
    raw = read_document(document, "node report")
    try:
        printable = "".join(
            one if one.isprintable() else " " for one in str(raw["failure"])[:MOST_CHARACTERS]
        )
        return NodeReport(finite(raw["at"]), printable, int(raw["free_disk"]), int(raw["free_inodes"]))
    except (KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(f"the node report cannot be read ({error})") from error
