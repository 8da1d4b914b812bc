"""Problems that nodes report, such as a failed join. A report outlives its instance.

A node can write only the item named after its instance ARN, and the item expires after a week. The content is
untrusted: display it, but never act on it.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass

from quorate.contract.numbers import finite
from quorate.contract.requests import MOST_CHARACTERS, SCHEMA, read_document
from quorate.errors import Unknown

NODE_REPORT = "report#"
"""The prefix of the item ID, followed by the instance ARN."""
EXPIRES = "expires"
"""The TTL attribute: the Unix time after which DynamoDB deletes the item."""
KEEP_SECONDS = 7 * 86400


@dataclass(frozen=True)
class NodeReport:
    """A problem that a node reported at the Unix time `at`.

    `failure` describes the error or resource shortage. `free_disk` and `free_inodes` are percentages of the
    engine's filesystem.
    """

    at: float
    failure: str
    free_disk: int
    free_inodes: int

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self), "failure": self.failure[:MOST_CHARACTERS]})


def node_report_item(partition: str, region: str, account: str, instance: str) -> str:
    """Return the ID of an instance's item. Policies match it with `ec2:SourceInstanceARN`."""
    return f"{NODE_REPORT}arn:{partition}:ec2:{region}:{account}:instance/{instance}"


def read_node_report(document: str) -> NodeReport:
    """Parse a report and remove control characters. Raises Unknown if it is malformed."""
    raw = read_document(document, "node report")
    try:
        printable = "".join(
            one if one.isprintable() else " " for one in str(raw["failure"])[:MOST_CHARACTERS]
        )
        return NodeReport(finite(raw["at"]), printable, int(raw["free_disk"]), int(raw["free_inodes"]))
    except (KeyError, TypeError, ValueError, OverflowError) as error:
        raise Unknown(f"the node report cannot be read ({error})") from error
