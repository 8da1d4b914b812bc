"""Apply the rule of `contract.peers` to a cluster's table."""

from __future__ import annotations

from quorate.client.aws.errors import is_denied
from quorate.client.request_table import RequestTable
from quorate.contract.peers import require_supported_agents
from quorate.errors import Unknown
from quorate.swarm.cloud.errors import ABSENCES


def refuse_older_cluster(table: RequestTable) -> None:
    """Raise Refused if the leader reports an agent that is too old, and Unknown if AWS gives no answer."""
    try:
        report = table.report()
    except Unknown as error:
        # A pipeline needs no access to the table, and a new cluster has none.
        if is_denied(error) or error.aws_code in ABSENCES:
            return
        raise
    require_supported_agents(report)
